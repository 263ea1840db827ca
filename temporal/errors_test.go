package temporal

import (
	"encoding/json"
	"errors"
	"testing"

	"go.temporal.io/sdk/temporal"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// TestErrorsSurviveTemporal encodes an error of each code as a member's error and as a rejected
// Update, and compares the decoded error with the original.
func TestErrorsSurviveTemporal(t *testing.T) {
	t.Parallel()
	causes := []error{errors.Join(endpoint.CodeRateLimited, endpoint.ErrTemporary), errors.Join(endpoint.ErrPermission, endpoint.ErrMismatch)}
	for _, code := range endpoint.PossibleCodeValues() {
		causes = append(causes, code)
	}
	for _, cause := range causes {
		original := &endpoint.Error{Op: "connect endpoint", Found: "it failed", Err: cause}
		if len(sentinelNames(original)) == 0 {
			t.Errorf("%v matches no sentinel that has a name", cause)
		}
		data, err := json.Marshal(newMember(endpoint.FleetMember{Err: original}))
		var member Member
		if err := errors.Join(err, json.Unmarshal(data, &member)); err != nil {
			t.Fatal(err)
		}
		converter := temporal.GetDefaultFailureConverter()
		rejected := fromRejection(converter.FailureToError(converter.ErrorToFailure(rejection(original))))
		if !errors.As(rejected, new(*temporal.ApplicationError)) {
			t.Errorf("%v: the rejection does not unwrap to Temporal's error", cause)
		}
		for way, got := range map[string]error{"member": member.Err(), "rejection": rejected} {
			if got.Error() != original.Error() || endpoint.CodeOf(got) != original.Code() || !errors.Is(got, original.Code()) {
				t.Errorf("%s: got %q with code %s, want %q with code %s", way, got, endpoint.CodeOf(got), original, original.Code())
			}
			for name, sentinel := range sentinels() {
				if errors.Is(got, sentinel) != errors.Is(original, sentinel) {
					t.Errorf("%s, %v: errors.Is(err, Err%s) has changed to %v", way, cause, name, errors.Is(got, sentinel))
				}
			}
		}
	}
}

func TestMemberErrFromOtherReleases(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]error{
		`{"Ready":true}`:                nil,
		`{"Error":"x"}`:                 endpoint.ErrUnexpected,
		`{"Error":"x","Unusable":true}`: endpoint.ErrUnusable,
		`{"Error":"x","Code":"Future","Sentinels":["Future","Temporary"]}`: endpoint.ErrTemporary,
	} {
		var member Member
		if err := json.Unmarshal([]byte(text), &member); err != nil {
			t.Fatal(err)
		}
		if got := member.Err(); !errors.Is(got, want) {
			t.Errorf("%s: got %v, want %v", text, got, want)
		}
	}
}
