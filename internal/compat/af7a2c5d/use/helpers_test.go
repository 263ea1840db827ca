// Package use calls the packages and functions that were new in commit af7a2c5d.
package use

import (
	"reflect"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

const scenario = "testdata/scenario.yaml"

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

// states returns the name and state of each endpoint.
func states(t *testing.T, client *endpoint.Client) (all []string) {
	t.Helper()
	listed, err := client.List(t.Context(), &endpoint.ListOptions{ClusterIDs: []string{"1234"}})
	check(t, err)
	for _, entry := range listed {
		all = append(all, entry.Endpoint.Spec().EndpointID.Name+" "+string(entry.State))
	}
	return all
}
