package clusterkit

import (
	"context"
	"errors"
	"fmt"
	"log"
	"runtime"
	"runtime/debug"
	"sync"
	"time"

	"clusterkit/internal/address"
	"clusterkit/internal/known"
	"clusterkit/internal/lease"
	"clusterkit/internal/lifetime"
)

const (
	defaultTimeout = 10 * time.Second
	// A client remembers this many cluster-wide instances. The requests of a forgotten one go to the first
	// address.
	maxClusterWide = 10000
)

// A Client calls the HTTP API of a cluster's nodes. It is safe for concurrent use, so one Client is enough
// for a program. The package documentation lists the errors that every request can have.
type Client struct {
	calls  *calls
	home   *calls // to the first address only
	log    *log.Logger
	clock  lease.Clock
	timers *lease.Timers // They use clock.
	owners followedMap

	clusterWide *known.RecentMap // It maps the path that a call names to the ID of a cluster-wide instance.

	cleanupTimeout time.Duration // for the release of what would expire by itself
	acquireGrace   time.Duration // The acquisition of TryLock outlasts its context by this long.
	closeGrace     time.Duration // Close waits this long for lockWork.

	acquisitions lifetime.Lifetime // It ends before the calls do, because the cleanup sends requests.
	lockWork     lifetime.Pending  // It counts the acquisitions and the releases.

	mutex         sync.Mutex // guards the rest
	closing       bool
	groups        map[string]*Group
	workers       map[*Worker]struct{}
	registrations map[*Registration]struct{}
}

// NewClient returns a client for the configured nodes. It sends no request. It fails with [ErrInvalid] if the
// configuration is invalid, or if a file that it names cannot be used.
func NewClient(config Config) (*Client, error) {
	calls, err := newCalls(config)
	if err != nil {
		return nil, newError(ErrInvalid, NoChange, "%v", err).with(err)
	}
	c := &Client{
		calls:   calls,
		home:    calls.first(),
		log:     or(config.ErrorLog, log.Default()),
		clock:   lease.Now,
		timers:  lease.NewSystemTimers(),
		groups:  map[string]*Group{},
		workers: map[*Worker]struct{}{},

		registrations: map[*Registration]struct{}{},
		clusterWide:   known.NewRecentMap(maxClusterWide),
	}
	c.cleanupTimeout, c.acquireGrace, c.closeGrace = time.Second, maxUrgentPause, time.Second
	c.owners.client = c
	c.owners.changed, c.owners.age.confirmed = newSignal(), newSignal()
	c.owners.age.limit, c.owners.age.onStale = config.MaxAge, config.OnStale
	c.owners.lease.IsIgnored = config.AllowStalePrimary
	return c, nil
}

func newCalls(config Config) (*calls, error) {
	if len(config.Addresses) == 0 {
		return nil, errors.New("a client needs the address of a node")
	}
	if config.Timeout < 0 {
		return nil, fmt.Errorf("Config.Timeout is %v: expected a positive time, or 0 for the default", config.Timeout)
	}
	if err := checkMaxAge(config); err != nil {
		return nil, err
	}
	made := &calls{timeout: or(config.Timeout, defaultTimeout), lifetime: new(lifetime.Lifetime)}
	for _, given := range config.Addresses {
		base, err := address.BaseURL(given, config.usesTLS())
		if err != nil {
			return nil, err
		}
		made.bases = append(made.bases, base)
	}
	identity, err := known.NewIdentity(config.ClusterID)
	if err != nil {
		return nil, err
	}
	made.identity, made.endpoints = identity, known.NewEndpoints(made.bases)
	if config.FollowMembers && config.usesTLS() {
		made.memberScheme = "https://"
	} else if config.FollowMembers {
		made.memberScheme = "http://"
	}
	access, err := newAccess(config)
	made.connections = newConnections(access)
	return made, err
}

// ClusterID returns the ID of the client's cluster, which changes with a restore. Unless the ID was
// configured, it is empty before the first response.
func (c *Client) ClusterID() string {
	id, _ := c.calls.identity.Get()
	return id
}

// Close makes the client's workers leave their groups and closes its registrations, and gives them
// Config.Timeout to finish. It then ends all calls and streams with [ErrClosed], and waits for all callbacks
// and hooks, so none of those may wait for Close.
//
// Calls that wait for a lock or campaign end first, and give up what they were granted at that moment. Close
// waits up to a second for that and for the releases that are under way, and then stops them.
//
// Close cancels the context of each [Lock] and [Term], but does not release them. Call [Lock.Unlock] or
// [Election.Resign] first, or others have to wait for the expiry.
//
// Close returns an error if the cluster has not confirmed a worker's leave or a deregistration. The client is
// closed in any case.
func (c *Client) Close() error {
	c.mutex.Lock()
	c.closing = true
	workers := make([]*Worker, 0, len(c.workers))
	for worker := range c.workers {
		worker.beginLeave()
		workers = append(workers, worker)
	}
	registrations := make([]*Registration, 0, len(c.registrations))
	for registration := range c.registrations {
		registration.stop()
		registrations = append(registrations, registration)
	}
	c.mutex.Unlock()

	closeCtx, cancel := context.WithTimeout(context.Background(), c.calls.timeout)
	defer cancel()
	for _, worker := range workers {
		select {
		case <-worker.Done():
		case <-closeCtx.Done():
		}
	}
	for _, registration := range registrations {
		select {
		case <-registration.done:
		case <-closeCtx.Done():
		}
	}
	c.acquisitions.Cancel()
	c.lockWork.Wait(c.closeGrace)
	c.calls.lifetime.End() // it owns the workers' goroutines, too
	c.timers.Close()
	c.calls.connections.closeIdle()
	for _, worker := range workers {
		if worker.leaveErr != nil {
			return worker.leaveErr
		}
	}
	for _, registration := range registrations {
		if err := registration.Close(); err != nil {
			return err
		}
	}
	return nil
}

// addRegistration makes Close wait for a registration. It returns false if Close has begun.
func (c *Client) addRegistration(r *Registration) bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if !c.closing {
		c.registrations[r] = struct{}{}
	}
	return !c.closing
}

func (c *Client) removeRegistration(r *Registration) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	delete(c.registrations, r)
}

// sleepUntil waits for a time of the client's clock, so a suspend counts. It returns false if ctx has ended.
func (c *Client) sleepUntil(ctx context.Context, at time.Duration) bool {
	timer := c.timers.At(at)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// renewalTime returns when something with this TTL is renewed next. That is after a third of the TTL, or up
// to a fifth of that period earlier, so that many renewals share one wake-up.
func renewalTime(last, ttl time.Duration) time.Duration { return (last + ttl/3).Truncate(ttl / 15) }

// A signal wakes one goroutine. It is kept while that goroutine is busy.
type signal chan struct{}

func newSignal() signal { return make(signal, 1) }

// raise never blocks.
func (s signal) raise() {
	select {
	case s <- struct{}{}:
	default:
	}
}

// guarded runs a user's function, and turns its panic or runtime.Goexit into an error. Nothing can stop
// runtime.Goexit, which t.Fatal calls, so the function gets a goroutine that may end.
func guarded(function func() error) error {
	result := make(chan error, 1)
	go func() {
		err := errors.New("it has called runtime.Goexit instead of returning")
		defer func() { result <- err }()
		err = recovered(function)
	}()
	return <-result
}

// recovered turns a panic into an error. A panic with an error of the program's own is how a hook fails on
// purpose, so it gets no stack trace.
func recovered(function func() error) (err error) {
	hasReturned := false // recover returns nil for panic(nil), too.
	defer func() {
		reason := recover()
		_, isBug := reason.(runtime.Error)
		if failure, isError := reason.(error); isError && !isBug {
			err = fmt.Errorf("panic: %v", failure)
		} else if !hasReturned {
			err = fmt.Errorf("panic: %v\n%s", reason, debug.Stack())
		}
	}()
	err = function()
	hasReturned = true
	return err
}

// A problemLogger logs what keeps a goroutine from its job, once for each cause in a row.
type problemLogger struct {
	log  *log.Logger
	what string
	last Code
}

func (c *problemLogger) note(err error) {
	if err == nil {
		c.last = ""
	} else if failure := details(err); failure.Code != c.last && failure.Code != ErrClosed {
		c.last = failure.Code
		c.log.Printf("clusterkit: %s: %s: %s", c.what, failure.Code, failure.Message)
	}
}
