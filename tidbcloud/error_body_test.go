package tidbcloud_test

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

func TestRealErrorBodies(t *testing.T) {
	t.Parallel()
	serving := func(data string) string {
		return `"message":"m","details":[{"@type":"type.tidbapi.com/tidb.rpc.RequestInfo","requestId":"r1","servingData":` + data + `}]`
	}
	reason := func(name string) string {
		return `"message":"m","details":[{"servingData":"bizErrorCode: 49900001"},{"reason":"` + name + `"}]`
	}
	for _, test := range []struct {
		status    int
		fields    string
		errorCode string
		code      failure.Code
		temporary bool
		text      string
	}{
		{404, serving(`"49900004"`), "49900004", failure.CodeNotFound, false, "(code 49900004, trace ID r1)"},
		{404, serving(`49900004`), "49900004", failure.CodeNotFound, false, "check that the IDs"},
		{400, `"message":"code=49900004,msg=record not found"`, "49900004", failure.CodeNotFound, false, "check that the IDs"},
		{404, `"message":"Not Found"`, "", failure.CodeUnavailable, true, "no proxy"},
		{500, `"message":"load: code=49900004,msg=record not found"`, "49900004", failure.CodeUnavailable, true, "whether the resource was deleted"},
		{400, serving(`"bizErrorCode: 49900001"`), "49900001", failure.CodeInvalidArgument, false, "fix the reported problem"},
		{400, `"message":"cluster 49900004 is too large"`, "", failure.CodeInvalidArgument, false, "fix the reported problem"},
		{401, serving(`"49900001"`), "49900001", failure.CodeAuthenticationFailed, false, "public and private keys"},
		{403, serving(`"49900003"`), "49900003", failure.CodePermissionDenied, false, "Project Owner"},
		{403, `"message":"m"`, "", failure.CodePermissionDenied, false, "from an IP address that the key's allow list permits"},
		{400, serving(`"49900007"`), "49900007", failure.CodeRateLimited, true, "wait a minute"},
		{409, serving(`""`), "", failure.CodeAlreadyExists, false, "already exists"},
		{402, serving(`""`), "", failure.CodeRequestRejected, false, "billing"},
		{400, reason("RESOURCE_EXHAUSTED"), "49900001", failure.CodeQuotaExceeded, false, "quota"},
		{400, reason("FAILED_PRECONDITION"), "49900001", failure.CodeNotReady, false, "ACTIVE"},
		{409, reason("ABORTED"), "49900001", failure.CodeOperationInProgress, true, "try again"},
	} {
		body := fmt.Sprintf(`{"code":%d,%s}`, test.status, test.fields)
		_, err := newClient(t, replies(refuse(test.status, body))).NewListClustersPager(nil).NextPage(pipeline.With(t.Context(), pipeline.Call{Once: true}))
		var response *azcore.ResponseError
		if !errors.As(err, &response) {
			t.Fatalf("%s: got %v, want a response error", body, err)
		}
		if response.ErrorCode != test.errorCode || failure.CodeOf(err) != test.code || errors.Is(err, tidbcloud.ErrTemporary) != test.temporary || !strings.Contains(err.Error(), test.text) {
			t.Errorf("%s: ErrorCode %q, code %s: %v\nwant %+v", body, response.ErrorCode, failure.CodeOf(err), err, test)
		}
	}
}

func TestForbiddenDeletionNamesOtherCauses(t *testing.T) {
	t.Parallel()
	_, err := newClient(t, replies(refuse(http.StatusForbidden, `{"code":403}`))).BeginDeleteCluster(t.Context(), clusterID, nil)
	if !errors.Is(err, tidbcloud.ErrPermission) || !strings.Contains(err.Error(), "was deleted") || !strings.Contains(err.Error(), "disabled") {
		t.Errorf("got %v, want ErrPermission with a remedy that mentions a deleted cluster and a disabled operation", err)
	}
}
