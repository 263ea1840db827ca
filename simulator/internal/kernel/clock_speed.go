package kernel

import (
	"math"
	"time"
)

// patience is the minimum real time for which a value stays valid if a client must send it
// back. It is longer than a busy machine is likely to delay a client.
const patience = time.Minute

// Lasting returns the simulated lifetime of a value that a client must send back, such as a
// nonce, given its lifetime d in the real cloud. On an accelerated clock, d alone could pass
// before the client responds.
func (k *Kernel) Lasting(d time.Duration) time.Duration {
	return max(d, k.FromClients(min(d, patience)))
}

// FromClients returns the simulated time that passes while d passes for the clients.
func (k *Kernel) FromClients(d time.Duration) time.Duration {
	return time.Duration(min(float64(d)*max(k.Speed, 1), math.MaxInt64/2))
}
