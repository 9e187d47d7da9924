package progress

import (
	"context"
	"sync/atomic"
	"time"
)

const (
	heartbeat      = time.Second            // The node counts a program as down after 5 s without a report.
	minPause       = 10 * time.Millisecond  // Fast hooks share their reports.
	reconnectPause = 250 * time.Millisecond // Moves do not wait until a restarted node has a report.
	refusedPause   = 10 * time.Second       // The node may be upgraded, or the token replaced.
)

// A Failure says why the node does not have a report.
type Failure struct {
	Reason    string // It is logged once, unless it is empty.
	IsPassing bool   // The next attempt may well succeed.
}

// A Node is the program's own node. Its functions make one attempt, of which they limit the time.
type Node interface {
	Put(ctx context.Context, report *Report) *Failure
	SignOff()
}

// A Reporter sends the latest report when it changes, and as a heartbeat. It sends nothing before the first Update.
// A report that fails never delays a hook. Any goroutine may call Update, but only one at a time the other methods.
type Reporter struct {
	node    Node
	logf    func(format string, arguments ...any)
	latest  atomic.Pointer[Report]
	changed chan struct{}

	logged     map[string]bool
	isAccepted bool
	pause      time.Duration // This is the least time until the next attempt.
}

// NewReporter sends no request.
func NewReporter(node Node, logf func(format string, arguments ...any)) *Reporter {
	return &Reporter{node: node, logf: logf, changed: make(chan struct{}, 1), logged: map[string]bool{}}
}

// Update replaces the report, and does not block.
func (r *Reporter) Update(report Report) {
	r.latest.Store(&report)
	select {
	case r.changed <- struct{}{}:
	default:
	}
}

// Send makes one attempt now, if there is a report.
func (r *Reporter) Send(ctx context.Context) {
	report := r.latest.Load()
	if report == nil {
		return
	}
	failure := r.node.Put(ctx, report)
	if ctx.Err() != nil { // The report may have arrived.
		return
	}
	if r.isAccepted, r.pause = failure == nil, minPause; r.isAccepted {
		return
	}
	if r.pause = refusedPause; failure.IsPassing {
		r.pause = reconnectPause
	}
	if failure.Reason != "" && !r.logged[failure.Reason] {
		r.logged[failure.Reason] = true
		r.logf("clusterkit: moves and can-stop do not wait for the hooks of this program: %s", failure.Reason)
	}
}

// Run reports until ctx ends, and then signs off, so that the node need not wait for the silence.
func (r *Reporter) Run(ctx context.Context) {
	beats := time.NewTicker(heartbeat)
	defer beats.Stop()
	for r.awaitTurn(ctx, beats.C) {
		r.Send(ctx)
	}
	if r.isAccepted {
		r.node.SignOff()
	}
}

func (r *Reporter) awaitTurn(ctx context.Context, beats <-chan time.Time) bool {
	pause := time.NewTimer(r.pause)
	defer pause.Stop()
	select {
	case <-pause.C:
	case <-ctx.Done():
	}
	if r.isAccepted || r.latest.Load() == nil {
		select {
		case <-r.changed:
		case <-beats:
		case <-ctx.Done():
		}
	}
	return ctx.Err() == nil
}
