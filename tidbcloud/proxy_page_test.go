package tidbcloud_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

func TestProxyPageWithStatus200FailsEveryOperation(t *testing.T) {
	t.Parallel()
	for _, page := range []string{
		"<html><title>Blocked by policy</title></html>",
		"\ufeff\r\n<!DOCTYPE html><p>Blocked by policy",
		`<?xml version="1.0"?><Error>Blocked by policy</Error>`,
	} {
		for _, op := range operations {
			err := op.call(t.Context(), newClient(t, replies(reply{Body: page})))
			if !errors.Is(err, tidbcloud.ErrTemporary) || !strings.Contains(err.Error(), "Blocked by policy") {
				t.Errorf("%s with %q: got %v, want a transient error with the page's text", op.name, page, err)
			}
		}
	}
}

func TestStubbedSuccessNeedsNoJSON(t *testing.T) {
	t.Parallel()
	for _, body := range []string{"", " ", "{}", "null", "OK"} {
		if err := newClient(t, replies(reply{Body: body})).ResetRootPassword(t.Context(), clusterID, "correct-horse", nil); err != nil {
			t.Errorf("body %q: %v", body, err)
		}
	}
}
