package main

import (
	"context"
	"sync"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/arm"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// session is a connection to both clouds, real or simulated, for one command.
type session struct {
	client           *endpoint.Client
	azure            *privatelink.Client
	tidb             *tidbcloud.Client
	progress         *progress
	words            words // of the command
	defaults         defaults
	named            []tidbcloud.Cluster // of all projects, once they have been listed
	inDefaultProject []tidbcloud.Cluster
	// namedElsewhere contains the IDs of the clusters that a name has selected outside the default project.
	namedElsewhere []string
	projects       []string
	warn           func(text string)
	warnedOfGroup  bool                         // --watch resolves a name in every poll
	inferredSubnet bool                         // findOrNew used the subnet of the existing endpoint
	lostFlags      []string                     // restore what a failed connectInFleet may have deleted with the endpoint
	described      map[string]tidbcloud.Cluster // those that have been read by ID
	// addresses maps a revision of a private endpoint to its IP address, which is costly to read.
	addresses *sync.Map
	// inspect is how Inspect looks from the machine: its zero value is this one.
	inspect endpoint.InspectOptions
	// real returns the real time in which d passes for the clouds.
	real func(d time.Duration) time.Duration
	// close ends it; a simulated world is saved.
	close func() error
}

// defaults are what is meant where the command line does not say.
type defaults struct {
	cluster, nodeGroup          string
	subscription, resourceGroup string
	subnet                      string
}

// parts are what a session is made of; the real clouds and the simulated ones
// differ in these alone.
type parts struct {
	azure   azcore.TokenCredential
	tidb    *tidbcloud.Credential
	options azcore.ClientOptions
	address string // of TiDB Cloud; "" for the public one
	now     func() time.Time
	session session
}

// open connects to the clouds that the command line and the environment name. For real clouds,
// named first refuses defaults that do not name enough.
func (a *app) open(ctx context.Context, named func(defaults) error) (*session, error) {
	if a.simulator.on {
		return a.openWorld(ctx)
	}
	return a.openClouds(ctx, named)
}

// connectTo makes the clients.
func (a *app) connectTo(p parts) (*session, error) {
	s := p.session
	s.progress, s.addresses, s.warn = a.newProgress(p.now), &sync.Map{}, a.warn
	s.described = map[string]tidbcloud.Cluster{}
	a.progress, p.options = s.progress, s.progress.recordingDeletions(a.observed(p.options))
	azure, err := privatelink.NewClient(p.azure, &privatelink.ClientOptions{ClientOptions: arm.ClientOptions{ClientOptions: s.progress.watching(cloudAzure, p.options)}})
	if err != nil {
		return nil, err
	}
	tidb, err := tidbcloud.NewClient(p.tidb, &tidbcloud.ClientOptions{ClientOptions: s.progress.watching(cloudTiDB, p.options), Endpoint: p.address})
	if err != nil {
		return nil, err
	}
	s.azure, s.tidb = azure, tidb
	options := &endpoint.ClientOptions{ConfirmAfter: s.real(confirmAfter), Progress: s.progress.event}
	if poll := s.real(pollFrequency); poll < pollFrequency { // the simulator's clock is accelerated
		options.PollFrequency = poll
	}
	s.client, err = endpoint.NewClient(azure, tidb, options)
	return &s, err
}

// confirmAfter is the default of [endpoint.ClientOptions].
const confirmAfter = 2 * time.Minute

// pollFrequency is the default of [endpoint.ClientOptions].
const pollFrequency = 30 * time.Second
