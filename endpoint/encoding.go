package endpoint

import (
	"encoding/json"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/remote"
)

// encodedEndpoint is the JSON form of an Endpoint.
type encodedEndpoint struct {
	EndpointSnapshot
	State State
}

// MarshalJSON implements [json.Marshaler], which slog's JSON handler also uses. It encodes the fields of
// [Endpoint.Snapshot] and the [State] at the last read.
func (e Endpoint) MarshalJSON() ([]byte, error) {
	return json.Marshal(encodedEndpoint{e.Snapshot(), e.state()})
}

// UnmarshalJSON implements [json.Unmarshaler]. Like the result of [FromSnapshot], the endpoint cannot send requests.
func (e *Endpoint) UnmarshalJSON(data []byte) error {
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
func (s EndpointService) MarshalJSON() ([]byte, error) { return json.Marshal(s.Snapshot()) }

// UnmarshalJSON implements [json.Unmarshaler]. The service has a snapshot, but cannot send requests.
func (s *EndpointService) UnmarshalJSON(data []byte) error {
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

// MarshalJSON implements [json.Marshaler]. Err is null, or has the fields of an [Error] without its cause,
// its "Code", and in "Is" the names of the sentinels that it matches.
func (l Listed) MarshalJSON() ([]byte, error) {
	type fields Listed
	return json.Marshal(struct {
		fields
		Err *errs.Encoded
	}{fields(l), errs.Encode(l.Err)})
}

// UnmarshalJSON implements [json.Unmarshaler]. Err keeps its text, its code and its sentinels.
func (l *Listed) UnmarshalJSON(data []byte) error {
	type fields Listed
	decoded := struct {
		*fields
		Err *errs.Saved
	}{fields: (*fields)(l)}
	err := json.Unmarshal(data, &decoded)
	l.Err = errs.Comparable(decoded.Err.Load())
	return err
}

// MarshalJSON implements [json.Marshaler]. Err is encoded as in [Listed.MarshalJSON].
func (r ConnectAllResult) MarshalJSON() ([]byte, error) {
	type fields ConnectAllResult
	return json.Marshal(struct {
		fields
		Err *errs.Encoded
	}{fields(r), errs.Encode(r.Err)})
}

// UnmarshalJSON implements [json.Unmarshaler]. Err keeps its text, its code and its sentinels.
func (r *ConnectAllResult) UnmarshalJSON(data []byte) error {
	type fields ConnectAllResult
	decoded := struct {
		*fields
		Err *errs.Saved
	}{fields: (*fields)(r)}
	err := json.Unmarshal(data, &decoded)
	r.Err = errs.Comparable(decoded.Err.Load())
	return err
}

// MarshalJSON implements [json.Marshaler]. Err is encoded as in [Listed.MarshalJSON].
func (r PlanAllResult) MarshalJSON() ([]byte, error) {
	type fields PlanAllResult
	return json.Marshal(struct {
		fields
		Err *errs.Encoded
	}{fields(r), errs.Encode(r.Err)})
}

// UnmarshalJSON implements [json.Unmarshaler]. Err keeps its text, its code and its sentinels.
func (r *PlanAllResult) UnmarshalJSON(data []byte) error {
	type fields PlanAllResult
	decoded := struct {
		*fields
		Err *errs.Saved
	}{fields: (*fields)(r)}
	err := json.Unmarshal(data, &decoded)
	r.Err = errs.Comparable(decoded.Err.Load())
	return err
}
