// Package known keeps what all calls of one client have learned about the cluster and its nodes. It does no I/O,
// and its types are safe for concurrent use.
package known

import (
	"fmt"
	"strconv"
	"sync"
)

// Any is the id of a client that names no cluster.
const Any = "any"

// An Identity says which cluster a client belongs to, and how far the client has seen its log. Once it knows a
// cluster, it only follows that cluster's restores and recoveries.
type Identity struct {
	acceptsAny bool

	mutex   sync.Mutex
	cluster uint64 // The upper 32 bits name the cluster, and the next 16 its generation.
	highest uint64
}

// NewIdentity takes 16 hex digits, [Any], or an empty id for the first cluster that responds.
func NewIdentity(id string) (*Identity, error) {
	if id != "" && id != Any && parseID(id) == 0 {
		return nil, fmt.Errorf("cluster id %q: expected the 16 hex digits that clusterkit status shows, or %q", id, Any)
	}
	return &Identity{acceptsAny: id == Any, cluster: parseID(id)}, nil
}

// parseID returns 0 for a malformed id.
func parseID(id string) uint64 {
	if cluster, err := strconv.ParseUint(id, 16, 64); err == nil && len(id) == 16 {
		return cluster
	}
	return 0
}

// Get returns the id and the highest index. The id is empty while none is known.
func (i *Identity) Get() (id string, highest uint64) {
	i.mutex.Lock()
	defer i.mutex.Unlock()
	switch {
	case i.acceptsAny:
		return Any, 0
	case i.cluster == 0:
		return "", 0
	}
	return fmt.Sprintf("%016x", i.cluster), i.highest
}

// Adopt records a response. It returns false for another cluster, and for a late response of an earlier generation.
func (i *Identity) Adopt(id string, index uint64) bool {
	if i.acceptsAny {
		return true
	}
	cluster := parseID(id)
	i.mutex.Lock()
	defer i.mutex.Unlock()
	isForeign := i.cluster != 0 && cluster>>32 != i.cluster>>32
	if cluster == 0 || isForeign || cluster != i.cluster && cluster>>16 <= i.cluster>>16 && index < i.highest {
		return false
	}
	if cluster != i.cluster || index > i.highest {
		i.cluster, i.highest = cluster, index
	}
	return true
}
