package endpoint

import (
	"encoding/json"
	"reflect"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/remote"
)

// encodedEndpoint is the JSON form of an Endpoint.
type encodedEndpoint struct {
	EndpointSnapshot
	State State
}

// MarshalJSON implements [json.Marshaler], which slog's JSON handler also uses. It encodes the fields of
// [Endpoint.Snapshot] and the [State] at the last read. A struct that embeds an Endpoint inherits this method, so
// use a named field to encode the struct's other fields too.
func (e *Endpoint) MarshalJSON() ([]byte, error) {
	if e == nil {
		return json.Marshal(nil)
	}
	return json.Marshal(encodedEndpoint{e.Snapshot(), e.state()})
}

// UnmarshalJSON implements [json.Unmarshaler]. Like the result of [FromSnapshot], the endpoint cannot send requests.
func (e *Endpoint) UnmarshalJSON(data []byte) error {
	if e == nil {
		return &json.InvalidUnmarshalError{Type: reflect.TypeFor[*Endpoint]()}
	}
	var decoded encodedEndpoint
	if err := json.Unmarshal(data, &decoded); err != nil {
		return err
	}
	*e = *FromSnapshot(decoded.EndpointSnapshot)
	e.decoded = decoded.State
	return nil
}

// Equal reports whether two endpoints have the same snapshot or are both nil. go-cmp uses this method.
func (e *Endpoint) Equal(other *Endpoint) bool {
	if e == nil || other == nil {
		return e == other
	}
	return e.Snapshot() == other.Snapshot()
}

// MarshalJSON implements [json.Marshaler], which slog's JSON handler also uses. It encodes [EndpointService.Snapshot].
func (s *EndpointService) MarshalJSON() ([]byte, error) {
	if s == nil {
		return json.Marshal(nil)
	}
	return json.Marshal(s.Snapshot())
}

// UnmarshalJSON implements [json.Unmarshaler]. The service has a snapshot, but cannot send requests.
func (s *EndpointService) UnmarshalJSON(data []byte) error {
	if s == nil {
		return &json.InvalidUnmarshalError{Type: reflect.TypeFor[*EndpointService]()}
	}
	var decoded ServiceSnapshot
	if err := json.Unmarshal(data, &decoded); err != nil {
		return err
	}
	*s = EndpointService{remote: remote.RestoreService(nil, decoded.in(), time.Time{})}
	return nil
}

// Equal reports whether two services have the same snapshot or are both nil. go-cmp uses this method.
func (s *EndpointService) Equal(other *EndpointService) bool {
	if s == nil || other == nil {
		return s == other
	}
	a, b := s.Snapshot(), other.Snapshot()
	a.CreatingSince = a.CreatingSince.UTC()
	b.CreatingSince = b.CreatingSince.UTC()
	return a == b
}
