// Package use calls the functions and reads the fields that were new in commit 48398198.
package use

import (
	"errors"
	"path"
	"reflect"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func equal[T any](t *testing.T, name string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("%s = %+v, want %+v", name, got, want)
	}
}

func matches(t *testing.T, name string, err, want error) {
	t.Helper()
	if !errors.Is(err, want) {
		t.Fatalf("%s: error = %v, want %v", name, err, want)
	}
}

// withEndpoint runs a test in virtual time, with an endpoint named "tidb" at 10.0.0.4.
func withEndpoint(t *testing.T, state simulator.EndpointState, test func(*testing.T, *endpointtest.Clouds)) {
	synctest.Test(t, func(t *testing.T) {
		test(t, endpointtest.ForTest(t, &endpointtest.Options{EndpointState: state}))
	})
}

func handle(t *testing.T, client *endpoint.Client, spec endpoint.Spec) *endpoint.Endpoint {
	t.Helper()
	service, err := client.Service(t.Context(), spec.NodeGroup, nil)
	check(t, err)
	e, err := service.Endpoint(t.Context(), spec.EndpointID.String(), nil)
	check(t, err)
	return e
}

// registrations returns the status of each registration by the name of its endpoint.
func registrations(clouds *endpointtest.Clouds) map[string]string {
	all := map[string]string{}
	for _, c := range clouds.Simulator.Snapshot().Connections {
		all[path.Base(c.EndpointID)] = c.State
	}
	return all
}
