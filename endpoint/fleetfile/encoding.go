package fleetfile

import (
	"bytes"
	"encoding/json"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
)

// MarshalJSON implements [json.Marshaler]. Err is encoded as in [endpoint.Listed.MarshalJSON].
func (i Item) MarshalJSON() ([]byte, error) {
	type fields Item
	return json.Marshal(struct {
		fields
		Err *errs.Encoded
	}{fields(i), errs.Encode(i.Err)})
}

// UnmarshalJSON implements [json.Unmarshaler]. Err keeps its text, its code and its sentinels.
func (i *Item) UnmarshalJSON(data []byte) error {
	type fields Item
	decoded := struct {
		*fields
		Err *errs.Saved
	}{fields: (*fields)(i)}
	err := json.Unmarshal(data, &decoded)
	i.Err = errs.Comparable(decoded.Err.Load())
	return err
}

// Equal reports whether two plans have the same JSON encoding, whether or not they have been applied. go-cmp
// uses this method.
func (p *Plan) Equal(other *Plan) bool {
	a, errA := json.Marshal(p)
	b, errB := json.Marshal(other)
	return errA == nil && errB == nil && bytes.Equal(a, b)
}
