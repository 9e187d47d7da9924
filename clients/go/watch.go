package clusterkit

import (
	"context"
	"net/http"
	"net/url"
	"time"
)

// A ChangeKind says what a [Change] tells.
type ChangeKind string

// A watch begins with Reset, a Present for each value, and Synced. It begins like this again whenever a node cannot
// tell each change. Set and Deleted of keys that were given already may come before Synced.
const (
	Reset   ChangeKind = "reset"   // forget all values that you know
	Present ChangeKind = "present" // a value that is there
	Synced  ChangeKind = "synced"  // now you have all values
	Set     ChangeKind = "set"     // a value was written
	Deleted ChangeKind = "deleted" // a value was removed; Version is that of the deletion
)

// A Change is an item of a watch.
type Change struct {
	Kind    ChangeKind
	Value        // empty with Reset and Synced
	Expired bool // with Deleted: the time to live was over
}

// Watch gives the values whose keys begin with prefix, and then each change of them, until ctx ends.
// The values are at least as new as every write that was acknowledged before the call.
func (c *Client) Watch(ctx context.Context, prefix string) (*Stream[Change], error) {
	return c.watch(ctx, &watchSource{url.Values{"prefix": {prefix}}})
}

// WatchKey is [Client.Watch] for one key.
func (c *Client) WatchKey(ctx context.Context, key string) (*Stream[Change], error) {
	return c.watch(ctx, &watchSource{url.Values{"key": {key}}})
}

func (c *Client) watch(ctx context.Context, from *watchSource) (*Stream[Change], error) {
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
	}
	Cursor string
}

type watchSource struct{ query url.Values }

func (w *watchSource) request(wait time.Duration, page *watchPage) request {
	w.query.Set("wait", durationText(wait))
	return request{method: http.MethodGet, target: withQuery("/v1/watch", w.query), into: page}
}

func (w *watchSource) take(page watchPage) []Change {
	w.query.Set("cursor", page.Cursor)
	changes := make([]Change, len(page.Changes))
	for i, told := range page.Changes {
		changes[i] = Change{told.Change, told.value(), told.Expired}
	}
	return changes
}

func (w *watchSource) poll(ctx context.Context, c *calls, place int) ([]Change, bool, *Error) {
	var page watchPage
	if _, failure := c.ask(ctx, place, w.request(longestPoll, &page), longestPoll+pollGrace); failure != nil {
		return nil, false, failure
	}
	return w.take(page), len(page.Changes) > 0, nil
}
