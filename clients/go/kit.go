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

// Options say beside which node a program runs. How that node joins, checks and stores is set in the configuration
// of its daemon: docs/develop/from-go.md has the keys.
type Options struct {
	// HTTPAddr is the address of the daemon beside this program. ":8080" means 127.0.0.1:8080.
	HTTPAddr string
	// NodeID is optional. Start fails if the daemon has another id.
	NodeID string
	// Config has tokens and TLS. Its Addresses are further nodes, which keep the map and the hooks going while the
	// own daemon is down. Without HTTPAddr, the first of them is the own daemon.
	Config Config
}

// A ClusterKit is the cluster as seen by a program that keeps its own data beside one node.
// The methods that take a key or a partition send no request, and return copies.
type ClusterKit struct {
	client *Client
	nodeID atomic.Pointer[string]
	hooks  hooks

	starting  sync.Mutex
	isStarted atomic.Bool
}

// Metrics are some numbers of the own node.
type Metrics struct {
	NodeCount      int       `json:"node_count"`
	PartitionCount int       `json:"partition_count"`
	RequestCount   int64     `json:"request_count"`
	ErrorCount     int64     `json:"error_count"`
	LastSync       time.Time `json:"last_sync"`
	IsLeader       bool      `json:"is_leader"`
	RaftState      string    `json:"raft_state"`
	UptimeSeconds  int64     `json:"uptime_seconds"`
	Err            error     `json:"-"` // why the node has not told; then all else is zero
}

// HealthStatus is how the own node sees itself and the cluster.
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
	Err            error     `json:"-"` // why the node has not told; then all else is zero
}

// New checks the options. It sends no request.
func New(options Options) (*ClusterKit, error) {
	config := options.Config
	if options.HTTPAddr != "" {
		config.Addresses = append([]string{options.HTTPAddr}, config.Addresses...)
	}
	client, err := NewClient(config)
	if err != nil {
		return nil, err
	}
	ck := &ClusterKit{client: client, hooks: hooks{added: make(chan struct{}, 1)}}
	ck.nodeID.Store(&options.NodeID)
	return ck, nil
}

// Start asks the daemon who it is, reads the partition map, and begins to call hooks. It waits for a daemon that
// is still starting or joining, for Config.Timeout in each step. After a failure it may be called again.
func (ck *ClusterKit) Start() error { return ck.StartContext(context.Background()) }

// StartContext is [ClusterKit.Start] with a context, which limits only the start.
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
	if _, err := ck.client.owners.get(ctx); err != nil {
		return err
	}
	caller := &hookCaller{client: ck.client, hooks: &ck.hooks, me: health.NodeID}
	caller.health.caller, caller.failures, caller.reporter = caller, progress.Failures{}, newReporter(ck.client)
	if err := caller.beginNow(ctx); err != nil {
		return err
	}
	ck.isStarted.Store(true)
	return caller.start(ctx)
}

// Stop is [Client.Close]. It waits for a hook that runs, so a hook must not wait for Stop.
// The daemon goes on, and stays in the cluster.
func (ck *ClusterKit) Stop() error { return ck.client.Close() }

// Client returns the client of this ClusterKit, for values, locks, services and groups.
func (ck *ClusterKit) Client() *Client { return ck.client }

// known is empty before Start, and stays as it was after Stop.
func (ck *ClusterKit) known() *clusterMap {
	if !ck.isStarted.Load() {
		return &clusterMap{cluster: new(Cluster)}
	}
	return ck.client.owners.known.Load()
}

// GetPartition returns the partition of a key with its present owners. It fails only before Start and after Stop.
func (ck *ClusterKit) GetPartition(key string) (*Partition, error) {
	if ck.client.calls.life.HasEnded() {
		return nil, closedError(NoChange)
	}
	if !ck.isStarted.Load() {
		return nil, newError(ErrInvalid, NoChange, "there is no partition map before Start")
	}
	return ck.known().partitionOf(key), nil
}

// GetPrimary returns the primary of a partition, or nil if it has none.
func (ck *ClusterKit) GetPrimary(partition *Partition) *Node {
	if partition == nil {
		return nil
	}
	return ck.known().node(partition.PrimaryNode)
}

// GetReplicas returns the other owners of a partition. An owner that is down stays one for a while: see [Node.Alive].
func (ck *ClusterKit) GetReplicas(partition *Partition) []Node {
	if partition == nil {
		return nil
	}
	return ck.known().nodes(partition.ReplicaNodes)
}

// GetNodes returns the primary and then the replicas.
func (ck *ClusterKit) GetNodes(partition *Partition) []Node {
	if partition == nil {
		return nil
	}
	return ck.known().nodes(partition.ownerIDs())
}

// IsPrimary reports whether the own node is the primary of a partition. With Config.MaxAge, it also requires that
// the present map agrees and is not stale. A false result is then no reason to delete data.
func (ck *ClusterKit) IsPrimary(partition *Partition) bool {
	return ck.mayAct(partition, func(p *Partition) bool { return p.PrimaryNode != "" && p.PrimaryNode == ck.GetMyNodeID() })
}

// IsReplica reports whether the own node is a replica of a partition. Config.MaxAge applies as in IsPrimary.
func (ck *ClusterKit) IsReplica(partition *Partition) bool {
	return ck.mayAct(partition, func(p *Partition) bool { return contains(p.ReplicaNodes, ck.GetMyNodeID()) })
}

// IsStale reports whether Config.MaxAge is set, and the partition map is older or has not been read yet.
func (ck *ClusterKit) IsStale() bool { return ck.client.owners.isStale() }

// mayAct checks the present map too, because the caller may have read the partition while the map was stale.
func (ck *ClusterKit) mayAct(partition *Partition, hasRole func(*Partition) bool) bool {
	if partition == nil || !hasRole(partition) || ck.IsStale() {
		return false
	}
	if ck.client.owners.age.limit == 0 {
		return true
	}
	present := ck.known().partitionByID(partition.ID)
	return present != nil && hasRole(present)
}

// GetMyNodeID returns the id of the own node. Before Start it is Options.NodeID.
func (ck *ClusterKit) GetMyNodeID() string { return *ck.nodeID.Load() }

// GetCluster returns all nodes and partitions, without a request. Before Start it has none.
func (ck *ClusterKit) GetCluster() *Cluster { return ck.known().wholeCluster() }

// ListPartitions returns all partitions in the order of their numbers, without a request.
func (ck *ClusterKit) ListPartitions() []*Partition {
	known, all := ck.known(), []*Partition{}
	for number := 0; known.cluster.Config != nil && number < known.cluster.Config.PartitionCount; number++ {
		all = append(all, known.partition(number))
	}
	return all
}

// GetPartitionsForNode returns the partitions of which a node is the primary or a replica, without a request.
func (ck *ClusterKit) GetPartitionsForNode(nodeID string) []*Partition {
	owned := []*Partition{}
	for _, partition := range ck.ListPartitions() {
		if nodeID != "" && contains(partition.ownerIDs(), nodeID) {
			owned = append(owned, partition)
		}
	}
	return owned
}

// RebalancePartitions starts a rebalance, if there is anything to move.
// It fails with the code "conflict" while one is under way.
func (ck *ClusterKit) RebalancePartitions() error {
	ctx, calls := context.Background(), ck.client.calls
	_, err := calls.send(ctx, request{method: http.MethodPost, target: "/v1/rebalance"})
	if errors.Is(err, Code("conflict")) {
		var told struct{ State string }
		if _, unknown := calls.get(ctx, "/v1/rebalance", &told); unknown == nil && told.State == "idle" {
			return nil
		}
	}
	return err
}

// GetMetrics asks the own node. It never returns nil.
func (ck *ClusterKit) GetMetrics() *Metrics {
	metrics := new(Metrics)
	if err := ck.askOwnNode("/metrics", metrics); err != nil {
		return &Metrics{Err: err}
	}
	return metrics
}

// HealthCheck asks the own node. It never returns nil.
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

// SetCustomData writes a value of up to 1 MiB.
func (ck *ClusterKit) SetCustomData(key string, value []byte) error {
	return ck.SetCustomDataContext(context.Background(), key, value)
}

// SetCustomDataContext is [ClusterKit.SetCustomData] with a context.
func (ck *ClusterKit) SetCustomDataContext(ctx context.Context, key string, value []byte) error {
	_, err := ck.client.Set(ctx, key, value)
	return err
}

// GetCustomData returns a value, or [ErrNotFound]. As in the library, it reads one node's copy: see [Local].
func (ck *ClusterKit) GetCustomData(key string) ([]byte, error) {
	return ck.GetCustomDataContext(context.Background(), key)
}

// GetCustomDataContext is [ClusterKit.GetCustomData] with a context.
func (ck *ClusterKit) GetCustomDataContext(ctx context.Context, key string) ([]byte, error) {
	value, err := ck.client.Get(ctx, key, Local())
	return value.Data, err
}

// DeleteCustomData removes a value. A key that does not exist is no error.
func (ck *ClusterKit) DeleteCustomData(key string) error {
	return ck.DeleteCustomDataContext(context.Background(), key)
}

// DeleteCustomDataContext is [ClusterKit.DeleteCustomData] with a context.
func (ck *ClusterKit) DeleteCustomDataContext(ctx context.Context, key string) error {
	_, err := ck.client.Delete(ctx, key)
	return err
}

// ListCustomDataKeys returns all keys of one node's copy. After a failure it returns nil and writes to
// Config.ErrorLog; [Client.Keys] returns the error instead.
func (ck *ClusterKit) ListCustomDataKeys() []string {
	keys, err := ck.client.Keys(context.Background(), "", Local())
	if err != nil {
		ck.client.log.Printf("clusterkit: the keys cannot be listed: %s", details(err).Message)
	}
	return keys
}
