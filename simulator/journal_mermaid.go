package simulator

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"strings"
)

// mermaidLabels name the simulator's own callers as the web UI's timeline does.
var mermaidLabels = map[string]string{callerPage: "Web UI", callerBackDoor: "a scenario or test"}

// WriteMermaid writes the journal as a Mermaid sequence diagram of the requests that each
// caller sent to each cloud, and of the changes in it.
func (j Journal) WriteMermaid(w io.Writer) error {
	var b strings.Builder
	b.WriteString("sequenceDiagram\n")
	callers := j.mermaidCallers(&b)
	seen := map[string]bool{}
	for _, e := range j {
		if !seen[e.Cloud] {
			seen[e.Cloud] = true
			fmt.Fprintf(&b, "    participant %s\n", e.Cloud)
		}
	}
	if text := j.forgotten(); text != "" {
		fmt.Fprintf(&b, "    Note over client: %s\n", mermaidText(text))
	}
	causes := causes{labels: mermaidLabels}
	for _, e := range j {
		origin, caller := causes.of(e), callers[e.Caller]
		switch {
		case e.Method != "":
			request := e.Method + " " + mermaidText(shortID(e.Path))
			if e.ValidateOnly {
				request += " (validate only)"
			}
			fmt.Fprintf(&b, "    %s->>%s: %s\n", caller, e.Cloud, request)
			fmt.Fprintf(&b, "    %s\n", mermaidResponse(e, caller))
		case e.Resource == "" && e.Command != "":
			fmt.Fprintf(&b, "    %s->>%s: %s\n", caller, e.Cloud, e.Command)
		default:
			if origin != "" {
				origin = ", " + origin
			}
			fmt.Fprintf(&b, "    Note over %s: %s: %s to %s%s\n", e.Cloud, mermaidText(shortID(e.Resource)), mermaidText(cmp.Or(e.From, "new")), mermaidText(e.To), mermaidText(origin))
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// mermaidResponse returns an arrow for a response that reached the caller, and otherwise a note.
func mermaidResponse(e Entry, caller string) string {
	line := fmt.Sprintf("%s-->>%s: %d", e.Cloud, caller, e.Status)
	if e.undelivered() != "" {
		line = fmt.Sprintf("Note over %s,%s: %s", caller, e.Cloud, e.undeliveredText())
	}
	if names := e.faultNames(); len(names) > 0 {
		line += " (" + strings.Join(names, ", ") + ")"
	}
	return line
}

// mermaidCallers writes a participant for each caller and returns their IDs by name. The
// first is "client", since a name may hold what Mermaid takes for syntax.
func (j Journal) mermaidCallers(b *strings.Builder) map[string]string {
	ids := map[string]string{}
	for _, e := range j {
		if _, ok := ids[e.Caller]; ok || e.Method == "" && (e.Resource != "" || e.Command == "") {
			continue
		}
		id := callerClient
		if n := len(ids); n > 0 {
			id += strconv.Itoa(n + 1)
		}
		ids[e.Caller] = id
		if name := cmp.Or(mermaidLabels[e.Caller], e.Caller, unknownCaller); name != id {
			fmt.Fprintf(b, "    participant %s as %s\n", id, mermaidText(name))
		} else {
			fmt.Fprintf(b, "    participant %s\n", id)
		}
	}
	if len(ids) == 0 {
		fmt.Fprintf(b, "    participant %s\n", callerClient)
	}
	return ids
}

// mermaidText replaces the characters that Mermaid would take for syntax.
func mermaidText(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == ';', r == '#', r < ' ':
			return ' '
		}
		return r
	}, text)
}
