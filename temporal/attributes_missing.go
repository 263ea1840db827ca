package temporal

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	enumspb "go.temporal.io/api/enums/v1"
	"go.temporal.io/api/operatorservice/v1"
	"go.temporal.io/api/serviceerror"
	"go.temporal.io/api/workflowservice/v1"
	"go.temporal.io/sdk/activity"
	"go.temporal.io/sdk/client"
)

// searchAttributes are the custom search attributes of a namespace.
type searchAttributes struct {
	types map[string]enumspb.IndexedValueType
	// ints are the attributes that occupy the Int columns of a SQL visibility store. It is nil
	// for other stores.
	ints []string
}

func attributeNames() []string { return []string{attributeReady, attributeWorking, attributeFailed} }

// missing returns the workflow's attributes that the namespace lacks.
func (s searchAttributes) missing() (names []string) {
	for _, name := range attributeNames() {
		if s.types[name] != enumspb.INDEXED_VALUE_TYPE_INT {
			names = append(names, name)
		}
	}
	return names
}

// namespaceAttributes returns the search attributes of the namespace.
func namespaceAttributes(ctx context.Context) (all searchAttributes, err error) {
	connection := activity.GetClient(ctx)
	if connection == nil {
		return all, errors.New("the worker has no Temporal client")
	}
	return readAttributes(ctx, connection, activity.GetInfo(ctx).Namespace)
}

// operatorTimeout leaves time for the queries if the operator service does not respond.
const operatorTimeout = 3 * time.Second

// readAttributes asks the operator service, which also reports types. Temporal Cloud has no such
// service (reported), and other servers may deny it to workers, so queries are the fallback.
func readAttributes(ctx context.Context, connection client.Client, namespace string) (all searchAttributes, err error) {
	if cloudNamespace.MatchString(namespace) {
		return queryAttributes(ctx, connection, namespace)
	}
	listing, cancel := context.WithTimeout(ctx, operatorTimeout)
	defer cancel()
	reply, err := connection.OperatorService().ListSearchAttributes(listing, &operatorservice.ListSearchAttributesRequest{Namespace: namespace})
	if err != nil {
		return queryAttributes(ctx, connection, namespace)
	}
	all.types = reply.GetCustomAttributes()
	if len(all.missing()) == 0 {
		return all, nil
	}
	described, err := connection.WorkflowService().DescribeNamespace(ctx, &workflowservice.DescribeNamespaceRequest{Namespace: namespace})
	if err != nil {
		return all, nil // the create command reports it if no column is free
	}
	for place, name := range described.GetConfig().GetCustomSearchAttributeAliases() {
		if strings.HasPrefix(place, "Int") {
			all.ints = append(all.ints, name)
		}
	}
	slices.Sort(all.ints)
	return all, nil
}

// queryAttributes finds the workflow's attributes by using them in a query, which the server
// rejects as invalid if one does not exist (documented). If all exist, it sends one request.
func queryAttributes(ctx context.Context, connection client.Client, namespace string) (searchAttributes, error) {
	exist := func(names ...string) (bool, error) {
		_, err := connection.CountWorkflow(ctx, &workflowservice.CountWorkflowExecutionsRequest{
			Namespace: namespace, Query: strings.Join(names, " < 0 AND ") + " < 0", // matches no workflow
		})
		if _, ok := errors.AsType[*serviceerror.InvalidArgument](err); ok {
			return false, nil
		}
		return err == nil, err
	}
	complete, err := exist(attributeNames()...)
	if err != nil {
		return searchAttributes{}, err
	}
	all := searchAttributes{types: map[string]enumspb.IndexedValueType{}}
	for _, name := range attributeNames() {
		found := complete
		if !found {
			if found, err = exist(name); err != nil {
				return searchAttributes{}, err
			}
		}
		if found {
			all.types[name] = enumspb.INDEXED_VALUE_TYPE_INT
		}
	}
	return all, nil
}

const (
	// places is the number of Int attributes per namespace in a SQL visibility store. Servers
	// from 1.30 can be configured with more (documented).
	places = 3
	// sample is an attribute that Temporal's auto-setup image creates for its examples.
	sample = "CustomIntField"
)

// cloudNamespace matches the names of namespaces in Temporal Cloud, which end with the
// account's ID (documented).
var cloudNamespace = regexp.MustCompile(`\.[a-z0-9]{5,6}$`)

// remedy returns a message with the commands that create the missing attributes, or "" if none
// is missing.
func (s searchAttributes) remedy(namespace string) string {
	missing := s.missing()
	if len(missing) == 0 {
		return ""
	}
	lacks := "the namespace lacks search attributes: "
	if cloudNamespace.MatchString(namespace) {
		var create strings.Builder
		create.WriteString("tcld namespace search-attributes add --namespace " + namespace)
		for _, name := range missing {
			create.WriteString(" --search-attribute " + name + "=Int")
		}
		return lacks + "create them with " + create.String()
	}
	const operator = "temporal operator search-attribute "
	var commands []string
	if surplus := len(s.ints) + len(missing) - places; surplus > 0 {
		remove := operator + "remove --yes --namespace " + namespace + " --name "
		if surplus > 1 || !slices.Contains(s.ints, sample) {
			return lacks + strings.Join(missing, ", ") + fmt.Sprintf(". A SQL database allows %d Int attributes per namespace, and this namespace has %s. Use another namespace, or remove unused attributes with %sNAME", places, strings.Join(s.ints, ", "), remove)
		}
		lacks += "if you do not use " + sample + ", remove it and "
		commands = append(commands, remove+sample)
	}
	for _, name := range missing { // with a SQL store, a command that lists several attributes creates only one
		commands = append(commands, operator+"create --namespace "+namespace+" --type Int --name "+name)
	}
	return lacks + "create them with " + strings.Join(commands, " && ")
}
