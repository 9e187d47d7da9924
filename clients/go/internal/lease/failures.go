package lease

import (
	"sort"
	"time"
)

const (
	maxStopTime           = time.Minute // This is a group's default release_timeout.
	maxFailuresPerRequest = 256
	// Work that fails this many times in a row, however long each attempt ran, gives its partition back.
	maxFailedStarts = 4
)

// A Failure is a grant that the worker gives back, as requests name it.
type Failure struct {
	Partition string `json:"partition"`
	Epoch     uint64 `json:"epoch"`
	Reason    string `json:"reason"`
	wasSent   bool
}

// Fail stops the work on a grant, and reports the failure until the cluster orders the release.
func (w *Worker) Fail(partition string, epoch uint64, reason string) {
	if w.failures[partition] == nil {
		w.failures[partition] = &Failure{Partition: partition, Epoch: epoch, Reason: reason}
	}
}

// StartFailed counts a failure of work that will be started again, and fails the grant after too many.
func (w *Worker) StartFailed(partition string, epoch uint64, reason string) {
	grant := Grant{Partition: partition, Epoch: epoch}
	w.failedStarts[grant]++
	if w.failedStarts[grant] >= maxFailedStarts {
		w.Fail(partition, epoch, reason)
	}
}

func (w *Worker) reports(failure *Failure) bool {
	return w.grants[failure.Partition] == Grant{Partition: failure.Partition, Epoch: failure.Epoch}
}

func (w *Worker) takeFailuresToSend() (failed []Failure) {
	for _, failure := range w.failures {
		if failure.wasSent = w.reports(failure); failure.wasSent && len(failed) < maxFailuresPerRequest {
			failed = append(failed, *failure)
		}
	}
	sort.Slice(failed, func(a, b int) bool { return failed[a].Partition < failed[b].Partition })
	return failed
}

// overdueAt returns when work that was told to stop counts as hanging. It is Never for other work.
func (w *Worker) overdueAt(partition string) time.Duration {
	since, stops := w.stopping[partition]
	switch {
	case !stops:
		return Never
	case w.forfeited[partition]:
		return since + w.lease
	}
	return since + maxStopTime
}

// reviewFailures forgets the settled failures, and fails the grants that cannot start because earlier work
// hangs.
func (w *Worker) reviewFailures(now time.Duration) {
	for grant := range w.failedStarts {
		if w.grants[grant.Partition] != grant {
			delete(w.failedStarts, grant)
		}
	}
	for partition, failure := range w.failures {
		if !w.Has(partition, failure.Epoch) {
			delete(w.failures, partition)
		}
	}
	if !w.hasLease {
		return
	}
	for partition := range w.work {
		own, isGranted := w.grants[partition]
		if !isGranted {
			w.forfeited[partition] = true
		}
		if now < w.overdueAt(partition) {
			continue
		}
		reason := "the earlier work on " + partition + " has not stopped"
		if w.counts[partition] != w.count {
			for name, grant := range w.grants {
				w.Fail(name, grant.Epoch, reason)
			}
		} else if isGranted {
			w.Fail(partition, own.Epoch, reason)
		}
	}
}
