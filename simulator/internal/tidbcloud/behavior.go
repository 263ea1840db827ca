package tidbcloud

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/backdoor"
)

// Behavior is simulator.TiDBCloudBehavior, which describes its fields. The json tags are part
// of the state file format.
type Behavior struct {
	ErrorFormat        ErrorFormat `json:"errorFormat,omitzero"`
	NotFoundStatus     int         `json:"notFoundStatus,omitzero"`
	DefaultProjectOnly bool        `json:"defaultProjectOnly,omitzero"`
}

// ErrorFormat is simulator.ErrorFormat, which describes the values.
type ErrorFormat string

const (
	formatDetails  ErrorFormat = "details"
	formatLabeled  ErrorFormat = "labeled"
	formatMessage  ErrorFormat = "message"
	formatTopLevel ErrorFormat = "top-level"
)

var errorFormats = []ErrorFormat{formatDetails, formatLabeled, formatMessage, formatTopLevel}

// SetBehavior replaces the behavior. The error is a *backdoor.CommandError.
func (s *State) SetBehavior(b Behavior) error {
	b.ErrorFormat = ErrorFormat(strings.ToLower(strings.TrimSpace(string(b.ErrorFormat))))
	if b.ErrorFormat != "" && !slices.Contains(errorFormats, b.ErrorFormat) {
		return backdoor.Invalid(fmt.Sprintf("error format %q is not one of %v", b.ErrorFormat, errorFormats), "pass one of these formats, or omit it")
	}
	switch b.NotFoundStatus {
	case 0, 404, 500, 403:
	default:
		return backdoor.Invalid(fmt.Sprintf("status %d is not supported for a missing resource", b.NotFoundStatus), "pass 404, 500 or 403")
	}
	s.behavior = b
	return nil
}

// missing returns the error for a cluster, node group or connection in the request path that
// does not exist.
func (s *State) missing(message string) *apiError {
	switch s.behavior.NotFoundStatus {
	case 500:
		// The code in the message and the words "record not found" are reported for changefeeds.
		return &apiError{500, rpcInternal, 0, withCode(codeNotFound, message+": record not found")}
	case 403:
		// Reported for deleted TiDB Cloud Starter clusters. The code is assumed.
		return &apiError{403, codeForbidden, codeForbidden, "permission denied"}
	}
	return notFound(message)
}

// RevokeKey makes TiDB Cloud reject an API key. The error is a *backdoor.CommandError.
func (s *State) RevokeKey(public string) error {
	key := s.Keys[strings.TrimSpace(public)]
	if key == nil {
		// The value is not quoted, because it could be the private key.
		return &backdoor.CommandError{Status: 404, Found: "no API key has this public key", Remedy: "pass the public key from Account or AddAPIKey"}
	}
	key.Revoked = true
	return nil
}
