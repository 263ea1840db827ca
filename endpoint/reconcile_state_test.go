package endpoint_test

import (
	"encoding/base64"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// No stored state makes Reconcile panic or change an endpoint that works.
func FuzzReconcileState(f *testing.F) {
	w := newWorld(f, settings{})
	result, err := w.client.Reconcile(f.Context(), w.spec, nil)
	if err != nil {
		f.Fatal(err)
	}
	content, err := base64.RawURLEncoding.DecodeString(strings.TrimPrefix(result.State, "v2."))
	if err != nil {
		f.Fatal(err)
	}
	for _, action := range append(endpoint.PossibleActionValues(), "Fly") {
		f.Add(strings.ReplaceAll(string(content), string(endpoint.ActionCreateEndpoint), string(action)))
	}
	f.Add(`{"Owned":[{}],"Err":{"Is":["Unknown"]},"Trouble":{"Looks":-1}}`)
	f.Fuzz(func(t *testing.T, content string) {
		synctest.Test(t, func(t *testing.T) {
			m := newManaged(t, settings{})
			m.connect(t)
			m.state, m.spec.MaxReplacements = "v2."+base64.RawURLEncoding.EncodeToString([]byte(content)), 1
			from := len(m.sim.Journal())
			for range 3 {
				result, _ := m.call() // a damaged state may cause an error
				time.Sleep(result.After)
			}
			if done := m.done(from); len(done) > 0 {
				t.Errorf("changed a working endpoint: %v", done)
			}
		})
	})
}
