package live

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// stage is what the steps of a run share.
type stage struct {
	*accounts
	settings settings
	vars     map[string]string // what $NAME in a step's path and body stands for
	service  *endpoint.EndpointService
	endpoint *endpoint.Endpoint
	log      func(format string, args ...any)
	findings []string // where the clouds are not as the suite expects

	unrecorded *accounts
	connected  *endpoint.EndpointSnapshot // the result of Connect, or nil if it has not succeeded
	approval   approval
	addresses  map[string]string // IP addresses by endpoint name

	acceptedAgain error // the result of the second acceptance of one endpoint

	outcomes     map[*assumption]outcome
	observations []string // of the current check
	operations   []operation
	lag          *lagMeter
	afterStep    func() error // its error ends the group of steps
}

// newStage returns a stage whose steps send through the transport. Its background reads end with ctx.
func newStage(ctx context.Context, transport policy.Transporter, unrecorded *accounts, s settings, run string, log func(string, ...any)) (*stage, error) {
	lag := newLagMeter(ctx, transport, unrecorded, s.confirmation())
	a, err := s.open(unrecorded.credential, lag)
	if err != nil {
		return nil, err
	}
	vars := map[string]string{
		"SUBSCRIPTION": "/subscriptions/" + s.subscription,
		"GROUP":        "/subscriptions/" + s.subscription + "/resourceGroups/" + prefix + run,
		"NETWORK":      "/subscriptions/" + s.subscription + "/resourceGroups/" + prefix + run + "/providers/Microsoft.Network",
		"STRANGER":     "/subscriptions/11111111-2222-3333-4444-555555555555",
		"REGION":       s.region, "OTHER": s.otherRegion,
		"STARTED": time.Now().UTC().Format(time.RFC3339),
	}
	return &stage{
		accounts: a, unrecorded: unrecorded, lag: lag, settings: s, log: log, vars: vars,
		addresses: map[string]string{}, outcomes: map[*assumption]outcome{}, afterStep: func() error { return nil },
	}, nil
}

// step is one thing that the suite does.
type step struct {
	name string
	tidb bool // it needs TiDB Cloud
	do   func(context.Context, *stage) error

	assumption *assumption // what the step checks, or nil
}

// play takes the steps one after the other until one fails. It returns the first error,
// with the step's name.
func (s *stage) play(ctx context.Context, steps []step) error {
	for _, step := range steps {
		if step.tidb && !s.settings.withTiDBCloud() {
			continue
		}
		s.log("%s  %s", time.Now().Format(time.TimeOnly), step.name)
		if err := s.run(ctx, step); err != nil {
			return fmt.Errorf("%s: %w", step.name, err)
		}
		if err := s.afterStep(); err != nil {
			return err
		}
	}
	return nil
}

// found notes that a cloud is not as the suite expects. The run goes on: this is what
// recordings are for.
func (s *stage) found(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	s.findings = append(s.findings, text)
	s.log("          unexpected: %s", text)
}

func (s *stage) expand(text string) string {
	return os.Expand(text, func(name string) string { return s.vars[name] })
}

func (s *stage) send(ctx context.Context, q request) ([]byte, error) {
	q.path, q.body = s.expand(q.path), s.expand(q.body)
	return s.call(ctx, q)
}

// done is a step whose request has to succeed.
func done(name string, q request) step {
	return step{name: name, do: repeatedIfRead(q, func(ctx context.Context, s *stage) error {
		_, err := s.send(ctx, q)
		return err
	})}
}

// kept is a step whose request has to succeed and whose reply is kept: pick finds the
// value of a variable in it.
func kept(name string, q request, variable string, pick func(reply any) any) step {
	return step{name: name, do: repeatedIfRead(q, func(ctx context.Context, s *stage) error {
		body, err := s.send(ctx, q)
		if err != nil {
			return err
		}
		var reply any
		if err := json.Unmarshal(body, &reply); err != nil {
			return err
		}
		value, _ := pick(reply).(string)
		if value == "" {
			return fmt.Errorf("the reply has nothing for %s", variable)
		}
		s.vars[variable] = value
		return nil
	})}
}

// refused is a step whose request has to be refused. That the refusal is another one
// than expected is a finding.
func refused(name string, status int, code string, q request) step {
	return step{name: name, do: func(ctx context.Context, s *stage) error {
		_, err := s.send(ctx, q)
		if gotStatus, gotCode := statusOf(err); err != nil && gotStatus == 0 {
			return err // not a refusal: interrupted, or the network
		} else if gotStatus != status || gotCode != code {
			s.found("%s: %s, expected %d %s", name, describeResponse(err), status, code)
		}
		return nil
	}}
}

// observed is a step whose outcome is not known beforehand: any reply will do.
func observed(name string, q request) step {
	return step{name: name, do: func(ctx context.Context, s *stage) error {
		_, err := s.send(ctx, q)
		return s.logResponse(err)
	}}
}

// logResponse logs the result of a request. It returns err only if there was no response.
func (s *stage) logResponse(err error) error {
	response := describeResponse(err)
	if response == "" {
		return err
	}
	s.log("          observed: %s", response)
	return nil
}

// describeResponse returns the result of a request in words, or "" if there was no response.
func describeResponse(err error) string {
	if err == nil {
		return "success"
	}
	if status, code := statusOf(err); status != 0 {
		return strings.TrimSpace(fmt.Sprintf("%d %s", status, code))
	}
	return ""
}

// in returns what is at the path of members and indices in a decoded reply, or nil.
func in(reply any, path ...any) any {
	for _, at := range path {
		switch key := at.(type) {
		case string:
			fields, _ := reply.(map[string]any)
			reply = fields[key]
		case int:
			list, _ := reply.([]any)
			if key >= len(list) {
				return nil
			}
			reply = list[key]
		}
	}
	return reply
}
