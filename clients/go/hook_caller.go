package clusterkit

import (
	"context"
	"sync"
	"time"

	"clusterkit/internal/progress"
)

const (
	admissionTimeout = 4 * time.Second // A program with a new name waits until its predecessor counts as down.
	admissionPoll    = 2 * time.Millisecond
)

// A hookCaller is the goroutine that follows the events and calls the hooks.
type hookCaller struct {
	client *Client
	hooks  *hooks
	me     string

	reportsDisabled bool // The reporter then learns nothing about the hooks.
	hasCallbacks    bool

	cluster uint64 // whose events it follows
	last    Event  // up to here the hooks have run; only Seq and Index count

	partitionHooks []*partitionHook
	failures       progress.Failures
	reporter       *progress.Reporter
	admission      *progress.Admission
	missed         uint64 // The hooks were not called for some events up to this one.
	health         healthCaller
	calling        sync.Mutex // Hooks run one at a time, although health has a goroutine of its own.
}

type partitionHook struct {
	number    int // its place in partitionHooks
	call      func(*PartitionChangeEvent)
	owed      string // the reason with which it has to get all own partitions, or empty
	callsLeft int    // the number of those calls that have not returned
}

// owe keeps an earlier reason whose calls are still due.
func (h *partitionHook) owe(reason string, ownPartitions int) {
	h.owed, h.callsLeft = or(h.owed, reason), ownPartitions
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

// admitCallbacks returns the node's refusal of a program with callbacks. It runs before any goroutine of this
// hookCaller has begun, so that Start can be called again.
func (h *hookCaller) admitCallbacks(ctx context.Context) error {
	if !h.hasCallbacks {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, shorter(admissionTimeout, h.client.calls.timeout))
	defer cancel()
	err := h.reporter.AwaitAdmission(ctx)
	if err == nil && h.admission.Grant().IsPending() {
		h.client.log.Print("clusterkit: this instance serves no key yet, because the cluster has not admitted it; " +
			"it may have no quorum")
	}
	return err
}

// start returns when the node has the first report, and so already waits for the hooks.
func (h *hookCaller) start(caller context.Context) error {
	lifetime := h.client.calls.lifetime
	ctx, leave, ok := lifetime.Enter(caller)
	if !ok {
		return closedError(NoChange)
	}
	if ok = lifetime.Spawn(context.Background(), h.reporter.Run); ok {
		h.adoptNewHooks(ctx)
		if h.hasCallbacks && !h.admission.Grant().IsPending() { // Only the map may have to catch up.
			h.awaitAdmission(ctx)
		}
	}
	leave()
	if !ok || !lifetime.Spawn(context.Background(), h.run) || !lifetime.Spawn(context.Background(), h.health.run) {
		return closedError(NoChange)
	}
	return nil
}

// awaitAdmission gives up without a quorum. The program then gets its roles once the cluster has recorded its start.
func (h *hookCaller) awaitAdmission(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, shorter(admissionTimeout, h.client.calls.timeout))
	defer cancel()
	for h.admission.Grant().IsPending() {
		if sleep(ctx, admissionPoll); ctx.Err() != nil {
			return
		}
	}
	if _, err := h.client.owners.atLeast(ctx, h.admission.Grant().StartIndex); err != nil {
		h.client.log.Printf("clusterkit: the program has no role until its map is up to date: %v", err)
	}
}

func (h *hookCaller) run(ctx context.Context) {
	problems := problemLogger{log: h.client.log, what: "the hooks wait"}
	for ctx.Err() == nil {
		if err := h.follow(ctx, &problems); err != nil {
			problems.note(err)
			sleep(ctx, pauseAfterFail)
		}
	}
}

func (h *hookCaller) hasOtherCluster() bool {
	return h.client.owners.known.Load().stamp.cluster != h.cluster
}

// follow returns nil when the cluster was restored or founded anew, and so has other events.
func (h *hookCaller) follow(ctx context.Context, problems *problemLogger) error {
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
	for !h.hasOtherCluster() {
		if err := h.catchUp(ctx); err != nil {
			return err
		}
		problems.note(nil)
		h.failures.ForgetCopies(h.hasLost)
		select {
		case <-h.client.owners.changed:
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
			call := change.event(known)
			if change.CopyToNode == h.me && call.ChangeReason == "rejoin" && event.Index == h.admission.Grant().StartIndex {
				call.ChangeReason = ReasonStart
			}
			h.callPartitionHook(ctx, hook, call, known)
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
	if err := h.call(ctx, partitionChange, func() error { hook.call(event); return nil }); err != nil {
		h.failures.Add(hook.number, id, isOwnCopy, err.Error())
	} else if partition := known.partitionByID(id); partition != nil {
		isOwner := partition.involves(h.me)
		h.failures.NoteSuccess(hook.number, id, progress.HookCall{IsOwnCopy: isOwnCopy, IsOwner: isOwner})
	}
}

// hasLost also covers a canceled move, which ends without a call of the hooks.
func (h *hookCaller) hasLost(id string) bool {
	partition := h.client.owners.known.Load().partitionByID(id)
	return partition == nil || !partition.involves(h.me)
}

func (h *hookCaller) reports() bool { return !h.reportsDisabled && len(h.partitionHooks) > 0 }

// report must not run while the hooks of h.last are still being called.
func (h *hookCaller) report() {
	if !h.reports() {
		return
	}
	handled := h.last.Seq
	report := progress.Report{Handled: &handled, Missed: h.missed}
	for _, hook := range h.partitionHooks {
		report.PendingCalls += hook.callsLeft
	}
	h.reporter.Update(report)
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

func (h *hookCaller) noteGap() {
	h.client.log.Printf("clusterkit: the hooks have missed events up to number %d", h.last.Seq)
	h.missed = h.last.Seq
	for _, hook := range h.partitionHooks {
		hook.owe(ReasonGap, h.countOwnPartitions())
	}
	h.report()
}

func (h *hookCaller) adoptNewHooks(ctx context.Context) {
	wasReporting := h.reports()
	for _, call := range h.hooks.takeBeginning() {
		hook := &partitionHook{number: len(h.partitionHooks), call: call}
		hook.owe(ReasonStart, h.countOwnPartitions())
		h.partitionHooks = append(h.partitionHooks, hook)
		h.report()
	}
	if h.reports() && !wasReporting && !h.hasCallbacks {
		h.awaitAdmission(ctx)
	}
}

func (h *hookCaller) countOwnPartitions() int {
	return len(ownPartitions(h.client.owners.known.Load(), h.me, nil, time.Time{}))
}

// catchUp tells each partition hook that is new, or has missed events, of all partitions of the own node.
func (h *hookCaller) catchUp(ctx context.Context) error {
	h.adoptNewHooks(ctx)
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
		events := ownPartitions(known, h.me, orders, time.Now())
		for done, event := range events {
			hook.callsLeft = len(events) - done
			h.report()
			event.ChangeReason = hook.owed
			h.callPartitionHook(ctx, hook, event, known)
		}
		hook.owed, hook.callsLeft = "", 0
		h.report()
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
			var change wireChange
			if event.Type == Gap {
				continue
			} else if event.Index > upToIndex {
				return orders, nil
			} else if event.Decode(&change) == nil && change.CopyToNode == h.me {
				orders[change.PartitionID] = change.CopyFromNodes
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
