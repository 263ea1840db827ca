package tidbcloud_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

func TestQuotedPasswordIsRedacted(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ password, quoted string }{
		{`correct-horse`, `correct-horse`},
		{`correct&"horse`, `correct\u0026\"horse`},
		{`correct&"horse`, `correct&\"horse`},
		{`"correct<horse>"`, `\"correct<horse>\"`},
		{`correct-horse\`, `correct-horse\\`},
	} {
		client := newClient(t, replies(refuse(http.StatusBadRequest, `{"code":400,"message":"password `+test.quoted+` is weak"}`)))
		cluster := newCluster()
		cluster.RootPassword = tidbcloud.Password(test.password)
		_, createErr := client.BeginCreateCluster(t.Context(), cluster, nil)
		resetErr := client.ResetRootPassword(t.Context(), clusterID, cluster.RootPassword, nil)
		for _, err := range []error{createErr, resetErr} {
			if text := fmt.Sprint(err); !strings.Contains(text, "password REDACTED is weak") || strings.Contains(text, "horse") {
				t.Errorf("%s: got %s, want the message without the password", test.quoted, text)
			}
		}
	}
}
