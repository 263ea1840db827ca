package privatelink

import (
	"os"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// This file words the error of DefaultAzureCredential if a workload identity is incomplete. When AKS creates a pod
// that has the label azure.workload.identity/use, it sets the token file, and takes the client ID from an
// annotation of the service account (documented).

const envTokenFile = "AZURE_FEDERATED_TOKEN_FILE"

// inPod reports whether the process runs in Kubernetes, which sets the variable in every container (documented).
func inPod() bool { return os.Getenv("KUBERNETES_SERVICE_HOST") != "" }

// meansWorkloadIdentity reports whether a workload identity is selected, or a pod shows no sign of another way to
// sign in.
func (e *signInError) meansWorkloadIdentity() bool {
	if selection := os.Getenv(envSelection); selection != "" && selection != "prod" {
		return strings.EqualFold(selection, workloadSource)
	}
	toolIsCause := loginCommand(sourceName.FindString(e.found)) != ""
	usesTool := toolIsCause && os.Getenv(envTokenFile) == "" // as a dev container does
	return inPod() && !usesTool && !otherIdentityIsSet()
}

// otherIdentityIsSet reports whether the environment variables describe an identity that is not a workload identity.
// Azure Container Apps also runs in Kubernetes (reported), but sets IDENTITY_ENDPOINT for its managed identities.
func otherIdentityIsSet() bool {
	variables := []string{"AZURE_CLIENT_SECRET", "AZURE_CLIENT_CERTIFICATE_PATH", "AZURE_USERNAME", "IDENTITY_ENDPOINT"}
	return secretIsEmpty() || slices.ContainsFunc(variables, func(name string) bool { return os.Getenv(name) != "" })
}

// withWorkloadAdvice puts the setting that a workload identity lacks, if any, in front of other advice.
func withWorkloadAdvice(other failure.Advice) failure.Advice {
	const otherwise = ", and re-create the pod. Otherwise, "
	switch {
	case os.Getenv(envTokenFile) == "":
		return "a workload identity needs " + envTokenFile + "; on AKS, enable workload identity, add the label azure.workload.identity/use=true to the pod template" + otherwise + other
	case os.Getenv("AZURE_CLIENT_ID") == "":
		return "a workload identity needs AZURE_CLIENT_ID; on AKS, set the annotation azure.workload.identity/client-id on the pod's service account" + otherwise + other
	}
	return other
}
