package simulator

import (
	"cmp"
	"encoding/json"
	"net/http"
	"strconv"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// cloudError is a cloud's reason for a failure. Either field can be empty.
type cloudError struct{ code, message string }

// cloudErrorOf returns the error in the response to a failed request, or to a poll of a failed Azure
// operation. It reads the entry's Exchange, in which secrets are redacted.
func cloudErrorOf(e Entry) cloudError {
	if e.Exchange == nil {
		return cloudError{}
	}
	body := e.Exchange.ResponseBody
	if e.Status < http.StatusBadRequest {
		if arm.IsOperationRoute(e.Route) {
			return azureError(body)
		}
		return cloudError{}
	}
	var found cloudError
	switch kernel.Cloud(e.Cloud) {
	case kernel.TiDBCloud:
		found = tidbCloudError(body, e.Status)
	case kernel.Entra:
		found = entraError(body)
	}
	// The simulator's own errors have Azure's format, and a fault can have any body.
	return cmp.Or(found, azureError(body), cloudError{message: string(body)})
}

func azureError(body []byte) cloudError {
	var wire struct {
		Code, Message string // some providers do not nest their errors
		Error         struct{ Code, Message string }
	}
	_ = json.Unmarshal(body, &wire) // another format leaves the fields empty
	return cmp.Or(cloudError{wire.Error.Code, wire.Error.Message}, cloudError{wire.Code, wire.Message})
}

func entraError(body []byte) cloudError {
	var wire struct {
		Error       string
		Description string `json:"error_description"`
	}
	_ = json.Unmarshal(body, &wire) // another format leaves the fields empty
	return cloudError{wire.Error, wire.Description}
}

// tidbCloudError reads every format of [TiDBCloudBehavior]. It omits a code that only repeats the status.
func tidbCloudError(body []byte, status int) cloudError {
	var wire struct {
		Code    int
		Message string
		Details []struct{ ServingData string }
	}
	_ = json.Unmarshal(body, &wire) // another format leaves the fields empty
	found := cloudError{message: wire.Message}
	if wire.Code != 0 && wire.Code != status {
		found.code = strconv.Itoa(wire.Code)
	}
	for _, detail := range wire.Details {
		found.code = cmp.Or(strings.TrimPrefix(detail.ServingData, "bizErrorCode: "), found.code)
	}
	return found
}
