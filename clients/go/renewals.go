package clusterkit

import (
	"context"
	"net/http"
	"time"

	"clusterkit/internal/lease"
)

const (
	maxRenewalWait = 30 * time.Second       // proxies end requests that are silent for long
	maxWorkerPause = 250 * time.Millisecond // between attempts that may succeed any moment
)

// A lane has one request at a time.
type lane struct {
	freeAt   time.Duration // lease.Never while a request is under way
	failures int           // in a row
}

// An exchange is a request of a worker with its end.
type exchange struct {
	lane     *lane
	place    int
	report   lease.Report
	response lease.Response
	failure  *Error
}

// renewals is the worker's own goroutine: it renews the lease, starts and stops work, and leaves.
//
// One lane always has a request that waits for a change. The other lane tells of releases and of a leave, and does
// not wait. A release changes the grants and so ends the wait: no request is ever abandoned.
type renewals struct {
	*Worker
	calls   *calls // outlive those of the client, for the leave
	clock   lease.Clock
	rules   *lease.Worker
	runName string

	waiting, urgent lane
	exchanges       chan exchange
	ended           chan string // partitions whose callbacks have ended
	grantFailed     signal

	hasJoined     bool
	mayHaveJoined bool
	makesGroup    bool
	mustResend    bool // A request of the urgent lane has failed, so its changes may not have arrived.
	reported      Code // The user was last notified of this refusal.
}

func newRenewals(w *Worker) *renewals {
	rules := lease.NewWorker(w.options.StopTime)
	rules.FollowsCount = w.options.Partitions == 0
	return &renewals{
		Worker: w, calls: w.client.calls.apart(), clock: w.client.clock, runName: randomHex(16), makesGroup: true,
		rules: rules, exchanges: make(chan exchange, 2), ended: make(chan string), grantFailed: newSignal(),
	}
}

// run returns after the leave.
func (r *renewals) run() error {
	defer r.calls.lifetime.End()
	for leave := r.leave.Done(); ; {
		now := r.clock()
		if !r.advance(now) {
			return r.sendLeave()
		}
		r.sendWhatIsDue()
		timer := r.client.timers.At(r.wakeTime(now))
		select {
		case <-timer.C:
		case <-r.grantFailed:
		case <-leave:
			leave = nil
			r.rules.Leave()
		case done := <-r.exchanges:
			r.take(done)
		case partition := <-r.ended:
			r.takeEnded(partition)
		}
		timer.Stop()
	}
}

// advance returns false when the worker leaves, and all work has ended.
func (r *renewals) advance(now time.Duration) bool {
	if now >= r.rules.StopsAt() {
		lost := newError(ErrLeaseLost, NoChange, "the lease was not renewed in time")
		if problem := r.problem.Load(); problem != nil {
			lost.Message += ": " + problem.Message
		}
		r.report(lost)
	}
	for _, grant := range r.grants {
		r.takeFailure(grant, now)
	}
	stop, start := r.rules.Advance(now)
	for _, one := range stop {
		r.grants[one.Partition].work.Cancel()
		close(r.grants[one.Partition].ordered)
	}
	r.passOnLease(now)
	for _, one := range start {
		r.start(one)
	}
	return !r.rules.IsDone()
}

func (r *renewals) takeFailure(grant *Grant, now time.Duration) {
	if timeout := r.options.ProgressTimeout; timeout > 0 && now-grant.progressAt.Load() >= timeout {
		grant.Fail("no progress for " + timeout.String())
	}
	if reason := grant.failure.Swap(nil); reason != nil {
		r.rules.Fail(grant.Partition, grant.Epoch, *reason)
	}
	if reason := grant.failedStart.Swap(nil); reason != nil {
		r.rules.StartFailed(grant.Partition, grant.Epoch, *reason)
	}
}

// passOnLease gives the present lease to the grants that the cluster still counts. The others keep the end they have.
func (r *renewals) passOnLease(now time.Duration) {
	late := 0
	for _, grant := range r.grants {
		if !grant.isLate && grant.leaseEnd.Load() <= now {
			grant.isLate = true
			grant.lease.Cancel()
			late++
		}
		if r.rules.Has(grant.Partition, grant.Epoch) {
			grant.leaseEnd.Store(r.rules.LeaseEnd())
		}
	}
	if late > 0 {
		r.report(newError(ErrLeaseOverrun, NoChange, "the lease is over, and the work of %d grants has not ended", late))
	}
}

func (r *renewals) start(granted lease.Grant) {
	grant := &Grant{Group: r.group, Partition: granted.Partition, Epoch: granted.Epoch, ordered: make(chan struct{})}
	grant.PartitionCount, grant.clock, grant.failed = r.rules.PartitionCount(), r.clock, r.grantFailed
	grant.Progress()
	grant.leaseEnd.Store(r.rules.LeaseEnd())
	grant.work = lease.NewContext(r.clock, func() time.Duration { return grant.leaseEnd.Load() - r.options.StopTime })
	grant.lease = lease.NewContext(r.clock, grant.leaseEnd.Load)
	r.mutex.Lock()
	r.grants[granted.Partition] = grant
	r.mutex.Unlock()
	r.calls.lifetime.Spawn(context.Background(), func(context.Context) {
		r.serve(grant)
		r.ended <- granted.Partition
	})
}

// takeEnded takes all that have ended by now, so that one request tells of them.
func (r *renewals) takeEnded(partition string) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for {
		r.takeFailure(r.grants[partition], r.clock())
		delete(r.grants, partition)
		r.rules.Stopped(partition)
		select {
		case partition = <-r.ended:
		default:
			return
		}
	}
}

// wakeTime returns when time alone requires the next turn, after a turn that has advanced to now.
func (r *renewals) wakeTime(now time.Duration) time.Duration {
	next := shorter(r.waiting.freeAt, r.rules.NextAdvance(now))
	consider := func(at time.Duration) {
		if at > now {
			next = shorter(next, at)
		}
	}
	consider(r.urgent.freeAt)
	for _, grant := range r.grants {
		consider(grant.leaseEnd.Load())
		if timeout := r.options.ProgressTimeout; timeout > 0 {
			consider(grant.progressAt.Load() + timeout)
		}
	}
	return next
}

func (r *renewals) sendWhatIsDue() {
	if now := r.clock(); now >= r.waiting.freeAt {
		r.send(&r.waiting, now)
	} else if now >= r.urgent.freeAt && (r.mustResend || r.rules.HasUnsentChanges()) {
		r.send(&r.urgent, now)
	}
}

func (r *renewals) send(on *lane, now time.Duration) {
	isUrgent := on.failures > 0 || r.mustResend || r.rules.HasUnsentChanges()
	done := exchange{lane: on, place: r.calls.choose(), report: r.rules.Request(now)}
	wait := shorter(done.report.Wait, maxRenewalWait)
	if isUrgent {
		wait = 0
	}
	var renewed struct {
		Version uint64
		LeaseMs int64 `json:"lease_ms"`
		Grants  []lease.Grant
		Count   int `json:"partition_count"`
	}
	out := request{method: http.MethodPost, target: r.path() + "?wait=" + durationText(wait), into: &renewed}
	out.json = r.body(done.report)
	on.freeAt, r.mustResend = lease.Never, false
	r.calls.lifetime.Spawn(context.Background(), func(ctx context.Context) {
		var in *response
		in, done.failure = r.calls.ask(ctx, done.place, out, wait+r.responseTimeout())
		if in != nil && renewed.LeaseMs <= 0 {
			done.failure = notFromANode(in, out)
		}
		done.response = lease.Response{
			Version: renewed.Version, Lease: time.Duration(renewed.LeaseMs) * time.Millisecond, Grants: renewed.Grants,
			PartitionCount: renewed.Count,
		}
		r.exchanges <- done
	})
}

// body says who the worker is each time: the cluster may have forgotten the run meanwhile.
func (r *renewals) body(report lease.Report) any {
	body := struct {
		Run        string             `json:"run"`
		Version    uint64             `json:"version"`
		TTL        wireDuration       `json:"ttl"`
		Weight     int                `json:"weight"`
		Address    string             `json:"address,omitempty"`
		Zone       string             `json:"zone,omitempty"`
		Released   []lease.Grant      `json:"released,omitempty"`
		Leaving    bool               `json:"leaving,omitempty"`
		Load       map[string]float64 `json:"load,omitempty"`
		Partitions int                `json:"partitions,omitempty"`
		Create     *bool              `json:"create,omitempty"`
		Max        int                `json:"max_partitions,omitempty"`
		Failed     []lease.Failure    `json:"failed,omitempty"`
	}{
		Run: r.runName, Version: report.Version, Released: report.Released, Leaving: report.Leaving,
		TTL: wireDuration(r.options.TTL), Weight: r.options.Weight, Address: r.options.Address, Zone: r.options.Zone,
		Load: map[string]float64{}, Partitions: report.ConfirmedCount, Max: r.options.MaxPartitions, Failed: report.Failed,
	}
	if report.ConfirmedCount != 0 {
		body.Create = new(bool)
	}
	for partition, grant := range r.grants {
		if load := grant.load.Load(); load != nil {
			body.Load[partition] = *load
		}
	}
	if r.makesGroup {
		body.Partitions = r.options.Partitions
	}
	return body
}

func (r *renewals) path() string { return groupPath(r.group) + "/workers/" + segment(r.options.ID) }

// responseTimeout is what a node gets beyond the wait. A leader may try for 0.5 s to write a release.
func (r *renewals) responseTimeout() time.Duration {
	ttl := r.options.TTL
	return shorter(longer(ttl/10, shorter(ttl/4, 600*time.Millisecond)), 10*time.Second)
}

func (r *renewals) take(done exchange) {
	if done.failure == nil || done.failure.status != 0 {
		r.wasAnswered.Store(true)
	}
	switch {
	case done.failure == nil:
		r.heard(done)
	case done.failure.passing:
		r.failed(done, done.failure.retryAfter)
	default:
		r.refused(done)
	}
}

func (r *renewals) heard(done exchange) {
	now, on := r.clock(), done.lane
	r.mayHaveJoined = true
	r.makesGroup = false
	if !r.rules.Heard(done.report, done.response, now) {
		// Mostly the other lane was faster. A cluster that was founded anew goes on like this.
		on.freeAt = now + shorter(time.Duration(on.failures*on.failures)*time.Millisecond, maxWorkerPause)
		on.failures++
		return
	}
	*on, r.reported = lane{}, ""
	r.problem.Store(nil)
	if !r.hasJoined {
		r.hasJoined = true
		r.decide(nil)
	}
}

// decide tells Join the first decision.
func (r *renewals) decide(err error) {
	select {
	case r.decided <- err:
	default:
	}
}

func isResolvedByWaiting(code Code) bool {
	return code == "worker_ended" || code == "worker_runs" || code == "group_in_use"
}

func endsTheRun(code Code) bool { return isResolvedByWaiting(code) || code == ErrNotFound }

func (r *renewals) refused(done exchange) {
	code := done.failure.Code
	if code == "partitions_differ" && r.rules.FollowsCount && r.hasJoined {
		if r.rules.CountRefused(done.report) {
			r.runName = randomHex(16)
		}
		r.failed(done, 0)
		return
	}
	if endsTheRun(code) {
		r.rules.Ended(done.report)
	}
	if code == ErrNotFound && r.options.Partitions != 0 && !r.makesGroup {
		r.makesGroup = true
		r.failed(done, 0)
		return
	}
	pause := pauseAfterFail // it needs an operator
	if isResolvedByWaiting(code) {
		pause = maxWorkerPause / 2
	}
	if !isResolvedByWaiting(code) && !r.hasJoined {
		r.decide(done.failure)
	} else if code != r.reported {
		r.reported = code
		r.report(done.failure)
	}
	r.failed(done, pause)
}

func (r *renewals) failed(done exchange, minPause time.Duration) {
	r.problem.Store(done.failure)
	r.mayHaveJoined = r.mayHaveJoined || done.failure.Outcome == Unknown
	r.mustResend = r.mustResend || done.lane == &r.urgent
	r.calls.moveOnFrom(done.place)
	done.lane.failures++
	pause := pauseBefore(done.lane.failures, r.calls.endpoints.Count(), chance())
	pause = shorter(pause, shorter(maxWorkerPause, r.responseTimeout()/2))
	done.lane.freeAt = r.clock() + longer(pause, minPause)
}

func (r *renewals) sendLeave() error {
	if !r.mayHaveJoined && r.waiting.freeAt != lease.Never {
		return nil
	}
	timeout := shorter(r.calls.timeout, r.responseTimeout()*time.Duration(len(r.calls.bases)+1))
	out := request{method: http.MethodDelete, target: r.path() + "?run=" + r.runName, timeout: timeout}
	_, err := r.calls.send(context.Background(), out)
	failure := details(err)
	if err == nil || endsTheRun(failure.Code) {
		return nil
	}
	const format = "the leave is not confirmed; the partitions move when the lease is over: %s"
	return newError(failure.Code, failure.Outcome, format, failure.Message)
}
