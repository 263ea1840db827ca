package endpoint

import (
	"context"
	"errors"
	"strings"
	"sync"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// cache shares reads between the runs of one fleet step or one PlanAll. Each kind of read has its
// own key type. A nil cache stores nothing. It is safe for concurrent use.
type cache struct {
	mu      sync.Mutex
	entries map[any]*cacheEntry
}

type cacheEntry struct {
	done  chan struct{}
	value any
	err   error
}

// cached returns the value for a key and calls read if there is none. Concurrent callers share one
// call of read. Errors are not cached.
func cached[V any](c *cache, key any, read func() (V, error)) (V, error) {
	if c == nil {
		return read()
	}
	value, err := c.get(key, func() (any, error) { return read() })
	typed, _ := value.(V)
	return typed, err
}

func (c *cache) get(key any, read func() (any, error)) (any, error) {
	c.mu.Lock()
	entry, found := c.entries[key]
	if !found {
		if c.entries == nil {
			c.entries = map[any]*cacheEntry{}
		}
		entry = &cacheEntry{done: make(chan struct{}), err: errPanic} // unless read returns
		c.entries[key] = entry
	}
	c.mu.Unlock()
	if found {
		if <-entry.done; entry.err == errPanic {
			return c.get(key, read)
		}
		return entry.value, entry.err
	}
	defer func() {
		if entry.err != nil {
			c.mu.Lock()
			delete(c.entries, key)
			c.mu.Unlock()
		}
		close(entry.done)
	}()
	entry.value, entry.err = read()
	return entry.value, entry.err
}

// has reports whether the value for a key is cached or being read.
func (c *cache) has(key any) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.entries[key] != nil
}

// The keys of a cache, besides subnet IDs.
type (
	interfacesKey resourceGroup
	obstaclesKey  resourceGroup
	validationKey NodeGroupID
	clusterKey    NodeGroupID
	projectKey    string
	projectsKey   struct{}
)

// resourceGroup identifies an Azure resource group, in lower case.
type resourceGroup struct{ subscriptionID, name string }

func groupOf(id privatelink.PrivateEndpointID) resourceGroup {
	return resourceGroup{strings.ToLower(id.SubscriptionID), strings.ToLower(id.ResourceGroupName)}
}

// listByEndpoint returns the connections of a node group, or with everywhere() of a project.
func (c *Client) listByEndpoint(ctx context.Context, group NodeGroupID, project string) (byEndpoint, error) {
	connections, err := c.listAll(ctx, group, project)
	listed := byEndpoint{}
	for _, connection := range connections {
		listed.add(connection)
	}
	return listed, err
}

// listProject returns all connections of a project.
func (c *Client) listProject(ctx context.Context, reads *cache, project string) (byEndpoint, error) {
	return cached(reads, projectKey(project), func() (byEndpoint, error) { return c.listByEndpoint(ctx, everywhere(), project) })
}

// projectIDs returns the projects that the API key can see. It returns none if the key may not list
// projects, or if a gateway does not offer the list.
func (c *Client) projectIDs(ctx context.Context) (ids []string, err error) {
	for pager := c.tidb.NewListProjectsPager(&tidbcloud.ListProjectsOptions{PageSize: maxPageSize}); pager.More(); {
		page, err := pager.NextPage(ctx)
		if errors.Is(err, ErrPermission) || notShown(err) {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		for _, project := range page.Projects {
			ids = append(ids, project.ID)
		}
	}
	return ids, nil
}

// byEndpoint contains connections by endpoint ID in lower case.
type byEndpoint map[string][]Connection

func (b byEndpoint) add(connection Connection) {
	id := strings.ToLower(connection.EndpointID)
	b[id] = append(b[id], connection)
}

// of returns the connections of an endpoint at its service.
func (b byEndpoint) of(endpoint *Endpoint) (here []Connection) {
	for _, connection := range b[strings.ToLower(endpoint.id.String())] {
		if connection.NodeGroup.ID == endpoint.service.group.ID {
			here = append(here, connection)
		}
	}
	return here
}
