package known

import (
	"sync"
	"time"
)

type endpoint struct {
	base     string
	failedAt time.Time // A later response resets it.
	refuses  bool      // The last connection was refused or reset before its timeout.
}

// Endpoints are the addresses of a client. A place is an index into them. It stays valid, because the list never
// shrinks.
type Endpoints struct {
	given int // These come first, and are never replaced.

	mutex    sync.Mutex
	all      []endpoint
	last     int // This place has responded last.
	isMember map[string]bool
}

// NewEndpoints takes at least one base URL.
func NewEndpoints(bases []string) *Endpoints {
	e := &Endpoints{given: len(bases)}
	for _, base := range bases {
		e.all = append(e.all, endpoint{base: base})
	}
	return e
}

// Count returns the number of places.
func (e *Endpoints) Count() int {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	return len(e.all)
}

// Base returns the URL of a place.
func (e *Endpoints) Base(place int) string {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	return e.all[place].base
}

// Responded records that a node has served a request.
func (e *Endpoints) Responded(place int) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	e.all[place].failedAt = time.Time{}
	e.last = place
}

// SetRefuses records whether a request has ended with a connection that was refused or reset.
func (e *Endpoints) SetRefuses(place int, refuses bool) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	e.all[place].refuses = refuses
}

// Failed records that a node was of no use, and returns the place to try next.
func (e *Endpoints) Failed(place int, now time.Time) int {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	e.all[place].failedAt = now
	return e.choose(place + 1)
}

// Choose returns the first node from place on that has not failed, or else the one that failed first.
// A gateway that is due takes precedence.
func (e *Endpoints) Choose(place int) int {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	return e.choose(place)
}

// A gateway is an address that no member advertises, such as that of a load balancer. A firewall may drop the
// packets to all others. So if a gateway responded last, it gets another attempt after each failed node. If
// it may hang itself, it gets one after every two, which leaves time to reach a healthy node.
func (e *Endpoints) isGatewayDue() bool {
	gateway, failedSince := e.all[e.last], 0
	if e.last >= e.given || len(e.isMember) == 0 || e.isMember[gateway.base] {
		return false
	}
	for _, one := range e.all {
		if one.failedAt.After(gateway.failedAt) {
			failedSince++
		}
	}
	return failedSince >= 2 || failedSince == 1 && (gateway.refuses || gateway.failedAt.IsZero())
}

func (e *Endpoints) choose(place int) int {
	if e.isGatewayDue() {
		return e.last
	}
	best := place % len(e.all)
	for i := range e.all {
		if other := (place + i) % len(e.all); e.all[other].failedAt.Before(e.all[best].failedAt) {
			best = other
		}
	}
	return best
}

// Learn adds the base URLs of the cluster's members. A new member replaces a former one.
func (e *Endpoints) Learn(members []string) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	isMember, isListed := map[string]bool{}, map[string]bool{}
	for _, member := range members {
		isMember[member] = true
	}
	for _, one := range e.all {
		isListed[one.base] = true
	}
	e.isMember = isMember
	place := e.given
	for _, member := range members {
		if isListed[member] {
			continue
		}
		for place < len(e.all) && isMember[e.all[place].base] {
			place++
		}
		if place == len(e.all) {
			e.all = append(e.all, endpoint{})
		}
		e.all[place], isListed[member] = endpoint{base: member}, true
	}
}
