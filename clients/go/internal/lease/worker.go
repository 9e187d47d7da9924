package lease

import (
	"math"
	"sort"
	"time"
)

// Never is later than every time of a Clock.
const Never = time.Duration(math.MaxInt64)

// A Grant is a partition for this worker, as requests and responses name it.
type Grant struct {
	Partition string `json:"partition"`
	Epoch     uint64 `json:"epoch"`
	Release   bool   `json:"release,omitempty"`
}

// A Report is the part of a request that the rules decide.
type Report struct {
	Number         int
	Sent           time.Duration
	Version        uint64
	Released       []Grant
	Leaving        bool
	Wait           time.Duration // how long the cluster may hold the response back
	ConfirmedCount int           // Unless this is 0, no work uses another partition count.
	Failed         []Failure
}

// A Response renews the lease.
type Response struct {
	Version        uint64
	Lease          time.Duration
	Grants         []Grant
	PartitionCount int // This is 0 in a group of tasks.
}

// A Worker decides what a worker may work on, and what it has to tell the cluster. It is pure, and for one
// goroutine. It is the twin of clients/cpp/client/worker_state.cpp; core/groups/README.md has the rules that comments name.
type Worker struct {
	// FollowsCount means that the work takes the partition count from its grants.
	FollowsCount     bool
	count, sentCount int
	countWasRefused  bool
	counts           map[string]int // This has the count that each partition's work uses.

	stopTime time.Duration
	lease    time.Duration
	leaseEnd time.Duration
	hasLease bool
	version  uint64

	grants   map[string]Grant         // as last heard
	work     map[string]uint64        // the epoch of each partition's work
	stopping map[string]time.Duration // when each work was told to stop
	leaving  bool

	failures     map[string]*Failure
	failedStarts map[Grant]int
	forfeited    map[string]bool // The cluster has already taken these partitions from their work.

	lastRequest  int
	lastIgnored  int
	sentReleases map[Grant]bool // the releases of the last request
	sentLeaving  bool
}

// NewWorker returns a Worker whose work is told to stop stopTime before the lease ends.
func NewWorker(stopTime time.Duration) *Worker {
	return &Worker{
		stopTime: stopTime, work: map[string]uint64{}, stopping: map[string]time.Duration{}, counts: map[string]int{},
		failures: map[string]*Failure{}, failedStarts: map[Grant]int{}, forfeited: map[string]bool{},
	}
}

// Request is called for each request. Requests may overlap: a release must not wait behind a request that waits.
func (w *Worker) Request(now time.Duration) Report {
	w.lastRequest++
	report := Report{Number: w.lastRequest, Sent: now, Version: w.version, Released: w.released(), Leaving: w.leaving}
	w.sentCount = w.countToConfirm()
	report.ConfirmedCount, report.Failed = w.sentCount, w.takeFailuresToSend()
	w.sentReleases, w.sentLeaving = map[Grant]bool{}, w.leaving
	for _, grant := range sorted(report.Released) {
		w.sentReleases[grant] = true
	}
	// Two waits pass from one request to the response of the next. Half the lease is left for other nodes.
	if spare := w.leaseEnd - now - w.lease/2; w.hasLease && spare > w.lease/4 {
		report.Wait = w.lease / 4
	} else if w.hasLease && spare > 0 {
		report.Wait = spare
	}
	return report
}

// HasUnsentChanges reports whether a request would carry something that the last one did not.
func (w *Worker) HasUnsentChanges() bool {
	for _, grant := range w.released() {
		if !w.sentReleases[grant] {
			return true
		}
	}
	for _, failure := range w.failures {
		if !failure.wasSent && w.reports(failure) {
			return true
		}
	}
	count := w.countToConfirm()
	return w.leaving != w.sentLeaving || count != 0 && count != w.sentCount
}

// Heard returns false if the response is ignored.
func (w *Worker) Heard(request Report, response Response, now time.Duration) bool {
	end := request.Sent + response.Lease // rule Sent
	if request.Number <= w.lastIgnored || !w.hasLease && now >= end-w.stopTime {
		return false
	}
	if response.Version < w.version { // rule Order
		return false
	}
	w.version, w.lease, w.hasLease = response.Version, response.Lease, true
	w.countWasRefused, w.count = false, response.PartitionCount
	// A split also changes an epoch, so a new one shows the end of a grant only after the lease has ended.
	for _, grant := range response.Grants {
		if epoch, works := w.work[grant.Partition]; works && now >= w.leaseEnd && epoch != grant.Epoch {
			w.forfeited[grant.Partition] = true
		}
	}
	if end > w.leaseEnd {
		w.leaseEnd = end
	}
	w.grants = make(map[string]Grant, len(response.Grants))
	for _, grant := range response.Grants {
		w.grants[grant.Partition] = grant
	}
	return true
}

// Ended is called when the cluster has said that it renews the lease no more.
func (w *Worker) Ended(request Report) {
	if request.Number > w.lastIgnored {
		w.lapse()
	}
}

// CountRefused stops confirming the count until the next response. It returns true if the worker needs a new run,
// because the cluster ties an expired run to the count that it had then.
func (w *Worker) CountRefused(request Report) bool {
	w.countWasRefused = true
	if request.ConfirmedCount != 0 || request.Number <= w.lastIgnored {
		return false
	}
	w.lapse()
	return true
}

// PartitionCount returns the count for the work that starts now.
func (w *Worker) PartitionCount() int { return w.count }

func (w *Worker) usesOtherCount() bool {
	for _, count := range w.counts {
		if count != w.count {
			return true
		}
	}
	return false
}

func (w *Worker) countToConfirm() int {
	if !w.FollowsCount || w.countWasRefused || w.leaving || w.usesOtherCount() {
		return 0
	}
	return w.count
}

// Advance returns the work to end and the work to begin now. Stopped follows each stop when that work has ended.
func (w *Worker) Advance(now time.Duration) (stop, start []Grant) {
	if now >= w.StopsAt() {
		w.lapse()
	}
	w.reviewFailures(now)
	for partition, epoch := range w.work {
		grant := Grant{Partition: partition, Epoch: epoch}
		continues := !w.leaving && w.grants[partition] == grant && w.failures[partition] == nil
		if _, stops := w.stopping[partition]; (!continues || w.counts[partition] != w.count) && !stops {
			w.stopping[partition] = now
			stop = append(stop, grant)
		}
	}
	if w.usesOtherCount() { // That work also covers the keys of the new partitions.
		return sorted(stop), nil
	}
	for partition, grant := range w.grants {
		if _, works := w.work[partition]; !works && !w.leaving && !grant.Release && w.failures[partition] == nil {
			w.work[partition], w.counts[partition] = grant.Epoch, w.count
			start = append(start, grant)
		}
	}
	return sorted(stop), sorted(start)
}

// Stopped is called when the work of a partition has ended. Work that has ended unasked begins again.
func (w *Worker) Stopped(partition string) {
	delete(w.work, partition)
	delete(w.counts, partition)
	delete(w.stopping, partition)
	delete(w.forfeited, partition)
}

// Leave stops all work, and begins none any more.
func (w *Worker) Leave() { w.leaving = true }

// IsDone reports whether the worker leaves, and all work has ended.
func (w *Worker) IsDone() bool { return w.leaving && len(w.work) == 0 }

// Has reports whether the last response has named this grant, also with the order to release it.
func (w *Worker) Has(partition string, epoch uint64) bool {
	grant, ok := w.grants[partition]
	return ok && grant.Epoch == epoch
}

// LeaseEnd is the time beyond which no work may run.
func (w *Worker) LeaseEnd() time.Duration { return w.leaseEnd }

// StopsAt is when Advance stops all work unless a response comes. It is Never without a lease.
func (w *Worker) StopsAt() time.Duration {
	if !w.hasLease {
		return Never
	}
	return w.leaseEnd - w.stopTime
}

// NextAdvance returns when time alone makes Advance necessary again, after it was called with now.
func (w *Worker) NextAdvance(now time.Duration) time.Duration {
	next := w.StopsAt()
	for partition := range w.stopping {
		if at := w.overdueAt(partition); at > now && at < next {
			next = at
		}
	}
	return next
}

// released keeps the rules Stop and Unseen.
func (w *Worker) released() (released []Grant) {
	for partition, grant := range w.grants {
		abandoned := w.forfeited[partition] && w.failures[partition] != nil
		if _, works := w.work[partition]; (!works || abandoned) && (grant.Release || w.leaving) {
			released = append(released, Grant{Partition: partition, Epoch: grant.Epoch})
		}
	}
	return released
}

// lapse forgets the version: a cluster that was founded anew has lower ones. Earlier requests are void.
func (w *Worker) lapse() {
	w.hasLease, w.grants, w.version, w.count, w.lastIgnored = false, nil, 0, 0, w.lastRequest
}

func sorted(grants []Grant) []Grant {
	sort.Slice(grants, func(a, b int) bool { return grants[a].Partition < grants[b].Partition })
	return grants
}
