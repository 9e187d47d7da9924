package clusterkit

import (
	"context"
	"sync"
	"time"
)

// A hookCaller is the goroutine that follows the events and calls the hooks.
type hookCaller struct {
	client *Client
	hooks  *hooks
	me     string

	cluster uint64 // whose events it follows
	last    Event  // up to here the hooks have run; only Seq and Index count

	partitionHooks []*partitionHook
	health         healthCaller
	calling        sync.Mutex // Hooks run one at a time, although health has a goroutine of its own.
}

type partitionHook struct {
	call func(*PartitionChangeEvent)
	owed string // the reason with which it has to get all own partitions, or empty
}

// beginNow skips all events so far.
func (h *hookCaller) beginNow(ctx context.Context) error {
	cluster := h.client.owners.known.Load().stamp.cluster
	var page eventPage
	in, err := h.client.calls.get(ctx, "/v1/events", &page)
	if err == nil {
		h.cluster, h.last = cluster, Event{Seq: page.LastSeq, Index: in.index()}
	}
	return err
}

func (h *hookCaller) run(ctx context.Context) {
	trouble := complaint{log: h.client.log, what: "the hooks wait"}
	for ctx.Err() == nil {
		if err := h.follow(ctx, &trouble); err != nil {
			trouble.note(err)
			sleep(ctx, pauseAfterFail)
		}
	}
}

func (h *hookCaller) hasOtherCluster() bool {
	return h.client.owners.known.Load().stamp.cluster != h.cluster
}

// follow returns nil when the cluster was restored or founded anew, and so has other events.
func (h *hookCaller) follow(ctx context.Context, trouble *complaint) error {
	if h.hasOtherCluster() {
		if err := h.beginNow(ctx); err != nil {
			return err
		}
		h.noteGap()
	}
	events, err := h.client.EventsSince(ctx, h.last.Seq, hookTypes...)
	if err != nil {
		return err
	}
	defer events.Close()
	look := time.NewTicker(time.Second)
	defer look.Stop()
	for !h.hasOtherCluster() {
		if err := h.catchUp(ctx); err != nil {
			return err
		}
		trouble.note(nil)
		select {
		case <-look.C:
		case <-h.hooks.added:
		case event, ok := <-events.C:
			if !ok {
				return events.Err()
			}
			if err := h.deliver(ctx, event); err != nil {
				return err
			}
		}
	}
	return nil
}

func (h *hookCaller) deliver(ctx context.Context, event Event) error {
	if err := h.catchUp(ctx); err != nil { // a hook that was just added gets this event, too
		return err
	}
	known, err := h.client.owners.atLeast(ctx, event.Index)
	if err != nil {
		return err
	}
	h.last = event
	switch event.Type {
	case Gap:
		h.noteGap()
	case partitionChange:
		for _, hook := range h.partitionHooks {
			h.call(ctx, event.Type, func() error {
				var told wireChange
				err := event.Decode(&told)
				if err == nil {
					hook.call(told.event(known))
				}
				return err
			})
		}
	case healthChange:
		h.health.deliver(ctx, event)
	default:
		h.callAll(ctx, event)
	}
	return nil
}

func (h *hookCaller) callAll(ctx context.Context, event Event) {
	for _, hook := range h.hooks.of(event.Type) {
		h.call(ctx, event.Type, func() error { return hook(event) })
	}
}

// call begins no hook after Stop.
func (h *hookCaller) call(ctx context.Context, eventType string, hook func() error) {
	h.calling.Lock()
	defer h.calling.Unlock()
	if ctx.Err() != nil {
		return
	}
	if err := guarded(hook); err != nil {
		h.client.log.Printf("clusterkit: a hook for %s has failed: %v", eventType, err)
	}
}

func (h *hookCaller) noteGap() {
	h.client.log.Printf("clusterkit: the hooks have missed events up to number %d", h.last.Seq)
	for _, hook := range h.partitionHooks {
		hook.owed = or(hook.owed, ReasonGap)
	}
}

// catchUp tells each partition hook that is new, or has missed events, of all partitions of the own node.
func (h *hookCaller) catchUp(ctx context.Context) error {
	for _, call := range h.hooks.takeBeginning() {
		h.partitionHooks = append(h.partitionHooks, &partitionHook{call, ReasonStart})
	}
	for _, hook := range h.partitionHooks {
		if hook.owed == "" {
			continue
		}
		known, err := h.client.owners.atLeast(ctx, h.last.Index)
		if err != nil {
			return err
		}
		orders, err := h.lastOrders(ctx, known.version)
		if err != nil {
			return err
		}
		for _, event := range ownPartitions(known, h.me, orders, time.Now()) {
			event.ChangeReason = hook.owed
			h.call(ctx, partitionChange, func() error { hook.call(event); return nil })
		}
		hook.owed = ""
	}
	return nil
}

// lastOrders returns from whom the own node was last told to copy each partition, as far as events are kept.
func (h *hookCaller) lastOrders(ctx context.Context, upToIndex uint64) (map[string][]string, error) {
	orders := map[string][]string{}
	for history := (eventSource{types: partitionChange}); ; {
		events, err := history.read(ctx, h.client.calls)
		if err != nil || len(events) == 0 {
			return orders, err
		}
		for _, event := range events {
			var told wireChange
			if event.Type == Gap {
				continue
			} else if event.Index > upToIndex {
				return orders, nil
			} else if event.Decode(&told) == nil && told.CopyToNode == h.me {
				orders[told.PartitionID] = told.CopyFromNodes
			}
		}
	}
}

// ownPartitions returns an order to copy for each partition that a node owns, without a reason.
func ownPartitions(known *clusterMap, me string, orders map[string][]string, now time.Time) []*PartitionChangeEvent {
	var events []*PartitionChangeEvent
	for number := 0; number < known.cluster.Config.PartitionCount; number++ {
		partition := known.partition(number)
		if owners := partition.ownerIDs(); contains(owners, me) {
			events = append(events, wireChange{
				PartitionID: partition.ID, Epoch: partition.Epoch, Timestamp: now,
				OldPrimary: partition.PrimaryNode, NewPrimary: partition.PrimaryNode,
				CopyToNode: me, CopyFromNodes: holders(known, me, owners, orders[partition.ID]),
			}.event(known))
		}
	}
	return events
}

// holders returns the live nodes to copy from. Owners that the last order named come first, because the other
// owners may be copying, too. Former owners count only if no such owner is left: their data ages.
func holders(known *clusterMap, me string, owners, ordered []string) []string {
	pick := func(ids []string, wanted func(id string) bool) (picked []string) {
		for _, id := range ids {
			if node := known.cluster.NodeMap[id]; node != nil && node.Status != "down" && id != me && wanted(id) {
				picked = append(picked, id)
			}
		}
		return picked
	}
	proven := pick(owners, func(id string) bool { return contains(ordered, id) })
	others := pick(owners, func(id string) bool { return !contains(ordered, id) })
	if len(proven) > 0 {
		return append(proven, others...)
	}
	return append(others, pick(ordered, func(string) bool { return true })...)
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
