package progress

import (
	"context"
	"sync/atomic"
	"time"
)

const (
	heartbeat         = 500 * time.Millisecond // The node counts a program as down after 2.5 s without a report.
	minPause          = 10 * time.Millisecond  // Fast hooks share their reports.
	maxStartPause     = 100 * time.Millisecond // A program that waits for its admission asks at least this often.
	reconnectPause    = 250 * time.Millisecond // Moves do not wait until a restarted node has a report.
	refusedPause      = 10 * time.Second       // The node may be upgraded, or the token replaced.
	callsRefusedPause = time.Second            // A program with callbacks serves nothing meanwhile.
)

// A Failure says why the node does not have a report.
type Failure struct {
	Reason    string // It is logged once, unless it is empty.
	IsPassing bool   // The next attempt may well succeed.
	Err       error
}

// A Node is the program's own node. Its functions make one attempt, of which they limit the time.
type Node interface {
	Put(ctx context.Context, report *Report) (Response, *Failure)
	Now() time.Duration // It is a clock that continues while the machine is suspended.
	SignOff()
}

// A Reporter sends the latest report when it changes, and as a heartbeat. It sends nothing before the first Update.
// A report that fails never delays a hook. Any goroutine may call Update and Wake, but only one at a time the other methods.
type Reporter struct {
	node      Node
	failures  *Failures
	admission *Admission
	logf      func(format string, arguments ...any)
	latest    atomic.Pointer[Report]
	changed   chan struct{}
	calls     *calls // It is nil without callbacks.

	logged     map[string]bool
	isAccepted bool
	pause      time.Duration // This is the least time until the next attempt.
}

// NewReporter sends no request. The reporter adds the failures to each report, and keeps the admission up to date.
func NewReporter(node Node, failures *Failures, admission *Admission, logf func(string, ...any)) *Reporter {
	return &Reporter{
		node: node, failures: failures, admission: admission, logf: logf,
		changed: make(chan struct{}, 1), logged: map[string]bool{},
	}
}

// RunCalls makes the reporter run the program's callbacks. The program has no role until it is admitted.
func (r *Reporter) RunCalls(program Program) {
	r.calls = &calls{program: program, onEnd: r.Wake, started: map[string]*startedCall{}}
	r.admission.Close()
	r.Update(Report{})
}

// Update replaces the report, and does not block.
func (r *Reporter) Update(report Report) {
	r.latest.Store(&report)
	r.Wake()
}

// Wake has the next report sent soon, and does not block.
func (r *Reporter) Wake() {
	select {
	case r.changed <- struct{}{}:
	default:
	}
}

// Send makes one attempt now, if there is a report. It returns the node's refusal, if that is not a passing one.
func (r *Reporter) Send(ctx context.Context) error {
	latest := r.latest.Load()
	if latest == nil {
		return nil
	}
	report := *latest // The failures are read afterward, so they have those of all handled events.
	report.FailedPartitions, report.Errors = r.failures.List()
	if r.calls != nil {
		report.Calls = r.calls.report()
	}
	sentAt := r.node.Now()
	response, failure := r.node.Put(ctx, &report)
	if ctx.Err() != nil { // The report may have arrived.
		return nil
	}
	if r.isAccepted = failure == nil; !r.isAccepted {
		return r.noteFailure(failure)
	}
	r.admission.noteResponse(response, sentAt)
	if r.calls != nil {
		r.calls.apply(report.Calls, response.Calls)
	}
	switch {
	case r.admission.Grant().IsPending():
		if r.pause = 2*r.pause + time.Millisecond; r.pause > maxStartPause {
			r.pause = maxStartPause
		}
	case r.calls != nil:
		r.pause = 0 // Only a response begins the next calls.
	default:
		r.pause = minPause
	}
	return nil
}

// AwaitAdmission repeats the report of a program with callbacks until the node admits it, or ctx ends. It returns a
// refusal, which a node that has just started can give only after several reports.
func (r *Reporter) AwaitAdmission(ctx context.Context) error {
	for {
		if err := r.Send(ctx); err != nil || !r.admission.Grant().IsPending() || !r.awaitTurn(ctx, nil) {
			return err
		}
	}
}

func (r *Reporter) noteFailure(failure *Failure) error {
	consequence, refusal := "moves and can-stop do not wait for the hooks of this program", failure.Err
	if r.calls != nil {
		consequence = "this instance serves no partition, because its node refuses it"
	}
	switch {
	case failure.IsPassing:
		r.pause, refusal = reconnectPause, nil
	case r.calls != nil:
		r.pause = callsRefusedPause
	default:
		r.pause = refusedPause
		r.admission.noteRefusal()
	}
	if failure.Reason != "" && !r.logged[failure.Reason] {
		r.logged[failure.Reason] = true
		r.logf("clusterkit: %s: %s", consequence, failure.Reason)
	}
	return refusal
}

// Run reports until ctx ends, and then signs off, so that the node need not wait for the silence.
func (r *Reporter) Run(ctx context.Context) {
	if r.latest.Load() == nil { // A program without a report needs no heartbeat.
		r.awaitTurn(ctx, nil)
		r.Wake()
	}
	beats := time.NewTicker(heartbeat)
	defer beats.Stop()
	for r.awaitTurn(ctx, beats.C) {
		_ = r.Send(ctx) // It has logged the refusal.
	}
	if r.isAccepted {
		r.admission.Close() // Other owners are about to take over.
		r.node.SignOff()
	}
}

// awaitTurn waits for the pause last, because that is usually over by then, and so costs no wake-up.
func (r *Reporter) awaitTurn(ctx context.Context, beats <-chan time.Time) bool {
	pauseEnd := time.Now().Add(r.pause)
	if r.isAccepted && !r.admission.Grant().IsPending() || r.latest.Load() == nil {
		select {
		case <-r.changed:
		case <-beats:
		case <-ctx.Done():
		}
	}
	if left := time.Until(pauseEnd); left > 0 {
		pause := time.NewTimer(left)
		defer pause.Stop()
		select {
		case <-pause.C:
		case <-ctx.Done():
		}
	}
	select {
	case <-r.changed: // The next report has what has changed during the pause.
	default:
	}
	return ctx.Err() == nil
}
