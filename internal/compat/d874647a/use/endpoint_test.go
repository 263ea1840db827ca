package use

import (
	"encoding/json"
	"errors"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

func TestTemporaryCheck(t *testing.T) {
	var temporary endpoint.Check
	check(t, json.Unmarshal([]byte(`{"Name":"TiDBCloud","Temporary":true}`), &temporary))
	temporary.Outcome = endpoint.OutcomeFailed
	equal(t, "decoded Temporary", temporary.Temporary, true)

	report := endpoint.Report{Checks: []endpoint.Check{temporary}}
	equal(t, "a temporary failure matches ErrNotVerified", errors.Is(report.Err(), endpoint.ErrNotVerified), true)
	equal(t, "a temporary failure matches ErrTemporary", errors.Is(report.Err(), endpoint.ErrTemporary), true)

	report.Checks = append(report.Checks, endpoint.Check{Name: endpoint.CheckNameService, Outcome: endpoint.OutcomeFailed})
	equal(t, "a lasting failure matches ErrTemporary", errors.Is(report.Err(), endpoint.ErrTemporary), false)
}
