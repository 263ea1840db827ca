package endpoint

import (
	"fmt"
	"strings"
)

// maxHostPrefix is the longest endpoint name that fits in a DNS label of 63 characters together with
// the hyphen and the eight-character hash that TiDB Cloud appends.
const maxHostPrefix = 63 - len("-12345678")

// hostNameWarning returns a warning if an endpoint name that Azure accepts might not produce a valid
// host name, and "" otherwise. TiDB Cloud uses the name as the start of the host name, and does not
// document whether it replaces characters or shortens the name.
func hostNameWarning(name string) string {
	var problem string
	switch {
	case strings.Contains(name, "_"):
		problem = "contains '_', which some clients, such as Java's TLS library, reject in a host name"
	case strings.Contains(name, "."):
		problem = "contains '.', which adds a label to the host name that the cluster's certificate might not cover"
	case len(name) > maxHostPrefix:
		problem = fmt.Sprintf("is longer than %d characters, so the host name might exceed the length limit of DNS", maxHostPrefix)
	default:
		return ""
	}
	return fmt.Sprintf("TiDB Cloud derives the host name from the endpoint name, and %q %s", name, problem)
}
