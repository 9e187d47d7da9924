package clusterkit

// The calls with ReasonStart and ReasonGap, which the client makes itself.

import (
	"context"
	"time"
)

func (h *hookCaller) noteGap() {
	h.client.log.Printf("clusterkit: the hooks have missed events up to number %d", h.last.Seq)
	for _, hook := range h.partitionHooks {
		hook.owe(ReasonGap, h.countOwnPartitions())
	}
	h.report()
}

func (h *hookCaller) adoptNewHooks() {
	for _, call := range h.hooks.takeBeginning() {
		hook := &partitionHook{call: call}
		hook.owe(ReasonStart, h.countOwnPartitions())
		h.partitionHooks = append(h.partitionHooks, hook)
		h.report()
	}
}

func (h *hookCaller) countOwnPartitions() int {
	return len(ownPartitions(h.client.owners.known.Load(), h.me, nil, time.Time{}))
}

// catchUp tells each partition hook that is new, or has missed events, of all partitions of the own node.
func (h *hookCaller) catchUp(ctx context.Context) error {
	h.adoptNewHooks()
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
