package clusterkit

import (
	"context"
	"net/http"
	"os"
	"sync"
	"time"

	"clusterkit/internal/progress"
)

// Reasons of a [PartitionChangeEvent] that the client makes itself.
const (
	ReasonStart = "start" // the hook has begun, and the own node owns the partition already
	ReasonGap   = "gap"   // events were lost, and the own node owns the partition
)

// A PartitionChangeEvent says that a partition has other owners, or that an owner has to copy it.
// There is one for each node that has to copy.
type PartitionChangeEvent struct {
	PartitionID   string
	CopyFromNodes []*Node // live nodes that have the data
	CopyToNode    *Node   // never nil; its ID is empty if no node has to copy
	ChangeReason  string  // rebalance, failover, rejoin and the others of docs/reference/events.md, ReasonStart or ReasonGap
	OldPrimary    string
	NewPrimary    string
	Epoch         uint64 // of the partition
	Timestamp     time.Time
}

// A NodeJoinEvent says that a node is part of the cluster for the first time.
type NodeJoinEvent struct {
	Node        *Node     `json:"node"`
	ClusterSize int       `json:"cluster_size"`
	IsBootstrap bool      `json:"is_bootstrap"`
	Timestamp   time.Time `json:"timestamp"`
}

// A NodeRejoinEvent says that a node is back, or has restarted.
type NodeRejoinEvent struct {
	Node                  *Node         `json:"node"`
	OfflineDuration       time.Duration `json:"-"`
	LastSeenAt            time.Time     `json:"last_seen_at"`
	PartitionsBeforeLeave []string      `json:"partitions_before_leave"`
	Timestamp             time.Time     `json:"timestamp"`
	CleanStop             bool          `json:"clean_stop"` // Its previous run announced its stop, as at SIGTERM.
}

// A NodeLeaveEvent says that a node is down, drained or removed.
type NodeLeaveEvent struct {
	Node              *Node     `json:"node"`
	Reason            string    `json:"reason"` // health_check_failure, graceful_shutdown or removed_by_admin
	PartitionsOwned   []string  `json:"partitions_owned"`
	PartitionsReplica []string  `json:"partitions_replica"`
	Timestamp         time.Time `json:"timestamp"`
	CleanStop         bool      `json:"clean_stop"` // It announced its stop, as at SIGTERM, and did not crash.
}

// A RebalanceEvent says that a rebalance begins or is over.
type RebalanceEvent struct {
	Trigger          string    `json:"trigger"` // node_join, node_leave, manual, uneven or pin
	TriggerNodeID    string    `json:"trigger_node_id"`
	PartitionsToMove int       `json:"partitions_to_move"`
	NodesAffected    []string  `json:"nodes_affected"`
	Timestamp        time.Time `json:"timestamp"`
}

// A ClusterHealthEvent says that the health of the cluster has changed.
type ClusterHealthEvent struct {
	HealthyNodes     int       `json:"healthy_nodes"`
	UnhealthyNodes   int       `json:"unhealthy_nodes"`
	TotalNodes       int       `json:"total_nodes"`
	Status           string    `json:"status"` // healthy, degraded or critical
	UnhealthyNodeIDs []string  `json:"unhealthy_node_ids"`
	Timestamp        time.Time `json:"timestamp"`
}

// OnPartitionChange adds a hook for the changes of all partitions.
//
// The daemon may have got partitions before this program ran. So the hook first gets an event with [ReasonStart]
// for each partition that the own node owns. When events were lost, it gets these again with [ReasonGap].
//
// The client reports to its own node how far these hooks have come, so that moves, drains and "clusterkit can-stop"
// wait for them. Therefore finish a copy before the hook returns. With authentication, the reports need the
// permission services=write. If the node refuses them, the client logs that once, and nothing waits.
//
// All hooks may be added before or after Start. They run one at a time, in the order of the cluster's events, and
// see a map that is at least as new as their event. A panic is logged, and the call is not repeated. After a panic
// of this hook, "clusterkit check" names the partition until the hook has succeeded for it.
func (ck *ClusterKit) OnPartitionChange(hook func(*PartitionChangeEvent)) {
	ck.hooks.mutex.Lock()
	defer ck.hooks.mutex.Unlock()
	ck.hooks.beginning = append(ck.hooks.beginning, hook)
	select {
	case ck.hooks.added <- struct{}{}:
	default:
	}
}

// OnNodeJoin adds a hook for nodes that join after Start. The own node has mostly joined before.
func (ck *ClusterKit) OnNodeJoin(hook func(*NodeJoinEvent)) { addHook(&ck.hooks, "node_join", hook) }

// OnNodeRejoin adds a hook for nodes that are back. Do not drop all data when the own node is back: it may be the
// only live owner of a partition. The partitions that it has to copy come to OnPartitionChange.
func (ck *ClusterKit) OnNodeRejoin(hook func(*NodeRejoinEvent)) {
	type told struct {
		NodeRejoinEvent
		OfflineMs int64 `json:"offline_duration_ms"`
	}
	addHook(&ck.hooks, "node_rejoin", func(event *told) {
		event.OfflineDuration = time.Duration(event.OfflineMs) * time.Millisecond
		hook(&event.NodeRejoinEvent)
	})
}

// OnNodeLeave adds a hook for nodes that are down, drained or removed.
func (ck *ClusterKit) OnNodeLeave(hook func(*NodeLeaveEvent)) { addHook(&ck.hooks, "node_leave", hook) }

// OnRebalanceStart adds a hook for the start of each rebalance.
func (ck *ClusterKit) OnRebalanceStart(hook func(*RebalanceEvent)) {
	addHook(&ck.hooks, "rebalance_start", hook)
}

// OnRebalanceComplete adds a hook for the end of each rebalance, which gets its duration, too.
func (ck *ClusterKit) OnRebalanceComplete(hook func(*RebalanceEvent, time.Duration)) {
	type told struct {
		RebalanceEvent
		DurationMs int64 `json:"duration_ms"`
	}
	addHook(&ck.hooks, "rebalance_complete", func(event *told) {
		hook(&event.RebalanceEvent, time.Duration(event.DurationMs)*time.Millisecond)
	})
}

// OnClusterHealthChange adds a hook for each change of the cluster's health.
//
// The hook also gets "critical" when the own node has known no leader for 3 seconds, and the cluster's status when
// that is over. The numbers in such an event are the last ones that the cluster agreed on. While the own daemon is
// down, the other addresses are asked. If no node responds, the hook is not called.
func (ck *ClusterKit) OnClusterHealthChange(hook func(*ClusterHealthEvent)) {
	addHook(&ck.hooks, healthChange, hook)
}

const (
	partitionChange = "partition_change"
	healthChange    = "cluster_health_change"
)

var hookTypes = []string{
	partitionChange, "node_join", "node_rejoin", "node_leave",
	"rebalance_start", "rebalance_complete", healthChange,
}

// hooks are the functions of the user.
type hooks struct {
	mutex     sync.Mutex
	byType    map[string][]func(Event) error
	beginning []func(*PartitionChangeEvent) // have not yet got their events with ReasonStart
	added     chan struct{}                 // tells that beginning has grown
}

func addHook[Told any](to *hooks, eventType string, hook func(*Told)) {
	to.mutex.Lock()
	defer to.mutex.Unlock()
	if to.byType == nil {
		to.byType = map[string][]func(Event) error{}
	}
	to.byType[eventType] = append(to.byType[eventType], func(event Event) error {
		told := new(Told)
		err := event.Decode(told)
		if err == nil {
			hook(told)
		}
		return err
	})
}

func (h *hooks) of(eventType string) []func(Event) error {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	return h.byType[eventType]
}

// takeBeginning returns the partition hooks that were added since the last call.
func (h *hooks) takeBeginning() []func(*PartitionChangeEvent) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	taken := h.beginning
	h.beginning = nil
	return taken
}

// wireChange is the event partition_change.
type wireChange struct {
	PartitionID   string   `json:"partition_id"`
	CopyFromNodes []string `json:"copy_from_nodes"`
	CopyToNode    string   `json:"copy_to_node"`
	CopyFrom      []Node   `json:"copy_from"`
	ChangeReason  string   `json:"change_reason"`
	OldPrimary    string   `json:"old_primary"`
	NewPrimary    string   `json:"new_primary"`
	Epoch         uint64   `json:"partition_epoch"`
	Timestamp     time.Time
}

// event gives each node as it is now, or as it was if it has been removed since.
func (w wireChange) event(known *clusterMap) *PartitionChangeEvent {
	node := func(id string) *Node {
		found := &Node{ID: id}
		for _, then := range w.CopyFrom {
			if then.ID == id {
				found = then.clone()
			}
		}
		return or(known.node(id), found)
	}
	event := &PartitionChangeEvent{
		PartitionID: w.PartitionID, CopyToNode: node(w.CopyToNode), ChangeReason: w.ChangeReason,
		OldPrimary: w.OldPrimary, NewPrimary: w.NewPrimary, Epoch: w.Epoch, Timestamp: w.Timestamp,
	}
	for _, id := range w.CopyFromNodes {
		event.CopyFromNodes = append(event.CopyFromNodes, node(id))
	}
	return event
}

// A reportRoute sends the progress of the partition hooks to the own node.
type reportRoute struct {
	client *Client
	target string
}

func newReporter(client *Client) *progress.Reporter {
	target := "/v1/programs/" + progress.ProgramName(os.Args) + "?run=" + randomHex(8)
	return progress.NewReporter(reportRoute{client, target}, client.log.Printf)
}

// Put leaves time for another attempt before the node counts the program as down.
func (r reportRoute) Put(ctx context.Context, report *progress.Report) *progress.Failure {
	put := request{method: http.MethodPut, target: r.target, json: report}
	switch _, failure := r.client.home.ask(ctx, 0, put, shorter(connectTimeout, r.client.home.timeout)); {
	case failure == nil:
		return nil
	case failure.Code == ErrNotFound:
		return &progress.Failure{Reason: "the node's version takes no reports from programs"}
	case failure.passing && failure.Code != ErrUnexpectedResponse:
		return &progress.Failure{IsPassing: true}
	default:
		return &progress.Failure{Reason: failure.Message, IsPassing: failure.passing}
	}
}

// SignOff ignores a failure, because the node then notices the silence.
func (r reportRoute) SignOff() {
	goodbye := request{method: http.MethodDelete, target: r.target}
	_, _ = r.client.home.ask(context.Background(), 0, goodbye, r.client.goodbyeTimeout)
}
