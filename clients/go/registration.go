package clusterkit

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"
)

const (
	defaultRegistrationTTL = 15 * time.Second
	maxReportPause         = 500 * time.Millisecond // This pause follows a failure.
)

// RegistrationOptions are the settings of [Client.NewRegistration]. The zero value is valid.
type RegistrationOptions struct {
	// TTL is how long the instance keeps its status without a report. Reports are sent three times per TTL.
	// It is from 10 ms to a year, and the default is 15 s.
	TTL time.Duration
	// DeregisterAfter makes the cluster remove the instance when it has been critical for this long, for
	// example after a crash. By default, the instance stays.
	DeregisterAfter time.Duration
	// Health returns the status for the next report, and a note for operators, which is cut to 2 KiB. Without
	// it, the status is always [Passing]. Its calls never overlap, and ctx ends after one TTL and at Close. A
	// panic is reported as [Critical]. While a call hangs, nothing is reported, so the TTL expires.
	Health func(ctx context.Context) (status Status, note string)
}

// A Registration keeps a service instance registered until it is closed. A goroutine reports the program's
// health, and registers the instance again if the node has lost it, the node was replaced, or the cluster was
// restored. It retries every failure. The registrations of a client share one timer, and up to 32 connections
// to each node.
type Registration struct {
	client   *Client
	instance instanceRef
	checkID  string
	runName  string // With it, the deregistration leaves the instance to other processes that have registered it.
	options  RegistrationOptions
	bodies   map[Status]json.RawMessage // They differ in the initial status of the heartbeat check.

	stop     context.CancelFunc
	done     chan struct{} // It is closed after the deregistration, and guards closeErr.
	closeErr error
	problem  atomic.Pointer[Error]

	// Only the goroutine that reports uses the rest.
	node, cluster string // The last registration has returned them.
	isLost        bool
	problems      problemLogger
}

type health struct {
	status Status
	note   string
}

// NewRegistration registers an instance with its current health, and keeps it registered until
// [Registration.Close] or [Client.Close]. The registration outlives ctx. [Client.Register] describes which
// addresses it uses.
//
// It adds a TTL check with the ID "heartbeat:ID@ADDRESS:PORT" to the service's checks. If another program
// registers the same ID with another address or port, the registration therefore logs a warning and replaces
// that instance, instead of reporting for it.
//
// NewRegistration fails like [Client.Register], with [ErrInvalid] for a duration that is out of range, and
// with [ErrCanceled] if the first call of Health outlasts ctx or Config.Timeout. If ctx ends or the client is
// closed meanwhile, it takes up to two more seconds to remove the instance. After an error with the outcome
// [Unknown], the instance may remain, and becomes critical after the TTL. [Registration.Problem] returns
// later failures.
func (c *Client) NewRegistration(ctx context.Context, service Service, options RegistrationOptions) (*Registration, error) {
	r, err := c.prepareRegistration(service, options)
	if err != nil {
		return nil, err
	}
	began := c.clock()
	now, err := r.firstHealth(ctx)
	if err != nil {
		return nil, err
	}
	open, stop := context.WithCancel(context.Background())
	r.stop = stop
	if !c.addRegistration(r) {
		stop()
		return nil, closedError(NotApplied)
	}
	// The grace lets the response arrive, without which the instance cannot be removed safely.
	if err := r.register(ctx, now.status, request{grace: c.cleanupTimeout}); err != nil {
		r.finish(nil)
		return nil, err
	}
	err = r.report(ctx, now) // An unchanged check has kept its former status.
	if ctx.Err() == nil && open.Err() == nil {
		due := r.record(began, err)
		if c.calls.lifetime.Spawn(context.Background(), func(clientCtx context.Context) { r.run(clientCtx, open, due) }) {
			return r, nil
		}
	}
	return nil, r.abandon(ctx.Err())
}

// abandon removes an instance that the program never gets. Without a cause, the client is closing.
func (r *Registration) abandon(cause error) error {
	ctx, cancel := context.WithTimeout(context.Background(), r.client.cleanupTimeout)
	defer cancel()
	r.finish(r.deregister(ctx))
	outcome := request{}.outcome(r.closeErr != nil)
	if cause == nil {
		return closedError(outcome)
	}
	return newError(ErrCanceled, outcome, "%v", cause).with(cause)
}

// prepareRegistration encodes the service, so that the caller may change its slices and maps afterwards.
func (c *Client) prepareRegistration(service Service, options RegistrationOptions) (*Registration, error) {
	if err := checkDuration("RegistrationOptions.TTL", options.TTL); err != nil {
		return nil, err
	}
	if err := checkDuration("RegistrationOptions.DeregisterAfter", options.DeregisterAfter); err != nil {
		return nil, err
	}
	options.TTL = or(options.TTL, defaultRegistrationTTL)
	r := &Registration{client: c, instance: service.instance(), options: options, done: make(chan struct{})}
	r.problems = problemLogger{log: c.log, what: "the registration of " + r.instance.id + " is not up to date"}
	r.checkID, r.runName, r.bodies = service.heartbeatID(), randomHex(8), map[Status]json.RawMessage{}
	own := service.Checks
	for status := range reportRoutes {
		heartbeat := Check{ID: r.checkID, TTL: options.TTL, DeregisterAfter: options.DeregisterAfter, Status: status}
		service.Checks = append(append([]Check{}, own...), heartbeat)
		body, err := json.Marshal(service.wire())
		if err != nil {
			return nil, newError(ErrInvalid, NotApplied, "%v", err).with(err)
		}
		r.bodies[status] = body
	}
	return r, nil
}

// Problem returns why the last report or registration has failed, or nil if it has succeeded. The failure is
// also written to Config.ErrorLog, once for each cause in a row. After the registration or its client was
// closed, Problem returns [ErrClosed].
func (r *Registration) Problem() error { return loadError(&r.problem) }

// Close stops the reports, and then deregisters the instance, unless another process keeps it registered with
// the same address and port. It does not wait for a call of Health. It fails if the cluster does not confirm
// the deregistration within half a TTL or Config.Timeout, whichever is shorter. The instance then becomes
// critical when its TTL expires. Further calls return the result of the first.
//
// An instance in maintenance stays listed until it is resumed.
func (r *Registration) Close() error {
	r.stop()
	<-r.done
	return r.closeErr
}

// run reports until open ends, and then deregisters. clientCtx ends with the client.
func (r *Registration) run(clientCtx, open context.Context, due time.Duration) {
	for r.client.sleepUntil(open, due) {
		began := r.client.clock()
		if now, ok := r.nextHealth(open); ok {
			if err := r.update(clientCtx, open, now); open.Err() == nil {
				due = r.record(began, err)
			}
		}
	}
	r.finish(r.deregister(clientCtx))
}

// finish publishes the result of the deregistration.
func (r *Registration) finish(err error) {
	r.stop()
	r.closeErr = err
	r.problem.Store(newError(ErrClosed, NoChange, "the registration of %s is closed", r.instance.id))
	r.client.removeRegistration(r)
	close(r.done)
}

// record publishes the result of an attempt, and returns when the next one is due.
func (r *Registration) record(began time.Duration, err error) time.Duration {
	r.problems.note(err)
	if err == nil {
		r.problem.Store(nil)
		if r.isLost {
			return began
		}
		return renewalTime(began, r.options.TTL)
	}
	r.problem.Store(details(err))
	return r.client.clock() + shorter(r.options.TTL/3, maxReportPause)
}

// update reports, and registers first if that is needed.
func (r *Registration) update(clientCtx, open context.Context, now health) error {
	if !r.isLost {
		if err := r.report(open, now); !r.isLost || open.Err() != nil {
			return err
		} else if errors.Is(err, ErrNotFound) {
			const format = "clusterkit: registering %s again: it was removed, or another program uses the same ID"
			r.client.log.Printf(format, r.instance.id)
		}
	}
	// Close does not interrupt this request, because the node could then apply it after the deregistration.
	if err := r.register(clientCtx, now.status, request{timeout: r.timeout()}); err != nil {
		return err
	}
	return r.report(open, now)
}

func (r *Registration) register(ctx context.Context, status Status, put request) error {
	var registered struct{ Node string }
	put.json, put.into, put.run, put.pool = r.bodies[status], &registered, r.runName, registrationPool
	in, err := r.client.register(ctx, r.instance, put)
	if err == nil {
		r.node, r.cluster, r.isLost = registered.Node, in.header.Get(clusterHeader), false
	}
	return err
}

// report also finds out whether the instance must be registered again. A restore may bring back an older
// definition. The code "unavailable" means that the instance's node is down, so a node with another ID may
// have replaced it at the first address.
func (r *Registration) report(ctx context.Context, now health) error {
	post := request{method: http.MethodPost, target: reportRoutes[now.status], isRepeatable: true}
	in, err := r.send(ctx, post, url.Values{"check": {r.checkID}, "note": {cutNote(now.note)}})
	isOrphan := !r.instance.clusterWide && errors.Is(err, Code("unavailable"))
	r.isLost = isOrphan || errors.Is(err, ErrNotFound) || err == nil && in.header.Get(clusterHeader) != r.cluster
	return err
}

func (r *Registration) deregister(ctx context.Context) error {
	_, err := r.send(ctx, request{method: http.MethodDelete}, url.Values{})
	_, err = wasThere(err)
	return err
}

// send names the node of a local instance. Otherwise a node that has lost the instance could apply the
// request to a cluster-wide instance with the same ID.
func (r *Registration) send(ctx context.Context, out request, query url.Values) (*response, error) {
	if !r.instance.clusterWide {
		query.Set("node", r.node)
	}
	out.timeout, out.run, out.pool = r.timeout(), r.runName, registrationPool
	return r.client.sendForInstance(ctx, r.instance, out, query)
}

// timeout is shared by the addresses, so a frozen node leaves time to report at another one within the TTL.
func (r *Registration) timeout() time.Duration {
	return shorter(r.client.calls.timeout, r.options.TTL/2)
}

func (r *Registration) firstHealth(caller context.Context) (health, error) {
	ctx, leave, ok := r.client.calls.lifetime.Enter(caller)
	if !ok {
		return health{}, closedError(NotApplied)
	}
	defer leave()
	if r.options.Health == nil {
		return health{status: Passing}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, r.client.calls.timeout)
	defer cancel()
	select {
	case now := <-r.askHealth(ctx):
		return now, nil
	case <-ctx.Done():
	}
	if r.client.calls.lifetime.HasEnded() {
		return health{}, closedError(NotApplied)
	}
	return health{}, newError(ErrCanceled, NotApplied, "Health has not returned: %v", ctx.Err()).with(ctx.Err())
}

// nextHealth returns false if the registration is closed first.
func (r *Registration) nextHealth(open context.Context) (health, bool) {
	if r.options.Health == nil {
		return health{status: Passing}, true
	}
	result, overdue := r.askHealth(open), time.NewTimer(r.options.TTL)
	defer overdue.Stop()
	for {
		select {
		case now := <-result:
			return now, open.Err() == nil
		case <-open.Done():
			return health{}, false
		case <-overdue.C:
			r.record(0, newError(ErrCanceled, NotApplied, "Health has not returned within the TTL of %v", r.options.TTL))
		}
	}
}

// askHealth calls Health on a goroutine for which nobody has to wait, because the call may hang.
func (r *Registration) askHealth(ctx context.Context) <-chan health {
	result := make(chan health, 1)
	go func() {
		ctx, cancel := context.WithTimeout(ctx, r.options.TTL)
		defer cancel()
		now := health{Critical, "Health has ended its goroutine"}
		defer func() {
			if reason := recover(); reason != nil {
				now = health{Critical, fmt.Sprint("panic: ", reason)}
			}
			result <- now.valid()
		}()
		now.status, now.note = r.options.Health(ctx)
	}()
	return result
}

// valid returns a result that a node accepts.
func (h health) valid() health {
	if reportRoutes[h.status] == "" {
		return health{Critical, fmt.Sprintf("Health returned %q: expected passing, warning or critical", h.status)}
	}
	return h
}
