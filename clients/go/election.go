package clusterkit

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"sync"
)

// An Election chooses one leader among the programs that campaign on the same key, and publishes the leader's
// value, such as its address. It is a [Lock] whose key exists only while somebody leads, so use the key for
// nothing else. Candidates lead in the order in which they have campaigned, as with [Client.Lock].
//
// One Election is one candidate, and may campaign again after each term. A program that only calls
// [Election.Leader] or [Election.Observe] is not a candidate.
type Election struct {
	client  *Client
	key     string
	options LockOptions

	mutex       sync.Mutex // It guards the rest.
	campaigning bool
	term        *Lock // This is the last term, until it is given up.
}

// A Term is the leadership that [Election.Campaign] has won. A goroutine renews it until [Election.Resign].
//
// A program that is paused can lose the leadership in the middle of a step, so write with [FencedBy].
type Term struct{ lock *Lock }

// A Leader is the state of an [Election]. The zero value means that nobody leads.
type Leader struct {
	// Value is the value with which the leader has campaigned.
	Value string
	// Index is the leader's fencing number, as in [Term.Index].
	Index uint64
}

// Exists reports whether somebody leads.
func (l Leader) Exists() bool { return l.Index != 0 }

// NewElection returns the election on a key. It sends no request, so an invalid key or option fails the first
// call that uses it. After a leader crashes, its key is deleted within one TTL, and a successor leads one TTL
// later.
func (c *Client) NewElection(key string, options LockOptions) *Election {
	return &Election{client: c, key: key, options: options}
}

// Campaign waits until this candidate leads, publishes value, and returns the term, which outlives ctx. It
// keeps waiting while the cluster is unavailable. If the previous term was lost, Campaign first gives it up
// as [Election.Resign] does, so stop that term's work before you campaign again.
//
// When ctx ends, Campaign fails as [Client.Lock] does. It fails with [ErrInvalid] if value is empty, or if
// this Election is already leading or campaigning.
func (e *Election) Campaign(ctx context.Context, value string) (*Term, error) {
	if value == "" {
		return nil, newError(ErrInvalid, NotApplied, "a campaign needs a value that is not empty, such as an address")
	}
	lost, err := e.beginCampaign()
	if err != nil {
		return nil, err
	}
	if lost != nil {
		_ = lost.Unlock(ctx) // It only reports the loss.
	}
	taker := lockTaker{client: e.client, key: e.key, options: e.options, waits: true}
	taker.kind, taker.value = electionSession, []byte(value)
	won, err := e.client.takeLock(ctx, taker.await)

	e.mutex.Lock()
	defer e.mutex.Unlock()
	e.campaigning, e.term = false, won
	if err != nil {
		return nil, err
	}
	return &Term{won}, nil
}

// beginCampaign returns the lost term that the program has not given up, or nil.
func (e *Election) beginCampaign() (*Lock, error) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	switch {
	case e.campaigning:
		return nil, newError(ErrInvalid, NotApplied, "this candidate is already campaigning for %q", e.key)
	case e.term != nil && e.term.Err() == nil:
		return nil, newError(ErrInvalid, NotApplied, "this candidate already leads %q: resign first", e.key)
	}
	lost := e.term
	e.campaigning, e.term = true, nil
	return lost, nil
}

// Resign ends the term and deletes the key, so that another candidate can lead at once. It tries for a second
// even if ctx has ended, so it can be deferred. It returns nil if this candidate does not lead, or has lost
// the term. It waits for a resignation that is under way. It does not stop a waiting [Election.Campaign];
// cancel that call's context instead.
//
// If the cluster is unavailable, Resign returns that error, and the client keeps trying in the background
// until it is closed. The term is over in any case.
func (e *Election) Resign(ctx context.Context) error {
	e.mutex.Lock()
	term := e.term
	e.mutex.Unlock()
	if term == nil {
		return nil
	}
	err := term.Unlock(ctx) // The term stays set meanwhile, so that a concurrent call waits here too.

	e.mutex.Lock()
	defer e.mutex.Unlock()
	if e.term == term {
		e.term = nil
	}
	if errors.Is(err, ErrLockLost) {
		return nil
	}
	return err
}

// Leader returns the current leader, or the zero [Leader] if nobody leads. The read is linearizable, so it
// fails while the cluster has no quorum.
func (e *Election) Leader(ctx context.Context) (Leader, error) {
	leader, _, err := e.read(ctx)
	return leader, err
}

func (e *Election) read(ctx context.Context) (Leader, stamp, error) {
	return parseLeader(e.client.sendForKey(ctx, request{method: http.MethodGet}, e.key, nil))
}

// parseLeader interprets the result of a read of the key. A value without a lock is not that of a leader.
func parseLeader(in *response, err error) (Leader, stamp, error) {
	switch {
	case errors.Is(err, ErrNotFound):
		return Leader{}, details(err).position, nil
	case err != nil:
		return Leader{}, stamp{}, err
	case in.number(lockIndexHeader) == 0:
		return Leader{}, in.stamp(), nil
	}
	return Leader{string(in.body), in.number(lockIndexHeader)}, in.stamp(), nil
}

// Observe returns a stream of the current state of the election, and then of each different state, until ctx
// ends. After a resignation or an expiry, the state is the zero [Leader]. The stream may skip a state that
// lasts only briefly, but it never delivers a former leader after a later one. It continues after outages and
// restores.
//
// Observe fails if it cannot read the first state. A later permanent error, such as [ErrForbidden], closes
// the stream, and [Stream.Err] returns it.
func (e *Election) Observe(ctx context.Context) (*Stream[Leader], error) {
	from := &leaderSource{key: e.key, watch: watchSource{query: url.Values{"key": {e.key}}}}
	var page watchPage
	// The watch begins before the read, so that no change is missed.
	_, err := e.client.calls.send(ctx, from.watch.request(0, &page))
	if err != nil {
		return nil, err
	}
	from.watch.take(page)
	if from.last, from.position, err = e.read(ctx); err != nil {
		return nil, err
	}
	return newStream[Leader](ctx, e.client.calls, []Leader{from.last}, from)
}

// A leaderSource watches the key. It reads the key after a write, because a watch does not tell who holds the
// lock.
type leaderSource struct {
	key      string
	watch    watchSource
	mustRead bool // The key has changed, and no read has succeeded since.
	last     Leader
	position stamp // The state in last is at least this new.
}

func (s *leaderSource) poll(ctx context.Context, c *calls, place int) ([]Leader, bool, *Error) {
	if !s.mustRead {
		changes, _, failure := s.watch.poll(ctx, c, place)
		if len(changes) == 0 {
			return nil, false, failure
		}
		if last := changes[len(changes)-1]; last.Kind == Deleted && last.Version > s.position.version {
			return s.moveTo(Leader{}, stamp{s.position.cluster, last.Version}), true, nil
		}
		s.mustRead = true
	}
	var err error
	in, failure := c.ask(ctx, place, request{method: http.MethodGet, target: keyPath(s.key)}, pollGrace)
	if failure != nil {
		err = failure
	}
	leader, position, err := parseLeader(in, err)
	if err != nil {
		return nil, false, failure
	}
	if !position.mayReplace(s.position) {
		return nil, false, nodeIsBehind(NoChange)
	}
	return s.moveTo(leader, position), true, nil
}

// moveTo returns the state if it differs from the last one.
func (s *leaderSource) moveTo(leader Leader, position stamp) (changed []Leader) {
	if leader != s.last {
		changed = []Leader{leader}
	}
	s.mustRead, s.last, s.position = false, leader, position
	return changed
}

// Index returns the fencing number of the term. Every later term has a higher one.
func (t *Term) Index() uint64 { return t.lock.Index() }

// Fence returns the fence for [FencedBy] and [Held]. The cluster refuses it once the key has been
// deleted, which a resignation or the expiry of the term does.
func (t *Term) Fence() Fence { return t.lock.Fence() }

// Context returns a context that is canceled when the term is lost or given up. See [Lock.Context].
func (t *Term) Context() context.Context { return t.lock.Context() }

// Err returns nil while this candidate leads. Afterwards it returns [ErrLockLost] with the reason.
func (t *Term) Err() error { return t.lock.Err() }
