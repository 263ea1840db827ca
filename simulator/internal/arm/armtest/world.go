// Package armtest runs requests against resource providers in tests, without the rest of
// the simulator.
package armtest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/extension"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/entra"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// World is a subscription with the resource group "Group" in eastus2, and its owner.
type World struct {
	State *arm.State
	Owner string // client ID
	// Pause passes before each step that has no Wait of its own.
	Pause time.Duration

	now   time.Time
	group string            // ID
	urls  map[string]string // by header field, see Step
	log   []string

	deploying []kernel.Request // the deployments that have not ended; see watch
}

const baseURL = "https://example.com"

// New makes a world in which everything takes its default time.
func New(providers ...*arm.Provider) *World {
	k := kernel.New(1, kernel.Durations{}, func() []string { return nil })
	s := arm.New(k, entra.New(k), append(providers, extension.Tags, extension.Locks, extension.Permissions, extension.Roles), false)
	sub := s.Subscribe(s.IDs.GUID(), "test")
	w := &World{State: s, now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), Owner: s.Entra.AddPrincipal().ClientID, group: s.AddGroup(sub, "Group", "eastus2").ID}
	w.urls = map[string]string{"Location": "", "Azure-Asyncoperation": ""}
	s.Entra.Assign(w.Owner, sub.ID, entra.Owner)
	return w
}

// AtOnce is the Wait of a step that comes while the operation of the last one is in progress,
// in a world with a Pause.
const AtOnce = time.Nanosecond

// Step is a request and what its reply has to be.
type Step struct {
	// Do is the method and the path, from / on or below the group's providers, where
	// Microsoft.Network may be left out, or $Location or $Azure-Asyncoperation for the URL in
	// the last such header field, or $Next for that in the last nextLink. The api-version is
	// 2026-03-01 if none stands behind the ?.
	Do, Body             string
	IfMatch, IfNoneMatch string
	Status               int
	Code                 string // of the error or of one of its details
	// Shows has the JSON of members of the reply by path, such as properties.a.b or
	// value.0.name. Hides are paths that the reply does not have.
	Shows map[string]string
	Hides []string
	// Has and Lacks are parts of the reply, divided by " & ": JSON, header fields, and what
	// has changed, such as "Microsoft.Network/privateEndpoints/pe: Updating -> Succeeded".
	Has, Lacks string
	Wait       time.Duration // before the request
}

// Run sends the requests one after the other, and stops at a reply that is not as expected. It
// returns the last one's JSON. $G stands for the ID of the group, $NET for what is below it of
// Microsoft.Network, and $S for the ID of the subscription.
func (w *World) Run(t *testing.T, steps []Step) (shown any) {
	t.Helper()
	for _, step := range steps {
		reply := w.send(t, step)
		lines := []string{fmt.Sprintf("%d %s", reply.Status, fields(reply.Header)), string(reply.Body)}
		for _, change := range w.State.Changes {
			lines = append(lines, fmt.Sprintf("%s: %s -> %s", strings.TrimPrefix(change.Resource, w.group+"/providers/"), change.From, change.To))
		}
		text := strings.Join(lines, "\n  ")
		for name := range w.urls {
			if url := reply.Header.Get(name); url != "" {
				w.urls[name] = strings.TrimPrefix(url, baseURL)
			}
		}
		var page struct{ NextLink string }
		if json.Unmarshal(reply.Body, &page) == nil && page.NextLink != "" {
			w.urls["Next"] = strings.TrimPrefix(page.NextLink, baseURL)
		}
		w.log = append(w.log, step.Do+" "+step.Body+"\n  "+text)
		wrong := ""
		if reply.Status != step.Status {
			wrong = fmt.Sprintf("status %d", step.Status)
		}
		if code := `"code":"` + step.Code + `"`; step.Code != "" && !strings.Contains(text, code) {
			wrong += ", with " + code
		}
		shown = nil
		_ = json.Unmarshal(reply.Body, &shown)
		for _, path := range slices.Sorted(maps.Keys(step.Shows)) {
			if want := w.expand(step.Shows[path]); at(shown, path) != want {
				wrong += ", with " + path + " " + want
			}
		}
		for _, path := range step.Hides {
			if at(shown, path) != "" {
				wrong += ", without " + path
			}
		}
		for _, part := range split(w.expand(step.Has)) {
			if !strings.Contains(text, part) {
				wrong += ", with " + part
			}
		}
		for _, part := range split(w.expand(step.Lacks)) {
			if strings.Contains(text, part) {
				wrong += ", without " + part
			}
		}
		if wrong != "" {
			t.Fatalf("%s\nwant %s", strings.Join(w.log, "\n"), strings.TrimPrefix(wrong, ", "))
		}
	}
	return shown
}

// RunAll runs each list of steps in a world of its own.
func RunAll(t *testing.T, newWorld func(*testing.T) *World, tests map[string][]Step) {
	t.Helper()
	for name, steps := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			newWorld(t).Run(t, steps)
		})
	}
}

// at returns the JSON of what is at the path, or "".
func at(value any, path string) string {
	for word := range strings.SplitSeq(path, ".") {
		switch node := value.(type) {
		case map[string]any:
			value = node[word]
		case []any:
			i, err := strconv.Atoi(word)
			if err != nil || i >= len(node) {
				return ""
			}
			value = node[i]
		default:
			return ""
		}
	}
	if value == nil {
		return ""
	}
	return string(kernel.Encode(value))
}

func split(list string) []string {
	if list == "" {
		return nil
	}
	return strings.Split(list, " & ")
}

func (w *World) expand(text string) string {
	return strings.NewReplacer("$G", w.group, "$NET", w.group+"/providers/Microsoft.Network", "$S", strings.Split(w.group, "/")[2], "$Location", w.urls["Location"], "$Azure-Asyncoperation", w.urls["Azure-Asyncoperation"], "$Next", w.urls["Next"]).Replace(text)
}

func (w *World) send(t *testing.T, step Step) kernel.Reply {
	t.Helper()
	w.now = w.now.Add(cmp.Or(step.Wait, w.Pause))
	method, path, _ := strings.Cut(w.expand(step.Do), " ")
	path, query, _ := strings.Cut(path, "?")
	switch namespace, _, _ := strings.Cut(path, "/"); {
	case namespace == "":
	case strings.Contains(namespace, "."):
		path = w.group + "/providers/" + path
	default:
		path = w.group + "/providers/Microsoft.Network/" + path
	}
	switch {
	case strings.HasPrefix(query, "20"):
		query = "api-version=" + query
	case !strings.Contains(query, "api-version"):
		query = strings.TrimPrefix(query+"&api-version=2026-03-01", "&")
	}
	w.State.Changes = w.State.Changes[:0]
	w.State.Settle(w.now)
	w.checkDeployments(t)
	if method != "GET" {
		w.State.Revision++
	}
	r := &kernel.Request{
		As: w.Owner, Method: method, BaseURL: baseURL, Path: path, Query: query,
		IfMatch: step.IfMatch, IfNoneMatch: step.IfNoneMatch, Body: []byte(w.expand(step.Body)),
	}
	reply := w.State.Answer(w.now, r)
	w.watch(t, r, reply)
	return reply
}

// fields are the header fields that say something about the resource or the operation.
func fields(h kernel.Header) string {
	var list []string
	for _, name := range []string{"Azure-Asyncoperation", "Content-Type", "Etag", "Location", "Retry-After"} {
		if value := h.Get(name); value != "" {
			list = append(list, name+": "+value)
		}
	}
	slices.Sort(list)
	return strings.Join(list, "; ")
}
