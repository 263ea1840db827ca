package problem

import (
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// View is what went wrong with one of many; all fields are "" if nothing did.
type View struct {
	Error  string        `json:"error"`
	Remedy string        `json:"remedy"`
	Code   endpoint.Code `json:"code"`
}

// Failure joins the problems in err and their remedies.
func (w Words) Failure(err error) View {
	if err == nil {
		return View{}
	}
	var texts, remedies []string
	for _, p := range w.Problems(err) {
		texts = append(texts, p.Text)
		if p.Remedy != "" {
			remedies = append(remedies, p.Remedy)
		}
	}
	return View{failure.JoinClauses(texts...), strings.Join(remedies, "; "), Code(err)}
}

// String returns the error and the remedy in one line.
func (f View) String() string {
	if f.Remedy == "" {
		return f.Error
	}
	return failure.JoinClauses(f.Error, f.Remedy)
}
