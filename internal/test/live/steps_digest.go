package live

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"
	"github.com/icholy/digest"
)

// acceptsCountsInAnyOrder reads the cluster as concurrent calls do when one request overtakes another. It signs
// the requests itself, because the client would hide a rejection by retrying with a new nonce.
func acceptsCountsInAnyOrder(ctx context.Context, s *stage) error {
	resp, err := s.readClusterOnce(ctx, nil, 0)
	if err != nil {
		return inconclusiveError{err}
	}
	challenge, err := digest.FindChallenge(resp.Header)
	if err != nil {
		return inconclusive("an unsigned request got %d: %w", resp.StatusCode, err)
	}
	var accepted []int
	for _, count := range []int{1, 3, 2} { // the first request shows that the API key and the signature are valid
		switch resp, err := s.readClusterOnce(ctx, challenge, count); {
		case err != nil:
			return inconclusiveError{err}
		case resp.StatusCode == http.StatusUnauthorized && len(accepted) > 0:
			return fmt.Errorf("count %d got 401 after the counts %v, so concurrent calls can fail with a correct API key", count, accepted)
		case resp.StatusCode != http.StatusOK:
			return inconclusive("count %d got %d", count, resp.StatusCode)
		}
		accepted = append(accepted, count)
	}
	return nil
}

// readClusterOnce sends one request, which is unsigned if challenge is nil, and discards the response's body.
// The request is not recorded, because a recording omits signatures.
func (s *stage) readClusterOnce(ctx context.Context, challenge *digest.Challenge, count int) (*http.Response, error) {
	api := cmp.Or(s.settings.tidbCloud, "https://"+tidbCloudHost)
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, api+"/v1beta1/clusters/"+url.PathEscape(s.settings.cluster), nil)
	if err != nil {
		return nil, err
	}
	if challenge != nil {
		signature, err := digest.Digest(challenge, digest.Options{
			Method: req.Method, URI: req.URL.RequestURI(), Count: count, Username: s.settings.publicKey, Password: string(s.settings.privateKey),
		})
		if err != nil {
			return nil, err
		}
		req.Header.Set("Authorization", signature.String())
	}
	resp, err := s.unrecorded.transport.Do(req)
	runtime.Drain(resp)
	return resp, err
}
