package tidbcloud

import (
	"cmp"
	"encoding/json"
	"net/http"
	"regexp"
	"strconv"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

// TiDB Cloud's own error codes.
const (
	// codeGeneric is documented with status 401, but is also sent with status 400 for an invalid value.
	codeGeneric     = 49900001
	codeForbidden   = 49900003 // documented
	codeNotFound    = 49900004 // reported
	codeRateLimited = 49900007 // documented
)

// codeOfPage stands for the code of an HTML or text response, which did not come from the API.
const codeOfPage = -1

// The values of google.rpc.Code that the client acts on.
const (
	rpcInvalidArgument    = 3
	rpcDeadlineExceeded   = 4
	rpcNotFound           = 5
	rpcAlreadyExists      = 6
	rpcPermissionDenied   = 7
	rpcResourceExhausted  = 8
	rpcFailedPrecondition = 9
	rpcAborted            = 10
	rpcUnimplemented      = 12
	rpcUnavailable        = 14
	rpcUnauthenticated    = 16
)

var rpcCodes = map[string]int{
	"INVALID_ARGUMENT": rpcInvalidArgument, "DEADLINE_EXCEEDED": rpcDeadlineExceeded, "NOT_FOUND": rpcNotFound,
	"ALREADY_EXISTS": rpcAlreadyExists, "PERMISSION_DENIED": rpcPermissionDenied, "RESOURCE_EXHAUSTED": rpcResourceExhausted,
	"FAILED_PRECONDITION": rpcFailedPrecondition, "ABORTED": rpcAborted, "UNIMPLEMENTED": rpcUnimplemented,
	"UNAVAILABLE": rpcUnavailable, "UNAUTHENTICATED": rpcUnauthenticated,
}

// errorBody is the content of an error response.
type errorBody struct {
	// code is TiDB Cloud's own code or a google.rpc.Code. It is 0 if the body has neither.
	code int
	// reason is the google.rpc.Code that a detail names, or 0.
	reason    int
	message   string
	requestID string
	// isStatus means that the body has a code and a message, as a google.rpc.Status does.
	isStatus bool
	// hasOwnDetail means that a detail has one of TiDB Cloud's types.
	hasOwnDetail bool
}

// cause returns the most specific code of the response.
func (b errorBody) cause() int {
	switch b.code {
	case codeForbidden, codeNotFound, codeRateLimited:
		return b.code
	}
	return cmp.Or(b.reason, b.code)
}

const notFromTheAPI = "received a non-JSON response that did not come from the TiDB Cloud API"

// parseErrorBody reads a google.rpc.Status. For any other body, the message is the text of the page
// or the start of the JSON.
func parseErrorBody(resp *http.Response) errorBody {
	payload, err := runtime.Payload(resp)
	if err != nil {
		return errorBody{message: "the response body could not be read"}
	}
	if page, ok := pipeline.Page(resp); ok {
		return errorBody{code: codeOfPage, message: excerpt(strings.TrimSuffix(notFromTheAPI+": "+page, ": "))}
	}
	body := parseStatus(payload)
	body.message = cmp.Or(body.message, string(payload[:min(len(payload), 16*maxMessage)]))
	body.message = cmp.Or(excerpt(body.message), "the response has no error message")
	return body
}

const (
	// maxWrapped is how many levels of "error" are decoded. The API has none, a gateway has one, and
	// each level decodes the rest again.
	maxWrapped = 4
	// maxDetails is how many details are read. Reported responses have at most two.
	maxDetails = 8
)

// Real responses repeat the HTTP status in "code". They carry TiDB Cloud's own code in the servingData
// of a detail, or in the message (reported in PingCAP's Terraform provider and tidb2snowflake).
var (
	codeInServingData = regexp.MustCompile(`(?i)(?:^\s*|bizErrorCode\W{1,3})(\d{8})\b`)
	codeInMessage     = regexp.MustCompile(`(?i)\b(?:bizError)?code\s*[=:]\s*(\d{8})\b`)
)

func parseStatus(payload []byte) (body errorBody) {
	for range maxWrapped {
		var status struct{ Code, Message, Details, Error json.RawMessage }
		if json.Unmarshal(payload, &status) != nil {
			return errorBody{}
		}
		// A field of another type is left empty.
		var details [maxDetails]struct {
			Type              string `json:"@type"`
			ServingData       json.RawMessage
			RequestID, Reason string
		}
		_ = json.Unmarshal(status.Message, &body.message)
		_ = json.Unmarshal(status.Details, &details)
		for _, detail := range details {
			body.code = cmp.Or(body.code, findCode(codeInServingData, strings.Trim(string(detail.ServingData), `"`)))
			body.reason = cmp.Or(body.reason, rpcCodes[detail.Reason])
			body.requestID = cmp.Or(body.requestID, detail.RequestID)
			body.hasOwnDetail = body.hasOwnDetail || strings.HasPrefix(detail.Type, "type.tidbapi.com/")
		}
		body.isStatus = len(status.Code) > 0 && len(status.Message) > 0
		top := topLevelCode(status.Code)
		if top <= rpcUnauthenticated { // TiDB Cloud's own code is more specific than a google.rpc.Code
			top = cmp.Or(findCode(codeInMessage, body.message), top)
		}
		body.code = cmp.Or(body.code, top)
		if explained := body.code != 0 || body.message != ""; explained || len(status.Error) == 0 || json.Unmarshal(status.Error, &body.message) == nil {
			return body
		}
		payload = status.Error
	}
	return errorBody{}
}

// topLevelCode returns the "code" field, or 0 if it is an HTTP status. A gateway sends that too, so
// it does not show that the API responded.
func topLevelCode(field json.RawMessage) int {
	code, err := strconv.ParseInt(strings.Trim(string(field), `"`), 10, 32)
	if httpStatus := code >= 100 && code < 600; err != nil || code < 0 || httpStatus {
		return 0
	}
	return int(code)
}

func findCode(pattern *regexp.Regexp, text string) (code int) {
	if match := pattern.FindStringSubmatch(text); match != nil {
		code, _ = strconv.Atoi(match[1]) // eight digits always parse
	}
	return code
}
