package live

// uncheckable lists the client's assumptions that the suite cannot check. When the client gains an assumption,
// add either a check or an entry here.
var uncheckable = []struct{ statement, reason string }{
	{
		"the cluster's certificate covers the private host name",
		"only a machine in an endpoint's virtual network can reach it. Run this there, for an endpoint of your own: " +
			"tidbprivatelink inspect NAME --cluster CLUSTER_ID --ca ca.pem",
	},
	{
		"the connection strings of public connections also work through a private endpoint",
		"a check needs a database password and a machine in the virtual network",
	},
	{
		"a request that gets 429 has not been executed",
		"a check would exhaust the rate limit for everything else that uses the API key",
	},
	{"an expired Digest nonce gets a new challenge", "the suite cannot make a nonce expire"},
	{"a paused cluster keeps its private endpoints", "a check would pause your cluster"},
	{"a cluster that rejects an endpoint while it is being changed accepts the endpoint later", "a check would change your cluster"},
	{"the first read after a cluster update is current", "a check would change your cluster"},
	{"every role that may register an endpoint may also delete the registration", "a check needs an API key for each role"},
	{"a validation checks the API key's role before it checks the endpoint", "a check needs a second API key without an owner role"},
	{"Azure checks permissions before it checks whether a network interface exists", "a check needs a second identity with fewer permissions"},
	{
		"rare errors have the expected form: 402, a Failed service, a policy denial, a wrong tenant and internal errors",
		"the suite cannot cause these errors safely",
	},
}
