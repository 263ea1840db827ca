package truth

import (
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// emptyList is the status of a fault that empties a list. The simulator has no such fault, so listEmptier applies it.
const emptyList = http.StatusOK

// wrongResponses returns faults that deny a resource or a list's entries once, for the first and the last of some
// identical reads.
func wrongResponses(cloud, method, path string, count int) (faults []simulator.Fault) {
	code, ok := map[string]string{"azure": "ResourceNotFound", "tidbcloud": "49900004"}[cloud]
	if !ok || method != http.MethodGet {
		return nil
	}
	for _, skip := range slices.Compact([]int{0, count - 1}) {
		faults = append(faults, simulator.Fault{Cloud: cloud, Method: method, Path: path, Skip: skip, Status: http.StatusNotFound, Code: code})
		if isList := strings.HasSuffix(path, "s"); isList {
			faults = append(faults, simulator.Fault{Cloud: cloud, Method: method, Path: path, Skip: skip, Status: emptyList})
		}
	}
	return faults
}

// listEmptier is a policy that empties one successful response.
type listEmptier struct {
	mu    sync.Mutex
	fault simulator.Fault
}

func (l *listEmptier) inject(fault simulator.Fault) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.fault = fault
}

func (l *listEmptier) Do(req *policy.Request) (*http.Response, error) {
	resp, err := req.Next()
	l.mu.Lock()
	defer l.mu.Unlock()
	if err != nil || resp.StatusCode != http.StatusOK || req.Raw().Method != l.fault.Method || req.Raw().URL.Path != l.fault.Path {
		return resp, err
	}
	if l.fault.Skip--; l.fault.Skip != -1 {
		return resp, nil
	}
	// TiDB Cloud omits an empty field.
	return fixture.EditBody(resp, func(string) string {
		return map[string]string{"azure": `{"value":[]}`, "tidbcloud": `{}`}[l.fault.Cloud]
	})
}
