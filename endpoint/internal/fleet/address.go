package fleet

import "time"

// addressLeaves reports whether the IP address that a member needs belongs to another member that is
// being removed.
func (f *scheduler) addressLeaves(m *member) bool {
	if m.Removing || m.Spec().PrivateIPAddress == "" {
		return false
	}
	for _, other := range f.members {
		if other.Removing && !other.Resting && other.holdsAddressOf(m) {
			return true
		}
	}
	return false
}

// holdsAddressOf reports whether m has the static IP address of another member. It is safe to call during m's step.
func (m *member) holdsAddressOf(other *member) bool {
	address := other.Spec().PrivateIPAddress
	same := m.Spec().PrivateIPAddress == address || m.Address == address
	return address != "" && same && m.Spec().SubnetID.Equal(other.Spec().SubnetID)
}

// releaseAddress restarts the members that failed because the removed member had their IP address.
func (f *scheduler) releaseAddress(gone *member) {
	if !gone.Removing {
		return
	}
	for _, m := range f.members {
		if failed := m.Resting && m.err != nil; failed && !m.Removing && gone.holdsAddressOf(m) {
			f.retryAddress(m, time.Now())
		}
	}
}

// retryAddress restarts a member that failed because its IP address was still in use.
func (f *scheduler) retryAddress(m *member, due time.Time) {
	m.again(f)
	f.enqueue(m, due)
}
