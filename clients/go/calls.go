package clusterkit

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"net/http"
	"sync/atomic"
	"time"
)

// calls sends requests to the cluster: to whichever address responds, until the time is over.
type calls struct {
	bases       []string // see baseURL
	timeout     time.Duration
	connections *connections
	life        *lifetime

	preferred atomic.Int64 // the place of the address that responded last
	seen      atomic.Pointer[sighting]
}

// A sighting says how far a node had applied the log at some time.
type sighting struct {
	index uint64
	at    time.Time
}

// first returns calls that go only to the first address.
func (c *calls) first() *calls {
	return &calls{bases: c.bases[:1], timeout: c.timeout, connections: c.connections, life: c.life}
}

// apart returns calls to the same nodes that have a lifetime of their own.
func (c *calls) apart() *calls {
	other := &calls{bases: c.bases, timeout: c.timeout, connections: c.connections, life: new(lifetime)}
	other.preferred.Store(c.preferred.Load())
	return other
}

func (c *calls) get(ctx context.Context, target string, into any) (*response, error) {
	return c.send(ctx, request{method: http.MethodGet, target: target, into: into})
}

// send repeats a request until it is decided. A change is applied once, however often it has to be sent.
func (c *calls) send(caller context.Context, r request) (*response, error) {
	failed := failures{request: r}
	ctx, leave, ok := c.life.enter(caller)
	if !ok {
		return nil, closedError(failed.outcome())
	}
	defer leave()

	if r.method != http.MethodGet {
		r.header = map[string]string{"Idempotency-Key": randomHex(16)}
	}
	known := c.knownIndex()
	timeout := or(r.timeout, c.timeout)
	deadline := time.Now().Add(timeout)
	share := timeout / time.Duration(len(c.bases)) // a frozen node leaves time for the others
	if sooner, has := ctx.Deadline(); has {
		share = shorter(share, longer(time.Until(sooner)/time.Duration(len(c.bases)), time.Second))
	}

	for attempt, first := 0, int(c.preferred.Load()); ; attempt++ {
		pause := longer(pauseBefore(attempt, len(c.bases), chance()), failed.leastPause())
		if ctx.Err() == nil && time.Until(deadline) <= pause {
			return nil, failed.timeIsOver()
		}
		if !sleep(ctx, pause) {
			return nil, c.interrupted(caller, &failed)
		}
		if failed.outcome() == Unknown {
			r.header[indexHeader] = known
		}
		place := (first + attempt) % len(c.bases)
		in, failure := c.ask(ctx, place, r, shorter(share, time.Until(deadline)))
		if failure == nil {
			c.preferred.Store(int64(place))
			return in, nil
		}
		if !failure.passing {
			return nil, failed.endedBy(failure)
		}
		failed.add(failure)
		if !errors.Is(ctx.Err(), context.Canceled) { // that says nothing about the node
			c.moveOnFrom(place)
		}
	}
}

// moveOnFrom prefers the next address, unless another goroutine has moved on already.
func (c *calls) moveOnFrom(place int) {
	c.preferred.CompareAndSwap(int64(place), int64((place+1)%len(c.bases)))
}

// knownIndex goes with the repetitions of a change, so that a cluster that has forgotten the idempotency key
// refuses them. An old index would have a busy cluster refuse what it has never seen; then it is empty.
func (c *calls) knownIndex() string {
	if seen := c.seen.Load(); seen != nil && time.Since(seen.at) < c.timeout {
		return decimal(seen.index)
	}
	return ""
}

// interrupted says why a context from c.life has ended.
func (c *calls) interrupted(caller context.Context, failed *failures) *Error {
	if c.life.hasEnded() {
		return closedError(failed.outcome())
	}
	return failed.canceled(caller.Err())
}

// ask sends a request once, to one address.
func (c *calls) ask(ctx context.Context, place int, r request, limit time.Duration) (*response, *Error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	in, reached, err := c.connections.exchange(ctx, c.bases[place], r)
	if err != nil {
		if ctx.Err() != nil {
			err = errNoResponse // errors.Is must not take this limit for the end of the caller's context
		}
		silence := newError(ErrUnreachable, r.outcome(reached), "%s: %v", c.bases[place], err).with(err)
		silence.passing = true
		return nil, silence
	}
	switch {
	case in.status >= 400:
		return nil, refusalIn(in, r)
	case in.header.Get(indexHeader) == "":
		return nil, notFromANode(in, r)
	case in.index() < r.atLeast:
		behind := newError("not_ready", r.outcome(false), "the node is behind the others")
		behind.passing = true
		return nil, behind
	case r.into != nil && in.status != http.StatusNotModified && json.Unmarshal(in.body, r.into) != nil:
		return nil, notFromANode(in, r)
	}
	c.seen.Store(&sighting{in.index(), time.Now()})
	return in, nil
}

var errNoResponse = errors.New("no response in time")

// randomBytes does not use math/rand, which gives all programs the same numbers before Go 1.20.
func randomBytes(count int) []byte {
	bytes := make([]byte, count)
	if _, err := rand.Read(bytes); err != nil {
		panic("clusterkit: the system has no random numbers: " + err.Error())
	}
	return bytes
}

func randomHex(bytes int) string { return hex.EncodeToString(randomBytes(bytes)) }

// chance is a number from 0 to 1.
func chance() float64 { return float64(randomBytes(1)[0]) / 255 }
