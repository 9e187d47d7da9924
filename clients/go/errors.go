package clusterkit

import (
	"errors"
	"fmt"
	"time"
)

// A Code identifies a kind of failure, and can be the target of [errors.Is]. Every error code of the HTTP API
// is a Code, even if it has no constant here:
//
//	errors.Is(err, clusterkit.Code("quota_exceeded"))
type Code string

// Error returns the code as text.
func (c Code) Error() string { return string(c) }

// Nodes respond with these codes. The client also uses ErrInvalid for an argument that it refuses itself.
const (
	// ErrInvalid means that the request is invalid. The message says why. For some values that are out of
	// range, such as a lock's TTL or a group's settings, the code is "invalid_argument" instead.
	ErrInvalid Code = "invalid"
	// ErrUnauthorized means that the token is missing, wrong or revoked.
	ErrUnauthorized Code = "unauthorized"
	// ErrForbidden means that the token lacks a permission, which the message names.
	ErrForbidden Code = "forbidden"
	// ErrNotFound means that the key, service, group or task does not exist.
	ErrNotFound Code = "not_found"
	// ErrVersionConflict means that the key has another version, which is in Error.Version.
	ErrVersionConflict Code = "version_conflict"
	// ErrFenced means that the lock or grant of a fenced write is no longer held.
	ErrFenced Code = "fenced"
	// ErrLocked means that the lock is not free.
	ErrLocked Code = "locked"
	// ErrLockDelayed means that the last holder has failed, and that its lock delay is still running.
	ErrLockDelayed Code = "lock_delayed"
	// ErrNoLeader means that the cluster has no quorum, or that the node is cut off from it.
	ErrNoLeader Code = "no_leader"
	// ErrUpgradeNeeded means that the cluster's feature level is too low for the request.
	ErrUpgradeNeeded Code = "upgrade_needed"
	// ErrWrongCluster means that the nodes belong to another cluster than the client.
	ErrWrongCluster Code = "wrong_cluster"
	// ErrNoSession means that the session has expired or was closed.
	ErrNoSession Code = "no_session"
)

// The client itself produces these codes.
const (
	// ErrUnreachable means that no address has responded in time.
	ErrUnreachable Code = "unreachable"
	// ErrUnexpectedResponse means that the response did not come from a node, but for example from a proxy.
	ErrUnexpectedResponse Code = "unexpected_answer"
	// ErrCanceled means that the context has ended. The error also matches that of the context.
	ErrCanceled Code = "canceled"
	// ErrClosed means that the client was closed before or during the call, or that a registration or worker
	// has ended.
	ErrClosed Code = "closed"
	// ErrStaleMap means that the local node may no longer be the primary that the partition map names, or that the
	// map is older than Config.MaxAge.
	ErrStaleMap Code = "stale_map"
	// ErrNoRoute means that no instance can serve the key now, or that its owners have changed during a write.
	ErrNoRoute Code = "no_route"
	// ErrLockLost means that a lock or a leader's term is no longer held.
	ErrLockLost Code = "lock_lost"
	// ErrLeaseLost means that a worker's lease was not renewed in time.
	ErrLeaseLost Code = "lease_lost"
	// ErrLeaseOverrun means that a worker's callback is still running although the lease has expired.
	ErrLeaseOverrun Code = "lease_overrun"
)

// An Outcome says whether the change that a failed call requested was applied.
type Outcome string

// A failed call has one of these outcomes.
const (
	// NotApplied means that nothing was changed.
	NotApplied Outcome = "not_applied"
	// Unknown means that the change may have been applied, or may still be applied.
	Unknown Outcome = "unknown"
	// NoChange means that the call only reads.
	NoChange Outcome = "n/a"
)

// An Error describes why a call has failed. Use [errors.As] to get it from an error.
type Error struct {
	// Code is the kind of failure. Programs should branch on it.
	Code Code
	// Message explains the failure to people. Its wording may change.
	Message string
	// Outcome says whether the requested change was applied.
	Outcome Outcome

	// Version is set with [ErrVersionConflict]. It is the key's current version, or 0 if the key does not
	// exist.
	Version uint64
	// Condition is the index in Transaction.If of the condition that has failed, or -1.
	Condition int

	cause      error
	status     int           // of the response, or 0
	passing    bool          // another node, or this one a moment later, may respond otherwise
	retryAfter time.Duration // from the header Retry-After
	position   stamp         // how far the node had applied the log
	oldestSeq  uint64        // with history_cut: the first event that is kept
}

// Error returns the code and the message, and a warning if the outcome is [Unknown].
func (e *Error) Error() string {
	if e.Outcome == Unknown {
		return fmt.Sprintf("clusterkit: %s: %s (the change may have been applied)", e.Code, e.Message)
	}
	return fmt.Sprintf("clusterkit: %s: %s", e.Code, e.Message)
}

// Is reports whether target is the error's [Code].
func (e *Error) Is(target error) bool { return target == error(e.Code) }

// Unwrap returns the underlying error, such as that of the context or the network, or nil.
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
