package clusterkit

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"clusterkit/internal/lease"
)

const highestLoad = 1e18

// A Grant is a partition that a [Worker] holds. Do not change its fields.
type Grant struct {
	Group string
	// Partition is a name such as "partition-7", or the name of a task.
	Partition string
	// Epoch is the fencing number. Each later grant of the partition has a higher one.
	Epoch uint64
	// PartitionCount is the count for [PartitionOf]. When the group's count changes, all grants are lost and
	// gained again. It is 0 in a group of tasks.
	PartitionCount int

	work    *lease.Context // ends when the work has to stop
	lease   *lease.Context // ends when no work may run any more
	ordered chan struct{}  // is closed when the rules have stopped the work
	load    atomic.Pointer[float64]

	clock      lease.Clock
	progressAt lease.Time
	// The renewals take these reasons, of Fail and of an error of Gained.
	failure, failedStart atomic.Pointer[string]
	failed               signal // It wakes the renewals.

	leaseEnd lease.Time
	isLate   bool // its callbacks have outlasted the lease; only for the goroutine of the renewals
}

// Context returns a context that is canceled when the work must stop. Its Done and Err methods read a clock
// that includes suspended time, so they are correct immediately after a pause of the program or the machine.
func (g *Grant) Context() context.Context { return g.work }

// Held reports whether the work may continue. It sends no request.
func (g *Grant) Held() bool { return g.work.Err() == nil }

// Fence returns the fence for [FencedBy] and [Held]. The cluster accepts it until Lost has returned or the
// lease has expired.
func (g *Grant) Fence() Fence { return Fence{Group: g.Group, Partition: g.Partition, Epoch: g.Epoch} }

// SetLoad sets the load that each renewal reports for the partition, in any unit that all workers of the
// group share. The cluster balances the partitions by these numbers. SetLoad sends no request. It fails with
// [ErrInvalid] unless load is between 0 and 1e18.
func (g *Grant) SetLoad(load float64) error {
	if !(load >= 0 && load <= highestLoad) { // a refused renewal would cost the lease
		return newError(ErrInvalid, NotApplied, "load %v: expected a number from 0 to 1e18", load)
	}
	g.load.Store(&load)
	return nil
}

// Fail gives the partition back as failed, with a reason for operators. Lost is called, and then another
// worker gets the partition. Fail does nothing unless the grant is held.
func (g *Grant) Fail(reason string) {
	if g.Held() {
		g.failure.CompareAndSwap(nil, shortReason(reason))
		g.work.Cancel()
		g.failed.raise()
	}
}

// Progress records that the work is advancing, which restarts WorkerOptions.ProgressTimeout. It sends no
// request.
func (g *Grant) Progress() { g.progressAt.Store(g.clock()) }

// shortReason drops what the cluster would not keep.
func shortReason(reason string) *string {
	reason = fmt.Sprintf("%.200s", reason)
	return &reason
}

// String returns the group, the partition and the epoch, for use in logs.
func (g *Grant) String() string {
	return fmt.Sprintf("%s/%s with epoch %d", g.Group, g.Partition, g.Epoch)
}

// serve calls Gained and then Lost, on the grant's own goroutine.
func (w *Worker) serve(grant *Grant) {
	err := w.call("Gained", w.options.Gained, grant.work, grant)
	if err != nil {
		grant.failedStart.Store(shortReason(err.Error()))
		grant.work.Cancel()
		grant.failed.raise()
	}
	<-grant.work.Done()
	w.call("Lost", w.options.Lost, grant.lease, grant)
	grant.lease.Cancel()
	if err != nil {
		pause, cancel := context.WithTimeout(context.Background(), pauseAfterFail)
		defer cancel()
		select {
		case <-pause.Done():
		case <-grant.ordered:
		}
	}
}

// call returns the failure of the callback. To return the error of its ended context is no failure.
func (w *Worker) call(name string, callback Callback, ctx context.Context, grant *Grant) error {
	if callback == nil {
		return nil
	}
	err := guarded(func() error { return callback(ctx, grant) })
	if err == nil || ctx.Err() != nil && errors.Is(err, ctx.Err()) {
		return nil
	}
	w.report(fmt.Errorf("%s(%s): %w", name, grant.Partition, err))
	return err
}
