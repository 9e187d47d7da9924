package clusterkit

import (
	"context"
	"net/http"
	"net/url"
	"sync"
	"time"
)

// SessionOptions may be left empty.
type SessionOptions struct {
	// TTL is how long the keys outlive a crash of the program. The default is 15 s.
	TTL time.Duration
	// Name tells people who owns the session.
	Name string
}

// An EphemeralSession has keys that exist only while this program runs, like the keys of an etcd lease.
// A goroutine renews it until Close.
type EphemeralSession struct {
	session *session
	closing sync.Once
}

// NewEphemeralSession creates a session, which outlives ctx.
func (c *Client) NewEphemeralSession(ctx context.Context, options SessionOptions) (*EphemeralSession, error) {
	created, err := c.newSession(ctx, LockOptions(options), true)
	if err != nil {
		return nil, err
	}
	return &EphemeralSession{session: created}, nil
}

// Set writes a key, binds it to the session, and returns its version. Empty data keeps an existing value.
// It fails with [ErrLocked] if another session has the key, and with [ErrNoSession] if this one has ended.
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

// Context ends as soon as the session cannot be kept, and at Close. Create a new session to set the keys again.
func (s *EphemeralSession) Context() context.Context { return s.session.term }

// Close deletes the keys at once if a node responds promptly. Otherwise they expire.
func (s *EphemeralSession) Close() { s.closing.Do(func() { s.session.end("") }) }
