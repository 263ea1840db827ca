// Package lock stores management locks and determines which of them block a request.
package lock

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// Level determines which requests a lock blocks.
type Level string

const (
	// CanNotDelete blocks deletions.
	CanNotDelete Level = "CanNotDelete"
	// ReadOnly blocks all requests except reads, even a POST that changes nothing
	// (documented).
	ReadOnly Level = "ReadOnly"
)

// PossibleLevels returns all levels.
func PossibleLevels() []Level { return []Level{CanNotDelete, ReadOnly} }

// Lock is a management lock on a subscription, resource group or resource. All resources in
// that scope inherit it (documented).
type Lock struct {
	ID, Name string
	Scope    string // the ID of the locked scope, spelled as in the request
	Settings
}

// Settings are the properties of a lock in a request.
type Settings struct {
	Level  Level   `json:"level"`
	Notes  string  `json:"notes,omitzero"`
	Owners []Owner `json:"owners,omitzero"`
}

// Owner is an application that owns a lock.
type Owner struct {
	ApplicationID string `json:"applicationId"`
}

// The maximum lengths of a name and of notes, in characters (documented).
const (
	longestName  = 260
	longestNotes = 512
)

// New returns a lock on a scope, or the reason why the lock is invalid.
func New(scope, name string, settings Settings) (l *Lock, fault string) {
	for _, level := range PossibleLevels() {
		if strings.EqualFold(string(level), string(settings.Level)) {
			settings.Level = level
		}
	}
	switch {
	case !slices.Contains(PossibleLevels(), settings.Level):
		return nil, fmt.Sprintf("the level %q is not one of %q", settings.Level, PossibleLevels())
	case utf8.RuneCountInString(settings.Notes) > longestNotes:
		return nil, fmt.Sprintf("the notes have more than %d characters", longestNotes)
	case name == "" || utf8.RuneCountInString(name) > longestName || strings.ContainsAny(name, `<>%&:\?/`) || strings.ContainsFunc(name, unicode.IsControl):
		return nil, fmt.Sprintf(`the name %q has no character, more than %d, one of <>%%&:\?/ or a control character`, name, longestName)
	}
	return &Lock{scope + "/providers/Microsoft.Authorization/locks/" + name, name, scope, settings}, ""
}

// Set stores locks by lowercase scope and then by lowercase name. The zero value is an empty set.
type Set struct{ scopes map[string]map[string]*Lock }

// Find returns a lock, or nil.
func (s *Set) Find(scope, name string) *Lock { return s.scopes[scope][kernel.Lower(name)] }

// Put adds or replaces the lock with the same scope and name, and reports whether it is new.
func (s *Set) Put(l *Lock) (added bool) {
	scope := kernel.Lower(l.Scope)
	if s.scopes == nil {
		s.scopes = map[string]map[string]*Lock{}
	}
	if s.scopes[scope] == nil {
		s.scopes[scope] = map[string]*Lock{}
	}
	added = s.Find(scope, l.Name) == nil
	s.scopes[scope][kernel.Lower(l.Name)] = l
	return added
}

// Remove removes a lock, and reports whether there was one.
func (s *Set) Remove(scope, name string) bool {
	found := s.Find(scope, name) != nil
	if delete(s.scopes[scope], kernel.Lower(name)); len(s.scopes[scope]) == 0 {
		delete(s.scopes, scope)
	}
	return found
}

// Forget removes the locks on a deleted scope.
func (s *Set) Forget(scope string) { delete(s.scopes, scope) }

// Above returns the locks that a scope has or inherits, ordered by ID.
func (s *Set) Above(scope string) []*Lock {
	var list []*Lock
	for i := 1; i <= len(scope) && len(s.scopes) > 0; i++ {
		if i == len(scope) || scope[i] == '/' {
			list = s.appendTo(list, scope[:i])
		}
	}
	return sorted(list)
}

// Below returns the locks on the resources inside a scope, ordered by ID.
func (s *Set) Below(scope string) []*Lock {
	var list []*Lock
	for at := range s.scopes {
		if strings.HasPrefix(at, scope+"/") {
			list = s.appendTo(list, at)
		}
	}
	return sorted(list)
}

func (s *Set) appendTo(list []*Lock, scope string) []*Lock {
	for _, l := range s.scopes[scope] {
		list = append(list, l)
	}
	return list
}

func sorted(list []*Lock) []*Lock {
	slices.SortFunc(list, func(a, b *Lock) int { return strings.Compare(kernel.Lower(a.ID), kernel.Lower(b.ID)) })
	return list
}

// Refusing returns the scopes whose locks block a request. A lock of any level blocks a
// deletion if it is on the scope, on a parent (documented) or on a child (documented for
// resource groups). A ReadOnly lock on the scope or a parent also blocks other writes.
func (s *Set) Refusing(method, scope string) []string {
	if method == "GET" || method == "HEAD" || len(s.scopes) == 0 {
		return nil
	}
	refusing := s.Above(scope)
	if method == "DELETE" {
		refusing = append(refusing, s.Below(scope)...)
	}
	var scopes []string
	for _, l := range refusing {
		if (method == "DELETE" || l.Level == ReadOnly) && !slices.Contains(scopes, l.Scope) {
			scopes = append(scopes, l.Scope)
		}
	}
	return scopes
}
