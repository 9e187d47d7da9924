package clusterkit

import (
	"math"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"clusterkit/internal/lease"
)

const (
	leaseHeader = "X-ClusterKit-Lease-Ms"
	nodeHeader  = "X-ClusterKit-Node"
	noLeaseEnd  = time.Duration(math.MaxInt64)
	// A node that grants less than this lags behind the cluster, so the next one is tried.
	minGoodLease = 400 * time.Millisecond
	// An idle node may grant less than this, which would not outlast an election, so a first read is repeated.
	minFirstLease = time.Second
	minLeaseWait  = 50 * time.Millisecond
)

// A primaryLease says whether the local node, which is the one at the first address, may still be a primary. The
// cluster replaces a silent primary only after its lease has expired. Times are those of the client's lease.Clock.
type primaryLease struct {
	isIgnored bool
	localID   atomic.Pointer[string] // It is nil until that node has responded.

	renewing sync.Mutex
	ends     atomic.Pointer[leaseEnds] // It is nil while primaries need no lease.
}

// leaseEnds has the leases of all nodes, because the client may learn late which node is the local one. It is
// replaced, and never changed.
type leaseEnds struct {
	healthy time.Duration
	failing map[string]time.Duration // These nodes are suspect or down, so their leases are not renewed.
}

func (e *leaseEnds) of(nodeID string) time.Duration {
	if end, isFailing := e.failing[nodeID]; isFailing {
		return end
	}
	return e.healthy
}

// covers reports whether the node has its lease, or needs none. The receiver may be nil.
func (e *leaseEnds) covers(nodeID string, now lease.Clock) bool {
	return e == nil || now() < e.of(nodeID)
}

// noteLocalNode reads the node's ID from a response of the first address.
func (l *primaryLease) noteLocalNode(in *response) {
	if id, err := url.PathUnescape(in.header.Get(nodeHeader)); err == nil && id != "" {
		l.localID.Store(&id)
	}
}

// isLocal is true for every node as long as the local one is not known.
func (l *primaryLease) isLocal(nodeID string) bool {
	local := l.localID.Load()
	return nodeID != "" && (local == nil || *local == nodeID)
}

// renew records a response after it has been applied to the map. The result is false if another node should be tried.
func (l *primaryLease) renew(sentAt time.Duration, in *response, current *atomic.Pointer[clusterMap]) bool {
	if l.isIgnored {
		return true
	}
	l.renewing.Lock()
	defer l.renewing.Unlock()
	known, granted := current.Load(), time.Duration(in.number(leaseHeader))*time.Millisecond
	switch {
	case in.index() < known.version:
		// A node that is behind may not know yet that leases are needed, or that a node is suspect.
	case in.header.Get(leaseHeader) == "":
		l.ends.Store(nil)
	default:
		before := or(l.ends.Load(), &leaseEnds{})
		next := &leaseEnds{healthy: longer(before.healthy, sentAt+granted), failing: map[string]time.Duration{}}
		for id, node := range known.cluster.NodeMap {
			if node != nil && (node.Status == "suspect" || node.Status == "down") {
				next.failing[id] = before.of(id)
			}
		}
		l.ends.Store(next)
	}
	return !l.applies() || granted >= minGoodLease
}

// isHeld reports whether the local node, which must be known, has its lease. It must be called before the map is
// loaded, because a renewal says nothing about an earlier map.
func (l *primaryLease) isHeld(now lease.Clock) bool {
	ends, local := l.ends.Load(), l.localID.Load()
	return ends == nil || local != nil && ends.covers(*local, now)
}

func (l *primaryLease) applies() bool { return l.ends.Load() != nil }

// left returns the time until the leases of healthy nodes expire.
func (l *primaryLease) left(now lease.Clock) time.Duration {
	if ends := l.ends.Load(); ends != nil {
		return ends.healthy - now()
	}
	return noLeaseEnd
}

// wait returns how long a poll waits for changes. Polls become more frequent as the lease runs out.
func (l *primaryLease) wait(now lease.Clock, usual time.Duration) time.Duration {
	return shorter(usual, longer(l.left(now)/3, minLeaseWait).Truncate(time.Millisecond))
}

// grace returns how much longer the response may take. A silent node is abandoned in time to try another one. Once
// the lease has expired, a slow response is better than none.
func (l *primaryLease) grace(now lease.Clock, usual time.Duration) time.Duration {
	if left := l.left(now); left > 0 {
		return shorter(usual, longer(left/3, minGoodLease))
	}
	return usual
}
