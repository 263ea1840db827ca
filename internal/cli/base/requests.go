package base

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/progress"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// observed returns a copy of options whose requests the command observes.
func (a *App) observed(options azcore.ClientOptions) azcore.ClientOptions {
	options.Telemetry.ApplicationID = problem.Program // tells the CLI from other applications in logs
	others := slices.DeleteFunc(slices.Clone(options.PerRetryPolicies), func(p policy.Policy) bool { _, is := p.(observer); return is })
	options.PerRetryPolicies = append(others, observer{a}) // last, so that it sees the URL that is used
	return options
}

// observer is a pipeline policy that sees every request to Azure, Microsoft Entra ID and TiDB Cloud.
type observer struct{ app *App }

// Do implements [policy.Policy].
func (o observer) Do(req *policy.Request) (*http.Response, error) {
	a, raw, start := o.app, req.Raw(), time.Now()
	if raw.Method != http.MethodGet && progress.CloudOf(raw) != "" {
		a.guard.beginChange(raw.URL.Query().Has("validateOnly"))
	}
	if progress.CloudOf(raw) == progress.CloudTiDB {
		a.TiDBRequests.Add(1)
	}
	resp, err := req.Next()
	if err == nil && resp.Header.Get("Simulated-By") != "" {
		a.noteSimulated()
	}
	if a.debug {
		a.logLine("debug", "Debug: ", exchangeText(raw, resp, err, time.Since(start)))
	}
	return resp, err
}

// exchangeText describes a request and its outcome. It includes no body, and only those headers and
// query values that are known not to be secret.
func exchangeText(req *http.Request, resp *http.Response, err error, took time.Duration) string {
	text := req.Method + " " + redacted(req.URL) + " -> "
	took = took.Round(time.Millisecond)
	if err != nil {
		if transport, ok := errors.AsType[*url.Error](err); ok {
			err = transport.Err // the outer error repeats the whole URL
		}
		return fmt.Sprintf("%sfailed after %s: %s", text, took, failure.Plainly(err))
	}
	text += fmt.Sprintf("%d %s in %s", resp.StatusCode, http.StatusText(resp.StatusCode), took)
	for _, header := range []string{"x-ms-request-id", "x-ms-correlation-request-id", "x-ms-error-code", "x-request-id", "x-debug-trace-id", "retry-after"} {
		if value := resp.Header.Get(header); value != "" {
			text += " " + header + "=" + value
		}
	}
	return text
}

// redacted returns a URL without credentials. Azure signs the URLs of operations in their query.
func redacted(u *url.URL) string {
	shown, query := *u, u.Query()
	for key := range query {
		if !slices.Contains([]string{"api-version", "cloudProvider", "pageSize", "projectId", "validateOnly"}, key) {
			query.Set(key, "REDACTED")
		}
	}
	shown.User, shown.RawQuery, shown.ForceQuery = nil, query.Encode(), false
	return shown.String()
}
