package clusterkit

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"clusterkit/internal/lease"
)

// A sessionKind decides what happens to the keys of a session that ends.
type sessionKind int

const (
	lockSession      sessionKind = iota // The key stays, and the lock delay applies.
	electionSession                     // The key is deleted, and the lock delay applies.
	ephemeralSession                    // The keys are deleted, and others can acquire them at once.
)

// A session holds one lock, or ephemeral keys.
// It is renewed after a third of its time, and given up after two thirds.
type session struct {
	client *Client
	kind   sessionKind
	id     string
	ttl    time.Duration
	term   *lease.Context

	renewed lease.Time    // when the last successful renewal was sent
	lock    atomic.Uint64 // the fencing number, once it holds the lock
	reason  atomic.Pointer[error]

	protects atomic.Pointer[string] // It names what the program relies on, until the program gives that up.
}

func (c *Client) newSession(ctx context.Context, options LockOptions, kind sessionKind) (*session, error) {
	s := &session{client: c, kind: kind, ttl: or(options.TTL, defaultLockTTL)}
	// A node would see a rounded value, and would take a TTL just below 0 for one that never expires.
	if s.ttl <= time.Second-time.Millisecond || s.ttl > 48*time.Hour {
		code := Code("invalid_argument") // Nodes respond with these two codes.
		if s.ttl < 0 {
			code = ErrInvalid
		}
		return nil, newError(code, NotApplied, "the TTL is %v: expected 1s to 48h, or 0 for the default", s.ttl)
	}
	var created struct{ ID string }
	ttl := durationText(s.ttl)
	body := map[string]string{"name": options.Name, "ttl": ttl, "lock_delay": ttl}
	if kind != lockSession {
		body["behavior"] = "delete"
	}
	if kind == ephemeralSession {
		body["lock_delay"] = "0s"
	}
	s.renewed.Store(c.clock())
	r := request{method: http.MethodPost, target: "/v1/sessions", json: body, into: &created}
	r.urgent = kind != ephemeralSession
	if _, err := c.calls.send(ctx, r); err != nil {
		return nil, err
	}
	s.id = created.ID
	s.term = lease.NewContext(c.clock, s.endsAt)
	// Two goroutines, because a renewal that is under way sleeps through a suspend.
	if !c.calls.lifetime.Spawn(context.Background(), s.watch) || !c.calls.lifetime.Spawn(s.term, s.keep) {
		return nil, closedError(NotApplied)
	}
	return s, nil
}

func (s *session) endsAt() time.Duration { return s.renewed.Load() + s.ttl*2/3 }

// watch ends the term for the goroutines that wait for its end, and logs a loss.
func (s *session) watch(ctx context.Context) {
	for s.term.Err() == nil {
		timer := s.client.timers.At(s.endsAt())
		select {
		case <-timer.C:
		case <-s.term.Done():
		case <-ctx.Done():
			s.stop(closedError(NoChange))
		}
		timer.Stop()
	}
	if what := s.protects.Load(); what != nil && !s.client.calls.lifetime.HasEnded() {
		cause := "it was not renewed in time"
		if reason := s.reason.Load(); reason != nil {
			cause = details(*reason).Message
		}
		s.client.log.Printf("clusterkit: %s is lost: %s", *what, cause)
	}
}

func (s *session) protect(what string) { s.protects.Store(&what) }

// giveUp ends the term at the program's wish. Only an earlier loss is still logged.
func (s *session) giveUp() {
	if s.term.Err() == nil {
		s.protects.Store(nil)
	}
	s.stop(errors.New("it was released"))
}

func (s *session) keep(ctx context.Context) {
	for s.client.sleepUntil(ctx, renewalTime(s.renewed.Load(), s.ttl)) {
		now := s.client.clock()
		if err := s.renew(ctx, longer(s.endsAt()-now, time.Millisecond)); err == nil {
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
	var renewed struct{ Locks []struct{ Index uint64 } }
	lock := s.lock.Load()
	r := request{method: http.MethodPost, target: s.path() + "/renew", into: &renewed, timeout: timeout}
	r.pool, r.isRepeatable = sessionPool, true
	if _, err := s.client.calls.send(ctx, r); err != nil {
		return err
	}
	if lock != 0 && (len(renewed.Locks) == 0 || renewed.Locks[0].Index != lock) {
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
	if in := s.client.calls.connections.access.file.Refusal(); in != nil {
		refusal := parseRefusal(responseOf(in), request{method: http.MethodGet})
		return newError(ErrLockLost, NotApplied, "the lock was not renewed in time: %s", refusal.Message)
	}
	return newError(ErrLockLost, NotApplied, "the lock was not renewed in time")
}

// SessionOptions are the settings of an [EphemeralSession]. The zero value is valid.
type SessionOptions struct {
	// TTL is how long the keys outlive a crash of the program, from 1 s to 48 h. The default is 15 s.
	TTL time.Duration
	// Name identifies the session's owner to operators.
	Name string
}

// An EphemeralSession has keys that exist only while this program runs, like the keys of an etcd lease.
// A goroutine renews it until Close.
type EphemeralSession struct {
	session *session
	closing sync.Once
}

// NewEphemeralSession creates a session and returns it. The session outlives ctx. The call needs a quorum,
// and fails with [ErrInvalid] for a negative TTL, and with the code "invalid_argument" for any other TTL that
// is out of range.
func (c *Client) NewEphemeralSession(ctx context.Context, options SessionOptions) (*EphemeralSession, error) {
	created, err := c.newSession(ctx, LockOptions(options), ephemeralSession)
	if err != nil {
		return nil, err
	}
	created.protect("the session " + created.id + " with its ephemeral keys")
	return &EphemeralSession{session: created}, nil
}

// Set writes a key, binds it to the session, and returns its version. Empty data keeps an existing value. Set
// fails with [ErrLocked] if another session has the key, and with [ErrNoSession] if this session has expired
// or was closed.
func (s *EphemeralSession) Set(ctx context.Context, key string, data []byte) (uint64, error) {
	if s.Context().Err() != nil {
		return 0, newError(ErrNoSession, NotApplied, "the session has ended: create a new one")
	}
	r := request{method: http.MethodPut, body: data}
	in, err := s.session.client.sendForKey(ctx, r, key, url.Values{"acquire": {s.session.id}})
	if err != nil {
		return 0, err
	}
	return in.number(versionHeader), nil
}

// Context returns a context that is canceled when the session is lost, and at Close. After a loss, create a
// new session to set the keys again.
func (s *EphemeralSession) Context() context.Context { return s.session.term }

// Close deletes the session and its keys, and waits for that for at most a second. If the cluster is
// unavailable, the client keeps trying in the background until it is closed. Further calls do nothing.
func (s *EphemeralSession) Close() { s.closing.Do(func() { s.session.end(nil) }) }
