// Package progress tells a program's own node how far its partition hooks have come, and runs the merges and
// drops that the node asks for. Moves, drains and can-stop wait for both.
package progress

import (
	"path/filepath"
	"strings"
)

const (
	maxProgramName = 64
	fallbackName   = "program"
)

// A Report is the body of PUT /v1/programs/{name}.
type Report struct {
	Handled          *uint64      `json:"handled,omitempty"` // It is nil without a partition hook.
	PendingCalls     int          `json:"pending_calls,omitempty"`
	FailedPartitions []string     `json:"failed_partitions,omitempty"`
	Errors           []string     `json:"errors,omitempty"` // They belong to the first of FailedPartitions.
	Missed           uint64       `json:"missed,omitempty"`
	Calls            *CallsReport `json:"calls,omitempty"`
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
