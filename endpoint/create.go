package endpoint

import (
	"context"
	"errors"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
)

// CreateEndpointOptions are the optional settings of [EndpointService.CreateEndpoint].
type CreateEndpointOptions struct {
	// placeholder for future options
}

// CreateEndpoint takes step 2: it creates the private endpoint of the spec and waits
// until Azure has provisioned it. It adopts an endpoint that exists and waits for one
// that another program is creating; one that connects elsewhere or is in another
// region gives an error that matches [ErrMismatch]. It also adopts a Rejected or Disconnected
// endpoint, which [Endpoint.Accept] then reports as unusable. A service that is not ACTIVE gives an error, after looks for
// [ClientOptions].ConfirmAfter.
//
// If the service does not belong to the default node group, set the ID in [Spec].NodeGroup before you pass
// the same spec to [Client.Disconnect]. Otherwise, Disconnect looks for the registration in the default node group.
//
// CreateEndpoint does not update the tags of an existing endpoint, even if the spec sets UpdateTags.
//
// If the context ends first, call again to go on: nothing is undone.
func (s *EndpointService) CreateEndpoint(ctx context.Context, spec Spec, _ *CreateEndpointOptions) (_ *Endpoint, err error) {
	ctx, end := s.client.startSpan(ctx, "EndpointService.CreateEndpoint")
	defer end(&err)
	spec = complete(spec)[0]
	if err := spec.validate(); err != nil {
		return nil, err
	}
	if !spec.sameGroup(s.group) {
		return nil, invalidArgument("node group", spec.NodeGroup.String(), "it differs from the endpoint service's node group "+s.group.String(), "omit the node group, or use the endpoint service of the node group that you specified")
	}
	if s.Snapshot().Status != ServiceStatusActive {
		if err := s.refresh(ctx); err != nil {
			return nil, err
		}
	}
	endpoint := s.endpoint(spec.EndpointID)
	run, err := endpoint.run(ctx, spec, creating())
	if err != nil {
		return nil, err
	}
	if err := run.finish(ctx); err != nil {
		return nil, err
	}
	return endpoint, nil
}

// explainCreation gives the refusal of a creation the remedy that only the run knows: Azure's
// error for a network in another region does not tell the right one, and that for a name that is
// taken does not tell that the endpoint is gone.
func explainCreation(err error, region string) error {
	var reply *azcore.ResponseError
	var azure *Error
	if !errors.As(err, &azure) || !errors.As(err, &reply) {
		return err
	}
	explained := *azure
	switch {
	case reply.ErrorCode == "InvalidResourceReference":
		explained.Remedy = "use an existing subnet of a virtual network in " + region + ", the cluster's region"
	case nameTaken(err):
		explained.Found += "; no private endpoint with this name was found, but Azure may keep the name of a deleted private endpoint for 20 minutes or more"
		explained.Remedy = "wait, then try again, or use another name"
	}
	return &explained
}
