package privatelink

import (
	"encoding/json"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// The ID types have no MarshalText method, because it would change their stored encoding.

// UnmarshalText parses a resource ID with [ParsePrivateEndpointID]. Empty text gives the zero value.
func (id *PrivateEndpointID) UnmarshalText(text []byte) error {
	return unmarshalIDText(text, id, ParsePrivateEndpointID)
}

// UnmarshalJSON decodes either a resource ID string, as the Azure portal shows it, or the object
// that json.Marshal produces.
func (id *PrivateEndpointID) UnmarshalJSON(data []byte) error {
	type fields PrivateEndpointID
	return unmarshalIDJSON(data, id.UnmarshalText, (*fields)(id))
}

// UnmarshalText parses a resource ID with [ParseSubnetID]. Empty text gives the zero value.
func (id *SubnetID) UnmarshalText(text []byte) error {
	return unmarshalIDText(text, id, ParseSubnetID)
}

// UnmarshalJSON decodes either a resource ID string, as the Azure portal shows it, or the object
// that json.Marshal produces.
func (id *SubnetID) UnmarshalJSON(data []byte) error {
	type fields SubnetID
	return unmarshalIDJSON(data, id.UnmarshalText, (*fields)(id))
}

// UnmarshalText parses a resource ID with [ParsePrivateLinkServiceID]. Empty text gives the zero value.
func (id *PrivateLinkServiceID) UnmarshalText(text []byte) error {
	return unmarshalIDText(text, id, ParsePrivateLinkServiceID)
}

// UnmarshalJSON decodes either a resource ID string, as the Azure portal shows it, or the object
// that json.Marshal produces.
func (id *PrivateLinkServiceID) UnmarshalJSON(data []byte) error {
	type fields PrivateLinkServiceID
	return unmarshalIDJSON(data, id.UnmarshalText, (*fields)(id))
}

func unmarshalIDText[T any](text []byte, id *T, parse func(string) (T, error)) (err error) {
	var parsed T
	if failure.Pasted(string(text)) != "" {
		if parsed, err = parse(string(text)); err != nil {
			return err
		}
	}
	*id = parsed
	return nil
}

func unmarshalIDJSON(data []byte, unmarshalText func([]byte) error, fields any) error {
	switch {
	case len(data) == 0, data[0] == '{', string(data) == "null":
		return json.Unmarshal(data, fields)
	case data[0] != '"':
		return failure.InvalidArgument("resource ID", string(data), "the JSON value is neither a string nor an object", `use a string that begins with "/subscriptions/"`)
	}
	var text string
	if err := json.Unmarshal(data, &text); err != nil {
		return err
	}
	return unmarshalText([]byte(text))
}
