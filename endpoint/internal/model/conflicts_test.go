package model

import "testing"

func TestDynamicAddressIsNotComparedWithMembers(t *testing.T) {
	t.Parallel()
	members := func(func(Spec) bool) { t.Error("the members were visited") }
	if got := ConflictsInFleet([]Spec{{}}, members); len(got) > 0 {
		t.Errorf("got %v, want no conflict", got)
	}
}
