package endpoint

import "encoding/json"

// plainMember is a FleetMember without its JSON methods.
type plainMember FleetMember

// MarshalJSON implements [json.Marshaler]. Err is encoded as the fields of an [Error], its code and
// the names of the sentinels that it matches.
func (m FleetMember) MarshalJSON() ([]byte, error) {
	type encodedError struct {
		Error
		Is   []string `json:",omitempty"`
		Code Code     `json:",omitempty"`
	}
	encoded := struct {
		plainMember
		Err *encodedError
	}{plainMember: plainMember(m)}
	if saved := saveError(m.Err); saved != nil {
		encoded.Err = &encodedError{*saved.load().(*Error), saved.Is, saved.Code}
		encoded.Err.Err = nil // the cause may contain a request and its headers
	}
	return json.Marshal(encoded)
}

// UnmarshalJSON implements [json.Unmarshaler].
func (m *FleetMember) UnmarshalJSON(data []byte) error {
	encoded := struct {
		*plainMember
		Err *savedError
	}{plainMember: (*plainMember)(m)}
	if err := json.Unmarshal(data, &encoded); err != nil {
		return err
	}
	m.Err = encoded.Err.load()
	return nil
}
