package cli

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/base"
)

// warningWatcher is a stderr that calls itself for each warning.
type warningWatcher func()

func (w warningWatcher) Write(p []byte) (int, error) {
	if strings.HasPrefix(string(p), "Warning: ") {
		w()
	}
	return len(p), nil
}

func TestWarningPrecedesADeletionOutsideASetting(t *testing.T) {
	t.Parallel()
	for _, command := range []string{
		"fleet -f $DIR/fleet.yaml --delete --cluster test",
		"fleet -f $DIR/fleet.yaml --delete --cluster unused",
		"disconnect a",
		"disconnect a --no-azure",
	} {
		t.Run(command, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSpecTest(t)
				s.play("> sim AddCluster displayName=test\n> sim AddCluster displayName=unused\n> SUB2 = sim AddSubscription role=Owner\n")
				s.writeFleet("|   - {endpoint: a, cluster: prod, subnet: $SUBNET}\n|   - {endpoint: b, cluster: test, subnet: $SUBNET}\n")
				s.play("> must fleet -f $DIR/fleet.yaml\n> profile cluster=prod subscription=$SUB2\n")
				writes := func() int { return len(s.sim.Journal().Writes()) }
				before := writes()
				var atWarnings []int
				r := s.runOn(command+" --yes --quiet", func(m *base.Machine) {
					m.Log = warningWatcher(func() { atWarnings = append(atWarnings, writes()) })
				})
				s.equal(0, r.code)
				s.equal([]int{before}, atWarnings)
				s.equal(true, writes() > before)
			})
		})
	}
}
