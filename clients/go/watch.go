package clusterkit

import (
	"context"
	"net/http"
	"net/url"
	"time"
)

// A ChangeKind is the type of a [Change].
type ChangeKind string

// A watch begins with Reset, one Present for each key, and Synced. It begins like this again whenever the
// cluster no longer has the changes since its position. Set and Deleted may arrive before Synced, for keys
// that were already delivered.
const (
	// Reset tells the receiver to forget all keys that it knows.
	Reset ChangeKind = "reset"
	// Present delivers a key that already exists.
	Present ChangeKind = "present"
	// Synced means that all existing keys have been delivered.
	Synced ChangeKind = "synced"
	// Set means that a key was written.
	Set ChangeKind = "set"
	// Deleted means that a key was removed. The Version is that of the deletion.
	Deleted ChangeKind = "deleted"
)

// A Change is an item in the stream of [Client.Watch].
type Change struct {
	Kind ChangeKind
	// Value is empty for [Reset] and [Synced].
	Value
	// Expired is true for [Deleted] if the key's TTL has expired.
	Expired bool
	// Cursor is set on Synced and on the last change of each transaction. When it is set, the changes so far
	// add up to a state that the cluster has had, and [Client.WatchFrom] can resume from there.
	Cursor string
}

// Watch returns a stream of the keys that begin with prefix, and then of each change to them, until ctx ends.
// The first values include every write that was acknowledged before the call. Watch fails if its first
// request does, which needs a quorum. [Stream.Err] returns a later failure.
func (c *Client) Watch(ctx context.Context, prefix string) (*Stream[Change], error) {
	return c.WatchFrom(ctx, prefix, "")
}

// WatchKey is like [Client.Watch], but watches exactly one key.
func (c *Client) WatchKey(ctx context.Context, key string) (*Stream[Change], error) {
	return c.WatchKeyFrom(ctx, key, "")
}

// WatchFrom is like [Client.Watch], but continues an earlier watch of the same prefix after the change that
// had this cursor. The stream begins with [Reset] if the cursor is empty, or if the cluster no longer has the
// changes since.
func (c *Client) WatchFrom(ctx context.Context, prefix, cursor string) (*Stream[Change], error) {
	return c.watch(ctx, url.Values{"prefix": {prefix}}, cursor)
}

// WatchKeyFrom is like [Client.WatchFrom], but watches exactly one key.
func (c *Client) WatchKeyFrom(ctx context.Context, key, cursor string) (*Stream[Change], error) {
	return c.watch(ctx, url.Values{"key": {key}}, cursor)
}

func (c *Client) watch(ctx context.Context, query url.Values, cursor string) (*Stream[Change], error) {
	from := &watchSource{query: query}
	if cursor != "" {
		query.Set("cursor", cursor)
	}
	var page watchPage
	if _, err := c.calls.send(ctx, from.request(0, &page)); err != nil {
		return nil, err
	}
	return newStream[Change](ctx, c.calls, from.take(page), from)
}

type watchPage struct {
	Changes []struct {
		wireValue
		Change  ChangeKind
		Expired bool
		Cursor  string
	}
	Cursor string
}

type watchSource struct {
	query url.Values
}

func (w *watchSource) request(wait time.Duration, page *watchPage) request {
	w.query.Set("wait", durationText(wait))
	header := map[string]string{"X-ClusterKit-Cursors": "true"}
	return request{method: http.MethodGet, target: withQuery("/v1/watch", w.query), header: header, into: page}
}

func (w *watchSource) take(page watchPage) []Change {
	w.query.Set("cursor", page.Cursor)
	changes := make([]Change, len(page.Changes))
	for i, received := range page.Changes {
		changes[i] = Change{received.Change, received.value(), received.Expired, received.Cursor}
	}
	return changes
}

func (w *watchSource) poll(ctx context.Context, c *calls, place int) ([]Change, bool, *Error) {
	var page watchPage
	if _, failure := c.ask(ctx, place, w.request(maxPollWait, &page), maxPollWait+pollGrace); failure != nil {
		return nil, false, failure
	}
	return w.take(page), len(page.Changes) > 0, nil
}
