// Package endpointcmd contains the commands service, plan, connect, verify, accept, reject, inspect and disconnect.
package endpointcmd
