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
	minLeaseWait = 50 * time.Millisecond
)

// A primaryLease says whether the local node, which is the one at the first address, may still be a primary. The
// cluster replaces a silent primary only after its lease has expired. Times are those of the client's lease.Clock.
type primaryLease struct {
	isIgnored bool
	localID   atomic.Pointer[string] // It is nil until that node has responded.

	renewing sync.Mutex
	end      lease.Time // This is the end of the local node's lease.
	mapEnd   lease.Time // This is the end that the last response has given to nodes that are not suspect.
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

// renew records a response after it has been applied to known. The result is false if another node should be tried.
func (l *primaryLease) renew(sentAt time.Duration, in *response, known *clusterMap) bool {
	l.renewing.Lock()
	defer l.renewing.Unlock()
	if l.isIgnored || in.header.Get(leaseHeader) == "" {
		l.end.Store(noLeaseEnd)
		l.mapEnd.Store(noLeaseEnd)
		return true
	}
	granted := time.Duration(in.number(leaseHeader)) * time.Millisecond
	if l.mapEnd.Load() == noLeaseEnd {
		l.end.Store(0)
		l.mapEnd.Store(0)
	}
	l.mapEnd.Store(longer(l.mapEnd.Load(), sentAt+granted))
	var local *Node
	if id := l.localID.Load(); id != nil {
		local = known.cluster.NodeMap[*id]
	}
	if local == nil || local.Status != "suspect" && local.Status != "down" {
		l.end.Store(longer(l.end.Load(), sentAt+granted))
	}
	return granted >= minGoodLease
}

// isHeld must be called before the map is loaded, because a renewal says nothing about an earlier map.
func (l *primaryLease) isHeld(now lease.Clock) bool {
	end := l.end.Load()
	return end == noLeaseEnd || now() < end
}

func (l *primaryLease) applies() bool { return l.mapEnd.Load() != noLeaseEnd }

// wait returns how long a poll waits for changes. Polls become more frequent as the lease runs out.
func (l *primaryLease) wait(now lease.Clock, usual time.Duration) time.Duration {
	if !l.applies() {
		return usual
	}
	return shorter(usual, longer((l.mapEnd.Load()-now())/3, minLeaseWait).Truncate(time.Millisecond))
}

// grace returns how much longer the response may take. A silent node is abandoned in time to try another one. Once
// the lease has expired, a slow response is better than none.
func (l *primaryLease) grace(now lease.Clock, usual time.Duration) time.Duration {
	if left := l.mapEnd.Load() - now(); l.applies() && left > 0 {
		return shorter(usual, longer(left/3, minGoodLease))
	}
	return usual
}
