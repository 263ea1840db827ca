package problem

import (
	"context"
	"errors"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/pipeline"
)

// View describes the failure of one item in a list. All fields are empty if the item has not failed.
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
	code := Code(err)
	if errors.Is(err, pipeline.ErrCannotWait) && errors.Is(err, context.DeadlineExceeded) {
		code = endpoint.CodeTimeout // as if the command had waited for its timeout
	}
	return View{strings.Join(texts, "; "), strings.Join(remedies, "; "), code}
}

// String returns the error and the remedy in one line.
func (f View) String() string {
	if f.Remedy == "" {
		return f.Error
	}
	return strings.TrimSuffix(f.Error, ".") + "; " + f.Remedy
}
