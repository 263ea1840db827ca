//go:build goexperiment.jsonv2

package deployments

import (
	"fmt"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

func TestInvalidLimitHasItsPath(t *testing.T) {
	t.Parallel()
	for value, want := range map[string]string{
		`3`:    "3 <nil>",
		`"3"`:  "3 <nil>",
		`"x"`:  "0 cannot read a value of type string. Path 'p.minLength', position 18",
		`true`: "0 cannot read a value of type bool. Path 'p.minLength', position 18",
	} {
		var parameters map[string]*struct{ MinLength limit }
		err := kernel.Decode([]byte(`{"p":{"minLength":`+value+`}}`), &parameters)
		if got := fmt.Sprint(int64(parameters["p"].MinLength), " ", err); got != want {
			t.Errorf("%s: got %q, want %q", value, got, want)
		}
	}
}
