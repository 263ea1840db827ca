package live

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// messageShowsDeletion deletes the connected endpoint in Azure. A removal that may not read Azure relies on the message.
func messageShowsDeletion(ctx context.Context, s *stage) error {
	if s.connected == nil {
		return errNotConnected
	}
	before, err := s.require(ctx, connectedName, state.working)
	if err != nil {
		return err
	}
	// A working registration can have a message (documented).
	if before.Message != "" && s.connected.Connection.Message != "" {
		return inconclusive("the working endpoint has always had the message %q, so the client ignores its messages", before.Message)
	}
	if before.Message != "" {
		return fmt.Errorf("the working endpoint got the message %q", before.Message)
	}
	if err := s.deleteInAzure(ctx, connectedName); err != nil {
		return inconclusiveError{err}
	}
	began := time.Now()
	// The client also recognizes the deletion if TiDB Cloud removes the registration.
	after, err := s.eventually(ctx, connectedName, patience, func(e state) bool { return e.Message != "" || e.deleting() || e.unlisted() })
	if err != nil {
		return fmt.Errorf("no message was seen: %w", err)
	}
	s.observe("after %v, %v", since(began), after)
	return nil
}

// successorSurvives re-creates the connected endpoint in Azure, and carries out the repair that the client advises.
// If the assumption is false, the client advises a replacement next.
func successorSurvives(ctx context.Context, s *stage) error {
	if s.connected == nil {
		return errNotConnected
	}
	if err := s.deleteInAzure(ctx, connectedName); err != nil {
		return inconclusiveError{err}
	}
	if err := s.requestAccess(ctx, connectedName, ""); err != nil {
		return inconclusive("re-create the private endpoint: %w", err)
	}
	if _, err := s.require(ctx, connectedName, state.pending); err != nil {
		return err
	}
	successor, err := s.service.Endpoint(ctx, s.connected.ID.String(), nil)
	if err != nil {
		return inconclusiveError{err}
	}
	if successor.Snapshot().Connection.ID != s.connected.Connection.ID {
		return inconclusive("TiDB Cloud has already removed the old registration")
	}
	if err := successor.Unregister(ctx, nil); err != nil {
		return inconclusive("delete the old registration: %w", err)
	}
	failed := successor.Accept(ctx, nil)
	if failed == nil {
		failed = successor.WaitUntilActive(ctx, nil)
	}
	if failed == nil {
		*s.connected = successor.Snapshot() // the next check deletes the new registration
		return nil
	}
	if current, err := s.eventually(ctx, connectedName, s.settings.confirmation(), state.dropped); err == nil {
		return errors.New(current.String())
	}
	return inconclusive("accept the re-created endpoint: %w", failed)
}
