package clusterkit

import (
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"clusterkit/internal/known"
)

const (
	maxPollWait     = 10 * time.Second
	pollGrace       = 3 * time.Second // for the response to a poll that is over
	minPollDuration = 100 * time.Millisecond
)

// A Stream delivers events, changes of keys or leaders in order. When a node fails, the stream continues at
// another node, and loses or repeats no event or change. It requests more items only when the previous ones
// have been received.
type Stream[Item any] struct {
	// C delivers the items. It is closed when the stream's context ends, at Close, or after a permanent
	// error.
	C <-chan Item

	cancel  context.CancelFunc
	done    chan struct{}
	err     atomic.Pointer[Error]
	problem atomic.Pointer[Error]
}

// Err returns why C was closed, or nil while the stream runs. It is [ErrCanceled] after Close or the end of
// the context, and [ErrClosed] after [Client.Close].
func (s *Stream[Item]) Err() error { return loadError(&s.err) }

// Problem returns why the last request has failed, or nil if it has succeeded. The stream keeps retrying
// until C is closed.
func (s *Stream[Item]) Problem() error { return loadError(&s.problem) }

// Close ends the stream and waits for its goroutine. Ending its context also frees it.
func (s *Stream[Item]) Close() {
	s.cancel()
	<-s.done
}

func loadError(from *atomic.Pointer[Error]) error {
	if failure := from.Load(); failure != nil {
		return failure
	}
	return nil
}

// A source makes the requests of a stream, and remembers its place.
type source[Item any] interface {
	// poll waits at one node for maxPollWait at most. It reports whether the source has advanced, which is
	// possible without items.
	poll(ctx context.Context, c *calls, place int) (items []Item, advanced bool, failure *Error)
}

// newStream delivers first, and then what the source finds.
func newStream[Item any](caller context.Context, c *calls, first []Item, from source[Item]) (*Stream[Item], error) {
	out := make(chan Item)
	caller, cancel := context.WithCancel(caller)
	s := &Stream[Item]{C: out, cancel: cancel, done: make(chan struct{})}
	started := c.lifetime.Spawn(caller, func(ctx context.Context) {
		defer close(s.done)
		defer close(out)
		defer cancel()
		failure := s.run(ctx, c, out, first, from)
		if failure == nil {
			failure = c.interrupted(caller, &failures{request: request{method: http.MethodGet}})
		}
		s.err.Store(failure)
	})
	if !started {
		cancel()
		return nil, closedError(NoChange)
	}
	return s, nil
}

// run returns nil when ctx has ended.
func (s *Stream[Item]) run(ctx context.Context, c *calls, out chan<- Item, items []Item, from source[Item]) *Error {
	turn := c.rotation()
	for {
		for _, item := range items {
			select {
			case out <- item:
			case <-ctx.Done():
				return nil
			}
		}
		var advanced bool
		var failure *Error
		began := time.Now()
		items, advanced, failure = from.poll(ctx, c, turn.choose())
		if ctx.Err() != nil {
			return nil
		}
		s.problem.Store(failure)
		switch {
		case failure != nil && !failure.passing:
			return failure
		case failure != nil:
			turn.failed(ctx, failure.retryAfter)
		case !advanced && time.Since(began) < minPollDuration: // The node does not wait, because it is stopping.
			turn.failed(ctx, 0)
		default:
			turn.failures = 0
		}
	}
}

// A rotation chooses the node for the long polls of one goroutine.
type rotation struct {
	endpoints       *known.Endpoints
	place, failures int
	urgent          bool
}

func (c *calls) rotation() *rotation { return &rotation{endpoints: c.endpoints, place: c.choose()} }

// choose leaves a node at which another call has failed.
func (r *rotation) choose() int {
	r.place = r.endpoints.Choose(r.place)
	return r.place
}

// failed moves on to the next node, and pauses after each round.
func (r *rotation) failed(ctx context.Context, minPause time.Duration) {
	r.place, r.failures = r.endpoints.Failed(r.place, time.Now()), r.failures+1
	sleep(ctx, longer(backoff(r.urgent, r.failures, r.endpoints.Count(), chance()), minPause))
}
