//go:build goexperiment.jsonv2

package deployments

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
)

// UnmarshalJSONFrom overrides UnmarshalJSON, so that an error has its path in the whole template.
func (l *limit) UnmarshalJSONFrom(decoder *jsontext.Decoder) error {
	value, err := decoder.ReadValue()
	if err == nil && l.UnmarshalJSON(value) != nil {
		return &json.SemanticError{JSONKind: value.Kind(), JSONPointer: decoder.StackPointer(), ByteOffset: decoder.InputOffset() - int64(len(value))}
	}
	return err
}
