package listing

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/remote"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// Get implements endpoint.Client.Get. The entry has no Endpoint if TiDB Cloud could not be read.
func Get(ctx context.Context, c *remote.Client, spec model.Spec) (_ Entry, err error) {
	ctx, end := c.StartSpan(ctx, "Client.Get")
	defer end(&err)
	const op = "read endpoint"
	spec = model.CompleteSpecs(spec)[0]
	if err := spec.ValidateNames(); err != nil {
		return Entry{}, err
	}
	start := time.Now()
	entry, tidbErr := remote.RereadIfNotShown(func() (Entry, error) {
		service, err := c.FindService(ctx, spec.NodeGroup)
		if err != nil {
			return Entry{}, err
		}
		e := service.NewEndpoint(spec.EndpointID)
		return Entry{Endpoint: e}, e.RefreshConnection(ctx)
	})
	// A deleted cluster leaves only dead endpoints. If Azure shows a live one, the ID or the API key is wrong.
	noService := errors.Is(tidbErr, failure.ErrNotFound) && !c.Options.WithoutAzure
	if noService {
		entry.Endpoint = c.MissingService(spec.NodeGroup).NewEndpoint(spec.EndpointID)
	} else if tidbErr != nil {
		return Entry{}, tidbErr
	}
	readAzure(ctx, c, []*Entry{&entry}, start)
	if denied := entry.Err != nil && !canUseUpTime(entry.Err); noService && (denied || entry.Endpoint.Snapshot().Alive()) {
		return Entry{}, tidbErr
	}
	if entry.Err != nil {
		return entry, errs.Wrap(op, spec.EndpointID.String(), entry.Err)
	}
	if err := entry.Endpoint.RequireFound(); err != nil {
		return entry, cmp.Or(tidbErr, err)
	}
	// Another service is not an error, because the state reports it.
	return entry, model.Judge(spec, model.ServiceSnapshot{}, entry.Endpoint.Snapshot(), model.Pairing{}).Mismatch(op, spec.EndpointID)
}
