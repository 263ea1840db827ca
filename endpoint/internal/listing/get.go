package listing

import (
	"context"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/remote"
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
	service, err := c.FindService(ctx, spec.NodeGroup)
	if err != nil {
		return Entry{}, err
	}
	entry, start := Entry{Endpoint: service.NewEndpoint(spec.EndpointID)}, time.Now()
	if err := entry.Endpoint.RefreshConnection(ctx); err != nil {
		return Entry{}, err
	}
	readAzure(ctx, c, []*Entry{&entry}, start)
	if entry.Err != nil {
		return entry, errs.Wrap(op, spec.EndpointID.String(), entry.Err)
	}
	if err := entry.Endpoint.RequireFound(); err != nil {
		return entry, err
	}
	// Another service is not an error, because the state reports it.
	return entry, model.Judge(spec, model.ServiceSnapshot{}, entry.Endpoint.Snapshot(), model.Pairing{}).Mismatch(op, spec.EndpointID)
}
