package clusterkit

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// Gap is the type of an [Event] that replaces events which the cluster no longer retains, up to and including
// its Seq. After a gap, read again whatever you have derived from events.
const Gap = "gap"

// An Event describes a change in the cluster. Every node has the same events in the same order.
type Event struct {
	// Seq numbers all events of the cluster consecutively, starting at 1.
	Seq uint64
	// Type is a name such as "node_join". docs/reference/events.md lists all types and their fields.
	Type string
	// Index is that of the log entry which produced the event.
	Index uint64
	// JSON is the whole event as the node has sent it.
	JSON []byte
}

// Decode unmarshals the event into a value, and returns the error of [json.Unmarshal].
func (e Event) Decode(into any) error { return json.Unmarshal(e.JSON, into) }

// Events returns a stream of the future events of these types, or of all types if none is given. The stream
// runs until ctx ends. Events fails if its first request does, for example with [ErrInvalid] for an unknown
// type. [Stream.Err] returns a later failure.
func (c *Client) Events(ctx context.Context, types ...string) (*Stream[Event], error) {
	from := &eventSource{types: strings.Join(types, ",")}
	var page eventPage
	target := withQuery("/v1/events", from.filter())
	if _, err := c.calls.get(ctx, target, &page); err != nil {
		return nil, err
	}
	return newStream[Event](ctx, c.calls, from.take(page), from)
}

// EventsSince is like [Client.Events], but begins with the event after seq. With 0, it begins with the oldest
// retained event. If events after seq are no longer retained, the stream begins with a [Gap].
func (c *Client) EventsSince(ctx context.Context, seq uint64, types ...string) (*Stream[Event], error) {
	from := &eventSource{types: strings.Join(types, ","), last: seq}
	first, err := from.read(ctx, c.calls)
	if err != nil {
		return nil, err
	}
	return newStream[Event](ctx, c.calls, first, from)
}

type wireEvent Event

func (w *wireEvent) UnmarshalJSON(text []byte) error {
	var head struct {
		Seq, Index uint64
		Type       string
	}
	err := json.Unmarshal(text, &head)
	*w = wireEvent{head.Seq, head.Type, head.Index, append([]byte(nil), text...)}
	return err
}

type eventPage struct {
	Events  []wireEvent
	LastSeq uint64 `json:"last_seq"`
}

type eventSource struct {
	types string
	last  uint64 // This is the highest seq that a node has reported.
}

func (s *eventSource) filter() url.Values {
	if s.types == "" {
		return url.Values{}
	}
	return url.Values{"types": {s.types}}
}

func (s *eventSource) request(wait time.Duration, page *eventPage) request {
	query := s.filter()
	query.Set("since", decimal(s.last))
	query.Set("wait", durationText(wait))
	query.Set("limit", "1000")
	return request{method: http.MethodGet, target: withQuery("/v1/events", query), into: page}
}

// read returns the next events from any node, without waiting for new ones.
func (s *eventSource) read(ctx context.Context, c *calls) ([]Event, error) {
	var page eventPage
	_, err := c.send(ctx, s.request(0, &page))
	if gap := s.skip(details(err)); gap != nil {
		return gap, nil
	} else if err != nil {
		return nil, err
	}
	return s.take(page), nil
}

func (s *eventSource) poll(ctx context.Context, c *calls, place int) ([]Event, bool, *Error) {
	var page eventPage
	if _, failure := c.ask(ctx, place, s.request(maxPollWait, &page), maxPollWait+pollGrace); failure != nil {
		if gap := s.skip(failure); gap != nil {
			return gap, true, nil
		}
		return nil, false, failure
	}
	advanced := page.LastSeq > s.last
	return s.take(page), advanced, nil
}

func (s *eventSource) take(page eventPage) []Event {
	if page.LastSeq > s.last {
		s.last = page.LastSeq
	}
	events := make([]Event, len(page.Events))
	for i, received := range page.Events {
		events[i] = Event(received)
	}
	return events
}

// skip returns a gap if the failure says that events are not kept any more.
func (s *eventSource) skip(failure *Error) []Event {
	if failure.Code != "history_cut" || failure.oldestSeq <= s.last+1 {
		return nil
	}
	from, to := s.last+1, failure.oldestSeq-1
	s.last = to
	text := fmt.Sprintf(`{"seq":%d,"type":%q,"from_seq":%d,"to_seq":%d}`, to, Gap, from, to)
	return []Event{{to, Gap, failure.position.version, []byte(text)}}
}
