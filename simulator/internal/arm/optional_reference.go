package arm

import "github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"

// OptionalRef is a reference that a request can omit.
type OptionalRef struct {
	ID string `json:"id"`
	// Properties is set in an inline definition. Stored requests can have any value here.
	Properties any `json:"properties"`
}

// CheckOptional rejects a reference without an ID, such as {}, in a property of the resource by. That is
// reported for security groups (Azure/bicep issue 9394), route tables, NAT gateways and public IP addresses.
// It accepts an inline definition, which Bicep's samples have and whose real result is unknown.
func (c *Call) CheckOptional(property string, r *OptionalRef, by string) *Error {
	isEmpty := r != nil && r.ID == "" && r.Properties == nil
	if !isEmpty || c.previews || !c.State.Has(kernel.ReferencesNeedIDs) {
		return nil
	}
	e := ErrMissingProperty(property+".id", by)
	e.Details = []ErrorDetail{{Code: "MissingJsonReferenceId", Message: "Value for reference id is missing. Path properties." + property + "."}}
	return e
}

// FindOptional is FindInRegion for a reference that may be absent; the result is then
// nil. The caller must be allowed to join the resource.
func FindOptional[T any, P interface {
	*T
	Resource
}](c *Call, property string, r *OptionalRef, by, location string) (P, *Error) {
	if r == nil || r.ID == "" {
		return nil, c.CheckOptional(property, r, by)
	}
	found, err := FindInRegion[T, P](c, r.ID, by, location)
	if err != nil {
		return found, err
	}
	return found, c.CheckJoin(found)
}
