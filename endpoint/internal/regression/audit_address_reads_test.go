package regression

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// An old host name works through another endpoint, which has its IP address. The first list shows the old
// registration correctly, and the second shows it without its host name, or without its real address. One
// wrong response must not make the registration safe to delete.
func TestAuditSparesAHostNameAfterOneIncompleteSecondList(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(map[string]any){
		"no host name":    func(c map[string]any) { delete(c, "host") },
		"no address":      func(c map[string]any) { delete(c, "privateIpAddress") },
		"another address": func(c map[string]any) { c["privateIpAddress"] = "10.0.0.99" },
	} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Backend: pipeBackend})
			old, renamed := w.leaveRegistration()
			w.connect(renamed)
			time.Sleep(time.Hour)
			start, changed := time.Now(), false
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				response, err := w.Simulator.Do(r)
				if err != nil || changed || time.Since(start) < time.Minute || !strings.HasSuffix(r.URL.Path, "/privateEndpointConnections") || response.StatusCode != http.StatusOK {
					return response, err
				}
				var list map[string]any
				check(t, json.NewDecoder(response.Body).Decode(&list))
				entries, _ := list["privateEndpointConnections"].([]any)
				for _, entry := range entries {
					if c, _ := entry.(map[string]any); c["privateEndpointConnectionId"] == old.ID {
						change(c)
						changed = true
					}
				}
				body, err := json.Marshal(list)
				response.Body, response.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
				return response, err
			})
			audit, err := client.Audit(t.Context(), w.auditScope(), nil)
			if check(t, err); !changed {
				t.Fatal("no response was changed")
			}
			w.wantHostNameKept(audit, old)
		})
	}
}

// A node group is added to the cluster, and its endpoint gets the IP address of a leftover registration. The
// audit starts before the new endpoint service exists, and the endpoint is accepted before the second look.
// Every response is correct, so the old registration must not be safe to delete.
func TestAuditSparesAHostNameThatWorksThroughANewNodeGroup(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		lead                time.Duration // from the addition to the audit; if zero, the audit starts first
		throttled, interval time.Duration
	}{
		"the service is being created":             {lead: 8*time.Minute + 55*time.Second},
		"the node group is added during the audit": {interval: 15 * time.Minute},
		"Azure throttles the first list":           {lead: 7 * time.Minute, throttled: 8 * time.Minute},
	} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Backend: pipeBackend})
			old, renamed := w.leaveRegistration()
			connected := make(chan error, 1)
			go func() {
				time.Sleep(10 * time.Second)
				renamed.NodeGroup.ID = w.addNodeGroup()
				_, err := w.process().Connect(t.Context(), renamed, nil)
				connected <- err
			}()
			time.Sleep(tc.lead)
			client, throttle := w.clientThrottledOn(func(r *http.Request) bool { return strings.HasSuffix(r.URL.Path, "/privateEndpoints") })
			throttle(tc.throttled)
			audit, err := client.Audit(t.Context(), w.auditScope(), &endpoint.AuditOptions{Interval: tc.interval})
			accepted := w.registrations() == 2
			check(t, <-connected)
			if check(t, err); !accepted {
				t.Fatal("the audit has ended before the endpoint was accepted")
			}
			w.wantHostNameKept(audit, old)
		})
	}
}

// An endpoint that is about to be accepted has the IP address of a leftover registration, and the first read of
// the endpoint service returns a wrong resource ID. One wrong read must not make the registration safe to delete.
func TestAuditSparesTheHostNameOfAnUnacceptedEndpointAfterOneWrongServiceID(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Backend: pipeBackend})
		old, renamed := w.leaveRegistration()
		w.createInAzure(renamed, w.ServiceID)
		time.Sleep(time.Hour)
		var wrong bool
		audit, err := w.clientWithOneWrongServiceID(w.ServiceID.String()+"-other", &wrong).Audit(t.Context(), w.auditScope(), nil)
		if check(t, err); !wrong {
			t.Fatal("no response was changed")
		}
		w.connect(renamed)
		w.wantHostNameKept(audit, old)
	})
}

// An endpoint has the IP address of a leftover registration, and is being registered with a wrong address. Azure's
// first list shows it, and the second is wrongly empty. That response must not make the leftover safe to delete.
func TestAuditSparesAHostNameAfterOneEmptySecondListOfAzure(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Backend: pipeBackend})
		old, renamed := w.leaveRegistration()
		w.createInAzure(renamed, w.ServiceID)
		w.register(renamed, "10.0.0.99")
		start, emptied := time.Now(), false
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if !emptied && strings.HasSuffix(r.URL.Path, "/privateEndpoints") && time.Since(start) >= time.Minute {
				emptied = true
				return answer(r, http.StatusOK, `{"value":[]}`)
			}
			return w.Simulator.Do(r)
		})
		audit, err := client.Audit(t.Context(), w.auditScope(), nil)
		if check(t, err); !emptied {
			t.Fatal("no response was changed")
		}
		time.Sleep(time.Hour)
		w.wantHostNameKept(audit, old)
	})
}

// During a long audit, another team connects an endpoint that gets the IP address of a leftover registration, so
// the old host name works again. The audit's credential may not read that team's resource group. TiDB Cloud shows
// the new endpoint as Active with that address, so the leftover must not be safe to delete, whichever node group
// of the cluster has the new endpoint.
func TestAuditSparesAHostNameThatAnUnreadableEndpointRevivesDuringTheAudit(t *testing.T) {
	t.Parallel()
	for _, otherGroup := range []bool{false, true} {
		for _, throttled := range []bool{false, true} {
			bubble(t, fmt.Sprint("other node group ", otherGroup, ", throttled ", throttled), func(t *testing.T) {
				w := newTestbed(t, simulator.Options{Backend: pipeBackend})
				old, theirs := w.leaveRegistration()
				w.Simulator.AddResourceGroup("theirs", "eastus2")
				if theirs.EndpointID.ResourceGroupName = "theirs"; otherGroup {
					theirs.NodeGroup.ID = w.addNodeGroup()
					time.Sleep(time.Hour)
				}
				options, until := &endpoint.AuditOptions{Interval: 7 * time.Minute}, time.Time{}
				if throttled {
					options, until = nil, time.Now().Add(6*time.Minute)
				}
				narrow := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
					switch lists := strings.HasSuffix(r.URL.Path, "/privateEndpoints"); {
					case lists && time.Now().Before(until):
						return tooMany(r, "55")
					case lists:
						return answer(r, http.StatusOK, `{"value":[]}`)
					case readsEndpoint(r, theirs):
						return answer(r, http.StatusForbidden, `{"error":{"code":"AuthorizationFailed","message":"No role allows this here."}}`)
					}
					return w.Simulator.Do(r)
				})
				connected, owner := make(chan error, 1), w.process()
				go func() {
					time.Sleep(10 * time.Second)
					_, err := owner.Connect(t.Context(), theirs, nil)
					connected <- err
				}()
				audit, err := narrow.Audit(t.Context(), w.auditScope(), options)
				wantNilOr(t, err, endpoint.ErrPermission)
				worked := w.reaches(old)
				if check(t, <-connected); !worked {
					t.Fatal("the old host name does not work when the audit ends")
				}
				w.wantHostNameKept(audit, old)
			})
		}
	}
}

// The IP address of a leftover registration has passed to an endpoint that TiDB Cloud has discovered and that is
// about to be accepted. The credential may not read that endpoint, so Azure's list omits it. Audit cannot rule out
// that it has the address, so it must not mark the leftover as safe to delete.
func TestAuditSparesAHostNameWhoseUnacceptedEndpointIsUnreadable(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Backend: pipeBackend})
		old, renamed := w.leaveRegistration()
		w.Simulator.AddResourceGroup("theirs", "eastus2")
		renamed.EndpointID.ResourceGroupName = "theirs"
		w.createInAzure(renamed, w.ServiceID)
		time.Sleep(time.Hour)
		narrow := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			switch {
			case strings.HasSuffix(r.URL.Path, "/privateEndpoints"):
				return answer(r, http.StatusOK, `{"value":[]}`)
			case readsEndpoint(r, renamed):
				return answer(r, http.StatusForbidden, `{"error":{"code":"AuthorizationFailed","message":"No role allows this here."}}`)
			}
			return w.Simulator.Do(r)
		})
		audit, err := narrow.Audit(t.Context(), w.auditScope(), nil)
		wantNilOr(t, err, endpoint.ErrPermission)
		w.connect(renamed)
		w.wantHostNameKept(audit, old)
	})
}

// The host name of a leftover registration works through another endpoint, which is registered with a wrong IP
// address. One response of Azure omits that endpoint's connection. One wrong read must not make the leftover safe
// to delete.
func TestAuditSparesAWorkingHostNameAfterOneReadWithoutAConnection(t *testing.T) {
	t.Parallel()
	for name, property := range map[string]string{"complete": "", "incomplete": "manualPrivateLinkServiceConnections"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Backend: pipeBackend})
			old, renamed := w.leaveRegistration()
			w.createInAzure(renamed, w.ServiceID)
			w.register(renamed, "10.0.0.99")
			time.Sleep(time.Hour)
			client, omit := w.about(renamed).clientOmittingOnce()
			omit(property)
			audit, err := client.Audit(t.Context(), w.auditScope(), nil)
			check(t, err)
			w.wantHostNameKept(audit, old)
		})
	}
}

// The IP address of a leftover registration has passed to an endpoint that connects by alias and is about to be
// accepted. One response of Azure omits that endpoint's connection, although both lists show it. One wrong read
// must not make the leftover safe to delete.
func TestAuditSparesTheHostNameOfAnUnacceptedAliasAfterOneReadWithoutAConnection(t *testing.T) {
	t.Parallel()
	for name, property := range map[string]string{"complete": "", "incomplete": "manualPrivateLinkServiceConnections"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Backend: pipeBackend})
			old, renamed := w.leaveRegistration()
			created := w.createInAzure(renamed, w.alias(w.ServiceID.String()))
			client, omit := w.about(renamed).clientOmittingOnce()
			omit(property)
			audit, err := client.Audit(t.Context(), w.auditScope(), nil)
			check(t, err)
			w.register(renamed, created.PrivateIPAddress)
			time.Sleep(time.Hour)
			w.wantHostNameKept(audit, old)
		})
	}
}

// The IP address of a leftover registration has passed to an endpoint that is about to be accepted. Azure's first
// list omits that endpoint's connection, and the second shows it. One wrong read must not make the leftover safe to delete.
func TestAuditSparesAHostNameAfterOneListWithoutAConnection(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Backend: pipeBackend})
		old, renamed := w.leaveRegistration()
		w.createInAzure(renamed, w.ServiceID)
		time.Sleep(time.Hour)
		lists := 0
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			response, err := w.Simulator.Do(r)
			if err != nil || !strings.HasSuffix(r.URL.Path, "/privateEndpoints") {
				return response, err
			}
			if lists++; lists > 1 {
				return response, nil
			}
			body, err := io.ReadAll(response.Body)
			check(t, err)
			return answer(r, http.StatusOK, strings.ReplaceAll(string(body), `"manualPrivateLinkServiceConnections":`, `"omitted":`))
		})
		audit, err := client.Audit(t.Context(), w.auditScope(), nil)
		check(t, err)
		w.connect(renamed)
		w.wantHostNameKept(audit, old)
	})
}

// about returns the same clouds with another spec.
func (w testbed) about(spec endpoint.Spec) testbed {
	clouds := *w.Clouds
	clouds.Spec = spec
	return testbed{&clouds, w.t}
}
