package armtest

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// This file tests a property of every deployment that a test sends: after it succeeds, what-if
// with the same request predicts no change.

// watch remembers a request if it started a deployment.
func (w *World) watch(t *testing.T, r *kernel.Request, reply kernel.Reply) {
	if r.Method != http.MethodPut || reply.Status >= 300 || !strings.Contains(r.Path, "/Microsoft.Resources/deployments/") {
		return
	}
	w.deploying = append(w.deploying, *r)
	t.Cleanup(func() {
		w.now = w.now.Add(time.Minute)
		w.State.Settle(w.now)
		w.checkDeployments(t)
	})
}

// checkDeployments runs what-if for each deployment that has succeeded since the previous call.
func (w *World) checkDeployments(t *testing.T) {
	t.Helper()
	w.deploying = slices.DeleteFunc(w.deploying, func(r kernel.Request) bool {
		get := r
		get.Method = http.MethodGet
		var deployment any
		_ = json.Unmarshal(w.State.Answer(w.now, &get).Body, &deployment) // it may have been deleted
		state := at(deployment, "properties.provisioningState")
		if state == `"Succeeded"` {
			w.expectNoChange(t, r)
		}
		return state != `"Accepted"` && state != `"Running"`
	})
}

func (w *World) expectNoChange(t *testing.T, r kernel.Request) {
	t.Helper()
	r.Method, r.Path = http.MethodPost, r.Path+"/whatIf"
	if reply := w.State.Answer(w.now, &r); reply.Status != http.StatusAccepted {
		t.Errorf("what-if after the deployment returned %d %s\nrequest: %.500s", reply.Status, reply.Body, r.Body)
		return
	}
	var result struct {
		Properties struct {
			Changes []struct {
				ResourceID, ChangeType string
				Delta                  []delta
			}
		}
	}
	if err := json.Unmarshal(w.State.Latest.Result, &result); err != nil {
		t.Fatal(err)
	}
	for _, c := range result.Properties.Changes {
		if c.ChangeType == "NoChange" || c.ChangeType == "Ignore" || c.ChangeType == "Modify" && !slices.ContainsFunc(c.Delta, delta.known) {
			continue
		}
		t.Errorf("what-if after the deployment predicts %s of %s: %+v\nrequest: %.500s", c.ChangeType, c.ResourceID, c.Delta, r.Body)
	}
}

// delta is a predicted change to a property.
type delta struct {
	Path          string
	Before, After any
	Children      []delta
}

// known reports whether what-if knows a new value. Like Azure, it does not evaluate secrets, and
// shows their expression as the new value.
func (d delta) known() bool {
	if d.Children != nil {
		return slices.ContainsFunc(d.Children, delta.known)
	}
	after, _ := d.After.(string)
	return !strings.HasPrefix(after, "[")
}
