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
	failures       hookFailures
	reporter       *hookReporter
	health         healthCaller
	calling        sync.Mutex // Hooks run one at a time, although health has a goroutine of its own.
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

// start sends the first report itself, so that the node already waits for the hooks when Start returns.
func (h *hookCaller) start(caller context.Context) error {
	life := h.client.calls.life
	ctx, leave, ok := life.enter(caller)
	if !ok {
		return closedError(NoChange)
	}
	h.adoptNewHooks()
	pause := h.reporter.send(ctx)
	leave()
	report := func(ctx context.Context) { h.reporter.run(ctx, pause) }
	for _, job := range []func(context.Context){report, h.run, h.health.run} {
		if !life.spawn(context.Background(), job) {
			return closedError(NoChange)
		}
	}
	return nil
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
		var change wireChange
		if err := event.Decode(&change); err != nil {
			h.logFailure(event.Type, err)
			break
		}
		for _, hook := range h.partitionHooks {
			h.callPartitionHook(ctx, hook, change.event(known), known)
		}
	case healthChange:
		h.health.deliver(ctx, event)
	default:
		h.callAll(ctx, event)
	}
	h.report()
	return nil
}

// callPartitionHook reads the event first, because the hook may change it.
func (h *hookCaller) callPartitionHook(ctx context.Context, hook *partitionHook, event *PartitionChangeEvent, known *clusterMap) {
	id, isOwnCopy := event.PartitionID, event.CopyToNode.ID == h.me
	if h.call(ctx, partitionChange, func() error { hook.call(event); return nil }) != nil {
		h.failures.add(hook, id, isOwnCopy)
	} else if partition := known.partitionByID(id); partition != nil {
		h.failures.noteSuccess(hook, id, isOwnCopy, contains(partition.ownerIDs(), h.me))
	}
}

// report must not run while the hooks of h.last are still being called.
func (h *hookCaller) report() {
	if len(h.partitionHooks) == 0 {
		return
	}
	report := hookReport{Handled: h.last.Seq, FailedPartitions: h.failures.some(), FailedCount: len(h.failures)}
	for _, hook := range h.partitionHooks {
		report.PendingCalls += hook.callsLeft
	}
	h.reporter.update(report)
}

func (h *hookCaller) callAll(ctx context.Context, event Event) {
	for _, hook := range h.hooks.of(event.Type) {
		h.call(ctx, event.Type, func() error { return hook(event) })
	}
}

// call begins no hook after Stop.
func (h *hookCaller) call(ctx context.Context, eventType string, hook func() error) error {
	h.calling.Lock()
	defer h.calling.Unlock()
	if ctx.Err() != nil {
		return nil
	}
	err := guarded(hook)
	if err != nil {
		h.logFailure(eventType, err)
	}
	return err
}

func (h *hookCaller) logFailure(eventType string, err error) {
	h.client.log.Printf("clusterkit: a hook for %s has failed: %v", eventType, err)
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
