package clusterkit

import (
	"errors"
	"fmt"
	"time"
)

// A Code names a kind of failure. Every code of the HTTP API is one, also without a constant here:
//
//	errors.Is(err, clusterkit.Code("quota_exceeded"))
type Code string

func (c Code) Error() string { return string(c) }

// Codes that nodes respond with.
const (
	ErrInvalid         Code = "invalid"          // the message says what is wrong with the request
	ErrUnauthorized    Code = "unauthorized"     // the token is missing, wrong or revoked
	ErrForbidden       Code = "forbidden"        // the message names the rule that the token lacks
	ErrNotFound        Code = "not_found"        // there is no such value, service, group or task
	ErrVersionConflict Code = "version_conflict" // the value has another version: see Error.Version
	ErrFenced          Code = "fenced"           // the lock or grant of a fenced write is not held any more
	ErrLocked          Code = "locked"           // another program holds the lock
	ErrLockDelayed     Code = "lock_delayed"     // the last holder has failed, and nobody gets the lock yet
	ErrNoLeader        Code = "no_leader"        // the cluster has no majority
	ErrUpgradeNeeded   Code = "upgrade_needed"   // the cluster's feature level is too low
	ErrWrongCluster    Code = "wrong_cluster"    // the nodes belong to another cluster than the client
	ErrNoSession       Code = "no_session"       // the session has ended
)

// Codes of the client itself.
const (
	ErrUnreachable        Code = "unreachable"       // no address responded in time
	ErrUnexpectedResponse Code = "unexpected_answer" // something responded that is not a node
	ErrCanceled           Code = "canceled"          // the context has ended; errors.Is also finds its error
	ErrClosed             Code = "closed"            // the client was closed before or during the call
	ErrStaleMap           Code = "stale_map"         // the partition map is older than Config.MaxAge
	ErrLockLost           Code = "lock_lost"         // a lock could not be kept
	ErrLeaseLost          Code = "lease_lost"        // a worker's lease was not renewed in time
	ErrLeaseOverrun       Code = "lease_overrun"     // a worker's callback still runs, and the lease is over
)

// An Outcome says what became of the change that a failed call asked for.
type Outcome string

// The outcomes.
const (
	NotApplied Outcome = "not_applied" // nothing was changed
	Unknown    Outcome = "unknown"     // the change may have been made, or may still be made
	NoChange   Outcome = "n/a"         // the call only reads
)

// An Error is the failure of a call.
type Error struct {
	Code    Code   // for programs
	Message string // for people
	Outcome Outcome

	// Version comes with ErrVersionConflict: the version that the value has now, or 0 if there is no value.
	Version uint64
	// Condition is the place in Transaction.If of the condition that has failed, or -1.
	Condition int

	cause      error
	status     int           // of the response, or 0
	passing    bool          // another node, or this one a moment later, may respond otherwise
	retryAfter time.Duration // from the header Retry-After
	position   stamp         // how far the node had applied the log
	oldestSeq  uint64        // with history_cut: the first event that is kept
}

func (e *Error) Error() string {
	if e.Outcome == Unknown {
		return fmt.Sprintf("clusterkit: %s: %s (the change may have been applied)", e.Code, e.Message)
	}
	return fmt.Sprintf("clusterkit: %s: %s", e.Code, e.Message)
}

// Is reports whether target is the error's [Code].
func (e *Error) Is(target error) bool { return target == error(e.Code) }

// Unwrap returns the error of the context or of the network that has ended the call, or nil.
func (e *Error) Unwrap() error { return e.cause }

func newError(code Code, outcome Outcome, format string, arguments ...any) *Error {
	return &Error{Code: code, Message: fmt.Sprintf(format, arguments...), Outcome: outcome, Condition: -1}
}

// with returns a copy that has this cause.
func (e *Error) with(cause error) *Error {
	other := *e
	other.cause = cause
	return &other
}

func closedError(outcome Outcome) *Error { return newError(ErrClosed, outcome, "the client is closed") }

// details returns the *Error in err. Any other error, and nil, gives one without a code.
func details(err error) *Error {
	var found *Error
	if errors.As(err, &found) {
		return found
	}
	return newError("", NoChange, "%v", err).with(err)
}

// wasThere turns the end of a deletion into its result: what is absent is no failure.
func wasThere(err error) (bool, error) {
	if errors.Is(err, ErrNotFound) {
		return false, nil
	}
	return err == nil, err
}
