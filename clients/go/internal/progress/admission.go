package progress

import (
	"math"
	"sync/atomic"
	"time"
)

// A Response is the node's response to a report.
type Response struct {
	// Admitted is nil unless the cluster records the starts and failures of programs.
	Admitted *bool  `json:"admitted"`
	Index    uint64 `json:"index"`
	LeaseMs  int64  `json:"lease_ms"`
	Calls    []Call `json:"calls"` // These are all the calls that should be running now.
}

// A Grant says with which maps, and for how long, the program may act. Maps are identified by their log index. The
// zero Grant sets no limit.
type Grant struct {
	// StartIndex is the entry that has recorded the program's start. An older map may list the node as an owner of
	// data that the program has lost.
	StartIndex uint64
	// The cluster replaces the primaries of a program whose reports have stopped, and records its return at leadIndex.
	leadIndex uint64
	leadEnd   time.Duration
}

const notAdmitted = math.MaxUint64

// LetsServe reports whether the program may take the roles that the map gives it.
func (g Grant) LetsServe(mapIndex uint64) bool { return mapIndex >= g.StartIndex }

// LetsLead reports whether that includes the role of the primary.
func (g Grant) LetsLead(mapIndex uint64, now func() time.Duration) bool {
	return mapIndex >= g.leadIndex && (g.leadEnd == 0 || now() < g.leadEnd)
}

// IsPending reports whether the cluster has yet to record the program's start.
func (g Grant) IsPending() bool { return g.StartIndex == notAdmitted }

// An Admission holds the present Grant, which at first sets no limit. Any goroutine may call Grant, but only one at a
// time the other methods.
type Admission struct{ grant atomic.Pointer[Grant] }

// Grant returns the present limits.
func (a *Admission) Grant() Grant {
	if grant := a.grant.Load(); grant != nil {
		return *grant
	}
	return Grant{}
}

// Close takes all roles from the program until the next admission.
func (a *Admission) Close() { a.grant.Store(&Grant{StartIndex: notAdmitted}) }

// Open removes all limits.
func (a *Admission) Open() { a.grant.Store(nil) }

// noteResponse renews the lease from the time at which the report was sent.
func (a *Admission) noteResponse(response Response, sentAt time.Duration) {
	if response.Admitted == nil {
		a.Open()
		return
	}
	if !*response.Admitted {
		return
	}
	grant := Grant{StartIndex: a.Grant().StartIndex, leadIndex: response.Index}
	if grant.StartIndex > response.Index { // The start is pending, or a restore has set the log back.
		grant.StartIndex = response.Index
	}
	if response.LeaseMs > 0 {
		grant.leadEnd = sentAt + time.Duration(response.LeaseMs)*time.Millisecond
	}
	a.grant.Store(&grant)
}

// noteRefusal lets a program serve that the node will never admit, as for a token without the permission.
func (a *Admission) noteRefusal() {
	if a.Grant().IsPending() {
		a.Open()
	}
}
