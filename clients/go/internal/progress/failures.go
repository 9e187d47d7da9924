package progress

import (
	"sort"
	"strings"
	"sync"
)

const (
	maxErrors     = 16
	maxErrorBytes = 256
)

type failure struct {
	isOwnCopy bool
	reason    string
}

// Failures has the partitions for which a hook has panicked, and has not succeeded since. Hooks are identified by
// their numbers. The zero value is empty, and safe for concurrent use.
type Failures struct {
	mutex      sync.Mutex
	partitions map[string]map[int]failure
}

// Add records a panic. Only the first line of its text is kept.
func (f *Failures) Add(hook int, partition string, isOwnCopy bool, text string) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	if f.partitions == nil {
		f.partitions = map[string]map[int]failure{}
	}
	if f.partitions[partition] == nil {
		f.partitions[partition] = map[int]failure{}
	}
	f.partitions[partition][hook] = failure{f.partitions[partition][hook].isOwnCopy || isOwnCopy, firstLine(text)}
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(text, "\n")
	if len(line) > maxErrorBytes {
		return strings.ToValidUTF8(line[:maxErrorBytes], "")
	}
	return line
}

// A HookCall describes the event that a hook was called with.
type HookCall struct {
	IsOwnCopy bool // The event orders the own node to copy the partition.
	IsOwner   bool // The own node is an owner of the partition, or is about to be one.
}

// NoteSuccess records a call that has returned. A hook also gets the orders for other nodes, and returns from them at
// once. So only a successful copy makes up for a failed one, as long as the own node is an owner. An embedded node has
// the same rule.
func (f *Failures) NoteSuccess(hook int, partition string, call HookCall) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	if !f.partitions[partition][hook].isOwnCopy || call.IsOwnCopy || !call.IsOwner {
		delete(f.partitions[partition], hook)
	}
	if len(f.partitions[partition]) == 0 {
		delete(f.partitions, partition)
	}
}

// ForgetCopies removes the failed copies of the partitions that the own node no longer needs.
func (f *Failures) ForgetCopies(isLost func(partition string) bool) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	for partition, hooks := range f.partitions {
		for hook, one := range hooks {
			if one.isOwnCopy && isLost(partition) {
				delete(hooks, hook)
			}
		}
		if len(hooks) == 0 {
			delete(f.partitions, partition)
		}
	}
}

// List returns all failed partitions in numerical order, and the reasons of the first ones.
func (f *Failures) List() (partitions, reasons []string) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	for partition := range f.partitions {
		partitions = append(partitions, partition)
	}
	sort.Slice(partitions, func(a, b int) bool { // partition-9 precedes partition-10
		x, y := partitions[a], partitions[b]
		return len(x) < len(y) || len(x) == len(y) && x < y
	})
	for i := 0; i < len(partitions) && i < maxErrors; i++ {
		for _, one := range f.partitions[partitions[i]] {
			reasons = append(reasons, one.reason)
			break
		}
	}
	return partitions, reasons
}
