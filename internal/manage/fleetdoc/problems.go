package fleetdoc

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/internal/yamlfile"
)

// Location is the place of an entry, or of the defaults, in a fleet file.
type Location struct {
	text, name string
	line       int // 0 if the place is not in the file
}

func (l Location) String() string {
	if l.line == 0 {
		return l.text
	}
	return fmt.Sprintf("%s at line %d", l.text, l.line)
}

// Where returns the location of an entry.
func (f *File) Where(i int) Location {
	at := Location{text: fmt.Sprintf("fleet file entry %d", i+1), name: f.Endpoints[i].Endpoint, line: f.Source(i).Line}
	if at.name != "" {
		at.text += fmt.Sprintf(" (%.300q)", at.name)
	}
	return at
}

// Unlisted returns the location of an endpoint that need not have an entry.
func Unlisted(name string) Location {
	return Location{text: fmt.Sprintf("endpoint %q", name), name: name}
}

// WhereDefaults returns the location of the defaults.
func (f *File) WhereDefaults() Location {
	return Location{text: "fleet file defaults", line: f.defaultsLine}
}

// WhereClusters returns the location of the list of clusters.
func (f *File) WhereClusters() Location {
	return Location{text: "fleet file clusters", line: f.clustersLine}
}

// entryError is one problem of an entry. Later entries may have the same problem.
type entryError struct {
	at      Location
	err     error
	repeats int
}

func (e *entryError) Unwrap() error { return e.err }

func (e *entryError) Error() string {
	at, text := e.at, e.err.Error()
	if exact := (*yamlfile.Error)(nil); errors.As(e.err, &exact) {
		at.line, text = exact.Line, exact.Problem
	}
	if e.repeats > 0 {
		return fmt.Sprintf("%s and %d more: %s", at, e.repeats, text)
	}
	return fmt.Sprintf("%s: %s", at, text)
}

// Wrap adds the location to each problem in err. It returns nil if err is nil.
func (l Location) Wrap(err error) error {
	if err == nil {
		return nil
	}
	var all []error
	for _, one := range problem.Leaves(err) {
		all = append(all, &entryError{at: l, err: one})
	}
	return errors.Join(all...)
}

// Problems collects the problems of entries, and keeps only the first of each kind. A generated
// file tends to repeat one mistake in every entry.
type Problems struct {
	first  []error
	byKind map[string]*entryError
}

// Add records the problems in err, which may be nil. It reports whether one of them is of a new kind.
func (p *Problems) Add(at Location, err error) (isNew bool) {
	if err == nil {
		return false
	}
	if p.byKind == nil {
		p.byKind = map[string]*entryError{}
	}
	for _, one := range problem.Leaves(err) {
		kind := kindOf(one, at.name)
		if earlier, ok := p.byKind[kind]; ok {
			if earlier.at != at {
				earlier.repeats++
			}
			continue
		}
		p.byKind[kind] = &entryError{at: at, err: one}
		p.first, isNew = append(p.first, p.byKind[kind]), true
	}
	return isNew
}

// entryDetails matches what differs between two reports of one mistake: positions, rejected values, and
// the ID, host name and IP address of a registration.
var entryDetails = regexp.MustCompile(`(line|entry|spec) \d+|but is ".*"$|(its registration |privateEndpointConnections/)\S+|\S+ points to \S+`)

// kindOf returns the message of an error without the parts that are specific to one entry.
func kindOf(err error, name string) string {
	text := err.Error()
	var cause *endpoint.Error
	for next := err; failure.Malformed(err) && errors.As(next, &cause); next = cause.Err {
		text = strings.ReplaceAll(text, cause.Resource, "") // the rejected value
	}
	if name != "" {
		text = strings.NewReplacer(`"`+name+`"`, "", "/"+path.Base(name), "").Replace(text)
	}
	return entryDetails.ReplaceAllString(text, "")
}

// Err returns the problems, or nil if there are none.
func (p *Problems) Err() error { return errors.Join(p.first...) }

// maxFileProblems is the number of different mistakes that are reported for one file.
const maxFileProblems = 20

// Rejection returns the problems as the reason for rejecting the file, or nil if there are none.
func (p *Problems) Rejection() error {
	if len(p.first) == 0 {
		return nil
	}
	shown := p.first
	if hidden := len(shown) - maxFileProblems; hidden > 0 {
		shown = append(shown[:maxFileProblems:maxFileProblems], fmt.Errorf("the fleet file has %d more problems; fix those above and try again", hidden))
	}
	return problem.Usagef("%w", errors.Join(shown...))
}
