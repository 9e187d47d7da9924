package clusterkit

import "sort"

// A partitionHook is one function of OnPartitionChange.
type partitionHook struct {
	call      func(*PartitionChangeEvent)
	owed      string // the reason with which it has to get all own partitions, or empty
	callsLeft int    // the number of those calls that have not returned
}

// owe keeps an earlier reason whose calls are still due.
func (h *partitionHook) owe(reason string, ownPartitions int) {
	h.owed, h.callsLeft = or(h.owed, reason), ownPartitions
}

// hookFailures has the partitions for which a hook has panicked, and has not succeeded since. For each such hook, it
// says whether the own node was told to copy.
type hookFailures map[string]map[*partitionHook]bool

func (f hookFailures) add(hook *partitionHook, partition string, isOwnCopy bool) {
	if f[partition] == nil {
		f[partition] = map[*partitionHook]bool{}
	}
	f[partition][hook] = f[partition][hook] || isOwnCopy
}

// A hook also gets the orders for other nodes, and returns from them at once. So only a successful copy makes up for
// a failed one, as long as the own node is an owner. An embedded node has the same rule.
func (f hookFailures) noteSuccess(hook *partitionHook, partition string, isOwnCopy, isOwner bool) {
	if wasOwnCopy := f[partition][hook]; !wasOwnCopy || isOwnCopy || !isOwner {
		delete(f[partition], hook)
	}
	if len(f[partition]) == 0 {
		delete(f, partition)
	}
}

// some returns up to maxNamedFailures of the partitions. It runs after each call, so it does not look at the others.
func (f hookFailures) some() (named []string) {
	for partition := range f {
		if named = append(named, partition); len(named) == maxNamedFailures {
			break
		}
	}
	sort.Slice(named, func(a, b int) bool { // partition-9 precedes partition-10
		return len(named[a]) < len(named[b]) || len(named[a]) == len(named[b]) && named[a] < named[b]
	})
	return named
}
