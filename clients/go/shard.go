package clusterkit

import (
	"context"
	"fmt"
	"time"

	"clusterkit/internal/progress"
)

// The cluster lets a write that ends within this time finish before it relies on a new owner.
const quickWrite = 500 * time.Millisecond

// A Route says where a request for a key is served. Its addresses are those of Options.Service.
type Route struct {
	// Partition is the key's partition, such as "partition-7". Store the key under that name, which the callbacks get.
	Partition string
	// Epoch rises with each change of the partition's owners, and so orders the writes of two primaries.
	Epoch uint64
	// IsLocal is true if this instance is the primary, and so serves the request.
	IsLocal bool
	// Primary is where the request goes unless it is local.
	Primary string
	// Replicas must all confirm a local write. They are empty unless the route is local.
	Replicas []string

	kit    *ClusterKit
	number int
	madeAt time.Duration
}

// Route returns where a request for a key is served. It sends no request. It fails with [ErrNoRoute] if no instance
// can serve the key now, with [ErrInvalid] without Options.Service, and with [ErrClosed] after Stop.
func (ck *ClusterKit) Route(key string) (Route, error) {
	return ck.route(func(count int) int { return partitionNumber(key, count) })
}

// Confirm fails with [ErrNoRoute] if a new owner may lack the write. Call it when all owners have stored the write,
// and acknowledge that only if it succeeds. A local route is confirmed if it is less than half a second old, or is
// still the same.
func (r Route) Confirm() error {
	if !r.IsLocal || r.kit == nil {
		return noRoute("this instance is not the primary of %s", r.Partition)
	}
	if r.kit.client.clock()-r.madeAt < quickWrite {
		return nil
	}
	now, err := r.kit.route(func(count int) int { return r.number % count })
	isSame := now.IsLocal && now.Epoch == r.Epoch && len(now.Replicas) == len(r.Replicas)
	for _, replica := range now.Replicas {
		isSame = isSame && contains(r.Replicas, replica)
	}
	if err == nil && !isSame {
		return noRoute("the owners of %s have changed during the write", r.Partition)
	}
	return err
}

func noRoute(format string, arguments ...any) error {
	return newError(ErrNoRoute, NoChange, format, arguments...)
}

func (ck *ClusterKit) route(numberAmong func(count int) int) (Route, error) {
	switch {
	case ck.callbacks == nil:
		return Route{}, newError(ErrInvalid, NoChange, "a route needs Options.Service, Merge and Drop")
	case ck.client.calls.lifetime.HasEnded():
		return Route{}, closedError(NoChange)
	case !ck.isStarted.Load():
		return Route{}, noRoute("this instance has not started yet")
	case ck.IsStale():
		return Route{}, noRoute("the partition map is older than Config.MaxAge: no node with a quorum has confirmed it")
	}
	madeAt := ck.client.clock()
	known, permits := ck.permits()
	number := numberAmong(known.cluster.Config.PartitionCount)
	route, err := known.route(number, ck.GetMyNodeID(), ck.callbacks.service)
	if route.IsLocal && !permits.asPrimary {
		const format = "%s was the primary of %s, but the cluster does not confirm that it still is"
		return Route{}, noRoute(format, ck.GetMyNodeID(), route.Partition)
	}
	route.kit, route.number, route.madeAt = ck, number, madeAt
	return route, err
}

// route goes by the map alone.
func (m *clusterMap) route(number int, me, service string) (Route, error) {
	partition := m.shared(number)
	primary := m.cluster.NodeMap[partition.PrimaryNode]
	if primary == nil || !primary.Alive() || partition.State == "offline" {
		return Route{}, noRoute("%s has no primary that is up; clusterkit check says why", partition.ID)
	}
	route := Route{Partition: partition.ID, Epoch: partition.Epoch, IsLocal: primary.ID == me, Primary: primary.Services[service]}
	if !route.IsLocal {
		if route.Primary == "" {
			return Route{}, missingAddress(primary.ID, service)
		}
		return route, nil
	}
	route.Replicas = make([]string, 0, len(partition.ReplicaNodes))
	for _, id := range partition.ReplicaNodes {
		replica := m.cluster.NodeMap[id]
		if replica == nil || !replica.Alive() || replica.NoDataHook {
			continue
		}
		address := replica.Services[service]
		if address == "" {
			return Route{}, missingAddress(id, service)
		}
		route.Replicas = append(route.Replicas, address)
	}
	return route, nil
}

func missingAddress(nodeID, service string) error {
	return noRoute("%s has no address for the service %[2]s: add [service.%[2]s] to its configuration, "+
		"or register the service and set rebalance.follow = %[2]s", nodeID, service)
}

// callbacks are Options.Merge and Options.Drop, as the reporter calls them.
type callbacks struct {
	client  *Client
	service string
	merge   func(ctx context.Context, partition, source string) error
	drop    func(ctx context.Context, partition string) error
}

// newCallbacks returns nil for a program without any.
func newCallbacks(options Options, client *Client) (*callbacks, error) {
	if options.Service == "" && options.Merge == nil && options.Drop == nil {
		return nil, nil
	}
	if options.Service == "" || options.Merge == nil || options.Drop == nil {
		return nil, newError(ErrInvalid, NoChange, "Options.Service, Merge and Drop belong together: set all three")
	}
	return &callbacks{client, options.Service, options.Merge, options.Drop}, nil
}

func (c *callbacks) Invoke(ctx context.Context, call progress.Call) error {
	return guarded(func() error {
		switch call.Callback {
		case "merge":
			return c.merge(ctx, call.Partition, call.Source)
		case "drop":
			return c.drop(ctx, call.Partition)
		}
		return fmt.Errorf("this client has no callback %q", call.Callback)
	})
}

func (c *callbacks) Spawn(parent context.Context, job func(context.Context)) bool {
	return c.client.calls.lifetime.Spawn(parent, job)
}

func (c *callbacks) MapIndex() uint64 { return c.client.owners.known.Load().version }

func (c *callbacks) LogFailure(call progress.Call, err error) {
	c.client.log.Printf("clusterkit: the %s of %s has failed, and will be repeated: %v", call.Callback, call.Partition, err)
}
