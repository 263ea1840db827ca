package temporal

import (
	"errors"
	"reflect"
	"testing"

	"go.temporal.io/sdk/converter"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/reach"
)

func TestReflectionReachesNoSecret(t *testing.T) {
	t.Parallel()
	const marker = "orange-marker"
	connection := &struct {
		overloaded
		apiKey string
	}{apiKey: marker}
	options := &ClientOptions{DataConverter: &struct {
		converter.DataConverter
		encryptionKey []byte
	}{converter.GetDefaultDataConverter(), []byte(marker)}}

	fleets := NewClient(connection, "fleets", options)
	status, err := fleets.Status(t.Context(), "production")
	if err != nil {
		t.Fatal(err)
	}
	connection.err, connection.failures = rejection(notReleased(spec("orders").ID(), "it is being deleted")), 1
	rejected := fleets.Release(t.Context(), "production", spec("orders").ID())
	if !errors.Is(rejected, endpoint.ErrInvalidArgument) {
		t.Fatalf("got %v, want ErrInvalidArgument", rejected)
	}
	for _, value := range []any{fleets, status, rejected} {
		if path := reach.PathTo(value, marker); path != "" {
			t.Errorf("a failed assertion can print %s", path)
		}
	}
	if twin := NewClient(connection, "fleets", options); *twin != *fleets || !reflect.DeepEqual(twin, fleets) {
		t.Error("two clients with the same arguments differ")
	}
}
