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
	mostUntoldErrors = 256
)

// A Callback is called for one grant, on a goroutine of that grant. It holds up neither a renewal nor another grant.
// An error or a panic goes to WorkerOptions.OnError.
type Callback func(ctx context.Context, grant *Grant) error

// WorkerOptions may be left empty.
type WorkerOptions struct {
	// Gained does the work of a partition until ctx ends, or starts the work and returns nil. If it fails, Lost
	// follows, and a second later Gained is called again. The fourth failure in a row fails the grant.
	Gained Callback
	// Lost follows when the context of Gained has ended and Gained has returned. The partition is released when
	// Lost returns. Its ctx ends with the lease, so it may write a last checkpoint.
	Lost Callback
	// OnError gets what goes wrong while the worker goes on, one error at a time. The default is Config.ErrorLog.
	OnError func(error)

	// Partitions makes the group if there is none. Leave it out for a group of tasks, and to follow when the
	// partitions are multiplied; the work must then take the count from Grant.PartitionCount.
	Partitions int
	// ID should outlive restarts, for the group's grace, pins and drains. The default is the host's name with a
	// random part.
	ID string
	// TTL is the length of the lease, from 1 s on. The default is 10 s.
	TTL time.Duration
	// StopTime is how long before the end of a lease that was not renewed the work is told to stop. The default is
	// a fifth of TTL, and a third is the most.
	StopTime time.Duration
	// Weight is the worker's share; a worker with 2 gets twice as much. The default is 1.
	Weight int
	// Address, as host:port, and Zone are for routers.
	Address, Zone string
	// MaxPartitions limits the partitions that the worker gets; 0 means no limit. A limit needs feature level 3.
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

// A Worker holds partitions of a group, from [Client.Join] to [Worker.Leave]. No other worker holds them meanwhile.
// When it loses its lease it stops all work, and asks until it has joined again.
type Worker struct {
	client  *Client
	group   string
	options WorkerOptions

	leave       context.Context // ends when the leave begins
	beginLeave  context.CancelFunc
	decided     chan error // gets nil at the join, or the refusal that waiting cannot mend
	untold      chan error // for OnError
	wasAnswered atomic.Bool
	problem     atomic.Pointer[Error]
	done        chan struct{}
	goodbye     error // is set before done is closed

	mutex  sync.Mutex        // guards changes of grants, and reads by other goroutines than that of the renewals
	grants map[string]*Grant // whose callbacks have not ended
}

// Join makes this program a worker of a group. It waits until the worker has joined or ctx ends, for example while
// an earlier process with the same id still has its lease. It fails at a refusal that waiting cannot mend, and
// if no node responds within Config.Timeout.
//
// The worker outlives ctx. Gained may be called before Join returns. Before Join fails, it takes back a join that
// may have happened.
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
		decided: make(chan error, 1), untold: make(chan error, mostUntoldErrors), done: make(chan struct{}),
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
	c.calls.life.Spawn(context.Background(), func(context.Context) { w.tellErrors() })
	c.calls.life.Spawn(context.Background(), func(context.Context) {
		w.goodbye = newRenewals(w).run()
		close(w.untold)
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

// ID returns the worker's id.
func (w *Worker) ID() string { return w.options.ID }

// Grants returns the grants that are held now, in the order of their partitions' names.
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

// Grant returns the grant of a partition if it is held now, or nil. A worker refuses keys of other partitions.
func (w *Worker) Grant(partition string) *Grant {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if grant := w.grants[partition]; grant != nil && grant.Held() {
		return grant
	}
	return nil
}

// Problem says why the last request has failed, and is nil after a success.
func (w *Worker) Problem() error { return loadError(&w.problem) }

// Done is closed when the worker has left.
func (w *Worker) Done() <-chan struct{} { return w.done }

// Leave stops all work, hands each partition over when its Lost has returned, and leaves the group.
// If ctx ends first, the leave goes on. A callback must not wait for the leave, because the leave waits for it.
//
// After another error than that of ctx, the partitions move when the lease is over.
func (w *Worker) Leave(ctx context.Context) error {
	w.beginLeave()
	select {
	case <-w.done:
		return w.goodbye
	case <-ctx.Done():
		return newError(ErrCanceled, Unknown, "%v; the leave continues", ctx.Err()).with(ctx.Err())
	}
}

// report never waits.
func (w *Worker) report(err error) {
	select {
	case w.untold <- err:
	default:
		w.logError(err)
	}
}

func (w *Worker) tellErrors() {
	for err := range w.untold {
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
