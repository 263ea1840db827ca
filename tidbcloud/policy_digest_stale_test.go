package tidbcloud_test

import (
	"errors"
	"fmt"
	"net/http"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// challenging returns a service that sends one challenge for each value of stale, and then succeeds.
func challenging(stale ...bool) *script {
	var all []reply
	for nonce, isStale := range stale {
		header := fmt.Sprintf(`Digest realm="tidb.cloud", nonce="%d", algorithm=MD5, qop="auth", stale=%t`, nonce, isStale)
		all = append(all, reply{Status: http.StatusUnauthorized, Header: map[string]string{"WWW-Authenticate": header}})
	}
	return replies(append(all, reply{Body: `{"clusterId":"` + clusterID + `"}`})...)
}

func TestReadAnswersOneStaleChallenge(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		service  *script
		requests int
		want     error
	}{
		"one stale nonce":  {challenging(false, true), 3, nil},
		"two stale nonces": {challenging(false, true, true), 3, tidbcloud.ErrAuthentication},
		"a wrong key":      {challenging(false, false), 2, tidbcloud.ErrAuthentication},
	} {
		_, err := newClient(t, test.service).GetCluster(t.Context(), clusterID, nil)
		if n := len(test.service.seen()); !errors.Is(err, test.want) || n != test.requests {
			t.Errorf("%s: got %v after %d requests, want %v after %d", name, err, n, test.want, test.requests)
		}
	}
}

func TestWriteIsSignedOnceDespiteAStaleChallenge(t *testing.T) {
	t.Parallel()
	service := challenging(false, true)
	err := newClient(t, service).ResetRootPassword(t.Context(), clusterID, "correct-horse", nil)
	if n := len(service.seen()); !errors.Is(err, tidbcloud.ErrAuthentication) || n != 2 {
		t.Errorf("got %v after %d requests, want ErrAuthentication after 2", err, n)
	}
}
