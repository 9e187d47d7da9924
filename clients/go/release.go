package clusterkit

// This file gives up a session and its lock. A goroutine of the client keeps trying through an outage,
// because a new leader grants every session a full TTL, and nobody could acquire the lock during that TTL and
// the lock delay.

import (
	"context"
	"net/http"
	"net/url"
	"time"

	"clusterkit/internal/known"
)

// A releaseStep makes sure that a session does not hold a lock. It returns when that is decided, or ctx has
// ended.
type releaseStep func(ctx context.Context)

// cleanupRequestTimeout is shared by up to three addresses, so a frozen node costs little.
func (s *session) cleanupRequestTimeout() time.Duration { return 3 * s.client.cleanupTimeout }

func (s *session) releaseStep(key string) releaseStep {
	return func(ctx context.Context) {
		s.retryUntilDefinite(ctx, "the lock on "+key+" was not released", func() error {
			return s.release(ctx, key, 0, s.cleanupRequestTimeout())
		})
	}
}

// withdrawalStep is the releaseStep after an abandoned wait. A request that does not wait replaces the
// abandoned one, so no grant can follow its response. If the lock is not free, onRefusal gets that response.
func (s *session) withdrawalStep(key string, value []byte, onRefusal func(*Error)) releaseStep {
	return func(ctx context.Context) {
		var err error
		s.retryUntilDefinite(ctx, "the wait for the lock on "+key+" was not ended", func() error {
			r := request{method: http.MethodPut, body: value, timeout: s.cleanupRequestTimeout(), urgent: true}
			_, err = s.client.sendForKey(ctx, r, key, url.Values{"acquire": {s.id}, "wait": {"0s"}})
			return err
		})
		if failure := details(err); isNotFree(failure) {
			onRefusal(failure)
		} else if failure.Code != ErrNoSession {
			s.releaseStep(key)(ctx)
		}
	}
}

// end stops the renewals, runs release unless that is nil, and then deletes the session. It waits for that
// only briefly. The attempts continue until the cluster has decided or the client is closed.
func (s *session) end(release releaseStep) {
	s.giveUp()
	done := make(chan struct{})
	s.client.lockWork.Begin()
	started := s.client.calls.lifetime.Spawn(context.Background(), func(ctx context.Context) {
		defer s.client.lockWork.Done()
		defer close(done)
		if release != nil { // Deleting a session that still holds the lock would start the lock delay.
			release(ctx)
		}
		s.retryUntilDefinite(ctx, "the session "+s.id+" was not deleted", func() error {
			r := request{method: http.MethodDelete, target: s.path(), timeout: s.cleanupRequestTimeout(), urgent: true}
			_, err := s.client.calls.send(ctx, r)
			return err
		})
	})
	if !started {
		s.client.lockWork.Done()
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
// session. The index is the fencing number of a term that has lasted until now, or else 0. The timeout
// applies to each request, and 0 is the client's.
func (s *session) release(ctx context.Context, key string, index uint64, timeout time.Duration) error {
	send := func(method string, query url.Values) (*response, error) {
		return s.client.sendForKey(ctx, request{method: method, timeout: timeout, urgent: true}, key, query)
	}
	if s.kind != electionSession {
		_, err := send(http.MethodPut, url.Values{"release": {s.id}})
		return err
	}
	// A cluster that was bootstrapped again may have given the number to another leader, but it refuses a
	// request that names the former cluster. After a restore, fencing numbers jump.
	if id, _ := s.client.calls.identity.Get(); index == 0 || id == "" || id == known.Any {
		in, err := send(http.MethodGet, nil)
		if err != nil {
			details(err).Outcome = NotApplied // The caller has asked for a change.
			_, err = wasThere(err)
			return err
		} else if in.header.Get(lockSessionHeader) != s.id {
			return nil
		}
		index = in.number(lockIndexHeader)
	}
	_, err := send(http.MethodDelete, FencedBy(Fence{Lock: key, LockIndex: index}).query)
	_, err = wasThere(err)
	return err
}
