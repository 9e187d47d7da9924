// Package primary says whether a client may name its local node as a primary. The cluster declares a silent node down
// only after that node's lease has expired.
package primary

import (
	"math"
	"sync"
	"sync/atomic"
	"time"

	"clusterkit/internal/lease"
)

const (
	// MinFirst is the least lease that outlasts an election. An idle node may grant less to a first read.
	MinFirst = time.Second
	// MinWait is the shortest time between two renewals.
	MinWait = 50 * time.Millisecond

	minGood = 400 * time.Millisecond // A node that grants less lags behind the cluster.
	noEnd   = time.Duration(math.MaxInt64)
)

// A Lease follows the responses to polls of the map. The zero value needs no lease, and is safe for concurrent use.
type Lease struct {
	IsIgnored bool // Set it before the first call.

	localID  atomic.Pointer[string] // It is nil until the local node has responded.
	renewing sync.Mutex
	ends     atomic.Pointer[Ends]
}

// Ends has the leases of all nodes, because the client may learn late which node is the local one. It never changes,
// and is nil while primaries need no lease.
type Ends struct {
	healthy time.Duration
	failing map[string]time.Duration
}

// A Response is what a node has said about the leases.
type Response struct {
	Index    uint64
	IsNeeded bool
	SentAt   time.Duration
	Granted  time.Duration // It counts from SentAt.
}

// A Map is the client's latest map.
type Map struct {
	Index   uint64
	Failing []string // These nodes are suspect or down, so their leases are not renewed.
}

func (e *Ends) of(nodeID string) time.Duration {
	if e == nil {
		return 0
	}
	if end, isFailing := e.failing[nodeID]; isFailing {
		return end
	}
	return e.healthy
}

// Covers reports whether the node has its lease, or needs none.
func (e *Ends) Covers(nodeID string, now lease.Clock) bool { return e == nil || now() < e.of(nodeID) }

// Ends must be called before the map is loaded, because a renewal says nothing about an earlier map.
func (l *Lease) Ends() *Ends { return l.ends.Load() }

// SetLocal names the node at the client's first address.
func (l *Lease) SetLocal(nodeID string) { l.localID.Store(&nodeID) }

// IsLocal is true for every node as long as the local one is not known.
func (l *Lease) IsLocal(nodeID string) bool {
	local := l.localID.Load()
	return nodeID != "" && (local == nil || *local == nodeID)
}

// IsHeld reports whether the local node, which must be known, has its lease. Call it as you would call Ends.
func (l *Lease) IsHeld(now lease.Clock) bool {
	ends, local := l.Ends(), l.localID.Load()
	return ends == nil || local != nil && ends.Covers(*local, now)
}

// Renew records a response after it has been applied to the map. The result is false if another node should be tried.
func (l *Lease) Renew(response Response, latest func() Map) bool {
	if l.IsIgnored {
		return true
	}
	l.renewing.Lock()
	defer l.renewing.Unlock()
	switch known, before := latest(), l.Ends(); {
	case response.Index < known.Index:
		// A node that is behind may not know yet that leases are needed, or that a node is suspect.
	case !response.IsNeeded:
		l.ends.Store(nil)
	default:
		next := &Ends{healthy: response.SentAt + response.Granted, failing: map[string]time.Duration{}}
		if before != nil && before.healthy > next.healthy {
			next.healthy = before.healthy
		}
		for _, id := range known.Failing {
			next.failing[id] = before.of(id)
		}
		l.ends.Store(next)
	}
	return l.Ends() == nil || response.Granted >= minGood
}

// Left returns the time until the leases of healthy nodes expire.
func (l *Lease) Left(now lease.Clock) time.Duration {
	if ends := l.Ends(); ends != nil {
		return ends.healthy - now()
	}
	return noEnd
}

// Wait returns how long a poll waits for changes. Polls become more frequent as the lease runs out.
func (l *Lease) Wait(now lease.Clock, usual time.Duration) time.Duration {
	return clamp((l.Left(now) / 3).Truncate(time.Millisecond), MinWait, usual)
}

// Grace returns how much longer the response may take. A silent node is abandoned in time to try another one. Once
// the lease has expired, a slow response is better than none.
func (l *Lease) Grace(now lease.Clock, usual time.Duration) time.Duration {
	if left := l.Left(now); left > 0 {
		return clamp(left/3, minGood, usual)
	}
	return usual
}

// clamp prefers the upper limit if the two conflict.
func clamp(value, lower, upper time.Duration) time.Duration {
	if value < lower {
		value = lower
	}
	if value > upper {
		return upper
	}
	return value
}
