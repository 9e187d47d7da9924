package clusterkit

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"clusterkit/internal/address"
	"clusterkit/internal/known"
	"clusterkit/internal/lifetime"
)

const (
	clusterHeader = "X-ClusterKit-Cluster"
	membersHeader = "X-ClusterKit-Members"
	maxMembers    = 8
	// With an older index, a busy cluster would refuse the retry of a write that it has never seen.
	maxIndexAge = 5 * time.Second
	// A slower refusal may answer a proxy's retry of a write that was applied, and whose key is forgotten by now.
	maxRefusalDelay = time.Second
)

// calls sends requests to the cluster: to whichever address responds, until the time is over.
type calls struct {
	bases       []string // the configured addresses; see address.BaseURL
	timeout     time.Duration
	connections *connections
	lifetime    *lifetime.Lifetime
	isFirstOnly bool // The client has further addresses, which these calls do not use.

	identity     *known.Identity
	endpoints    *known.Endpoints
	memberScheme string                 // "http://" or "https://" if the client follows the members
	members      atomic.Pointer[string] // the list that was learned last

	preferred atomic.Int64 // the place of the address that responded last
	seen      atomic.Pointer[appliedIndex]
}

// An appliedIndex says how far a node had applied the log at some time.
type appliedIndex struct {
	index uint64
	at    time.Time
}

// first returns calls that go only to the first address.
func (c *calls) first() *calls {
	other := &calls{bases: c.bases[:1], timeout: c.timeout, connections: c.connections, lifetime: c.lifetime}
	other.identity, other.endpoints = c.identity, known.NewEndpoints(other.bases)
	other.isFirstOnly = len(c.bases) > 1 || c.memberScheme != ""
	return other
}

// apart returns calls to the same nodes that have a lifetime of their own.
func (c *calls) apart() *calls {
	other := &calls{bases: c.bases, timeout: c.timeout, connections: c.connections, lifetime: new(lifetime.Lifetime)}
	other.identity, other.endpoints, other.memberScheme = c.identity, c.endpoints, c.memberScheme
	other.preferred.Store(int64(c.choose()))
	return other
}

func (c *calls) get(ctx context.Context, target string, into any) (*response, error) {
	return c.send(ctx, request{method: http.MethodGet, target: target, into: into})
}

// send repeats a request until it is decided. A change is applied once, however often it has to be sent.
func (c *calls) send(caller context.Context, r request) (*response, error) {
	failed := failures{request: r, isFirstOnly: c.isFirstOnly}
	ctx, leave, ok := c.lifetime.Enter(caller)
	if !ok {
		return nil, closedError(failed.outcome())
	}
	defer leave()

	hasKey := r.method != http.MethodGet && !r.isRepeatable
	if hasKey {
		r.header = map[string]string{"Idempotency-Key": randomHex(16)}
	}
	timeout := or(r.timeout, c.timeout)
	deadline := time.Now().Add(timeout + r.wait)
	count, share := c.endpoints.Count(), c.shareOf(ctx, timeout)
	if r.wait > 0 {
		share = shorter(share, pollGrace)
	}
	index := writeIndex{probesLeft: count, renewalsLeft: 3}

	for attempt, place := 0, c.choose(); ; attempt++ {
		pause := longer(backoff(r.urgent, attempt, count, chance()), failed.minPause())
		if ctx.Err() == nil && time.Until(deadline) <= pause {
			return nil, failed.timeIsOver()
		}
		if !sleep(ctx, pause) {
			return nil, c.interrupted(caller, &failed)
		}
		var in *response
		var failure *Error
		if limit := shorter(share, time.Until(deadline)); hasKey && failed.outcome() == NotApplied {
			in, failure = c.askWithNewIndex(ctx, place, r, limit, &index)
		} else {
			in, failure = c.ask(ctx, place, r, limit)
		}
		if failure == nil {
			c.preferred.Store(int64(place))
			return in, nil
		}
		if !failure.passing {
			return nil, failed.endedBy(failure)
		}
		failed.add(failure)
		// A cancellation says nothing about the node, and nor does a deadline that ends a wait.
		if ctx.Err() == nil || r.wait == 0 && errors.Is(ctx.Err(), context.DeadlineExceeded) {
			place = c.moveOnFrom(place)
		}
	}
}

// shareOf returns the time for one attempt, so that a frozen node leaves time for the others.
func (c *calls) shareOf(ctx context.Context, timeout time.Duration) time.Duration {
	shares := len(c.bases)
	// Learned members do not make the shares tiny.
	for count := c.endpoints.Count(); shares < count && shares < 3; {
		shares++
	}
	share := timeout / time.Duration(shares)
	if sooner, has := ctx.Deadline(); has {
		return shorter(share, longer(time.Until(sooner)/time.Duration(shares), time.Second))
	}
	return share
}

// choose returns the place of the node that responded last, unless a call has failed there since.
func (c *calls) choose() int { return c.endpoints.Choose(int(c.preferred.Load())) }

// moveOnFrom returns the place to try next, and prefers it unless another goroutine has moved on already.
func (c *calls) moveOnFrom(place int) int {
	next := c.endpoints.Failed(place, time.Now())
	c.preferred.CompareAndSwap(int64(place), int64(next))
	return next
}

// writeIndex bounds the efforts of one write to get a recent index.
type writeIndex struct {
	probesLeft   int // After one refusal per address, the write goes ahead: a proxy may not forward the probe.
	renewalsLeft int
}

// askWithNewIndex sends a write of which no attempt can have been applied. It leaves a recent log index in r.header,
// where later attempts find it. A cluster that may have forgotten idempotency keys since that index refuses the write
// instead of applying it again. The first attempt needs it too: a paused node may deliver that long after a retry.
func (c *calls) askWithNewIndex(ctx context.Context, place int, r request, limit time.Duration, index *writeIndex) (*response, *Error) {
	end := time.Now().Add(limit)
	if seen := c.seen.Load(); index.probesLeft > 0 && (seen == nil || time.Since(seen.at) >= maxIndexAge) {
		_, failure := c.ask(ctx, place, request{method: http.MethodGet, target: "/v1/access/self", pool: r.pool}, limit)
		if failure != nil && failure.passing {
			if failure.Code != ErrUnreachable {
				index.probesLeft--
			}
			return nil, failure
		}
	}
	r.header[indexHeader] = "1" // No write is older than the first entry.
	if seen := c.seen.Load(); seen != nil {
		r.header[indexHeader] = decimal(seen.index)
	}
	sent := time.Now()
	in, failure := c.ask(ctx, place, r, time.Until(end))
	if failure != nil && failure.Code == "idempotency_expired" && index.renewalsLeft > 0 && time.Since(sent) <= maxRefusalDelay {
		index.renewalsLeft-- // Only the index was too old, and the refusal has brought a newer one.
		failure.Outcome, failure.passing = NotApplied, true
	}
	return in, failure
}

// interrupted says why a context from c.lifetime has ended.
func (c *calls) interrupted(caller context.Context, failed *failures) *Error {
	if c.lifetime.HasEnded() {
		return closedError(failed.outcome())
	}
	return failed.canceled(caller.Err())
}

// ask sends a request once, to one address. The limit does not include r.wait.
func (c *calls) ask(ctx context.Context, place int, r request, limit time.Duration) (*response, *Error) {
	if r.grace > 0 {
		var stop context.CancelFunc
		ctx, stop = outlast(ctx, r.grace)
		defer stop()
	}
	ctx, cancel := context.WithTimeout(ctx, limit+r.wait)
	defer cancel()
	base := c.endpoints.Base(place)
	if address.LeavesPrefix(base, r.target) {
		return nil, newError(ErrInvalid, r.outcome(false), "a name has too many .. segments; a proxy would send it elsewhere")
	}
	r.header = c.headersOf(r)
	in, reached, err := c.connections.exchange(ctx, base, r)
	c.endpoints.SetRefuses(place, err != nil && ctx.Err() == nil && !os.IsTimeout(err))
	if err != nil {
		if ctx.Err() != nil {
			err = errNoResponse // errors.Is must not take this limit for the end of the caller's context
		}
		silence := newError(ErrUnreachable, r.outcome(reached), "%s: %v", base, err).with(err)
		silence.passing = true
		return nil, silence
	}
	in.base = base
	c.learn(place, in)
	switch {
	case in.status >= 400:
		return nil, parseRefusal(in, r)
	case in.header.Get(indexHeader) == "":
		return nil, notFromANode(in, r)
	case in.index() < r.atLeast:
		return nil, nodeIsBehind(r.outcome(false))
	case r.into != nil && !(in.status == http.StatusNoContent && r.mayBeEmpty) && json.Unmarshal(in.body, r.into) != nil:
		return nil, notFromANode(in, r)
	}
	return in, nil
}

func (c *calls) headersOf(r request) map[string]string {
	headers := map[string]string{"X-ClusterKit-Run": r.run}
	for name, value := range r.header {
		headers[name] = value
	}
	if id, highest := c.identity.Get(); id != "" && id != known.Any {
		headers[clusterHeader], headers["X-ClusterKit-Seen-Index"] = id, decimal(highest)
	}
	path, _, _ := strings.Cut(r.target, "?")
	if strings.Contains(path, "%") || strings.Contains(path, "/.") || strings.Contains(path, "//") {
		headers["X-ClusterKit-Path"] = path // A proxy may normalize such a path.
	}
	if c.memberScheme != "" {
		headers[membersHeader] = "true"
	}
	return headers
}

// learn ignores most refusals, because they may come from a cluster that the client has no business with.
func (c *calls) learn(place int, in *response) {
	if in.index() == 0 || in.status >= 400 && in.status != http.StatusNotFound && in.status != http.StatusConflict {
		return
	}
	cluster, list := in.header.Get(clusterHeader), in.header.Get(membersHeader)
	c.endpoints.Responded(place)
	if cluster != "" && !c.identity.Adopt(cluster, in.index()) {
		return
	}
	c.seen.Store(&appliedIndex{in.index(), time.Now()})
	if c.memberScheme == "" || list == "" {
		return
	}
	if last := c.members.Swap(&list); last != nil && *last == list {
		return
	}
	var members []string
	for _, given := range strings.Split(list, ",") {
		base, err := address.BaseURL(c.memberScheme+given, false)
		if err == nil && !strings.Contains(given, "/") && len(members) < maxMembers {
			members = append(members, base)
		}
	}
	c.endpoints.Learn(members)
}

var errNoResponse = errors.New("no response in time")

// randomBytes does not use math/rand, which gives all programs the same numbers before Go 1.20.
func randomBytes(count int) []byte {
	bytes := make([]byte, count)
	if _, err := rand.Read(bytes); err != nil {
		panic("clusterkit: the system has no random numbers: " + err.Error())
	}
	return bytes
}

func randomHex(bytes int) string { return hex.EncodeToString(randomBytes(bytes)) }

// chance is a number from 0 to 1.
func chance() float64 { return float64(randomBytes(1)[0]) / 255 }

// outlast returns a context that ends this long after ctx.
func outlast(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	later, cancel := context.WithCancel(context.Background())
	go func() {
		defer cancel()
		select {
		case <-ctx.Done():
			sleep(later, d)
		case <-later.Done():
		}
	}()
	return later, cancel
}

// sleep returns false if ctx has ended.
func sleep(ctx context.Context, d time.Duration) bool {
	if d > 0 {
		timer := time.NewTimer(d)
		defer timer.Stop()
		select {
		case <-timer.C:
		case <-ctx.Done():
		}
	}
	return ctx.Err() == nil
}
