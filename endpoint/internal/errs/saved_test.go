package errs

import (
	"context"
	"encoding/json"
	"errors"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

func TestSavedCode(t *testing.T) {
	for _, test := range []struct {
		cause error
		code  failure.Code
		saved string
	}{
		{failure.CodeNotFound, failure.CodeNotFound, `{"Is":["NotFound"]}`},
		{failure.CodeLocked, failure.CodeLocked, `{"Is":["Locked"],"Code":"Locked"}`},
		{failure.ErrLocked, failure.CodeLocked, `{"Is":["Locked"],"Code":"Locked"}`},
		{failure.CodeRequestRejected, failure.CodeRequestRejected, `{"Is":["Rejected"],"Code":"RequestRejected"}`},
		{failure.ErrRejected, failure.CodeRequestRejected, `{"Is":["Rejected"],"Code":"RequestRejected"}`},
		{errors.Join(failure.ErrRejected, failure.ErrTemporary), failure.CodeUnavailable, `{"Is":["Rejected","Temporary"]}`},
		{errors.Join(failure.ErrLocked, context.Canceled), failure.CodeCanceled, `{"Is":["Interrupted","Locked"],"Code":"Canceled"}`},
		{failure.ErrExhausted, failure.CodeUnexpected, `{"Is":["Exhausted"]}`},
		{failure.ErrInUse, failure.CodeUnexpected, `{"Is":["InUse"]}`},
		{failure.ErrInterrupted, failure.CodeUnexpected, `{"Is":["Interrupted"]}`},
		{failure.ErrInvalidState, failure.CodeUnexpected, `{"Is":["InvalidState"]}`},
	} {
		original := &failure.Error{Err: test.cause}
		text, err := json.Marshal(Save(original))
		if err != nil || string(text) != test.saved {
			t.Errorf("%v is saved as %s (%v), want %s", test.cause, text, err, test.saved)
		}
		var decoded Saved
		if err := json.Unmarshal(text, &decoded); err != nil {
			t.Fatal(err)
		}
		if loaded := failure.CodeOf(decoded.Load()); original.Code() != test.code || loaded != test.code {
			t.Errorf("%v has the code %s, and %s after loading; want %s", test.cause, original.Code(), loaded, test.code)
		}
	}
}
