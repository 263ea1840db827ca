package tidbcloud_test

import (
	"errors"
	"net/http"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

func TestDigestForgetsRejectedNonce(t *testing.T) {
	t.Parallel()
	for name, header := range map[string][]string{"no challenge": nil, "another scheme": {`Basic realm="proxy"`}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			service := newGate(replies(reply{Body: anyResource}))
			var statuses []int
			client := newClient(t, transportFunc(func(req *http.Request) (*http.Response, error) {
				resp, err := service.Do(req)
				if err != nil {
					return nil, err
				}
				if req.Header.Get("Authorization") != "" { // only an unsigned request gets a Digest challenge
					resp.Header["Www-Authenticate"] = header
				}
				statuses = append(statuses, resp.StatusCode)
				return resp, nil
			}))
			call := func(want error, wantStatuses ...int) {
				t.Helper()
				statuses = nil
				if _, err := client.GetCluster(t.Context(), clusterID, nil); !errors.Is(err, want) {
					t.Fatalf("error = %v, want %v", err, want)
				}
				if diff := cmp.Diff(wantStatuses, statuses); diff != "" {
					t.Fatalf("statuses (-want +got):\n%s", diff)
				}
			}

			call(nil, http.StatusUnauthorized, http.StatusOK)
			service.expire()
			call(tidbcloud.ErrAuthentication, http.StatusUnauthorized)
			call(nil, http.StatusUnauthorized, http.StatusOK)
			call(nil, http.StatusOK)
		})
	}
}

// A server can issue the same nonce again, and reject a count that it has already seen.
func TestDigestKeepsCountOfReissuedNonce(t *testing.T) {
	t.Parallel()
	service := newGate(replies(reply{Body: anyResource}, reply{Status: http.StatusUnauthorized}, reply{Body: anyResource}))
	client := newClient(t, transportFunc(func(req *http.Request) (*http.Response, error) {
		service.nonces = 0
		return service.Do(req)
	}))
	for i, want := range []error{nil, tidbcloud.ErrAuthentication, nil, nil} {
		if _, err := client.GetCluster(t.Context(), clusterID, nil); !errors.Is(err, want) {
			t.Fatalf("call %d: error = %v, want %v", i, err, want)
		}
	}
	if diff := cmp.Diff([]int{1, 2, 3, 4}, service.counts); diff != "" || service.refused != 2 {
		t.Errorf("%d challenges, want 2; counts (-want +got):\n%s", service.refused, diff)
	}
}
