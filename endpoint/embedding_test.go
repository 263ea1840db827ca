package endpoint_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
)

func TestDecodingAnEmbeddingStructFails(t *testing.T) {
	type byPointer struct {
		*endpoint.Endpoint
		Team string
	}
	type byValue struct {
		endpoint.Endpoint
		Team string
	}
	type withService struct {
		*endpoint.EndpointService
		Team string
	}
	live := endpoint.FromSnapshot(endpoint.EndpointSnapshot{Region: "eastus2"})
	for _, stored := range []string{`{"Team":"shop"}`, `{"Team":"shop","Region":"west"}`, `{"ID":7}`, `["shop"]`} {
		for _, target := range []any{
			&byPointer{}, &byPointer{Endpoint: live}, &byValue{}, &withService{}, &withService{EndpointService: new(endpoint.EndpointService)},
		} {
			err := json.Unmarshal([]byte(stored), target)
			if !errors.Is(err, endpoint.ErrInvalidArgument) || !strings.Contains(err.Error(), "use a named field") {
				t.Errorf("%s into %T: got %v, want ErrInvalidArgument with the remedy", stored, target, err)
			}
		}
	}
	if got := live.Snapshot().Region; got != "eastus2" {
		t.Errorf("a failed decoding changed the region to %q", got)
	}
}

func TestDecodingAcceptsEveryEncodedForm(t *testing.T) {
	later := func(value any) string {
		data, err := json.Marshal(value)
		if err != nil {
			t.Fatal(err)
		}
		return `{"AddedLater":1,` + string(data[1:])
	}
	for name, test := range map[string]struct{ stored, region string }{
		"before the types had JSON methods": {`{"Endpoint":{},"Service":{}}`, ""},
		"written by hand":                   {`{"Endpoint":{"region":"eastus2"},"Service":{"region":"eastus2"}}`, "eastus2"},
		"by a later release": {
			`{"Endpoint":` + later(endpoint.EndpointSnapshot{Region: "eastus2"}) + `,"Service":` + later(endpoint.ServiceSnapshot{Region: "eastus2"}) + `}`, "eastus2",
		},
	} {
		var got struct {
			Endpoint *endpoint.Endpoint
			Service  *endpoint.EndpointService
		}
		if err := json.Unmarshal([]byte(test.stored), &got); err != nil {
			t.Errorf("%s: %v", name, err)
		} else if a, b := got.Endpoint.Snapshot().Region, got.Service.Snapshot().Region; a != test.region || b != test.region {
			t.Errorf("%s: got the regions %q and %q, want %q", name, a, b, test.region)
		}
	}
}

func TestStringOfNil(t *testing.T) {
	for _, value := range []fmt.Stringer{(*endpoint.Endpoint)(nil), (*endpoint.EndpointService)(nil), (*fleetfile.Plan)(nil)} {
		if got := value.String(); got != "<nil>" {
			t.Errorf("%T: got %q, want <nil>", value, got)
		}
	}
}
