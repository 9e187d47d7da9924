package clusterkit

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"clusterkit/internal/progress"
)

// Options name the local node, which is the daemon next to this program. The daemon's own configuration
// decides how it joins, detects failures and stores its state; docs/reference/go-library.md lists the keys.
type Options struct {
	// HTTPAddr is the address of the local node. ":8080" means 127.0.0.1:8080.
	HTTPAddr string
	// NodeID is optional. If it is set, Start fails unless the local node has this ID.
	NodeID string
	// Config has the token, TLS and other settings. Its Addresses are further nodes, which keep the map and
	// the hooks up to date while the local node is down. Without HTTPAddr, the first of them is the local
	// node.
	Config Config

	// Service, Merge and Drop let the cluster move the program's data, and enable [ClusterKit.Route]. Set all three
	// or none. docs/develop/shard-service.md has the guide.
	//
	// Service is the name of the service at which the instances reach each other. Each node must declare it, or the
	// cluster must follow it.
	Service string
	// Merge fetches a partition from the instance at the address source, and merges it by version. It runs while the
	// partition receives writes, and more than once for a move.
	//
	// Up to 8 calls of Merge and Drop run at once, each for another partition. After an error or a panic, the call
	// is repeated with a backoff. When ctx ends, the result is no longer wanted, and the call should return soon.
	Merge func(ctx context.Context, partition, source string) error
	// Drop deletes a partition that no node needs from this instance any more. It may be called again after a restart.
	Drop func(ctx context.Context, partition string) error
}

// A ClusterKit is the view of the cluster for a program that keeps its own data next to one node, the local
// node. The methods that look up partitions and their owners send no request, and return copies.
type ClusterKit struct {
	client    *Client
	nodeID    atomic.Pointer[string]
	hooks     hooks
	callbacks *callbacks // It is nil without Options.Service.
	admission progress.Admission

	starting        sync.Mutex
	firstHook       sync.Once
	isStarted       atomic.Bool
	reportsDisabled atomic.Bool
}

// Metrics are the local node's counters and state, as [ClusterKit.GetMetrics] returns them.
type Metrics struct {
	NodeCount      int       `json:"node_count"`
	PartitionCount int       `json:"partition_count"`
	RequestCount   int64     `json:"request_count"`
	ErrorCount     int64     `json:"error_count"`
	LastSync       time.Time `json:"last_sync"`
	IsLeader       bool      `json:"is_leader"`
	RaftState      string    `json:"raft_state"`
	UptimeSeconds  int64     `json:"uptime_seconds"`
	// Err is why the request has failed. If it is set, all other fields are zero.
	Err error `json:"-"`
}

// HealthStatus is the local node's view of itself and of the cluster, as [ClusterKit.HealthCheck] returns it.
type HealthStatus struct {
	Healthy        bool      `json:"healthy"`
	NodeID         string    `json:"node_id"`
	NodeName       string    `json:"node_name"`
	IsLeader       bool      `json:"is_leader"`
	NodeCount      int       `json:"node_count"`
	PartitionCount int       `json:"partition_count"`
	RaftState      string    `json:"raft_state"`
	LastSync       time.Time `json:"last_sync"`
	Uptime         string    `json:"uptime"`
	// Err is why the request has failed. If it is set, all other fields are zero.
	Err error `json:"-"`
}

// New returns a ClusterKit that is not started yet. It sends no request, and fails like [NewClient].
func New(options Options) (*ClusterKit, error) {
	config := options.Config
	if options.HTTPAddr != "" {
		config.Addresses = append([]string{options.HTTPAddr}, config.Addresses...)
	}
	client, err := NewClient(config)
	if err != nil {
		return nil, err
	}
	ck := &ClusterKit{client: client, hooks: hooks{added: newSignal(), hasHealth: newSignal()}}
	if ck.callbacks, err = newCallbacks(options, client); err != nil {
		return nil, err
	}
	ck.nodeID.Store(&options.NodeID)
	return ck, nil
}

// Start reads the local node's ID and the partition map, and begins to call hooks. It waits for a daemon that
// is still starting or joining, for up to Config.Timeout in each step. After a failure, it may be called
// again. It fails with [ErrInvalid] if it has already succeeded, or if the node's ID differs from
// Options.NodeID.
//
// A program with callbacks or a hook for [ClusterKit.OnPartitionChange] has no role until the cluster knows that it
// has started, because it may have lost its data. Start waits up to 4 s for that, and then succeeds anyway. With
// callbacks, it fails if the node refuses the program, as for a token without the permission services=write.
func (ck *ClusterKit) Start() error { return ck.StartContext(context.Background()) }

// StartContext is like [ClusterKit.Start], but ctx can cancel the start. The hooks outlive ctx.
func (ck *ClusterKit) StartContext(ctx context.Context) error {
	ck.starting.Lock()
	defer ck.starting.Unlock()
	if ck.isStarted.Load() {
		return newError(ErrInvalid, NoChange, "Start was called before")
	}
	var health HealthStatus
	if _, err := ck.client.home.get(ctx, "/health/detailed", &health); err != nil {
		return err
	}
	if id := ck.GetMyNodeID(); id != "" && id != health.NodeID {
		const format = "Options.NodeID is %q, but the node at %s is %q"
		return newError(ErrInvalid, NoChange, format, id, ck.client.home.bases[0], health.NodeID)
	}
	ck.nodeID.Store(&health.NodeID)
	ck.client.owners.lease.SetLocal(health.NodeID)
	if _, err := ck.client.owners.get(ctx); err != nil {
		return err
	}
	caller := &hookCaller{client: ck.client, hooks: &ck.hooks, me: health.NodeID, hasCallbacks: ck.callbacks != nil}
	caller.reportsDisabled = ck.reportsDisabled.Load()
	caller.health.caller, caller.admission = caller, &ck.admission
	caller.reporter = ck.newReporter(&caller.failures)
	if err := caller.beginNow(ctx); err != nil {
		return err
	}
	if err := caller.admitCallbacks(ctx); err != nil {
		return err
	}
	ck.isStarted.Store(true)
	return caller.start(ctx)
}

// Stop closes the client, and returns the error of [Client.Close]. If the program has callbacks or a hook for
// [ClusterKit.OnPartitionChange], other owners take over its primaries first. Stop waits for running hooks and
// callbacks, so those must not wait for Stop. The daemon keeps running, and stays in the cluster.
func (ck *ClusterKit) Stop() error { return ck.client.Close() }

// Client returns the underlying client, which provides keys, locks, services and groups. Stop closes it.
func (ck *ClusterKit) Client() *Client { return ck.client }

// known is empty before Start, and stays as it was after Stop.
func (ck *ClusterKit) known() *clusterMap {
	if !ck.isStarted.Load() {
		return &clusterMap{cluster: new(Cluster)}
	}
	return ck.client.owners.known.Load()
}

// GetPartition returns the partition of a key with its current owners. It fails only with [ErrInvalid] before
// Start, and with [ErrClosed] after Stop.
//
// The partition is "offline" and has no owners if the map gives the local node a role in which it may not act now;
// see [ClusterKit.IsPrimary]. Otherwise a program would forward requests to itself, or get them back from the others.
func (ck *ClusterKit) GetPartition(key string) (*Partition, error) {
	if ck.client.calls.lifetime.HasEnded() {
		return nil, closedError(NoChange)
	}
	if !ck.isStarted.Load() {
		return nil, newError(ErrInvalid, NoChange, "there is no partition map before Start")
	}
	known, permits := ck.permits()
	partition, me := known.partitionOf(key), ck.GetMyNodeID()
	if partition.PrimaryNode == me && !permits.asPrimary || !permits.asReplica && contains(partition.ReplicaNodes, me) {
		partition.PrimaryNode, partition.ReplicaNodes, partition.State = "", []string{}, "offline"
	}
	return partition, nil
}

// GetPrimary returns the primary of a partition, or nil if it has none. It returns the local node only if
// [ClusterKit.IsPrimary] is true.
func (ck *ClusterKit) GetPrimary(partition *Partition) *Node {
	if partition == nil || partition.PrimaryNode == ck.GetMyNodeID() && !ck.IsPrimary(partition) {
		return nil
	}
	return ck.known().node(partition.PrimaryNode)
}

// GetReplicas returns the owners of a partition other than its primary. A node that is down remains an owner
// for a while, so check [Node.Alive].
func (ck *ClusterKit) GetReplicas(partition *Partition) []Node {
	if partition == nil {
		return nil
	}
	return ck.known().nodes(partition.ReplicaNodes)
}

// GetNodes returns all owners of a partition, with the primary first. It returns nil for a nil partition.
func (ck *ClusterKit) GetNodes(partition *Partition) []Node {
	if partition == nil {
		return nil
	}
	return ck.known().nodes(partition.ownerIDs())
}

// IsPrimary reports whether the local node is the primary of a partition, also in the present map. It is false
// while the program or its node is cut off or has no quorum, unless Config.AllowStalePrimary is set. It is also false
// whenever [ClusterKit.IsReplica] could not be true. A false result is therefore no reason to delete data.
func (ck *ClusterKit) IsPrimary(partition *Partition) bool {
	known, permits := ck.permits()
	return permits.asPrimary && hasRole(known, partition, func(p *Partition) bool {
		return p.PrimaryNode != "" && p.PrimaryNode == ck.GetMyNodeID()
	})
}

// IsReplica reports whether the local node is a replica of a partition, also in the present map. It is false until
// the cluster knows that the program has started, and while the map is older than Config.MaxAge.
func (ck *ClusterKit) IsReplica(partition *Partition) bool {
	known, permits := ck.permits()
	return permits.asReplica && hasRole(known, partition, func(p *Partition) bool {
		return contains(p.ReplicaNodes, ck.GetMyNodeID())
	})
}

// IsStale reports whether the partition map is older than Config.MaxAge, or has not been read yet. Without
// Config.MaxAge, it returns false.
func (ck *ClusterKit) IsStale() bool { return ck.client.owners.isStale() }

// rolePermits say in which roles the local node may act.
type rolePermits struct{ asReplica, asPrimary bool }

// permits loads the map last, because a renewal says nothing about an earlier one.
func (ck *ClusterKit) permits() (*clusterMap, rolePermits) {
	owners, clock := &ck.client.owners, ck.client.clock
	isFresh, hasLease, grant := !owners.isStale(), owners.lease.IsHeld(clock), ck.admission.Grant()
	known := ck.known()
	asReplica := isFresh && grant.LetsServe(known.version)
	mayLead := owners.lease.IsIgnored || hasLease && grant.LetsLead(known.version, clock)
	return known, rolePermits{asReplica: asReplica, asPrimary: asReplica && mayLead}
}

// hasRole checks the present map too, because the caller may have read the partition long ago.
func hasRole(known *clusterMap, partition *Partition, test func(*Partition) bool) bool {
	if partition == nil || !test(partition) {
		return false
	}
	present := known.partitionByID(partition.ID)
	return present != nil && test(present)
}

// GetMyNodeID returns the ID of the local node. Before Start, it returns Options.NodeID.
func (ck *ClusterKit) GetMyNodeID() string { return *ck.nodeID.Load() }

// GetCluster returns a copy of all nodes and partitions, which is empty before Start. It sends no request.
func (ck *ClusterKit) GetCluster() *Cluster { return ck.known().wholeCluster() }

// ListPartitions returns all partitions in numerical order, or none before Start. It sends no request.
func (ck *ClusterKit) ListPartitions() []*Partition {
	known, all := ck.known(), []*Partition{}
	for number := 0; known.cluster.Config != nil && number < known.cluster.Config.PartitionCount; number++ {
		all = append(all, known.partition(number))
	}
	return all
}

// GetPartitionsForNode returns the partitions of which a node is the primary or a replica, or which it is
// copying to become one. It sends no request.
func (ck *ClusterKit) GetPartitionsForNode(nodeID string) []*Partition {
	owned := []*Partition{}
	for _, partition := range ck.ListPartitions() {
		if partition.involves(nodeID) {
			owned = append(owned, partition)
		}
	}
	return owned
}

// RebalancePartitions starts a rebalance if there is anything to move, and does not wait for it. It fails
// with the code "conflict" while another rebalance is running.
func (ck *ClusterKit) RebalancePartitions() error {
	ctx, calls := context.Background(), ck.client.calls
	_, err := calls.send(ctx, request{method: http.MethodPost, target: "/v1/rebalance"})
	if errors.Is(err, Code("conflict")) {
		var rebalance struct{ State string }
		if _, unknown := calls.get(ctx, "/v1/rebalance", &rebalance); unknown == nil && rebalance.State == "idle" {
			return nil
		}
	}
	return err
}

// GetMetrics requests the metrics of the local node, and waits for at most 2 s. It never returns nil; a
// failure is in Metrics.Err.
func (ck *ClusterKit) GetMetrics() *Metrics {
	metrics := new(Metrics)
	if err := ck.askOwnNode("/metrics", metrics); err != nil {
		return &Metrics{Err: err}
	}
	return metrics
}

// HealthCheck requests the health of the local node, and waits for at most 2 s. It never returns nil; a
// failure is in HealthStatus.Err.
func (ck *ClusterKit) HealthCheck() *HealthStatus {
	health := new(HealthStatus)
	if err := ck.askOwnNode("/health/detailed", health); err != nil {
		return &HealthStatus{Err: err}
	}
	return health
}

// askOwnNode gives up soon, because probes of the program wait for it.
func (ck *ClusterKit) askOwnNode(target string, into any) error {
	r := request{method: http.MethodGet, target: target, into: into}
	r.header = map[string]string{"Accept": "application/json"}
	r.timeout = shorter(connectTimeout, ck.client.home.timeout)
	_, err := ck.client.home.send(context.Background(), r)
	return err
}

// SetCustomData writes a value of up to 1 MiB to the key-value store. It fails like [Client.Set].
func (ck *ClusterKit) SetCustomData(key string, value []byte) error {
	return ck.SetCustomDataContext(context.Background(), key, value)
}

// SetCustomDataContext is like [ClusterKit.SetCustomData], but ctx can cancel the call.
func (ck *ClusterKit) SetCustomDataContext(ctx context.Context, key string, value []byte) error {
	_, err := ck.client.Set(ctx, key, value)
	return err
}

// GetCustomData returns the value of a key, and fails with [ErrNotFound] if the key does not exist. It reads
// one node's copy, which may be stale; see [Local].
func (ck *ClusterKit) GetCustomData(key string) ([]byte, error) {
	return ck.GetCustomDataContext(context.Background(), key)
}

// GetCustomDataContext is like [ClusterKit.GetCustomData], but ctx can cancel the call.
func (ck *ClusterKit) GetCustomDataContext(ctx context.Context, key string) ([]byte, error) {
	value, err := ck.client.Get(ctx, key, Local())
	return value.Data, err
}

// DeleteCustomData removes a key. It fails like [Client.Delete], so a key that does not exist is not an
// error.
func (ck *ClusterKit) DeleteCustomData(key string) error {
	return ck.DeleteCustomDataContext(context.Background(), key)
}

// DeleteCustomDataContext is like [ClusterKit.DeleteCustomData], but ctx can cancel the call.
func (ck *ClusterKit) DeleteCustomDataContext(ctx context.Context, key string) error {
	_, err := ck.client.Delete(ctx, key)
	return err
}

// ListCustomDataKeys returns all keys in one node's copy of the key-value store. After a failure, it returns
// nil and writes to Config.ErrorLog. [Client.Keys] returns the error instead.
func (ck *ClusterKit) ListCustomDataKeys() []string {
	keys, err := ck.client.Keys(context.Background(), "", Local())
	if err != nil {
		ck.client.log.Printf("clusterkit: the keys cannot be listed: %s", details(err).Message)
	}
	return keys
}
