package manual

import (
	"os/exec"
	"testing"
)

const runMonitor = "sh monitor.sh"

// TestMonitorScript runs the script of the monitoring guide beside another team's broken endpoints.
func TestMonitorScript(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("jq"); err != nil {
		t.Skip(err)
	}
	s := newSession(t, installCommands(t))
	for _, b := range readPage(t, "docs/guides/monitor.md").blocks {
		s.save(t, b)
	}
	fail := func(cloud, status string) string {
		return control("faults", `{"cloud":"`+cloud+`","status":`+status+`,"times":-1}`)
	}
	pause := control("commands/PauseCluster", `{"clusterId":"CLUSTER_ID"}`)
	deleteCluster := control("requests", `{"method":"DELETE","path":"/v1beta1/clusters/CLUSTER_ID"}`)
	later := control("clock/advance", `{"duration":"1h"}`)
	hideNeighbors := control("faults", `{"cloud":"azure","path":"resourceGroups/theirs/**","status":403,"times":-1}`)
	acceptWithoutAddress := control("requests",
		`{"method":"POST","path":"/v1beta1/clusters/CLUSTER_ID/tidbNodeGroups/NODE_GROUP_ID/privateEndpointConnections","body":{"endpointId":"ENDPOINT_ID"}}`)
	healthy := command{code: "0"}
	unchecked := func(code string) command { return command{code: "1", output: `{"error":{"code":"` + code + `",...`} }
	broken := command{code: "1", output: `{"notWorking":[".../orders"]}`}
	for name, test := range map[string]struct {
		setup []string
		want  command
	}{
		"working":                 {[]string{addOrders}, healthy},
		"paused":                  {[]string{addOrders, pause, later}, healthy},
		"file saved on Windows":   {[]string{addOrders, `printf '\357\273\277ENDPOINT_ID \r\n\r\n' | LC_ALL=C tr a-z A-Z > endpoints.txt`}, healthy},
		"unreadable neighbors":    {[]string{addOrders, hideNeighbors}, healthy},
		"no registered address":   {[]string{addOrdersIn("Discovered"), acceptWithoutAddress, later, "tidbprivatelink status ENDPOINT_ID --cluster CLUSTER_ID | grep '^status *Active'"}, broken},
		"deleted in both clouds":  {nil, broken},
		"deleted in Azure":        {[]string{addOrdersIn("Gone")}, broken},
		"registration deleted":    {[]string{addOrdersIn("Deleting"), later}, broken},
		"cluster deleted":         {[]string{addOrders, deleteCluster, later}, broken},
		"pending":                 {[]string{addOrdersIn("Pending")}, broken},
		"wrong address":           {[]string{addOrdersIn("WrongAddress")}, broken},
		"paused and disconnected": {[]string{addOrdersIn("Disconnected"), pause, later}, broken},
		"Azure denied":            {[]string{addOrders, fail("azure", "403")}, unchecked("PermissionDenied")},
		"paused and Azure denied": {[]string{addOrders, pause, later, fail("azure", "403")}, unchecked("PermissionDenied")},
		"key rejected":            {[]string{addOrders, fail("tidbcloud", "401")}, unchecked("AuthenticationFailed")},
		"empty file":              {[]string{addOrders, "echo > endpoints.txt"}, command{code: "5", output: "...endpoints.txt is empty"}},
		"missing file":            {[]string{addOrders, "rm endpoints.txt"}, command{code: "2", output: "jq: ...endpoints.txt..."}},
	} {
		t.Run(name, func(t *testing.T) {
			for _, text := range append([]string{control("reset", `{"speed":0}`), addNeighbors, "echo ENDPOINT_ID > endpoints.txt"}, test.setup...) {
				s.run(t, command{text: text, code: "0"})
			}
			test.want.text = runMonitor
			s.run(t, test.want)
		})
	}
}
