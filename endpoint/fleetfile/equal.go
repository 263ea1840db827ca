package fleetfile

import (
	"bytes"
	"encoding/json"
)

// Equal reports whether two plans have the same JSON encoding, whether or not they have been applied. go-cmp
// uses this method.
func (p *Plan) Equal(other *Plan) bool {
	a, errA := json.Marshal(p)
	b, errB := json.Marshal(other)
	return errA == nil && errB == nil && bytes.Equal(a, b)
}
