package simulator_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestClocksReportUTC(t *testing.T) {
	t.Parallel()
	for name, clock := range map[string]simulator.Clock{"real": {}, "fast": simulator.Speed(100), "manual": simulator.Manual()} {
		// time.Local differs from time.UTC even on a machine in UTC.
		if zone := simulator.New(&simulator.Options{Clock: clock}).Now().Location(); zone != time.UTC {
			t.Errorf("the %s clock is in the zone %v", name, zone)
		}
	}
}

func TestStateWithLocalTimesLoadsAsUTC(t *testing.T) {
	t.Parallel()
	original := simulator.New(&simulator.Options{Clock: simulator.Manual(), Record: true})
	group := "/subscriptions/" + original.Account().SubscriptionID + "/resourceGroups/data"
	account := group + "/providers/Microsoft.Storage/storageAccounts/data1?api-version=2023-05-01"
	for _, put := range [][2]string{
		{group + "?api-version=2021-04-01", `{"location":"eastus2"}`},
		{account, `{"location":"eastus2","kind":"StorageV2","sku":{"name":"Standard_LRS"}}`},
	} {
		if status, body := newCaller(t, original).call(http.MethodPut, put[0], put[1]); status >= http.StatusBadRequest {
			t.Fatalf("PUT %s: %d %s", put[0], status, body)
		}
		original.Advance(time.Minute)
	}
	wantFile := saved(t, original)
	_, wantBody := newCaller(t, original).call(http.MethodGet, account, "")
	if !strings.Contains(wantBody, `"creationTime"`) {
		t.Fatalf("the response contains no time: %s", wantBody)
	}

	for _, offset := range []time.Duration{330 * time.Minute, -8 * time.Hour} {
		file := regexp.MustCompile(`\d{4}-\d\d-\d\dT[\d:.]+Z`).ReplaceAllStringFunc(wantFile, func(text string) string {
			at, err := time.Parse(time.RFC3339Nano, text)
			if err != nil {
				t.Fatal(err)
			}
			return at.In(time.FixedZone("", int(offset.Seconds()))).Format(time.RFC3339Nano)
		})
		if file == wantFile {
			t.Fatalf("the file contains no time in UTC: %s", file)
		}
		loaded, err := simulator.Load(strings.NewReader(file), &simulator.Options{Clock: simulator.Manual()})
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(wantFile, saved(t, loaded)); diff != "" {
			t.Errorf("offset %v: the state file differs (-want +got):\n%s", offset, diff)
		}
		if _, body := newCaller(t, loaded).call(http.MethodGet, account, ""); body != wantBody {
			t.Errorf("offset %v: got %s, want %s", offset, body, wantBody)
		}
	}
}
