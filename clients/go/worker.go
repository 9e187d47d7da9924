package clusterkit

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"sort"
	"sync"
	"sync/atomic"
	"time"
)

const (
	defaultWorkerTTL = 10 * time.Second
	maxPendingErrors = 256
)

// A Callback is called for one grant, on a goroutine of its own, so it delays neither the renewals nor
// other grants. Its error or panic is passed to WorkerOptions.OnError.
type Callback func(ctx context.Context, grant *Grant) error

// WorkerOptions are the settings of [Client.Join]. The zero value is valid for a group that already exists.
type WorkerOptions struct {
	// Gained does the work of a partition until ctx ends, or starts the work and returns nil. If it fails,
	// Lost is called, and a second later Gained is called again. The fourth failure in a row fails the grant.
	Gained Callback
	// Lost is called when the context of Gained has ended and Gained has returned. The partition is released
	// when Lost returns. Its ctx lasts as long as the lease, so Lost can write a last checkpoint.
	Lost Callback
	// OnError receives the errors that do not stop the worker, one at a time. By default, they are written to
	// Config.ErrorLog.
	OnError func(error)

	// Partitions creates the group with this many partitions if it does not exist. Leave it 0 for a group of
	// tasks, or to follow the group when its partitions are multiplied. The work must then use
	// Grant.PartitionCount.
	Partitions int
	// ID identifies the worker. Grace periods, pins and drains need an ID that stays the same across
	// restarts. The default is the host name with a random suffix.
	ID string
	// TTL is the lease duration, from 1 s to 24 h. The default is 10 s.
	TTL time.Duration
	// StopTime is how long before an unrenewed lease expires the work is told to stop. The default is TTL/5,
	// and the maximum is TTL/3.
	StopTime time.Duration
	// Weight is the worker's relative share of the partitions. The default is 1.
	Weight int
	// Address, a host:port, and Zone are published to routers; see [Holder].
	Address, Zone string
	// MaxPartitions limits the partitions that the worker gets; 0 means no limit.
	MaxPartitions int
	// ProgressTimeout fails a grant when its Progress has not been called for this long; 0 means never.
	ProgressTimeout time.Duration
}

func (o WorkerOptions) withDefaults() (WorkerOptions, error) {
	o.TTL, o.Weight = or(o.TTL, defaultWorkerTTL), or(o.Weight, 1)
	o.StopTime = or(o.StopTime, o.TTL/5)
	if o.TTL < time.Second || o.TTL > 24*time.Hour {
		return o, newError(ErrInvalid, NotApplied, "TTL %v: expected 1s to 24h", o.TTL)
	}
	if o.StopTime < 0 || o.StopTime > o.TTL/3 {
		return o, newError(ErrInvalid, NotApplied, "StopTime %v: expected up to a third of TTL, %v", o.StopTime, o.TTL/3)
	}
	if o.ProgressTimeout < 0 {
		return o, newError(ErrInvalid, NotApplied, "ProgressTimeout %v: expected 0 or more", o.ProgressTimeout)
	}
	if o.ID == "" {
		host, _ := os.Hostname() // the random part is enough
		host = regexp.MustCompile(`[^A-Za-z0-9._-]`).ReplaceAllString(or(host, "worker"), "-")
		o.ID = fmt.Sprintf("%.100s-%s", host, randomHex(4))
	}
	return o, nil
}

// A Worker holds partitions of a group exclusively, from [Client.Join] to [Worker.Leave]. If it loses its
// lease, it stops all work, and keeps trying to join again.
type Worker struct {
	client  *Client
	group   string
	options WorkerOptions

	leave         context.Context // ends when the leave begins
	beginLeave    context.CancelFunc
	decided       chan error // gets nil at the join, or the refusal that waiting cannot fix
	pendingErrors chan error // for OnError
	wasAnswered   atomic.Bool
	problem       atomic.Pointer[Error]
	done          chan struct{}
	leaveErr      error // is set before done is closed

	mutex  sync.Mutex        // guards changes of grants, and reads by other goroutines than that of the renewals
	grants map[string]*Grant // whose callbacks have not ended
}

// Join makes this program a worker of a group, and returns the worker once it has joined. It waits until ctx
// ends, for example while an earlier process with the same ID still has its lease. It fails with [ErrInvalid]
// for invalid options, with any other permanent error, and if no node responds within Config.Timeout.
//
// The worker outlives ctx. Gained may be called before Join returns. Before Join fails, it undoes a join that
// may have been applied.
func (c *Client) Join(ctx context.Context, group string, options WorkerOptions) (*Worker, error) {
	options, err := options.withDefaults()
	if err != nil {
		return nil, err
	}
	if group == "" {
		return nil, newError(ErrInvalid, NotApplied, "a group needs a name")
	}
	w := &Worker{
		client: c, group: group, options: options, grants: map[string]*Grant{},
		decided: make(chan error, 1), pendingErrors: make(chan error, maxPendingErrors), done: make(chan struct{}),
	}
	w.leave, w.beginLeave = context.WithCancel(context.Background())
	if !c.adopt(w) {
		return nil, closedError(NotApplied)
	}
	if err := w.awaitJoin(ctx); err != nil {
		w.beginLeave()
		<-w.done
		return nil, err
	}
	return w, nil
}

// adopt starts the goroutines of a worker. They end with its leave, and not with a context.
func (c *Client) adopt(w *Worker) bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.closing {
		return false
	}
	c.workers[w] = struct{}{}
	c.calls.lifetime.Spawn(context.Background(), func(context.Context) { w.deliverErrors() })
	c.calls.lifetime.Spawn(context.Background(), func(context.Context) {
		w.leaveErr = newRenewals(w).run()
		w.problem.Store(newError(ErrClosed, NoChange, "the worker has left its group"))
		close(w.pendingErrors)
		c.mutex.Lock()
		delete(c.workers, w)
		c.mutex.Unlock()
		close(w.done)
	})
	return true
}

func (w *Worker) awaitJoin(ctx context.Context) error {
	timeout := time.NewTimer(w.client.calls.timeout)
	defer timeout.Stop()
	for {
		select {
		case err := <-w.decided:
			return err
		case <-w.leave.Done():
			return closedError(NotApplied)
		case <-ctx.Done():
			if problem := w.problem.Load(); problem != nil {
				return newError(problem.Code, NotApplied, "%v; %s", ctx.Err(), problem.Message).with(ctx.Err())
			}
			return newError(ErrCanceled, NotApplied, "%v", ctx.Err()).with(ctx.Err())
		case <-timeout.C:
			if !w.wasAnswered.Load() {
				return or(w.problem.Load(), newError(ErrUnreachable, NotApplied, "no address responded"))
			}
		}
	}
}

// ID returns the worker's ID, which is WorkerOptions.ID or its generated default.
func (w *Worker) ID() string { return w.options.ID }

// Grants returns the grants that the worker currently holds, ordered by partition name. It sends no request.
func (w *Worker) Grants() []*Grant {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	var held []*Grant
	for _, grant := range w.grants {
		if grant.Held() {
			held = append(held, grant)
		}
	}
	sort.Slice(held, func(a, b int) bool { return held[a].Partition < held[b].Partition })
	return held
}

// Grant returns the grant of a partition, or nil unless the worker currently holds it. Use it to refuse
// requests for the keys of other partitions. It sends no request.
func (w *Worker) Grant(partition string) *Grant {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if grant := w.grants[partition]; grant != nil && grant.Held() {
		return grant
	}
	return nil
}

// Problem returns why the worker's last request has failed, or nil if it has succeeded. After the worker has
// left, it returns [ErrClosed].
func (w *Worker) Problem() error { return loadError(&w.problem) }

// Done returns a channel that is closed when the worker has left its group.
func (w *Worker) Done() <-chan struct{} { return w.done }

// Leave stops all work, hands over each partition when its Lost has returned, and leaves the group. A
// callback must not wait for Leave, because Leave waits for the callbacks.
//
// If ctx ends first, Leave fails with [ErrCanceled], and the worker continues to leave. After any other
// error, the partitions move when the lease expires.
func (w *Worker) Leave(ctx context.Context) error {
	w.beginLeave()
	select {
	case <-w.done:
		return w.leaveErr
	case <-ctx.Done():
		return newError(ErrCanceled, Unknown, "%v; the leave continues", ctx.Err()).with(ctx.Err())
	}
}

// report never waits.
func (w *Worker) report(err error) {
	select {
	case w.pendingErrors <- err:
	default:
		w.logError(err)
	}
}

func (w *Worker) deliverErrors() {
	for err := range w.pendingErrors {
		if w.options.OnError == nil {
			w.logError(err)
		} else if panicked := guarded(func() error { w.options.OnError(err); return nil }); panicked != nil {
			w.logError(fmt.Errorf("OnError(%v): %w", err, panicked))
		}
	}
}

func (w *Worker) logError(err error) {
	w.client.log.Printf("worker %s of group %s: %v", w.options.ID, w.group, err)
}
