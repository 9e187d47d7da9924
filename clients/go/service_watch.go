package clusterkit

import (
	"context"
	"math"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"time"
)

// A node whose state is older than this is cut off, or its cluster has no quorum. Another node may be
// current.
const maxServiceLag = 2 * time.Second

// A ServiceWatch has the passing instances of a service, which a goroutine keeps up to date. After the first
// list, nodes send only its changes. The list never goes back to an older state, except that it follows a
// restore of the cluster. In an outage, the watch keeps the last list and retries; [ServiceWatch.Age] and
// [ServiceWatch.Problem] show that.
type ServiceWatch struct {
	client *Client
	name   string
	tags   []string

	cancel  context.CancelFunc
	done    chan struct{} // It is closed after problem has been set to the reason.
	problem atomic.Pointer[Error]
	// The watch has ended without Close, and the program has not read its list since.
	mustLogEnd atomic.Bool

	// Only the polling goroutine uses these two.
	position stamp
	cursor   string

	mutex       sync.Mutex    // It guards the rest.
	instances   instanceList  // Only the polling goroutine replaces it.
	changed     chan struct{} // It is closed when instances is replaced.
	isConfirmed bool
	confirmedAt time.Duration // This is a time of the client's clock.
}

// WatchService reads the passing instances of a service that have all of these tags, and follows them at any
// of the client's addresses until ctx ends or the watch is closed. An unknown service has an empty list.
// WatchService fails like [Client.Find] if it cannot read the first list.
//
// Do not pass a context that only limits the program's start. If the program reads the list after ctx has
// ended or the client was closed, the watch says so once in Config.ErrorLog.
func (c *Client) WatchService(ctx context.Context, name string, tags ...string) (*ServiceWatch, error) {
	if name == "" {
		return nil, newError(ErrInvalid, NoChange, "a service needs a name")
	}
	w := &ServiceWatch{client: c, name: name, tags: append([]string{}, tags...)}
	w.done, w.changed = make(chan struct{}), make(chan struct{})
	var update serviceUpdate
	sentAt := c.clock()
	in, err := c.calls.send(ctx, w.request(0, &update))
	if err != nil {
		return nil, err
	}
	w.position = in.stamp()
	w.problem.Store(w.take(in, update, sentAt))

	ctx, w.cancel = context.WithCancel(ctx)
	started := c.calls.lifetime.Spawn(ctx, func(running context.Context) {
		defer close(w.done)
		defer w.cancel()
		w.follow(running)
		w.problem.Store(c.calls.interrupted(ctx, &failures{request: request{method: http.MethodGet}}))
		w.mustLogEnd.Store(true)
	})
	if !started {
		w.cancel()
		return nil, closedError(NoChange)
	}
	return w, nil
}

// Instances returns a deep copy of the list, ordered by node and then by ID. It sends no request, and returns
// the last list after the watch has ended.
func (w *ServiceWatch) Instances() []Instance {
	return w.List().instances.match(nil).copyList()
}

// Wait returns the list as soon as it differs from known, which is usually the previous result of Wait or
// Instances. The order of known does not matter. Wait keeps waiting through outages. It fails with
// [ErrCanceled] when ctx or the watch ends, and with [ErrClosed] when the client is closed.
//
// The result is a new slice that shares nothing with the watch, so the program may sort or filter it. But an
// instance that equals one in known shares its Tags and Meta with that one, so a change to their elements
// shows in both lists, and races with a goroutine that reads the other. Copy them before you change them, or
// use [ServiceWatch.Instances], whose result shares nothing and costs several times as much.
func (w *ServiceWatch) Wait(ctx context.Context, known []Instance) ([]Instance, error) {
	instances, changed := w.current()
	match := instances.match(known)
	for match.isSame() {
		if err := w.await(ctx, changed); err != nil {
			return nil, err
		}
		instances, changed = w.current()
		match = match.follow(instances)
	}
	return match.copyList(), nil
}

// List returns the list without copying it, so a program can call it for each of its own requests. It sends
// no request, and returns the last list after the watch has ended.
func (w *ServiceWatch) List() ServiceList {
	if w.mustLogEnd.Load() && w.mustLogEnd.Swap(false) {
		const format = "clusterkit: the watch of %s has ended, so its list is no longer updated: %s"
		w.client.log.Printf(format, w.name, w.problem.Load().Message)
	}
	instances, _ := w.current()
	return ServiceList{instances}
}

// WaitList is like [ServiceWatch.Wait], but does not copy the list. Prefer it for a service with many
// instances.
func (w *ServiceWatch) WaitList(ctx context.Context, known ServiceList) (ServiceList, error) {
	for {
		instances, changed := w.current()
		if !instances.equals(known.instances) {
			return ServiceList{instances}, nil
		}
		if err := w.await(ctx, changed); err != nil {
			return ServiceList{}, err
		}
	}
}

func (w *ServiceWatch) await(ctx context.Context, changed <-chan struct{}) error {
	select {
	case <-changed:
		return nil
	case <-w.done:
		return w.Problem()
	case <-ctx.Done():
		return newError(ErrCanceled, NoChange, "%v", ctx.Err()).with(ctx.Err())
	}
}

// Age returns the time since a quorum last confirmed the list. In a healthy cluster it reaches a little over
// 5 s, because that is how long one poll waits for a change. If no quorum has confirmed the list yet, Age
// returns the largest Duration.
func (w *ServiceWatch) Age() time.Duration {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if !w.isConfirmed {
		return math.MaxInt64
	}
	return w.client.clock() - w.confirmedAt
}

// Problem returns why the last request has not brought a current list, or nil if it has. The watch retries
// every error, and writes a permanent one, such as [ErrForbidden], to Config.ErrorLog. After the watch has
// ended, Problem returns [ErrCanceled] or [ErrClosed].
func (w *ServiceWatch) Problem() error { return loadError(&w.problem) }

// Close ends the watch and waits for its goroutine. Ending its context also frees it.
func (w *ServiceWatch) Close() {
	w.cancel()
	<-w.done
	w.mustLogEnd.Store(false)
}

func (w *ServiceWatch) current() (instanceList, <-chan struct{}) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	return w.instances, w.changed
}

func (w *ServiceWatch) request(wait time.Duration, update *serviceUpdate) request {
	query := url.Values{"changes": {"true"}, "passing": {"true"}, "tag": w.tags}
	if w.cursor != "" {
		query.Set("since", w.cursor)
		query.Set("wait", durationText(wait))
	}
	r := request{method: http.MethodGet, target: withQuery("/v1/services/"+segment(w.name), query), into: update}
	r.mayBeEmpty = w.cursor != ""
	r.acceptsGzip = wait == 0 // The first response has the whole list, and one after a failure may have it.
	return r
}

func (w *ServiceWatch) follow(ctx context.Context) {
	problems := problemLogger{log: w.client.log, what: "the list of " + w.name + " is not up to date"}
	for turn := w.client.calls.rotation(); ; {
		wait := mapWait
		if w.Problem() != nil { // A poll that waits would hide the end of the outage.
			wait = 0
		}
		var update serviceUpdate
		cursor, sentAt := w.cursor, w.client.clock()
		in, failure := w.client.calls.ask(ctx, turn.choose(), w.request(wait, &update), wait+mapGrace)
		if ctx.Err() != nil {
			return
		}
		now := w.client.clock()
		if failure == nil { // A later response has been delayed, for example because this program was paused.
			failure = w.take(in, update, shorter(now, sentAt+wait))
		}
		w.problem.Store(failure)
		switch {
		case failure != nil && !failure.passing:
			problems.note(failure)
			turn.failed(ctx, pauseAfterFail)
		case failure != nil:
			turn.failed(ctx, failure.retryAfter)
		case wait == 0: // The backoff continues until a node also serves a poll that waits.
		case w.cursor == cursor && now-sentAt < minPollDuration: // The node does not wait, because it is stopping.
			turn.failed(ctx, 0)
		default:
			problems.note(nil)
			turn.failures = 0
		}
	}
}

// take applies a response that the node has made at the time madeAt. It fails if another node should be
// asked.
func (w *ServiceWatch) take(in *response, update serviceUpdate, madeAt time.Duration) *Error {
	if !in.stamp().mayReplace(w.position) {
		return nodeIsBehind(NoChange)
	}
	// The update is empty if nothing has changed.
	w.position, w.cursor = in.stamp(), or(update.Cursor, w.cursor)
	instances, differs := w.instances.after(update)
	age, isKnown := in.age()

	w.mutex.Lock()
	defer w.mutex.Unlock()
	if differs {
		close(w.changed)
		w.instances, w.changed = instances, make(chan struct{})
	}
	if isKnown && (!w.isConfirmed || madeAt-age > w.confirmedAt) {
		w.isConfirmed, w.confirmedAt = true, madeAt-age
	}
	if !isKnown || age > maxServiceLag {
		stale := newError(ErrNoLeader, NoChange, "no quorum has confirmed the node's list of %s recently", w.name)
		stale.passing = true
		return stale
	}
	return nil
}
