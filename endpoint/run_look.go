package endpoint

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"

	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

func (*Client) reads() *cache { return nil }

func (*Client) refreshService(ctx context.Context, service *EndpointService) error {
	return service.Refresh(ctx, nil)
}

func (*Client) refreshConnection(ctx context.Context, endpoint *Endpoint) error {
	return endpoint.refreshConnection(ctx)
}

func (*Client) recheckConnection(ctx context.Context, endpoint *Endpoint, _ bool) error {
	return endpoint.refreshConnection(ctx)
}

// refresh reads the endpoint in both clouds.
func (r *run) refresh(ctx context.Context) error {
	if err := r.endpoint.refreshConnection(ctx); err != nil {
		return err
	}
	return r.refreshAzure(ctx)
}

// refreshAzure reads Azure's view. If that takes so long that the name may have been reused, it reads
// both clouds again, until a read is fast or shows no change.
func (r *run) refreshAzure(ctx context.Context) error {
	for previous := (EndpointSnapshot{}); ; {
		start := time.Now()
		if err := r.readAzure(ctx); err != nil {
			return err
		}
		read := r.endpoint.Snapshot()
		if r.azureRead = start; time.Since(start) <= r.client.confirmAfter() || r.ServiceGone || read == previous {
			return nil
		}
		if err := r.recheckConnection(ctx, true); err != nil {
			return err
		}
		previous = read
	}
}

func (r *run) readAzure(ctx context.Context) error {
	switch {
	case r.goal.registrationOnly && !r.goal.removes:
		return r.endpoint.readAzure(ctx, addressShown)
	case !r.goal.removes:
		return r.endpoint.readAzure(ctx, addressNeeded)
	}
	address := addressSkipped
	if r.goal.plans || r.spec.PrivateIPAddress != "" {
		address = addressShown
	}
	err := r.endpoint.readAzure(ctx, address)
	if r.hidden = false; errors.Is(err, ErrPermission) {
		return r.readDenied(err)
	}
	return err
}

// look reads both clouds. Before anything is created, one error reports every reason why a cloud
// would reject a new endpoint. A missing resource may be too new to be visible, so it is left to the
// decision, which confirms it.
func (r *run) look(ctx context.Context) error {
	serviceErr := r.lookAtService(ctx)
	r.ServiceGone = errors.Is(serviceErr, ErrNotFound)
	if r.goal.service {
		return r.classify([]error{serviceErr}, nil)
	}
	if serviceErr != nil && !errors.Is(serviceErr, ErrNotFound) && (r.goal.removes || malformed(serviceErr)) {
		return serviceErr
	}
	if serviceErr == nil {
		err := r.source.refreshConnection(ctx, r.endpoint)
		switch {
		case errors.Is(err, ErrNotFound), notShown(err) && !r.goal.removes:
			serviceErr = err // the node group that lists the connections is missing
		case err != nil:
			return err
		}
	}
	if r.goal.removes {
		if r.outcome.unlisted = serviceErr != nil; r.outcome.unlisted {
			r.endpoint.setConnection() // a deleted cluster has no registrations
		}
		if err := r.refreshAzure(ctx); err != nil {
			return err
		}
		return r.findElsewhere(ctx)
	}
	err := r.refreshAzure(ctx)
	if err == nil {
		err = r.findElsewhere(ctx)
	}
	problems := []error{serviceErr, err}
	var state error
	if err == nil && r.goal.needsPreflight(r.spec, r.situation()) {
		problems = append(problems, r.preflight(ctx, serviceErr == nil)...)
		if serviceErr == nil {
			state = r.service.Snapshot().usable(opConnect, ActionCreateEndpoint)
		}
	}
	if err := r.classify(problems, state); err != nil || r.goal.preflight {
		return err
	}
	return r.notFound // only Connect confirms what is missing; for other goals, the read has failed
}

// lookAtService finds the service, or reads it again. If it is not found, the run continues
// with an empty service, so that it can read the endpoint.
func (r *run) lookAtService(ctx context.Context) error {
	if r.located {
		return r.source.refreshService(ctx, r.service)
	}
	service, err := r.source.findService(ctx, r.spec.NodeGroup)
	if r.located = err == nil; err != nil {
		service = r.client.missingService(r.spec.NodeGroup)
	}
	r.service, r.endpoint = service, service.endpoint(r.spec.EndpointID)
	r.endpoint.ending = r.ending
	return err
}

// classify returns all problems, unless they are all about missing resources. Those are stored for
// the decision. The state of the service is reported only together with other problems. If a request
// failed, no resource counts as missing, because the next read may find it.
func (r *run) classify(problems []error, state error) error {
	lasting := func(problem error) bool { return problem != nil && !notShown(problem) }
	if slices.ContainsFunc(problems, failedLook) {
		problems, state = slices.DeleteFunc(problems, func(problem error) bool { return !lasting(problem) }), nil
	}
	all := joinProblems(opConnect, r.resource(), append(problems, state)...)
	if slices.ContainsFunc(problems, lasting) {
		return all
	}
	r.notFound = nil
	if slices.ContainsFunc(problems, func(problem error) bool { return problem != nil }) {
		r.notFound = all
	}
	return nil
}

// failedLook reports whether a problem is a failed request, so that what it asked for
// may exist.
func failedLook(problem error) bool {
	return fromClient(problem) && !notShown(problem) && !malformed(problem)
}

// errNotShown is the cause of an error about a response that describes something other than the
// requested resource.
var errNotShown = failure.ErrNotShown

// notShown reports whether a response lacks the requested resource. Only an error that
// matches ErrNotFound proves that it does not exist; anything else may come from a proxy.
func notShown(problem error) bool {
	var reply *azcore.ResponseError
	return errors.Is(problem, ErrNotFound) || errors.Is(problem, errNotShown) ||
		errors.As(problem, &reply) && reply.StatusCode == http.StatusNotFound
}

// lookAfter polls what an action waits for. For a limited time it returns nil for a failed read, so
// that the run reads again.
func (r *run) lookAfter(ctx context.Context, action Action) error {
	r.await(action)
	err := r.lookFor(ctx, action)
	if r.failure != nil {
		return r.failure
	}
	return r.tolerate(ctx, err)
}

// lookFor reads what an action waits for.
func (r *run) lookFor(ctx context.Context, action Action) error {
	if poll := action.info().poll; poll != nil {
		return poll(r, ctx)
	}
	return r.look(ctx) // the action may be from another version of the package
}

// confirm reads both clouds again to confirm a conclusion.
func (r *run) confirm(ctx context.Context) error {
	r.tell(StepConfirm, r.resource(), stateConfirming, r.inDoubt())
	return r.look(ctx)
}

func (r *run) lookAfterService(ctx context.Context) error {
	if err := r.source.refreshService(ctx, r.service); err != nil {
		return err
	}
	message := r.overdue()
	if now := r.situation(); now.held() {
		message = "the cluster is " + string(now.service.ClusterState)
	}
	r.tell(StepService, r.service.group.String(), r.service.Snapshot().Status.String(), message)
	return nil
}

func (r *run) lookAfterEndpoint(ctx context.Context) error {
	if err := r.lookAtAzure(ctx); err != nil {
		return err
	}
	id := r.endpoint.id.String()
	switch state := r.endpoint.Snapshot().ProvisioningState; {
	case state == "" && (r.Begun.remove || !r.Begun.create):
		r.tell(StepDelete, id, "deleted", "")
	case state == privatelink.ProvisioningStateDeleting:
		r.tell(StepDelete, id, stateDeleting, r.overdue())
	case state != "" && r.Begun.has(ActionUpdateTags):
		r.tell(StepTags, id, string(state), r.overdue())
	case state != "":
		r.tell(StepCreate, id, string(state), r.overdue())
	}
	if r.outwaited() {
		return r.look(ctx)
	}
	return nil
}

// outwaited reports whether a wait for Azure has ended so late that the endpoint may be a successor, to
// which the last read of TiDB Cloud does not apply.
func (r *run) outwaited() bool {
	e := r.endpoint.Snapshot()
	switch e.ProvisioningState {
	case "", privatelink.ProvisioningStateUpdating, privatelink.ProvisioningStateDeleting:
		return false
	}
	matters := r.goal.removes || e.Connection.Status.registered() && !r.Begun.has(ActionUpdateTags)
	return matters && time.Since(r.Since) > r.client.confirmAfter()
}

// lookAtAzure polls the operation that the run started, because only the operation reports the cause
// of a failure. It reads the endpoint instead if there is no operation, or if the operation is too
// new, too old or not readable with the credential's role.
func (r *run) lookAtAzure(ctx context.Context) error {
	operation := r.operation
	if operation == nil {
		return r.refreshAzure(ctx)
	}
	_, err := operation.poll(ctx)
	switch {
	case notShown(err), err != nil && !operationFailed(err) && !passing(ActionNone, err):
		r.dropOperation()
		return r.refreshAzure(ctx)
	case err != nil:
		err = wrap(ActionWaitForEndpoint.String(), r.endpoint.id.String(), err)
		if r.paused(err) || ctx.Err() != nil {
			return err
		}
		if err := r.refreshAzure(ctx); err != nil {
			return err
		}
		switch r.endpoint.Snapshot().ProvisioningState {
		case privatelink.ProvisioningStateUpdating, privatelink.ProvisioningStateDeleting:
		default:
			r.dropOperation() // it has ended
		}
		return nil
	case !operation.done():
		return nil
	}
	r.operation = nil
	return operation.result(ctx)
}

// dropOperation gives up on the result of the operation, so a deletion must be confirmed by reads. That
// does not apply to a resumable run, which must decide like a process that has no operation.
func (r *run) dropOperation() {
	r.operation, r.Unproven = nil, r.Unproven || r.Begun.remove && !r.resumable
}

func (r *run) pollAcceptance(ctx context.Context) error {
	return r.pollRegistration(ctx, StatusPending, func(connection Connection) {
		if connection.Status == StatusActive {
			connection.Message = "" // it may be set while nothing is wrong (documented)
		}
		r.tell(StepActive, r.endpoint.id.String(), connection.Status.String(), cmp.Or(r.overdue(), connection.Message))
	})
}

func (r *run) pollUnregistration(ctx context.Context) error {
	return r.pollRegistration(ctx, StatusDeleting, func(connection Connection) {
		if connection.Status == "" {
			r.tell(StepDelete, r.endpoint.id.String(), "unregistered", "")
		} else if late := r.overdue(); late != "" {
			r.tell(StepDelete, r.endpoint.id.String(), connection.Status.String(), late)
		}
	})
}

// pollRegistration reads and reports the registration. Once it has left the given status, TiDB Cloud
// has changed the connection in Azure too, so Azure is read as well.
func (r *run) pollRegistration(ctx context.Context, waiting Status, report func(Connection)) error {
	err := r.source.refreshConnection(ctx, r.endpoint)
	switch {
	case err != nil && r.goal.removes && errors.Is(err, ErrNotFound):
		r.endpoint.setConnection(Connection{}) // the cluster is gone now
	case err != nil:
		return err
	}
	connection := r.endpoint.Snapshot().Connection
	if report(connection); connection.Status == waiting {
		return nil
	}
	if waiting == StatusDeleting && r.goal.preflight && r.Begun == (tried{}) {
		return r.look(ctx) // the preflight could not check the API key during somebody else's deletion
	}
	if err := r.refreshAzure(ctx); err != nil {
		return err
	}
	return r.findElsewhere(ctx)
}
