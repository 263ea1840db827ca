package tidbcloud

import (
	"cmp"
	"strconv"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// apiError is an error response, independent of its format.
type apiError struct {
	status int
	// topLevel is the code in formatTopLevel. It has eight digits if TiDB Cloud documents it in
	// that format, and is a google.rpc.Code otherwise (assumed).
	topLevel int
	// code is TiDB Cloud's eight-digit code in the other formats, or zero if no source shows one.
	code    int
	message string
}

// TiDB Cloud's own codes.
const (
	codeInvalid     = 49900001 // documented with status 401, and reported with status 400
	codeForbidden   = 49900003 // documented
	codeNotFound    = 49900004 // reported
	codeRateLimited = 49900007 // documented
)

// Values of google.rpc.Code.
const (
	rpcFailedPrecondition = 9
	rpcInternal           = 13
)

type statusWire struct {
	Code    int          `json:"code"`
	Message string       `json:"message"`
	Details []detailWire `json:"details"`
}

// detailWire is a tidb.rpc.RequestInfo or a tidb.rpc.ErrorInfo (reported).
type detailWire struct {
	Type        string `json:"@type"`
	RequestID   string `json:"requestId,omitzero"`
	ServingData string `json:"servingData,omitzero"`
	Reason      string `json:"reason,omitzero"`
}

func (c *call) fail(err *apiError) kernel.Reply {
	reply := c.send(err.status, nil)
	reply.Body = c.s.encodeError(err, reply.Header.Get("X-Debug-Trace-Id"))
	if err.topLevel == rpcFailedPrecondition && c.namesPausedCluster() {
		reply.FailureID = "clusterPaused"
	}
	return reply
}

// ErrorBody returns the body of an injected error that has one of TiDB Cloud's own codes.
func (s *State) ErrorBody(status, code int, message string) []byte {
	return s.encodeError(&apiError{status, code, code, message}, "")
}

// encodeError returns the response body in the selected format.
func (s *State) encodeError(err *apiError, requestID string) []byte {
	format := cmp.Or(s.behavior.ErrorFormat, formatDetails)
	if format == formatTopLevel {
		return kernel.Encode(statusWire{err.topLevel, err.message, []detailWire{}})
	}
	body := statusWire{err.status, err.message, []detailWire{{Type: "type.tidbapi.com/tidb.rpc.RequestInfo", RequestID: requestID}}}
	switch {
	case err.code == 0:
	case format == formatDetails:
		body.Details[0].ServingData = strconv.Itoa(err.code)
	case format == formatLabeled:
		body.Details[0].ServingData = "bizErrorCode: " + strconv.Itoa(err.code)
	case format == formatMessage:
		body.Message = withCode(err.code, err.message)
	}
	if err.status == 500 {
		body.Details = append(body.Details, detailWire{Type: "type.tidbapi.com/tidb.rpc.ErrorInfo", Reason: "INTERNAL"})
	}
	return kernel.Encode(body)
}

// withCode returns a message that contains TiDB Cloud's code (reported).
func withCode(code int, message string) string {
	return "code=" + strconv.Itoa(code) + ",msg=" + message
}

// unauthenticated has the documented code. The message is documented for an unknown
// public key, assumed for other causes.
func unauthenticated(message string) *apiError {
	return &apiError{401, codeInvalid, codeInvalid, message}
}

// forbidden is documented.
func forbidden(project string) *apiError {
	return &apiError{403, codeForbidden, codeForbidden, "you do not have permission to access this project, project_id: " + project}
}

func invalidArgument(message string) *apiError { return &apiError{400, 3, codeInvalid, message} }
func notFound(message string) *apiError        { return &apiError{404, 5, codeNotFound, message} }
func alreadyExists(message string) *apiError   { return &apiError{409, 6, 0, message} }
func failedPrecondition(message string) *apiError {
	return &apiError{400, rpcFailedPrecondition, 0, message}
}
