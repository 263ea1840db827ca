package tidbcloud

import (
	"fmt"
	"time"
	"unicode/utf8"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// The states of a cluster that its owner pauses, resumes or changes. Each lasts as long as
// the change of a node group: resuming takes several minutes (documented).
const (
	ClusterPausing   ClusterState = "PAUSING"
	ClusterPaused    ClusterState = "PAUSED"
	ClusterResuming  ClusterState = "RESUMING"
	ClusterModifying ClusterState = "MODIFYING"
)

// Answers reports whether the cluster's TiDB nodes are running. A paused cluster serves no
// queries (documented). The nodes are assumed to stop when pausing starts and to return when
// resuming ends, and the endpoints are assumed to stay ACTIVE.
func (cl *cluster) Answers() bool {
	switch cl.State {
	case ClusterPausing, ClusterPaused, ClusterResuming:
		return false
	}
	return true
}

// namesPausedCluster reports whether the path belongs to a cluster whose nodes are not running.
func (c *call) namesPausedCluster() bool {
	if len(c.segments) < 2 {
		return false
	}
	cl, err := c.clusterOf()
	return err == nil && !cl.Answers()
}

// changeableCluster finds the cluster that the path names, and returns an error if the key
// may not change it or if it is in another state.
func (c *call) changeableCluster(state ClusterState) (*cluster, *apiError) {
	cl, err := c.clusterOf()
	switch {
	case err != nil:
		return nil, err
	case !c.key.manages(cl.Project):
		return nil, forbidden(cl.Project)
	case cl.State != state:
		return nil, failedPrecondition(fmt.Sprintf("cluster %s is %s, not %s", cl.ID, cl.State, state))
	}
	return cl, nil
}

// idle returns an error if a node group of the cluster is being changed (assumed).
func (cl *cluster) idle() *apiError {
	for _, g := range cl.Groups {
		if g.State != groupActive {
			return failedPrecondition("tidb node group " + g.ID + " is " + string(g.State) + ": wait until it is ACTIVE")
		}
	}
	return nil
}

// changeCluster puts a cluster into a state, and into another one when it is done.
func (s *State) changeCluster(now time.Time, cl *cluster, during, after ClusterState, do func(at time.Time)) {
	s.enterState(now, cl, during)
	cl.due = now.Add(s.Durations.NodeGroup)
	s.planCluster(cl, cl.due, func(at time.Time, cl *cluster) {
		do(at)
		s.enterState(at, cl, after)
	})
}

func (s *State) enterState(at time.Time, cl *cluster, state ClusterState) {
	s.Changed(at, kernel.TiDBCloud, "clusters/"+cl.ID, string(cl.State), string(state))
	cl.State, cl.updated = state, at
}

// enterGroupStates puts all groups of a cluster into a state.
func (s *State) enterGroupStates(at time.Time, cl *cluster, state groupState) {
	for _, g := range cl.Groups {
		if g.State != state {
			s.Changed(at, kernel.TiDBCloud, g.resource(), string(g.State), string(state))
			g.State = state
		}
	}
}

// longestPause is how long a cluster stays PAUSED before it resumes by itself. That holds for
// organizations created after 2024-11-12 (documented), and the simulated one is new whatever its
// clock says. That the time begins with the state PAUSED is assumed.
const longestPause = 7 * 24 * time.Hour

// pausePlanWire shows when a PAUSED cluster will resume (described).
type pausePlanWire struct {
	Type   string    `json:"pauseType"`
	Resume time.Time `json:"scheduledResumeTime"`
}

// pause stops the nodes of a cluster that is becoming PAUSED, and plans their return.
func (s *State) pause(at time.Time, cl *cluster) {
	s.enterGroupStates(at, cl, groupPaused)
	if !s.Has(kernel.PausesEnd) {
		return
	}
	cl.resumes = at.Add(longestPause)
	s.planCluster(cl, cl.resumes, func(at time.Time, cl *cluster) {
		if cl.State == ClusterPaused && cl.resumes.Equal(at) { // it may be another pause
			s.resume(at, cl)
		}
	})
}

// resume begins to resume a PAUSED cluster.
func (s *State) resume(now time.Time, cl *cluster) {
	s.changeCluster(now, cl, ClusterResuming, ClusterActive, func(at time.Time) { s.enterGroupStates(at, cl, groupActive) })
}

type clusterReply struct {
	Cluster clusterWire `json:"cluster"`
}

// pauseCluster begins to pause a cluster, which has to be ACTIVE and without activities
// (documented).
func (c *call) pauseCluster() kernel.Reply {
	cl, err := c.changeableCluster(ClusterActive)
	if err == nil {
		err = cl.idle()
	}
	if err == nil {
		err = cl.pausable()
	}
	if err != nil {
		return c.fail(err)
	}
	c.s.changeCluster(c.now, cl, ClusterPausing, ClusterPaused, func(at time.Time) { c.s.pause(at, cl) })
	return c.waiting(c.reply(clusterReply{cl.wire()}), cl.due)
}

// resumeCluster begins to resume a cluster, which has to be PAUSED (described).
func (c *call) resumeCluster() kernel.Reply {
	cl, err := c.changeableCluster(ClusterPaused)
	if err != nil {
		return c.fail(err)
	}
	c.s.resume(c.now, cl)
	return c.waiting(c.reply(clusterReply{cl.wire()}), cl.due)
}

// resetRootPassword validates a password and discards it, so it does not affect any backend.
// The specification requires a "READY" cluster, which is not a state of the API and is treated
// as ACTIVE. Open connections stay open, as they do in MySQL.
func (c *call) resetRootPassword() kernel.Reply {
	var body struct {
		Password string `json:"rootPassword"`
	}
	cl, err := c.changeableCluster(ClusterActive)
	if err == nil {
		err = c.decodeBody(&body)
	}
	if err != nil {
		return c.fail(err)
	}
	if n := utf8.RuneCountInString(body.Password); n < 8 || n > 64 {
		return c.fail(invalidArgument("rootPassword must have 8 to 64 characters"))
	}
	cl.hasPassword = true
	return c.reply(struct{}{})
}
