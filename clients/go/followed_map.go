package clusterkit

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"clusterkit/internal/primary"
)

const (
	leaseHeader = "X-ClusterKit-Lease-Ms"
	nodeHeader  = "X-ClusterKit-Node"

	mapWait        = 5 * time.Second // One poll waits this long.
	mapGrace       = 3 * time.Second // The response may take this much longer.
	pauseAfterFail = time.Second
)

// Owners returns the partition of a key and the nodes that own it. Only the first call sends a request, and
// fails if that request does. From then on, a goroutine keeps the partition map up to date. While no node
// responds, Owners uses the last map. It fails with [ErrStaleMap] if that map names the node at the first address
// as the primary, although the node's lease has expired, and for all keys if the map is older than Config.MaxAge.
func (c *Client) Owners(ctx context.Context, key string) (Owners, error) {
	if _, err := c.owners.get(ctx); err != nil {
		return Owners{}, err
	}
	if c.owners.isStale() {
		const message = "the partition map is older than Config.MaxAge: no node with a quorum has confirmed it"
		return Owners{}, newError(ErrStaleMap, NoChange, message)
	}
	leases := c.owners.lease.Ends()
	known := c.owners.known.Load()
	partition := known.partitionOf(key)
	if c.owners.lease.IsLocal(partition.PrimaryNode) && !leases.Covers(partition.PrimaryNode, c.clock) {
		const format = "%s was the primary of %s, but no quorum confirms that it still is"
		return Owners{}, newError(ErrStaleMap, NoChange, format, partition.PrimaryNode, partition.ID)
	}
	return Owners{partition, known.node(partition.PrimaryNode), known.nodes(partition.ReplicaNodes)}, nil
}

// A KeyOwner is a node whose server takes the writes of a key.
type KeyOwner struct {
	// Node is the node's ID.
	Node string `json:"node"`
	// Address is the host:port of the followed service, or empty if the node has none.
	Address string `json:"address"`
	// InSync is false while the owner is still catching up.
	InSync bool `json:"in_sync"`
}

// KeyOwners is the result of [Client.Lookup]. A write must reach all Owners. The first is the primary, and an
// offline partition has none.
type KeyOwners struct {
	Partition string `json:"partition"`
	// Epoch rises with each change of the partition.
	Epoch uint64 `json:"epoch"`
	// MapEpoch rises with each change of any partition. Hook calls carry it too.
	MapEpoch uint64 `json:"map_epoch"`
	// ClusterID changes with a restore.
	ClusterID string     `json:"cluster_id"`
	Owners    []KeyOwner `json:"owners"`
}

// Lookup returns the current owners of a key. Unlike [Client.Owners], it is linearizable, so each call sends
// a request and needs a quorum.
func (c *Client) Lookup(ctx context.Context, key string) (KeyOwners, error) {
	var body struct {
		Keys     []KeyOwners
		MapEpoch uint64 `json:"map_epoch"`
	}
	in, err := c.calls.get(ctx, "/v1/lookup?consistency=linearizable&key="+url.QueryEscape(key), &body)
	if err != nil {
		return KeyOwners{}, err
	}
	if len(body.Keys) != 1 {
		return KeyOwners{}, notFromANode(in, request{method: http.MethodGet})
	}
	found := body.Keys[0]
	found.MapEpoch, found.ClusterID = body.MapEpoch, in.header.Get(clusterHeader)
	return found, nil
}

// Nodes returns all members of the cluster, as the responding node knows them. It sends a request each time,
// and needs no quorum.
func (c *Client) Nodes(ctx context.Context) ([]Node, error) {
	var nodes []Node
	for {
		var page struct {
			Nodes   []Node
			HasMore bool `json:"has_more"`
		}
		if _, err := c.calls.get(ctx, "/nodes?limit=1000&offset="+strconv.Itoa(len(nodes)), &page); err != nil {
			return nil, err
		}
		if nodes = append(nodes, page.Nodes...); !page.HasMore {
			return nodes, nil
		}
	}
}

// A followedMap is the partition map, kept fresh from its first use on.
type followedMap struct {
	client *Client
	known  atomic.Pointer[clusterMap]
	follow sync.Once
	age    mapAge
	lease  primary.Lease

	onChange atomic.Pointer[func()] // It must not block.
	changed  signal                 // It wakes the goroutine that calls the hooks.
}

// isStale must be called before the map is loaded, because a confirmation says nothing about an earlier map.
func (f *followedMap) isStale() bool { return f.age.isStale(f.client.clock) }

func (f *followedMap) get(ctx context.Context) (*clusterMap, error) {
	if f.client.calls.lifetime.HasEnded() {
		return nil, closedError(NoChange)
	}
	known, err := f.atLeast(ctx, 0)
	if err == nil {
		f.follow.Do(func() { err = f.begin(ctx) })
	}
	return known, err
}

// begin starts the goroutines. It repeats a first read that took too long, such as one that met a silent node,
// or that found an idle node about to renew its lease.
func (f *followedMap) begin(ctx context.Context) (err error) {
	isShort := f.lease.Left(f.client.clock) < primary.MinFirst
	if isShort {
		sleep(ctx, primary.MinWait)
	}
	if isShort || f.isStale() {
		err = f.refresh(ctx, 0)
	}
	f.client.calls.lifetime.Spawn(context.Background(), f.keepUp)
	if f.age.onStale != nil {
		f.client.calls.lifetime.Spawn(context.Background(), f.notify)
	}
	return err
}

// atLeast returns a map that has the log up to index in it.
func (f *followedMap) atLeast(ctx context.Context, index uint64) (*clusterMap, error) {
	if known := f.known.Load(); known != nil && known.version >= index {
		return known, nil
	}
	err := f.refresh(ctx, index)
	return f.known.Load(), err
}

func changesSince(known *clusterMap, wait time.Duration, into *mapUpdate) request {
	r := request{method: http.MethodGet, target: "/v1/map", into: into}
	if known != nil {
		r.target += "?since=" + known.cursor + "&wait=" + durationText(wait)
	}
	return r
}

// refresh reads the changes without waiting.
func (f *followedMap) refresh(ctx context.Context, atLeast uint64) error {
	var update mapUpdate
	known := f.known.Load()
	r := changesSince(known, 0, &update)
	r.atLeast = atLeast
	sentAt := f.client.clock()
	in, err := f.client.calls.send(ctx, r)
	if err != nil {
		return err
	}
	taken, err := f.take(ctx, known, in, update)
	if taken {
		f.confirm(sentAt, in)
	}
	return err
}

// confirm records a response that take has applied. The result is false if another node should be tried.
func (f *followedMap) confirm(sentAt time.Duration, in *response) bool {
	id, err := url.PathUnescape(in.header.Get(nodeHeader))
	if err == nil && id != "" && in.base == f.client.home.bases[0] {
		f.lease.SetLocal(id)
	}
	isRenewed := f.lease.Renew(primary.Response{
		Index: in.index(), IsNeeded: in.header.Get(leaseHeader) != "",
		SentAt: sentAt, Granted: time.Duration(in.number(leaseHeader)) * time.Millisecond,
	}, f.failingNodes)
	return f.age.confirm(sentAt, in) && isRenewed
}

func (f *followedMap) failingNodes() primary.Map {
	known := f.known.Load()
	latest := primary.Map{Index: known.version}
	for id, node := range known.cluster.NodeMap {
		if node != nil && (node.Status == "suspect" || node.Status == "down") {
			latest.Failing = append(latest.Failing, id)
		}
	}
	return latest
}

// take applies a response to the map for which it was requested. It returns false if the node has an older map.
func (f *followedMap) take(ctx context.Context, known *clusterMap, in *response, update mapUpdate) (_ bool, err error) {
	if nodes := update.Cluster.Nodes; len(nodes) > 0 && strings.HasPrefix(nodes[0].IP, ":") { // http.ip_format = port
		if update.Cluster.Nodes, err = f.client.Nodes(ctx); err != nil {
			return false, err
		}
	}
	received := known.after(update, in.index())
	if received == nil {
		return false, notFromANode(in, request{method: http.MethodGet})
	}
	f.offer(received)
	return known == nil || received.mayReplace(known.stamp), nil
}

// offer never goes back to an older map.
func (f *followedMap) offer(received *clusterMap) {
	for {
		known := f.known.Load()
		if known != nil && !received.mayReplace(known.stamp) {
			return
		}
		if !f.known.CompareAndSwap(known, received) {
			continue
		}
		if known != nil && known.cursor == received.cursor && known.stamp.cluster == received.stamp.cluster {
			return
		}
		f.changed.raise()
		if notify := f.onChange.Load(); notify != nil {
			(*notify)()
		}
		return
	}
}

func (f *followedMap) keepUp(ctx context.Context) {
	problems := problemLogger{log: f.client.log, what: "the partition map is not up to date"}
	for turn := f.client.calls.rotation(); ; {
		known := f.known.Load()
		isFresh, err := f.poll(ctx, turn, known)
		if ctx.Err() != nil {
			return
		}
		switch {
		case err != nil:
			problems.note(err)
			turn.failed(ctx, pauseAfterFail)
		case !isFresh:
			turn.failed(ctx, 0)
		default:
			problems.note(nil)
			turn.failures = 0
		}
	}
}

// poll returns false without an error if another node should be asked.
func (f *followedMap) poll(ctx context.Context, turn *rotation, known *clusterMap) (bool, error) {
	var update mapUpdate
	clock := f.client.clock
	sentAt, wait, grace := clock(), f.lease.Wait(clock, f.age.wait(mapWait)), f.lease.Grace(clock, f.age.grace(clock))
	turn.urgent = f.lease.Ends() != nil
	in, failure := f.client.calls.ask(ctx, turn.choose(), changesSince(known, wait, &update), wait+grace)
	switch {
	case failure == nil:
		taken, err := f.take(ctx, known, in, update)
		if taken && !f.confirm(sentAt, in) {
			turn.failed(ctx, pauseAfterLag) // The pauses do not grow, because all nodes lag during an election.
		}
		return taken, err
	case failure.passing:
		sleep(ctx, failure.retryAfter)
		return false, nil
	}
	return false, failure
}
