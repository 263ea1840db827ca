package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func setUp(t *testing.T, options *endpointtest.Options) (*endpointtest.Clouds, http.Handler) {
	clouds := endpointtest.ForTest(t, options)
	return clouds, newPortal(clouds.Client, clouds.Spec.NodeGroup.Cluster, clouds.Spec.SubnetID).handler(t.Context())
}

func call[Body any](t *testing.T, handler http.Handler, method, path string, status int) (body Body) {
	t.Helper()
	w := httptest.NewRecorder()
	handler.ServeHTTP(w, httptest.NewRequest(method, "http://localhost:8080"+path, nil))
	if err := json.Unmarshal(w.Body.Bytes(), &body); err != nil || w.Code != status {
		t.Fatalf("%s %s: got %d %s, want %d", method, path, w.Code, w.Body, status)
	}
	return body
}

func TestEachRequestHasItsOwnProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, handler := setUp(t, &endpointtest.Options{Cluster: simulator.Cluster{JustCreated: true}})
		for _, name := range []string{"billing", "orders", "ORDERS"} {
			call[job](t, handler, "PUT", "/connections/"+name, http.StatusAccepted)
		}
		time.Sleep(time.Minute)
		waiting := job{Running: true, Events: []string{"service: Creating"}}
		if diff := cmp.Diff(waiting, call[job](t, handler, "GET", "/connections/orders", http.StatusOK)); diff != "" {
			t.Errorf("after a minute (-want +got):\n%s", diff)
		}

		time.Sleep(15 * time.Minute)
		var want list
		for _, name := range []string{"billing", "orders"} {
			j := call[job](t, handler, "GET", "/connections/"+name, http.StatusOK)
			if j.Running || !strings.HasPrefix(j.Host, name+"-") || strings.Count(strings.Join(j.Events, "\n"), "active: Active") != 1 {
				t.Errorf("%s: got %+v, want a job that became Active once", name, j)
			}
			want.Endpoints = append(want.Endpoints, row{Name: name, State: endpoint.StateActive, Host: j.Host})
		}
		if diff := cmp.Diff(want, call[list](t, handler, "GET", "/endpoints", http.StatusOK)); diff != "" {
			t.Errorf("list (-want +got):\n%s", diff)
		}
	})
}

func TestWithoutAnAzureRole(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds, handler := setUp(t, &endpointtest.Options{EndpointState: simulator.EndpointStateActive})
		if err := clouds.Simulator.AssignRole(clouds.Spec.SubnetID.SubscriptionID, ""); err != nil {
			t.Fatal(err)
		}
		call[job](t, handler, "PUT", "/connections/orders", http.StatusAccepted)
		time.Sleep(5 * time.Minute)
		if j := call[job](t, handler, "GET", "/connections/orders", http.StatusOK); j.Running || !strings.Contains(j.Error, "AuthorizationFailed") {
			t.Errorf("got %+v, want a denied job", j)
		}
		l := call[list](t, handler, "GET", "/endpoints", http.StatusOK)
		if len(l.Endpoints) != 1 || l.Endpoints[0].State != endpoint.StateUnknown || !strings.Contains(l.Warning, "AuthorizationFailed") {
			t.Errorf("got %+v, want one Unknown endpoint and a warning", l)
		}
	})
}

func TestIndexShowsWorkingCommands(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, handler := setUp(t, nil)
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequest("GET", "http://localhost:8080/", nil))
		commands := regexp.MustCompile(`curl (-X PUT )?http://localhost:8080(\S+)`).FindAllStringSubmatch(w.Body.String(), -1)
		if w.Code != http.StatusOK || len(commands) != 3 {
			t.Fatalf("got %d %s, want three commands", w.Code, w.Body)
		}
		call[job](t, handler, "PUT", commands[0][2], http.StatusAccepted)
		call[job](t, handler, "GET", commands[1][2], http.StatusOK)
		call[list](t, handler, "GET", commands[2][2], http.StatusOK)
	})
}

func TestInvalidRequests(t *testing.T) {
	clouds, handler := setUp(t, nil)
	for request, want := range map[string]int{
		"PUT http://localhost/connections/a%2Fb":       http.StatusBadRequest,
		"GET http://localhost/connections/unknown":     http.StatusNotFound,
		"PUT http://portal.example/connections/orders": http.StatusForbidden,
	} {
		method, url, _ := strings.Cut(request, " ")
		w := httptest.NewRecorder()
		if handler.ServeHTTP(w, httptest.NewRequest(method, url, nil)); w.Code != want {
			t.Errorf("%s: got %d, want %d", request, w.Code, want)
		}
	}
	if sent := clouds.Simulator.Journal().Requests(); len(sent) > 0 {
		t.Errorf("the portal sent requests:\n%s", sent)
	}
}
