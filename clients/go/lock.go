package clusterkit

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"time"
)

const (
	defaultLockTTL    = 15 * time.Second
	lockIndexHeader   = "X-ClusterKit-Lock-Index"
	lockSessionHeader = "X-ClusterKit-Lock-Session"
	// A waiter repeats its request after this long, in case its node hangs.
	maxLockWait = 5 * time.Second
)

// LockOptions are the settings of a [Lock] or an [Election]. The zero value is valid.
type LockOptions struct {
	// TTL is the time after which the lock expires without renewal. Others can acquire it one TTL later. It is
	// from 1 s to 48 h, and the default is 15 s. Below 2 s, a change of the cluster's leader can cost the lock.
	TTL time.Duration
	// Name identifies the holder to operators, and in the errors of other programs.
	Name string
}

// A Lock is held by at most one program at a time. A goroutine renews it until [Lock.Unlock].
//
// A program that is paused can lose the lock in the middle of a step. Therefore write with [FencedBy], or
// send [Lock.Index] to the protected resource, and make that refuse a lower number than it has seen.
type Lock struct {
	key     string
	index   uint64
	session *session

	unlock    sync.Once
	unlockErr error
}

// Lock waits until it has acquired the lock on a key, and returns it. The lock outlives ctx. Lock keeps
// waiting while the cluster has no quorum or no node responds. Waiters get the lock in the order in which
// they have asked. A change of the cluster's leader may reorder them, and a waiter that is cut off loses its
// place.
//
// When ctx ends, the error matches that of ctx, and also [ErrLocked] if the lock was not free, or else
// [ErrCanceled]. A permanent error, such as [ErrForbidden], ends the wait at once, and [Client.Close] ends it
// with [ErrClosed].
func (c *Client) Lock(ctx context.Context, key string, options LockOptions) (*Lock, error) {
	taker := lockTaker{client: c, key: key, options: options, waits: true}
	return c.takeLock(ctx, taker.await)
}

// TryLock is like [Client.Lock], but does not wait for the lock, and takes a free lock even if others are
// waiting. It fails with [ErrLocked] if the lock is not free, and like any request if the cluster is
// unavailable.
func (c *Client) TryLock(ctx context.Context, key string, options LockOptions) (*Lock, error) {
	taker := lockTaker{client: c, key: key, options: options}
	return c.takeLock(ctx, taker.once)
}

// takeLock runs an acquisition. Close cancels it, and waits for its cleanup before it ends all calls.
func (c *Client) takeLock(caller context.Context, take func(context.Context) (*Lock, error)) (*Lock, error) {
	c.lockWork.Begin()
	defer c.lockWork.Done()
	ctx, leave, ok := c.acquisitions.Enter(caller)
	if !ok {
		return nil, closedError(NotApplied)
	}
	defer leave()
	lock, err := take(ctx)
	if errors.Is(err, context.Canceled) && caller.Err() == nil && c.acquisitions.HasEnded() {
		return nil, closedError(details(err).Outcome)
	}
	return lock, err
}

// Index returns the fencing number. Every later holder of the lock has a higher one.
func (l *Lock) Index() uint64 { return l.index }

// Fence returns the fence for [FencedBy] and [Held]. The cluster refuses it once the lock is released or has
// expired.
func (l *Lock) Fence() Fence { return Fence{Lock: l.key, LockIndex: l.index} }

// Context returns a context that is canceled at Unlock, and when the lock is lost. If renewals fail, that
// happens while a third of the TTL is left. Its Done and Err methods read a clock that includes suspended
// time, so they are correct immediately after a pause of the program or the machine.
func (l *Lock) Context() context.Context { return l.session.term }

// Err returns nil while the lock is held. Afterwards it returns [ErrLockLost] with the reason.
func (l *Lock) Err() error { return l.session.err() }

// Unlock releases the lock, so that others can acquire it at once. It tries for a second even if ctx has
// ended, so it can be deferred.
//
// Also call Unlock for a lost lock. It then only deletes the session, and returns [ErrLockLost]. Others still
// wait for the lock delay of one TTL, so the work may still be stopping.
//
// If the cluster is unavailable, Unlock fails, and the client keeps trying in the background until it is
// closed. Further calls return the result of the first.
func (l *Lock) Unlock(ctx context.Context) error {
	l.unlock.Do(func() {
		l.session.client.lockWork.Begin()
		defer l.session.client.lockWork.Done()
		l.unlockErr = l.Err()
		l.session.giveUp()
		pending := l.session.releaseStep(l.key)
		if l.unlockErr == nil {
			if l.unlockErr = l.release(ctx); isDefinite(l.unlockErr) {
				pending = nil
			}
		} else if l.session.kind == lockSession { // The lock delay protects work that is still stopping.
			pending = nil
		}
		l.session.end(pending)
	})
	return l.unlockErr
}

func (l *Lock) release(ctx context.Context) error {
	if ctx.Err() != nil {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(context.Background(), l.session.client.cleanupTimeout)
		defer cancel()
	}
	err := l.session.release(ctx, l.key, l.index, 0)
	if failure := details(err); failure.status == http.StatusConflict && failure.Outcome == NotApplied {
		return newError(ErrLockLost, NotApplied, "%s", failure.Message)
	}
	return err
}

// A lockTaker is what the attempts at one lock share.
type lockTaker struct {
	client  *Client
	key     string
	options LockOptions
	kind    sessionKind
	value   []byte // An empty value keeps what the key has.
	waits   bool   // Its requests wait in the lock's queue, where the session has the place.

	session    *session
	mayHold    bool // An attempt may have acquired the lock.
	mayBeGiven bool // A waiting request has ended without a result, so the leader may still grant the lock.
}

func isNotFree(failure *Error) bool {
	return failure.Code == ErrLocked || failure.Code == ErrLockDelayed
}

// once does not wait for the lock.
func (t *lockTaker) once(ctx context.Context) (*Lock, error) {
	defer t.endSession()
	lock, err := t.try(ctx)
	if errors.Is(err, ErrLockLost) { // a frozen node has used up the time of the session
		lock, err = t.try(ctx)
	}
	if errors.Is(err, ErrLockDelayed) {
		return nil, newError(ErrLocked, NotApplied, "%s", details(err).Message).with(err)
	}
	return lock, err
}

// await tries until it has the lock, ctx ends, or the cluster refuses for a reason that waiting cannot fix.
func (t *lockTaker) await(ctx context.Context) (*Lock, error) {
	var refusal *Error // the last one that says who is in the way
	for {
		began := time.Now()
		lock, err := t.try(ctx)
		failure := details(err)
		switch {
		case err == nil:
			return lock, nil
		case isNotFree(failure):
			refusal = failure
			sleep(ctx, maxUrgentPause-time.Since(began)) // A node can refuse before the wait is over.
		case failure.passing || failure.Code == "idempotency_expired":
			refusal = nil
			sleep(ctx, longer(firstPause, failure.retryAfter))
		case failure.Code != ErrCanceled:
			t.endSession()
			return nil, err
		}
		if ctx.Err() == nil {
			continue
		}
		if refusal = or(t.endSession(), refusal); refusal != nil {
			return nil, newError(ErrLocked, NotApplied, "%s", refusal.Message).with(ctx.Err())
		}
		return nil, newError(ErrCanceled, NotApplied, "%s", failure.Message).with(ctx.Err())
	}
}

func (t *lockTaker) try(ctx context.Context) (*Lock, error) {
	if t.key == "" {
		return nil, newError(ErrInvalid, NotApplied, "a lock needs a key")
	}
	if t.session != nil && t.session.err() != nil {
		t.endSession()
	}
	if t.session == nil {
		var err error
		if t.session, err = t.client.newSession(ctx, t.options, t.kind); err != nil {
			return nil, err
		}
	}
	if t.session.err() != nil { // Its creation took too long. Observers would see a leader that never leads.
		return nil, t.sessionLost()
	}
	in, err := t.acquire(ctx)
	if failure := details(err); failure.Code == "no_session" {
		t.session.stop(err)
		return nil, t.sessionLost()
	} else if err != nil {
		if failure.Outcome == Unknown {
			t.mayHold, t.mayBeGiven = true, t.waits
		}
		return nil, err
	}
	t.mayHold, t.mayBeGiven = true, false
	if t.session.err() != nil {
		return nil, t.sessionLost()
	}
	if ctx.Err() != nil {
		return nil, newError(ErrCanceled, Unknown, "%v", ctx.Err()).with(ctx.Err())
	}
	lock := &Lock{key: t.key, index: in.number(lockIndexHeader), session: t.session}
	t.session.lock.Store(lock.index)
	t.session.protect("the lock on " + t.key)
	t.session = nil
	return lock, nil
}

func (t *lockTaker) acquire(ctx context.Context) (*response, error) {
	r, query := request{method: http.MethodPut, body: t.value, urgent: true}, url.Values{"acquire": {t.session.id}}
	if t.waits {
		r.wait = shorter(t.session.ttl, maxLockWait)
		if deadline, has := ctx.Deadline(); has {
			r.wait = shorter(r.wait, longer(time.Until(deadline), time.Millisecond))
		}
		query.Set("wait", durationText(r.wait))
	} else {
		// Without the grace, the release could overtake an abandoned acquisition. Deleting the session would
		// then start the lock delay.
		r.grace = t.client.acquireGrace
	}
	return t.client.sendForKey(ctx, r, t.key, query)
}

// sessionLost returns a failure that the next attempt overcomes with a new session.
func (t *lockTaker) sessionLost() *Error {
	failure := details(t.session.err())
	failure.passing = true
	return failure
}

// endSession frees what no Lock has taken over. It returns a refusal if it has learned that the lock is not
// free.
func (t *lockTaker) endSession() *Error {
	if t.session == nil {
		return nil
	}
	var release releaseStep
	var refusal atomic.Pointer[Error] // The step may outlast this call.
	if t.mayBeGiven {
		release = t.session.withdrawalStep(t.key, t.value, refusal.Store)
	} else if t.mayHold {
		release = t.session.releaseStep(t.key)
	}
	t.session.end(release)
	t.session, t.mayHold, t.mayBeGiven = nil, false, false
	return refusal.Load()
}
