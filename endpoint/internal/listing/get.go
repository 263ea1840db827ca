package listing

import (
	"context"
	"errors"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/remote"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// Get implements endpoint.Client.Get. The entry has no Endpoint if the error comes without a result.
func Get(ctx context.Context, c *remote.Client, spec model.Spec) (_ Entry, err error) {
	ctx, end := c.StartSpan(ctx, "Client.Get")
	defer end(&err)
	spec = model.CompleteSpecs(spec)[0]
	if err := spec.ValidateNames(); err != nil {
		return Entry{}, err
	}
	start := time.Now()
	e, err := remote.RereadIfNotShown(func() (*remote.Endpoint, error) { return readTiDBCloud(ctx, c, spec) })
	switch {
	case errors.Is(err, failure.ErrNotFound) && !c.Options.WithoutAzure:
		return getWithoutService(ctx, c, spec, start, err)
	case err != nil:
		return Entry{}, err
	}
	entry := Entry{Endpoint: e}
	readAzure(ctx, c, []*Entry{&entry}, start)
	return entry, entry.check(spec)
}

func readTiDBCloud(ctx context.Context, c *remote.Client, spec model.Spec) (*remote.Endpoint, error) {
	service, err := c.FindService(ctx, spec.NodeGroup)
	if err != nil {
		return nil, err
	}
	e := service.NewEndpoint(spec.EndpointID)
	return e, e.RefreshConnection(ctx)
}

// getWithoutService returns what Azure has left of an endpoint whose cluster or node group has the error notFound.
func getWithoutService(ctx context.Context, c *remote.Client, spec model.Spec, start time.Time, notFound error) (Entry, error) {
	entry := Entry{Endpoint: c.MissingService(spec.NodeGroup).NewEndpoint(spec.EndpointID)}
	readAzure(ctx, c, []*Entry{&entry}, start)
	denied := entry.Err != nil && !canUseUpTime(entry.Err)
	switch {
	case denied, entry.Endpoint.Snapshot().Alive():
		return Entry{}, notFound // a deleted cluster leaves only dead endpoints, so the ID or the API key may be wrong
	case entry.Endpoint.State() == model.StateAbsent:
		return entry, notFound
	}
	return entry, entry.check(spec)
}

// check returns the error that Get reports beside the entry.
func (e *Entry) check(spec model.Spec) error {
	const op = "read endpoint"
	if e.Err != nil {
		return errs.Wrap(op, spec.EndpointID.String(), e.Err)
	}
	if err := e.Endpoint.RequireFound(); err != nil {
		return err
	}
	// Another service is not an error, because the state reports it.
	return model.Judge(spec, model.ServiceSnapshot{}, e.Endpoint.Snapshot(), model.Pairing{}).Mismatch(op, spec.EndpointID)
}
