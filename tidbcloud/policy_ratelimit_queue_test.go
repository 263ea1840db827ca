package tidbcloud_test

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// limitReached is the response to an API key that another process has used up for this minute.
var limitReached = reply{
	Status: http.StatusTooManyRequests,
	Body:   `{"code":49900007,"message":"too many requests"}`,
	Header: map[string]string{"X-Ratelimit-Limit-Minute": "100", "X-Ratelimit-Remaining-Minute": "0", "X-Ratelimit-Reset": "60"},
}

func TestTimedOutRequestLeavesTheQueue(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		client, start := newClient(t, replies(limitReached, inState("ACTIVE"))), time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := client.GetCluster(ctx, clusterID, nil); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("got %v, want a timeout in the queue", err)
		}
		_, err := client.GetCluster(t.Context(), clusterID, nil)
		if took := time.Since(start); err != nil || took != time.Minute {
			t.Errorf("got %v after %v, want success after one minute", err, took)
		}
	})
}

func TestThrottledRequestKeepsItsBody(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		service := replies(limitReached, reply{Body: "{}"})
		if err := newClient(t, service).ResetRootPassword(t.Context(), clusterID, "correct-horse", nil); err != nil {
			t.Fatal(err)
		}
		want := sent{http.MethodPost, "/v1beta1/clusters/" + clusterID + ":resetRootPassword", `{"rootPassword":"correct-horse"}`}
		if got := service.seen(); !slices.Equal(got, []sent{want, want}) {
			t.Errorf("got %v, want %v twice", got, want)
		}
	})
}
