package decide

import (
	"testing"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

func TestRetriesEnd(t *testing.T) {
	t.Parallel()
	_, now := connected()
	err := failure.ErrPermission
	busy := &azcore.ResponseError{ErrorCode: "AnotherOperationInProgress"}
	for name, test := range map[string]struct {
		retry func(*Memory, time.Time) bool
		want  time.Duration
	}{
		"read":                       {func(m *Memory, at time.Time) bool { return m.RetryRead(err, defaults, at) }, 2 * time.Minute},
		"change":                     {func(m *Memory, at time.Time) bool { return m.RetryChange(accept, err, now.Service, defaults, at) }, 2 * time.Minute},
		"busy operation":             {func(m *Memory, at time.Time) bool { return m.RetryOperation(create, busy, defaults, at) }, 2 * time.Minute},
		"operation that is not busy": {func(m *Memory, at time.Time) bool { return m.RetryOperation(create, err, defaults, at) }, 0},
	} {
		var m Memory
		var elapsed time.Duration
		for elapsed < time.Hour && test.retry(&m, epoch.Add(elapsed)) {
			elapsed += 10 * time.Second
		}
		if got := elapsed; got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}

func TestSecondRejectionWaitsForAChangingCluster(t *testing.T) {
	t.Parallel()
	spec, now := given(unregistered, cluster(tidbcloud.ClusterStateModifying))
	for _, want := range []model.Action{accept, model.ActionWaitForService} {
		now.RetryChange(accept, failure.ErrInvalidState, now.Service, defaults, epoch)
		if got, err := Connect(spec, now); got != want || err != nil {
			t.Errorf("got %s, %v; want %s", got, err, want)
		}
	}
}
