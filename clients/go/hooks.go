package clusterkit

import (
	"context"
	"net/http"
	"net/url"
	"os"
	"sync"
	"time"

	"clusterkit/internal/progress"
)

// The client itself creates a [PartitionChangeEvent] for these reasons.
const (
	// ReasonStart means that the hook has just started, and the local node already owns the partition.
	ReasonStart = "start"
	// ReasonGap means that events were lost, and the local node owns the partition.
	ReasonGap = "gap"
)

// A PartitionChangeEvent reports that a partition's owners have changed, or that an owner must copy the
// partition. There is one event for each node that must copy.
type PartitionChangeEvent struct {
	PartitionID string
	// CopyFromNodes are the nodes that are up and have the data.
	CopyFromNodes []*Node
	// CopyToNode is the node that must copy. It is never nil, but its ID is empty if no node must copy.
	CopyToNode *Node
	// ChangeReason is [ReasonStart], [ReasonGap], or a reason in docs/reference/events.md, such as
	// "rebalance", "failover" or "rejoin".
	ChangeReason string
	// OldPrimary and NewPrimary are node IDs.
	OldPrimary string
	NewPrimary string
	// Epoch is the partition's epoch after the change.
	Epoch     uint64
	Timestamp time.Time
}

// A NodeJoinEvent reports that a node has joined the cluster for the first time.
type NodeJoinEvent struct {
	Node        *Node `json:"node"`
	ClusterSize int   `json:"cluster_size"`
	// IsBootstrap is true for the node that has bootstrapped the cluster.
	IsBootstrap bool      `json:"is_bootstrap"`
	Timestamp   time.Time `json:"timestamp"`
}

// A NodeRejoinEvent reports that a node has returned or restarted.
type NodeRejoinEvent struct {
	Node            *Node         `json:"node"`
	OfflineDuration time.Duration `json:"-"`
	LastSeenAt      time.Time     `json:"last_seen_at"`
	// PartitionsBeforeLeave has the IDs of the partitions that the node owned when it left.
	PartitionsBeforeLeave []string  `json:"partitions_before_leave"`
	Timestamp             time.Time `json:"timestamp"`
	// CleanStop is true if the node's previous run announced its stop, as it does at SIGTERM.
	CleanStop bool `json:"clean_stop"`
}

// A NodeLeaveEvent reports that a node is down, drained or removed.
type NodeLeaveEvent struct {
	Node *Node `json:"node"`
	// Reason is "health_check_failure", "graceful_shutdown" or "removed_by_admin".
	Reason string `json:"reason"`
	// PartitionsOwned has the IDs of the partitions whose primary the node was, and PartitionsReplica those
	// of which it was a replica.
	PartitionsOwned   []string  `json:"partitions_owned"`
	PartitionsReplica []string  `json:"partitions_replica"`
	Timestamp         time.Time `json:"timestamp"`
	// CleanStop is true if the node announced its stop, as it does at SIGTERM.
	CleanStop bool `json:"clean_stop"`
}

// A RebalanceEvent reports that a rebalance has started or finished.
type RebalanceEvent struct {
	// Trigger is "node_join", "node_leave", "manual", "uneven" or "pin".
	Trigger          string    `json:"trigger"`
	TriggerNodeID    string    `json:"trigger_node_id"`
	PartitionsToMove int       `json:"partitions_to_move"`
	NodesAffected    []string  `json:"nodes_affected"`
	Timestamp        time.Time `json:"timestamp"`
}

// A ClusterHealthEvent reports that the health of the cluster has changed.
type ClusterHealthEvent struct {
	HealthyNodes   int `json:"healthy_nodes"`
	UnhealthyNodes int `json:"unhealthy_nodes"`
	TotalNodes     int `json:"total_nodes"`
	// Status is "healthy", "degraded" or "critical".
	Status           string    `json:"status"`
	UnhealthyNodeIDs []string  `json:"unhealthy_node_ids"`
	Timestamp        time.Time `json:"timestamp"`
}

// OnPartitionChange adds a hook for the changes of all partitions.
//
// The local node may have received partitions before this program started. The hook therefore first gets an
// event with [ReasonStart] for each partition that the node owns. If events are lost, it gets those events
// again with [ReasonGap].
//
// To move data, prefer Options.Merge and Options.Drop.
//
// The client reports the progress of these hooks to the local node. A node becomes an owner only when its hooks
// have copied the partition, and loses its primaries when the program is down. A hook is called more than once for
// a move, so it must merge by version, finish before it returns, and panic if a fetch fails. With authentication, the reports
// need the permission services=write. If the node refuses them, the client logs that once, and nothing waits.
// If the hooks copy no data, call [ClusterKit.DisableProgressReports]. Otherwise add the first one before the program
// serves requests: from that call on, it has no role until the cluster knows that it has started.
//
// Hooks of all kinds may be added before or after Start. They run one at a time, in the order of the
// cluster's events, and see a map that is at least as new as their event. A panic is logged. The cluster orders a
// failed copy again with a backoff, and "clusterkit check" names the partition until the hook has succeeded for it.
// Other calls are not repeated.
func (ck *ClusterKit) OnPartitionChange(hook func(*PartitionChangeEvent)) {
	ck.firstHook.Do(func() {
		if !ck.reportsDisabled.Load() {
			ck.admission.Close()
		}
	})
	ck.hooks.mutex.Lock()
	defer ck.hooks.mutex.Unlock()
	ck.hooks.beginning = append(ck.hooks.beginning, hook)
	ck.hooks.added.raise()
}

// DisableProgressReports is for a program whose [ClusterKit.OnPartitionChange] hooks copy no data. The hooks
// run as usual, but the client sends no reports. Moves, drains and "clusterkit can-stop" then do not wait for
// this program, and "clusterkit check" does not show its panics.
//
// Call it before Start. Once Start has succeeded, the node may already wait for the program, so the call
// fails with [ErrInvalid] and the reports continue.
func (ck *ClusterKit) DisableProgressReports() error {
	ck.starting.Lock()
	defer ck.starting.Unlock()
	if ck.isStarted.Load() {
		return newError(ErrInvalid, NoChange, "DisableProgressReports must be called before Start")
	}
	ck.reportsDisabled.Store(true)
	ck.admission.Open() // Start closes it again for a program with callbacks.
	return nil
}

// OnNodeJoin adds a hook for nodes that join after Start. The local node has usually joined before that.
// [ClusterKit.OnPartitionChange] describes how all hooks run.
func (ck *ClusterKit) OnNodeJoin(hook func(*NodeJoinEvent)) { addHook(&ck.hooks, "node_join", hook) }

// OnNodeRejoin adds a hook for nodes that return. Do not drop all data when the local node returns, because
// it may be the only running owner of a partition. The hooks of [ClusterKit.OnPartitionChange] get the
// partitions that it must copy.
func (ck *ClusterKit) OnNodeRejoin(hook func(*NodeRejoinEvent)) {
	type wireRejoin struct {
		NodeRejoinEvent
		OfflineMs int64 `json:"offline_duration_ms"`
	}
	addHook(&ck.hooks, "node_rejoin", func(event *wireRejoin) {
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

// OnRebalanceComplete adds a hook for the end of each rebalance. The hook also gets the duration of the
// rebalance.
func (ck *ClusterKit) OnRebalanceComplete(hook func(*RebalanceEvent, time.Duration)) {
	type wireRebalance struct {
		RebalanceEvent
		DurationMs int64 `json:"duration_ms"`
	}
	addHook(&ck.hooks, "rebalance_complete", func(event *wireRebalance) {
		hook(&event.RebalanceEvent, time.Duration(event.DurationMs)*time.Millisecond)
	})
}

// OnClusterHealthChange adds a hook for each change of the cluster's health.
//
// The hook also gets "critical" when the local node has known no leader for 3 seconds, and the cluster's
// status when a leader is back. The numbers in such an event are the last ones that the cluster agreed on.
// While the local node is down, the client asks its other addresses. If no node responds, the hook is not
// called.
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
	added     signal                        // tells that beginning has grown
	hasHealth signal                        // tells that there is a health hook
}

func addHook[Payload any](to *hooks, eventType string, hook func(*Payload)) {
	to.mutex.Lock()
	defer to.mutex.Unlock()
	if to.byType == nil {
		to.byType = map[string][]func(Event) error{}
	}
	to.byType[eventType] = append(to.byType[eventType], func(event Event) error {
		payload := new(Payload)
		err := event.Decode(payload)
		if err == nil {
			hook(payload)
		}
		return err
	})
	if eventType == healthChange {
		to.hasHealth.raise()
	}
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

const (
	reportTimeout  = time.Second
	signOffTimeout = 2 * time.Second // The node waits for up to a second until other owners have taken over.
)

// A reportRoute sends the progress of the partition hooks to the own node.
type reportRoute struct {
	client *Client
	target string
}

// newReporter names a program with callbacks after its service, and any other after its executable.
func (ck *ClusterKit) newReporter(failures *progress.Failures) *progress.Reporter {
	name := progress.ProgramName(os.Args)
	if ck.callbacks != nil {
		name = url.PathEscape(ck.callbacks.service)
	}
	route := reportRoute{ck.client, "/v1/programs/" + name + "?run=" + randomHex(8)}
	reporter := progress.NewReporter(route, failures, &ck.admission, ck.client.log.Printf)
	if ck.callbacks != nil {
		reporter.RunCalls(ck.callbacks)
		wake := reporter.Wake // Each order and each release changes the map.
		ck.client.owners.onChange.Store(&wake)
	}
	return reporter
}

func (r reportRoute) Now() time.Duration { return r.client.clock() }

// Put leaves time for another attempt before the node counts the program as down.
func (r reportRoute) Put(ctx context.Context, report *progress.Report) (progress.Response, *progress.Failure) {
	var response progress.Response
	put := request{method: http.MethodPut, target: r.target, json: report, into: &response}
	put.grace = reportTimeout // The sign-off could overtake an abandoned report, which would revive the program.
	switch _, failure := r.client.home.ask(ctx, 0, put, shorter(reportTimeout, r.client.home.timeout)); {
	case failure == nil:
		return response, nil
	case failure.passing && failure.Code != ErrUnexpectedResponse:
		return response, &progress.Failure{IsPassing: true}
	default:
		return response, &progress.Failure{Reason: failure.Message, IsPassing: failure.passing, Err: failure}
	}
}

// SignOff ignores a failure, because the node then notices the silence.
func (r reportRoute) SignOff() {
	signOff := request{method: http.MethodDelete, target: r.target}
	_, _ = r.client.home.ask(context.Background(), 0, signOff, signOffTimeout)
}
