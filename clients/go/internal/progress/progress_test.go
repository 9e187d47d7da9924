package progress

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"clusterkit/internal/expect"
)

type refusingNode struct{ failure *Failure }

func (n *refusingNode) Put(context.Context, *Report) *Failure { return n.failure }
func (n *refusingNode) SignOff()                              {}

func TestLogsEachRefusalOnceAndKeepsTrying(t *testing.T) {
	node, lines := new(refusingNode), 0
	reporter := NewReporter(node, func(string, ...any) { lines++ })
	reporter.Update(Report{})
	refused := &Failure{Reason: "no permission"}
	for _, failure := range []*Failure{refused, {IsPassing: true}, nil, refused} {
		node.failure = failure
		reporter.Send(context.Background())
		expect.Equal(t, reporter.pause == refusedPause, failure == refused)
	}
	expect.Equal(t, lines, 1)
}

func TestKeepsTheFailuresOfEachHookApartAndNamesOnlySome(t *testing.T) {
	failures := Failures{}
	failures.Add(0, "partition-10", true)
	failures.Add(0, "partition-9", true)
	failures.NoteSuccess(1, "partition-9", Call{IsOwnCopy: true, IsOwner: true})
	expect.Equal(t, failures.Some(), []string{"partition-9", "partition-10"})
	for number := 0; number < 100; number++ {
		failures.Add(1, fmt.Sprint("partition-", number), false)
	}
	expect.Equal(t, len(failures.Some()), maxNamedFailures)
}

func TestNamesAProgramAfterItsExecutable(t *testing.T) {
	expect.Equal(t, ProgramName([]string{"/opt/my store/kv-1.2 ü"}), "kv-1.2__")
	expect.Equal(t, ProgramName([]string{strings.Repeat("x", 100)}), strings.Repeat("x", maxProgramName))
	expect.Equal(t, ProgramName([]string{""})+ProgramName(nil), fallbackName+fallbackName)
}
