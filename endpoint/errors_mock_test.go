package endpoint_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

func TestHandMadeErrors(t *testing.T) {
	temporary := []endpoint.Code{endpoint.CodeUnavailable, endpoint.CodeOperationInProgress, endpoint.CodeRateLimited}
	for _, code := range endpoint.PossibleCodeValues() {
		err := &endpoint.Error{Err: code}
		if got := err.Error(); got != string(code) {
			t.Errorf("got the text %q, want %q", got, code)
		}
		if got, want := errors.Is(err, endpoint.ErrTemporary), slices.Contains(temporary, code); got != want {
			t.Errorf("%s: matches ErrTemporary is %t, want %t", code, got, want)
		}
	}
	err := &endpoint.Error{Op: "connect endpoint", Resource: "orders", Remedy: "use another subnet", Err: endpoint.CodeSubnetFull}
	if got, want := err.Error(), "connect endpoint orders: SubnetFull; use another subnet"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
