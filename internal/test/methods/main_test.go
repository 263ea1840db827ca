package main

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

// writeModule writes a module with a public and an internal package, and returns its directory.
func writeModule(t *testing.T, public, internal string) string {
	t.Helper()
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"go.mod":                    {Data: []byte("module example.com/m\n\ngo 1.25.0\n")},
		"m.go":                      {Data: []byte("package m\nimport \"example.com/m/internal/hidden\"\n" + public)},
		"internal/hidden/hidden.go": {Data: []byte("package hidden\n" + internal)},
	})
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestCheck(t *testing.T) {
	const unchanged = `
		type Alias = hidden.Target
		type Defined hidden.Target
		type EmbedsInternal struct{ *hidden.Target }
		type EmbedsUnexported struct{ base }
		type Generic[T any] struct{}
		type Harmless struct{}
		type Kept struct{}
		type NamedField struct{ Field hidden.Target }
		type Pointer struct{}
		type Value int
		type base struct{}
		func (Kept) String() string { return "" }
	`
	earlier := writeModule(t, unchanged+`
		type GainsField struct{}
		type Receiver struct{}
		type Removed struct{}
		func (*Receiver) String() string { return "" }
	`, "type Target struct{}")
	current := writeModule(t, unchanged+`
		type GainsField struct{ error }
		type New struct{}
		type Receiver struct{}
		func (base) Unwrap() error { return nil }
		func (Generic[T]) IsZero() bool { return false }
		func (Harmless) Describe() string { return "" }
		func (New) String() string { return "" }
		func (*Pointer) UnmarshalJSON([]byte) error { return nil }
		func (*Pointer) Equal(*Pointer) bool { return true }
		func (Receiver) String() string { return "" }
		func (Value) MarshalText() ([]byte, error) { return nil, nil }
	`, "type Target struct{}\nfunc (*Target) MarshalYAML() (any, error) { return nil, nil }")

	if err := check(current, current); err != nil {
		t.Errorf("an unchanged module fails: %v", err)
	}
	want := []string{
		"- example.com/m.Alias: gained the method MarshalYAML, which changes its behavior in yaml",
		"- example.com/m.EmbedsInternal: gained the method MarshalYAML, which changes its behavior in yaml",
		"- example.com/m.EmbedsUnexported: gained the method Unwrap, which changes its behavior in errors",
		"- example.com/m.GainsField: gained the method Error, which changes its behavior in fmt",
		"- example.com/m.Generic: gained the method IsZero, which changes its behavior in json and yaml",
		"- example.com/m.Pointer: gained the method Equal, which changes its behavior in go-cmp",
		"- example.com/m.Pointer: gained the method UnmarshalJSON, which changes its behavior in json",
		"- example.com/m.Receiver: gained the method String, which changes its behavior in fmt",
		"- example.com/m.Value: gained the method MarshalText, which changes its behavior in encoding",
	}
	if diff := cmp.Diff(want, strings.Split(fmt.Sprint(check(earlier, current)), "\n")); diff != "" {
		t.Errorf("gains (-want +got):\n%s", diff)
	}
}

func TestModuleThatDoesNotCompileFails(t *testing.T) {
	dir := writeModule(t, "type T hidden.Missing", "")
	if err := check(dir, dir); err == nil || !strings.Contains(err.Error(), "hidden.Missing") {
		t.Errorf("got %v, want the compiler's error", err)
	}
}
