package endpointtest_test

import (
	"bytes"
	"context"
	"fmt"
	"log"

	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A test can start from a saved simulator state. Connect finds that the endpoint is already ACTIVE.
func ExampleOptions_world() {
	settings := simulator.Options{Clock: simulator.Speed(2000), Record: true}
	first, err := endpointtest.New(&endpointtest.Options{Simulator: settings})
	if err != nil {
		log.Fatal(err)
	}
	if _, err := first.Client.Connect(context.Background(), first.Spec, nil); err != nil {
		log.Fatal(err)
	}
	var file bytes.Buffer
	if err := first.Simulator.Save(&file); err != nil {
		log.Fatal(err)
	}

	world, err := simulator.Load(&file, &settings)
	if err != nil {
		log.Fatal(err)
	}
	clouds, err := endpointtest.New(&endpointtest.Options{World: world})
	if err != nil {
		log.Fatal(err)
	}
	ep, err := clouds.Client.Connect(context.Background(), clouds.Spec, nil)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(ep.Status(), ep.Snapshot().PrivateIPAddress)
	fmt.Println(len(clouds.Simulator.Snapshot().PrivateEndpoints), "endpoint")
	// Output:
	// Active 10.0.0.4
	// 1 endpoint
}

// spec is the T of a test framework. It is no testing.TB.
type spec struct {
	failed   bool
	cleanups []func()
}

func (s *spec) Helper()             {}
func (s *spec) Failed() bool        { return s.failed }
func (s *spec) Log(args ...any)     { fmt.Println(args...) }
func (s *spec) Cleanup(then func()) { s.cleanups = append(s.cleanups, then) }

func (s *spec) Errorf(format string, args ...any) {
	s.failed = true
	fmt.Printf(format+"\n", args...)
}

// Any test framework will do whose T has the five methods of simulator.TB.
func ExampleNewForTest() {
	t := &spec{}
	clouds, err := endpointtest.NewForTest(t, &endpointtest.Options{Simulator: simulator.Options{Clock: simulator.Speed(2000)}})
	if err != nil {
		log.Fatal(err)
	}
	ep, err := clouds.Client.Connect(context.Background(), clouds.Spec, nil)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(ep.Status())
	for _, cleanup := range t.cleanups { // as the framework does after each test
		cleanup()
	}
	fmt.Println("failed:", t.failed)
	// Output:
	// Active
	// failed: false
}
