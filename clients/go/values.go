package clusterkit

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"time"
	"unicode/utf8"
)

const versionHeader = "X-ClusterKit-Version"

// A Value is an entry of the key-value store.
type Value struct {
	Key  string
	Data []byte
	// Version rises with every write of the key.
	Version uint64
	// TTL is the time to live with which the key was written, or 0. It is not the remaining time.
	TTL time.Duration
}

// A Fence names a lock or a grant. A write that carries it is applied only while that lock or grant is held.
// [Lock.Fence], [Term.Fence] and [Grant.Fence] return one. The cluster refuses the zero Fence.
type Fence struct {
	// Lock and LockIndex are the key and the fencing number of a lock.
	Lock      string
	LockIndex uint64

	// Group, Partition and Epoch identify a grant. They apply only if Lock is empty.
	Group, Partition string
	Epoch            uint64
}

// fields are never empty, so that a node refuses the zero Fence.
func (f Fence) fields() map[string]any {
	if f.Lock != "" {
		return map[string]any{"lock": f.Lock, "lock_index": f.LockIndex}
	}
	return map[string]any{"group": f.Group, "partition": f.Partition, "epoch": f.Epoch}
}

// A ReadOption changes how keys are read. [Local] returns one.
type ReadOption struct{ query url.Values }

// Local returns an option that reads one node's copy without asking the leader. The result may be stale, but
// the read needs no quorum.
func Local() ReadOption { return ReadOption{url.Values{"consistency": {"local"}}} }

// A WriteOption adds a condition or a time to live to a write. [IfVersion], [WithTTL] and [FencedBy] return
// one.
type WriteOption struct{ query url.Values }

// IfVersion returns an option that makes a write fail with [ErrVersionConflict] unless the key has this
// version. Version 0 means that the key must not exist.
func IfVersion(version uint64) WriteOption { return WriteOption{url.Values{"cas": {decimal(version)}}} }

// WithTTL returns an option that makes the cluster delete the key after this time, and never earlier. A later
// write without the option makes the key permanent.
func WithTTL(ttl time.Duration) WriteOption {
	return WriteOption{url.Values{"ttl": {durationText(ttl)}}}
}

// FencedBy returns an option that makes a write fail with [ErrFenced] unless the fence's lock or grant is
// still held.
func FencedBy(fence Fence) WriteOption {
	query := url.Values{}
	for name, field := range fence.fields() {
		if number, ok := field.(uint64); ok {
			field = decimal(number)
		}
		query.Set(name, field.(string))
	}
	return WriteOption{query}
}

// queryOf keeps an option that is given twice, so that the node refuses the request.
func queryOf[Option ReadOption | WriteOption](options []Option) url.Values {
	query := url.Values{}
	for _, option := range options {
		for name, values := range ReadOption(option).query {
			query[name] = append(query[name], values...)
		}
	}
	return query
}

// Get returns the current value of a key, and fails with [ErrNotFound] if the key does not exist. The read is
// linearizable and needs a quorum, unless it has the option [Local].
func (c *Client) Get(ctx context.Context, key string, options ...ReadOption) (Value, error) {
	r := request{method: http.MethodGet}
	in, err := c.sendForKey(ctx, r, key, queryOf(options))
	if err != nil {
		return Value{}, err
	}
	ttl, err := parseDuration(in.header.Get("X-ClusterKit-Ttl"))
	if err != nil {
		return Value{}, notFromANode(in, r)
	}
	return Value{key, in.body, in.number(versionHeader), ttl}, nil
}

// Set writes a value of up to 1 MiB, and returns the key's new version. It fails with [ErrVersionConflict] or
// [ErrFenced] if the condition of an option does not hold, and with [ErrInvalid] unless the key has 1 to 512
// bytes.
func (c *Client) Set(ctx context.Context, key string, data []byte, options ...WriteOption) (uint64, error) {
	in, err := c.sendForKey(ctx, request{method: http.MethodPut, body: data}, key, queryOf(options))
	if err != nil {
		return 0, err
	}
	return in.number(versionHeader), nil
}

// Delete removes a key, and reports whether it existed. It fails with [ErrVersionConflict] or [ErrFenced] if
// the condition of an option does not hold.
func (c *Client) Delete(ctx context.Context, key string, options ...WriteOption) (bool, error) {
	_, err := c.sendForKey(ctx, request{method: http.MethodDelete}, key, queryOf(options))
	return wasThere(err)
}

// DeletePrefix atomically removes all keys that begin with prefix, and returns their number. If there are
// more than 5,000, it fails with the code "too_large" and removes none.
func (c *Client) DeletePrefix(ctx context.Context, prefix string) (int, error) {
	var result struct{ Deleted int }
	target := withQuery("/v1/kv", url.Values{"prefix": {prefix}})
	_, err := c.calls.send(ctx, request{method: http.MethodDelete, target: target, into: &result})
	return result.Deleted, err
}

// Keys returns the keys that begin with prefix, in byte order. It reads pages of up to 1,000 keys, so a
// longer list is not a snapshot. If a page fails, Keys returns only the error.
func (c *Client) Keys(ctx context.Context, prefix string, options ...ReadOption) ([]string, error) {
	values, err := c.list(ctx, prefix, queryOf(options))
	if err != nil {
		return nil, err
	}
	keys := make([]string, len(values))
	for i, value := range values {
		keys[i] = value.Key
	}
	return keys, nil
}

// Values is like [Client.Keys], but returns the values too. For a snapshot of many values, use
// [Client.Watch].
func (c *Client) Values(ctx context.Context, prefix string, options ...ReadOption) ([]Value, error) {
	query := queryOf(options)
	query.Set("values", "true")
	return c.list(ctx, prefix, query)
}

func (c *Client) list(ctx context.Context, prefix string, query url.Values) ([]Value, error) {
	query.Set("prefix", prefix)
	query.Set("limit", "1000")
	var values []Value
	for {
		var page struct {
			Keys      []wireValue
			HasMore   bool   `json:"has_more"`
			NextAfter string `json:"next_after"`
		}
		if _, err := c.calls.get(ctx, withQuery("/v1/kv", query), &page); err != nil {
			return nil, err
		}
		for _, entry := range page.Keys {
			values = append(values, entry.value())
		}
		if !page.HasMore {
			return values, nil
		}
		query.Set("after", page.NextAfter)
	}
}

func (c *Client) sendForKey(ctx context.Context, r request, key string, query url.Values) (*response, error) {
	if key == "" { // the path would be that of all values
		return nil, newError(ErrInvalid, r.outcome(false), "a key must have 1 to 512 bytes, this one has 0")
	}
	r.target = withQuery(keyPath(key), query)
	return c.calls.send(ctx, r)
}

func keyPath(key string) string { return "/v1/kv/" + segment(key) }

// wireValue is a value in the JSON of a node.
type wireValue struct {
	Key     string
	Version uint64
	Text    *string `json:"value"`
	Bytes   []byte  `json:"value_base64"`
	TTL     wireDuration
}

func (w wireValue) value() Value {
	value := Value{w.Key, w.Bytes, w.Version, time.Duration(w.TTL)}
	if w.Text != nil {
		value.Data = []byte(*w.Text)
	}
	return value
}

// wireDuration is a duration in the JSON of the API.
type wireDuration time.Duration

func (d wireDuration) MarshalJSON() ([]byte, error) {
	return json.Marshal(durationText(time.Duration(d)))
}

func (d *wireDuration) UnmarshalText(text []byte) error {
	read, err := parseDuration(string(text))
	*d = wireDuration(read)
	return err
}

// checkUTF8 refuses names that encoding/json would silently turn into other names.
func checkUTF8(what string, names ...string) error {
	for _, name := range names {
		if !utf8.ValidString(name) {
			return newError(ErrInvalid, NotApplied, "%s %q: expected UTF-8", what, name)
		}
	}
	return nil
}
