package clusterkit

import (
	"context"
	"errors"
	"net/http"
	"sync/atomic"
	"time"

	"clusterkit/internal/lease"
)

// A session holds one lock, or ephemeral keys.
// It is renewed after a third of its time, and given up after two thirds.
type session struct {
	client *Client
	id     string
	ttl    time.Duration
	term   *lease.Context

	renewed lease.Time    // when the last successful renewal was sent
	lock    atomic.Uint64 // the fencing number, once it holds the lock
	reason  atomic.Pointer[error]
}

func (c *Client) newSession(ctx context.Context, options LockOptions, deletesKeys bool) (*session, error) {
	s := &session{client: c, ttl: or(options.TTL, defaultLockTTL)}
	var told struct{ ID string }
	ttl := durationText(s.ttl)
	body := map[string]string{"name": options.Name, "ttl": ttl, "lock_delay": ttl}
	if deletesKeys {
		body["lock_delay"], body["behavior"] = "0s", "delete"
	}
	s.renewed.Store(c.clock())
	_, err := c.calls.send(ctx, request{method: http.MethodPost, target: "/v1/sessions", json: body, into: &told})
	if err != nil {
		return nil, err
	}
	s.id = told.ID
	s.term = lease.NewContext(c.clock, s.endsAt)
	// Two goroutines, because a renewal that is under way sleeps through a suspend.
	if !c.calls.life.spawn(context.Background(), s.watch) || !c.calls.life.spawn(s.term, s.keep) {
		return nil, closedError(NotApplied)
	}
	return s, nil
}

func (s *session) endsAt() time.Duration { return s.renewed.Load() + s.ttl*2/3 }

func (s *session) watch(ctx context.Context) {
	for s.term.Err() == nil {
		timer := time.NewTimer(shorter(s.endsAt()-s.client.clock(), lease.LongestSleep))
		select {
		case <-timer.C:
		case <-s.term.Done():
		case <-ctx.Done():
			s.stop(closedError(NoChange))
		}
		timer.Stop()
	}
}

func (s *session) keep(ctx context.Context) {
	for ctx.Err() == nil {
		now := s.client.clock()
		if left := s.renewed.Load() + s.ttl/3 - now; left > 0 {
			sleep(ctx, shorter(left, lease.LongestSleep))
		} else if err := s.renew(ctx, longer(s.endsAt()-now, time.Millisecond)); err == nil {
			s.renewed.Store(now)
		} else if failure := details(err); failure.passing { // until the term ends
			s.reason.Store(&err)
			sleep(ctx, longer(firstPause, failure.retryAfter))
		} else if failure.Code != ErrCanceled {
			s.stop(err)
		}
	}
}

func (s *session) renew(ctx context.Context, timeout time.Duration) error {
	var told struct{ Locks []struct{ Index uint64 } }
	lock := s.lock.Load()
	r := request{method: http.MethodPost, target: s.path() + "/renew", into: &told, timeout: timeout}
	if _, err := s.client.calls.send(ctx, r); err != nil {
		return err
	}
	if lock != 0 && (len(told.Locks) == 0 || told.Locks[0].Index != lock) {
		return errors.New("somebody has deleted its key, or has released it")
	}
	s.reason.Store(nil)
	return nil
}

func (s *session) path() string { return "/v1/sessions/" + segment(s.id) }

// stop ends the term and the renewals.
func (s *session) stop(reason error) {
	if s.term.Err() == nil {
		s.reason.Store(&reason)
	}
	s.term.Cancel()
}

func (s *session) err() error {
	if s.term.Err() == nil {
		return nil
	}
	if reason := s.reason.Load(); reason != nil {
		return newError(ErrLockLost, NotApplied, "the lock is not held any more: %s", details(*reason).Message)
	}
	return newError(ErrLockLost, NotApplied, "the lock was not renewed in time")
}

// end deletes the session. If it may hold the lock on a key, a release first spares others the lock's delay.
// Errors do not count: the session also ends when its time is over.
func (s *session) end(key string) {
	s.term.Cancel()
	ctx, cancel := context.WithTimeout(context.Background(), s.client.goodbyeTimeout)
	defer cancel()
	if key != "" {
		_, _ = s.put(ctx, key, "release")
	}
	_, _ = s.client.calls.send(ctx, request{method: http.MethodDelete, target: s.path()})
}
