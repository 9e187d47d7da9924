package clusterkit

// This file gives up a session and its lock. A goroutine of the client keeps trying through an outage,
// because a new leader grants every session a full TTL, and nobody could acquire the lock during that TTL and
// the lock delay.

import (
	"context"
	"net/http"
	"net/url"
	"time"
)

// end stops the renewals, releases the lock on key unless key is empty, and then deletes the session. It
// waits for that only briefly. The attempts continue until the cluster has decided or the client is closed.
func (s *session) end(key string) {
	s.term.Cancel()
	done := make(chan struct{})
	started := s.client.calls.lifetime.Spawn(context.Background(), func(ctx context.Context) {
		defer close(done)
		// Up to three addresses share this timeout, so a frozen node costs little.
		timeout := 3 * s.client.cleanupTimeout
		if key != "" { // Deleting a session that still holds the lock would start the lock delay.
			s.retryUntilDefinite(ctx, "the lock on "+key+" was not released", func() error {
				return s.release(ctx, key, timeout)
			})
		}
		s.retryUntilDefinite(ctx, "the session "+s.id+" was not deleted", func() error {
			r := request{method: http.MethodDelete, target: s.path(), timeout: timeout, urgent: true}
			_, err := s.client.calls.send(ctx, r)
			return err
		})
	})
	if !started {
		return
	}
	timer := time.NewTimer(s.client.cleanupTimeout)
	defer timer.Stop()
	select {
	case <-done:
	case <-timer.C:
	}
}

// retryUntilDefinite repeats a step until its result is definite or ctx ends. It logs a refusal, except for
// one that says that there was nothing left to do.
func (s *session) retryUntilDefinite(ctx context.Context, what string, step func() error) {
	for ctx.Err() == nil {
		err := step()
		failure := details(err)
		if !isDefinite(err) {
			sleep(ctx, longer(firstPause, failure.retryAfter))
			continue
		}
		if err != nil && failure.status != http.StatusNotFound && failure.status != http.StatusConflict {
			problems := problemLogger{log: s.client.log, what: what}
			problems.note(err)
		}
		return
	}
}

// isDefinite reports whether a request has succeeded, or has failed in a way that no repetition changes.
func isDefinite(err error) bool {
	failure := details(err)
	interrupted := failure.Code == ErrCanceled || failure.Code == ErrClosed
	return err == nil || !failure.passing && !interrupted && failure.Outcome != Unknown
}

// release frees the session's lock on key without a lock delay, and never touches the lock of another
// session. The timeout applies to each request, and 0 is the client's.
func (s *session) release(ctx context.Context, key string, timeout time.Duration) error {
	send := func(method string, query url.Values) (*response, error) {
		return s.client.sendForKey(ctx, request{method: method, timeout: timeout, urgent: true}, key, query)
	}
	if s.kind != electionSession {
		_, err := send(http.MethodPut, url.Values{"release": {s.id}})
		return err
	}
	// A remembered fencing number would not do, because a cluster that was restored or bootstrapped again may
	// have given it to another leader.
	in, err := send(http.MethodGet, nil)
	if err != nil {
		details(err).Outcome = NotApplied // The caller has asked for a change.
	} else if in.header.Get(lockSessionHeader) == s.id {
		_, err = send(http.MethodDelete, FencedBy(Fence{Lock: key, LockIndex: in.number(lockIndexHeader)}).query)
	}
	_, err = wasThere(err)
	return err
}
