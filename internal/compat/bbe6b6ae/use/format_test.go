// Package use calls the connection string format that was new in commit bbe6b6ae.
package use

import (
	"slices"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestDotNetFormat(t *testing.T) {
	if endpoint.FormatDotNet != "DotNet" || !slices.Contains(endpoint.PossibleFormatValues(), endpoint.FormatDotNet) {
		t.Errorf("got the format %q among %q, want DotNet", endpoint.FormatDotNet, endpoint.PossibleFormatValues())
	}
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, &endpointtest.Options{EndpointState: simulator.EndpointStateActive})
		listed, err := clouds.Client.Get(t.Context(), clouds.Spec, nil)
		if err != nil {
			t.Fatal(err)
		}
		options := &endpoint.ConnectionStringOptions{User: "app", Password: "a;b", Database: "orders", CAPath: "/ca.pem"}
		got, err := listed.Endpoint.ConnectionString(endpoint.FormatDotNet, options)
		want := "Server=" + listed.Endpoint.Snapshot().Connection.Host + ";Port=4000;User ID=app;Password='a;b';Database=orders;SslMode=VerifyFull;SslCa=/ca.pem"
		if got != want || err != nil {
			t.Errorf("got %q and %v, want %q", got, err, want)
		}
	})
}
