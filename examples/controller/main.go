package main

import (
	"flag"
	"log"
	"log/slog"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointenv"
)

func main() {
	checkInterval := flag.Duration("check-interval", time.Hour, "time between two checks of a ready endpoint")
	probeAddress := flag.String("probe-address", "", "address on which to serve /healthz and /readyz, such as :8081 (default none)")
	flag.Parse()
	if *checkInterval <= 0 {
		log.Fatal("-check-interval must be positive")
	}
	ctrl.SetLogger(logr.FromSlogHandler(slog.Default().Handler()))
	if err := run(*checkInterval, *probeAddress); err != nil {
		log.Fatal(err)
	}
}

func run(checkInterval time.Duration, probeAddress string) error {
	// All objects share one client, and with it the rate limit of the API key.
	endpoints, err := endpointenv.NewClient(nil)
	if err != nil {
		return err
	}
	kubeconfig, err := ctrl.GetConfig()
	if err != nil {
		return err
	}
	options, err := managerOptions()
	if err != nil {
		return err
	}
	options.HealthProbeBindAddress = probeAddress
	manager, err := ctrl.NewManager(kubeconfig, options)
	if err != nil {
		return err
	}
	if err := addReconciler(manager, endpoints, checkInterval); err != nil {
		return err
	}
	if err := addProbes(manager); err != nil {
		return err
	}
	return manager.Start(ctrl.SetupSignalHandler())
}

func managerOptions() (ctrl.Options, error) {
	scheme := runtime.NewScheme()
	addToScheme(scheme)
	return ctrl.Options{
		Scheme:  scheme,
		Metrics: server.Options{BindAddress: "0"},
		// A step waits for no cloud operation, but its requests and its sign-in can hang.
		Controller: config.Controller{ReconciliationTimeout: 10 * time.Minute},
		// A cached object can have an outdated status.state, and a cache of Secrets would contain
		// every Secret of the Kubernetes cluster.
		Client: client.Options{Cache: &client.CacheOptions{DisableFor: []client.Object{&PrivateEndpoint{}, &corev1.Secret{}}}},
	}, corev1.AddToScheme(scheme)
}
