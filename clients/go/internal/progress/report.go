// Package progress tells a program's own node how far its partition hooks have come, so that moves, drains and
// can-stop wait for them.
package progress

import (
	"path/filepath"
	"sort"
	"strings"
)

const (
	maxProgramName   = 64
	maxNamedFailures = 16
	fallbackName     = "program"
)

// A Report is the body of PUT /v1/programs/{name}.
type Report struct {
	Handled          uint64   `json:"handled"`
	PendingCalls     int      `json:"pending_calls,omitempty"`
	FailedPartitions []string `json:"failed_partitions,omitempty"`
	FailedCount      int      `json:"failed_count,omitempty"`
}

// ProgramName returns the executable's name, which stays the same across restarts, in the characters that a node allows.
func ProgramName(arguments []string) string {
	if len(arguments) == 0 {
		return fallbackName
	}
	name := strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '.' || r == '-' {
			return r
		}
		return '_'
	}, filepath.Base(arguments[0]))
	if len(name) > maxProgramName {
		name = name[:maxProgramName]
	}
	if name = strings.Trim(name, "."); name == "" {
		return fallbackName
	}
	return name
}

// Failures has the partitions for which a hook has panicked, and has not succeeded since. For each such hook, by its
// number, it says whether the own node was told to copy. It is not safe for concurrent use.
type Failures map[string]map[int]bool

// Add records a panic.
func (f Failures) Add(hook int, partition string, isOwnCopy bool) {
	if f[partition] == nil {
		f[partition] = map[int]bool{}
	}
	f[partition][hook] = f[partition][hook] || isOwnCopy
}

// A Call describes the event that a hook was called with.
type Call struct {
	IsOwnCopy bool // The event orders the own node to copy the partition.
	IsOwner   bool // The own node is an owner of the partition.
}

// NoteSuccess records a call that has returned. A hook also gets the orders for other nodes, and returns from them at
// once. So only a successful copy makes up for a failed one, as long as the own node is an owner. An embedded node has
// the same rule.
func (f Failures) NoteSuccess(hook int, partition string, call Call) {
	if wasOwnCopy := f[partition][hook]; !wasOwnCopy || call.IsOwnCopy || !call.IsOwner {
		delete(f[partition], hook)
	}
	if len(f[partition]) == 0 {
		delete(f, partition)
	}
}

// Some returns as many of the partitions as a report may name. It runs after each call, so it does not look at the others.
func (f Failures) Some() (named []string) {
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
