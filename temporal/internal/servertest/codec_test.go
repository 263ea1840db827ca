package servertest

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	commonpb "go.temporal.io/api/common/v1"
	"go.temporal.io/sdk/client"
	"go.temporal.io/sdk/converter"
	sdk "go.temporal.io/sdk/temporal"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/temporal"
)

// largePayload is larger than a Set of one spec, and smaller than the result of a step.
const largePayload = 1000

// blobStore is a payload codec that replaces large payloads with JSON references.
type blobStore struct{ blobs sync.Map }

func (s *blobStore) put(payload *commonpb.Payload) map[string]string {
	name := rand.Text()
	s.blobs.Store(name, &commonpb.Payload{Metadata: payload.GetMetadata(), Data: payload.GetData()})
	return map[string]string{"blob": name}
}

func (s *blobStore) get(reference map[string]string) *commonpb.Payload {
	payload, _ := s.blobs.Load(reference["blob"])
	return payload.(*commonpb.Payload)
}

func (s *blobStore) Encode(payloads []*commonpb.Payload) (_ []*commonpb.Payload, err error) {
	payloads = slices.Clone(payloads)
	for i, payload := range payloads {
		if len(payload.GetData()) > largePayload {
			if payloads[i], err = converter.GetDefaultDataConverter().ToPayload(s.put(payload)); err != nil {
				return nil, err
			}
			payloads[i].Metadata["stored"] = []byte("yes")
		}
	}
	return payloads, nil
}

func (s *blobStore) Decode(payloads []*commonpb.Payload) ([]*commonpb.Payload, error) {
	payloads = slices.Clone(payloads)
	for i, payload := range payloads {
		if payload.GetMetadata()["stored"] != nil {
			var reference map[string]string
			if err := converter.GetDefaultDataConverter().FromPayload(payload, &reference); err != nil {
				return nil, err
			}
			payloads[i] = s.get(reference)
		}
	}
	return payloads, nil
}

// useCodec starts a worker and replaces the client. Both use the codec, but ClientOptions.DataConverter is not set.
func (w *world) useCodec(codec converter.PayloadCodec) client.Client {
	w.t.Helper()
	data := converter.NewCodecDataConverter(converter.GetDefaultDataConverter(), codec)
	connection, err := client.NewLazyClient(client.Options{HostPort: w.server.address, Logger: quiet{}, DataConverter: data})
	w.must(err)
	w.t.Cleanup(connection.Close)
	clouds, err := endpointtest.New(&endpointtest.Options{World: w.sim, EndpointOptions: endpoint.ClientOptions{PollFrequency: 30 * time.Second / speed}})
	w.must(err)
	w.fleets = temporal.NewClient(connection, queue, &temporal.ClientOptions{Config: quick()})
	w.resolving(connection, func(context.Context, string) (*endpoint.Client, error) { return clouds.Client, nil })
	return connection
}

// A codec replaces large payloads with JSON references, and ClientOptions.DataConverter is not set. A
// restart gets the state from a worker. It does not take a reference for an empty fleet.
func TestRestartWithALargePayloadCodecKeepsTheFleet(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()
	w.useCodec(new(blobStore))
	w.must(w.fleets.Set(ctx, key, w.specs(1, 1)...))
	w.until(ctx, ready(1))
	w.must(w.fleets.Pause(ctx, key))
	for range 2 { // the fleet is first in a step's result, and then only in the run's input
		w.terminate(ctx, key)
		w.must(w.fleets.Set(ctx, key))
		w.has(ctx, key, "tidb-0")
	}
}

// The workers encode the messages of their failures. The client shows them if its Temporal client has the
// workers' failure converter or if it has their data converter. Otherwise, the status names the option.
func TestEncodedFailures(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	data := compressing()
	encoding := sdk.NewDefaultFailureConverter(sdk.DefaultFailureConverterOptions{DataConverter: data, EncodeCommonAttributes: true})
	connect := func(failures converter.FailureConverter) client.Client {
		connection, err := client.NewLazyClient(client.Options{HostPort: w.server.address, Logger: quiet{}, DataConverter: data, FailureConverter: failures})
		w.must(err)
		t.Cleanup(connection.Close)
		return connection
	}
	w.resolving(connect(encoding), func(context.Context, string) (*endpoint.Client, error) { return nil, errors.New("the vault is sealed") })
	spec := w.specs(1, 1)[0]
	invalid := spec
	invalid.PrivateIPAddress = "no address"

	const cause = "resolve the credentials of default: the vault is sealed"
	for name, test := range map[string]struct {
		failures converter.FailureConverter
		data     converter.DataConverter
		want     string
	}{
		"both converters":            {encoding, data, cause},
		"only the data converter":    {nil, data, cause},
		"only the failure converter": {encoding, nil, "Encoded failure; to read it, set ClientOptions.DataConverter to the workers' data converter"},
	} {
		w.fleets = temporal.NewClient(connect(test.failures), queue, &temporal.ClientOptions{DataConverter: test.data})
		w.must(w.fleets.Set(ctx, key, spec))
		if _, got, _ := strings.Cut(w.until(ctx, retrying).Message, "): "); got != test.want {
			t.Errorf("%s: the status reports %q, want %q", name, got, test.want)
		}
		if err := w.fleets.Set(ctx, key, invalid); !errors.Is(err, endpoint.ErrInvalidArgument) || !strings.Contains(err.Error(), `"no address"`) {
			t.Errorf("%s: Set returned %v, want ErrInvalidArgument with the invalid address", name, err)
		}
	}
}
