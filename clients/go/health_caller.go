package clusterkit

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"sync"
	"time"
)

const (
	quorumPoll    = time.Second
	quorumTimeout = 3 * time.Second // An ordinary election is over long before this.
)

// A healthCaller calls the health hooks. A cluster without a quorum commits no event, so it also polls for the
// leader. The hooks get "critical" when there has been none for quorumTimeout, and no better status until there is one.
type healthCaller struct {
	caller          *hookCaller
	leaderlessSince time.Duration // This is a time of the client's clock, or zero. Only the polling goroutine uses it.

	mutex  sync.Mutex // It is held during the calls, to keep them in order.
	isLost bool       // Only the polling goroutine writes it.
	newest Event      // This is the newest health event of the log that has arrived during the loss.
}

// wireHealth is the field "cluster" of /health/detailed.
type wireHealth struct {
	ClusterHealthEvent
	UnderReplicated int `json:"partitions_under_replicated"`
}

func (h *healthCaller) run(ctx context.Context) {
	problems := problemLogger{log: h.caller.client.log, what: "the health hooks cannot check the quorum"}
	select {
	case <-h.caller.hooks.hasHealth:
	case <-ctx.Done():
	}
	for sleep(ctx, quorumPoll) {
		if err := h.poll(ctx); ctx.Err() == nil {
			problems.note(err)
		}
	}
}

// poll changes nothing if no node responds, because a daemon that restarts says nothing about the cluster.
func (h *healthCaller) poll(ctx context.Context) error {
	if !h.isLost {
		if _, err := h.get(ctx, "/consensus/leader", nil); !errors.Is(err, ErrNotFound) {
			h.leaderlessSince = 0
			return err
		}
		now := h.caller.client.clock()
		if h.leaderlessSince = or(h.leaderlessSince, now); now-h.leaderlessSince < quorumTimeout {
			return nil
		}
	}
	var details struct{ Cluster wireHealth }
	in, err := h.get(ctx, "/health/detailed", &details)
	if err != nil || h.isLost == (details.Cluster.Status == "critical") {
		return err
	}
	h.leaderlessSince = 0
	return h.report(ctx, details.Cluster, in.index())
}

// get prefers the own node, whose view counts in a network partition.
func (h *healthCaller) get(ctx context.Context, target string, into any) (*response, error) {
	client := h.caller.client
	r := request{method: http.MethodGet, target: target, into: into, timeout: quorumTimeout}
	in, failure := client.home.ask(ctx, 0, r, r.timeout)
	switch {
	case failure == nil:
		return in, nil
	case failure.passing:
		return client.calls.send(ctx, r)
	}
	return nil, failure
}

// report passes on the loss of the quorum or its end. The node had applied the log up to index.
func (h *healthCaller) report(ctx context.Context, health wireHealth, index uint64) error {
	health.UnhealthyNodes, health.Timestamp = len(health.UnhealthyNodeIDs), time.Now()
	// A node also calls a slow disk "degraded", and no event would take that back.
	if health.Status == "degraded" && health.UnhealthyNodes == 0 && health.UnderReplicated == 0 {
		health.Status = "healthy"
	}
	text, err := json.Marshal(health)
	if err != nil {
		return err
	}
	event := Event{Type: healthChange, Index: index, JSON: text}
	h.mutex.Lock()
	defer h.mutex.Unlock()
	if h.newest.Index > index {
		event = h.newest
	}
	h.isLost, h.newest = health.Status == "critical", Event{}
	h.caller.callAll(ctx, event)
	return nil
}

// deliver passes on a health event of the log, unless it would take back "critical" during a loss of the quorum.
func (h *healthCaller) deliver(ctx context.Context, event Event) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	if h.isLost {
		h.newest = event
		var health ClusterHealthEvent
		if event.Decode(&health) == nil && health.Status != "critical" {
			return
		}
	}
	h.caller.callAll(ctx, event)
}
