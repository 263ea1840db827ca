package live

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"strconv"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
)

// rateLimitHeaders must all be in range, or the client's rate limiter ignores the response. Many concurrent
// calls then fail with 429.
var rateLimitHeaders = []struct {
	name        string
	least, most int
}{
	{"X-Ratelimit-Limit-Minute", 1, math.MaxInt},
	{"X-Ratelimit-Remaining-Minute", 0, math.MaxInt},
	{"X-Ratelimit-Reset", 0, 120},
}

func sendsRateLimit(ctx context.Context, s *stage) error {
	var resp *http.Response
	if _, err := s.tidb.GetCluster(policy.WithCaptureResponse(ctx, &resp), s.settings.cluster, nil); err != nil {
		return inconclusiveError{err}
	}
	// Similar headers show what the client could use instead.
	for _, name := range keys(resp.Header) {
		if strings.Contains(name, "Ratelimit") || strings.Contains(name, "Rate-Limit") {
			s.observe("%s: %s", name, resp.Header.Get(name))
		}
	}
	var problems []error
	for _, h := range rateLimitHeaders {
		text := resp.Header.Get(h.name)
		switch n, err := strconv.Atoi(text); {
		case text == "":
			problems = append(problems, fmt.Errorf("%s is missing", h.name))
		case err != nil, n < h.least, n > h.most:
			problems = append(problems, fmt.Errorf("the client cannot use the value of %s", h.name))
		}
	}
	return errors.Join(problems...)
}
