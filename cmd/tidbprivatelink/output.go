package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/tidb-azure/tidbprivatelink/internal/failure"
)

// format is a value of --output.
type format string

const (
	formatTable format = "table"
	formatJSON  format = "json"
	formatYAML  format = "yaml"
	formatTSV   format = "tsv"  // cells between tabs, without a header
	formatName  format = "name" // what other commands take as an argument, a line each
	formatWide  format = "wide" // a table with --wide
)

// formats returns all values of --output.
func formats() []string {
	return []string{string(formatTable), string(formatJSON), string(formatYAML), string(formatTSV), string(formatName), string(formatWide)}
}

func (f *format) String() string { return string(*f) }
func (f *format) Type() string   { return "FORMAT" }
func (f *format) Set(value string) error {
	if !slices.Contains(formats(), value) {
		return fmt.Errorf("valid formats: %s", strings.Join(formats(), ", "))
	}
	*f = format(value)
	return nil
}

// document is what a command prints.
type document struct {
	data  any             // for programs: a value with json tags
	table func(io.Writer) // for people and their scripts
	rows  [][]string      // what a terminal shows in place of table, with a header; nil for the same
	cells [][]string      // for formatTSV
	names []string        // for formatName
	title string          // stands above rows
	notes []string        // stand below rows
	whole bool            // a terminal shows table as it is, for copying
	next  string          // tells people what to do next, or ""

	warnings []string // printed to stderr in every format
	fullIDs  bool     // a terminal shows resource IDs in full

	cluster string // ID of the one that a terminal names above all; "" for none
	heading string // which names it
}

// tabulate makes rows, the first of which is the header, the table of a document.
func (d *document) tabulate(rows [][]string) *document {
	d.table, d.cells = func(w io.Writer) { writeTable(w, rows...) }, rows[1:]
	var ids []string
	for _, row := range rows {
		ids = append(ids, resourceIDs.FindAllString(strings.Join(row, " "), -1)...)
	}
	names := shortNames(ids)
	for _, row := range rows {
		var short []string
		for _, cell := range row {
			short = append(short, resourceIDs.ReplaceAllStringFunc(cell, func(id string) string { return names[id] }))
		}
		d.rows = append(d.rows, short)
	}
	return d
}

// list makes names and values the table of a document.
func (d *document) list(pairs ...[]string) *document {
	d.table, d.cells = func(w io.Writer) { writeTable(w, pairs...) }, pairs
	return d
}

// render returns the document in the format.
func (f format) render(d *document) (string, error) {
	var b bytes.Buffer
	switch f {
	case formatTable:
		d.table(&b)
		return b.String(), nil
	case formatTSV:
		for _, row := range d.cells {
			writeLine(&b, row...)
		}
		return b.String(), nil
	case formatName:
		for _, name := range d.names {
			writeLine(&b, name)
		}
		return b.String(), nil
	}
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(d.data); err != nil {
		return "", err
	}
	if f == formatYAML {
		return yamlOf(b.Bytes())
	}
	return b.String(), nil
}

// writeLine writes cells between tabs.
func writeLine(b *bytes.Buffer, cells ...string) {
	for i, cell := range cells {
		if i > 0 {
			b.WriteByte('\t')
		}
		b.WriteString(failure.Plain(cell))
	}
	b.WriteByte('\n')
}

// writeTable writes rows in columns. "-" stands for what is empty.
func writeTable(w io.Writer, rows ...[]string) {
	columns := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, row := range rows {
		var shown []string
		for _, cell := range row {
			shown = append(shown, cmp.Or(failure.Plain(cell), "-"))
		}
		fmt.Fprintln(columns, strings.Join(shown, "\t"))
	}
	columns.Flush()
}

// writeText writes a text of the library.
func writeText(text fmt.Stringer) func(io.Writer) {
	return func(w io.Writer) { fmt.Fprint(w, text) }
}
