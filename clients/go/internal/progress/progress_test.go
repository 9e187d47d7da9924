package progress

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"clusterkit/internal/expect"
)

// A fakeNode takes one second to respond.
type fakeNode struct {
	response Response
	failure  *Failure
	now      time.Duration
	received Report
}

func (n *fakeNode) Put(_ context.Context, report *Report) (Response, *Failure) {
	n.now += time.Second
	n.received = *report
	return n.response, n.failure
}
func (n *fakeNode) Now() time.Duration { return n.now }
func (n *fakeNode) SignOff()           {}

// startedProgram has not been admitted yet. Its send function returns the grant after one report.
func startedProgram() (node *fakeNode, send func() Grant) {
	node, admission := new(fakeNode), new(Admission)
	admission.Close()
	reporter := NewReporter(node, new(Failures), admission, func(string, ...any) {})
	reporter.Update(Report{})
	return node, func() Grant {
		reporter.Send(context.Background())
		return admission.Grant()
	}
}

func admitted(isAdmitted bool, index uint64) Response {
	return Response{Admitted: &isAdmitted, Index: index, LeaseMs: 2000}
}

func TestLogsEachRefusalOnceAndKeepsTrying(t *testing.T) {
	node, lines := new(fakeNode), 0
	reporter := NewReporter(node, new(Failures), new(Admission), func(string, ...any) { lines++ })
	reporter.Update(Report{})
	refused := &Failure{Reason: "no permission"}
	for _, node.failure = range []*Failure{refused, {IsPassing: true}, nil, refused} {
		reporter.Send(context.Background())
		expect.Equal(t, reporter.pause == refusedPause, node.failure == refused)
	}
	expect.Equal(t, lines, 1)
}

func TestServesOnlyWithMapsThatKnowOfTheStart(t *testing.T) {
	node, send := startedProgram()
	node.response = admitted(false, 0)
	expect.Equal(t, send().LetsServe(1000), false)
	node.failure = &Failure{IsPassing: true}
	expect.Equal(t, send().LetsServe(1000), false)
	node.response, node.failure = admitted(true, 40), nil
	grant := send()
	expect.Equal(t, []bool{grant.LetsServe(39), grant.LetsServe(40)}, []bool{false, true})

	node.response = admitted(true, 50) // The program was silent for a while, and has kept its data.
	grant = send()
	expect.Equal(t, grant.LetsServe(40), true)
	expect.Equal(t, []bool{grant.LetsLead(49, node.Now), grant.LetsLead(50, node.Now)}, []bool{false, true})

	node.response = admitted(true, 7) // A restore has set the log back.
	expect.Equal(t, send().LetsLead(7, node.Now), true)
}

func TestCountsTheLeaseFromTheSendingOfTheReport(t *testing.T) {
	node, send := startedProgram()
	node.response = admitted(true, 1)
	expect.Equal(t, send().LetsLead(1, node.Now), true)
	node.failure = &Failure{IsPassing: true}
	grant := send()
	expect.Equal(t, []bool{grant.LetsServe(1), grant.LetsLead(1, node.Now)}, []bool{true, false})
}

func TestSetsNoLimitWhereProgramsAreNotRecorded(t *testing.T) {
	for _, failure := range []*Failure{nil, {Reason: "no permission"}} {
		node, send := startedProgram()
		node.failure = failure
		expect.Equal(t, send(), Grant{})
	}
}

func TestKeepsTheFailuresOfEachHookApartAndNamesSomeReasons(t *testing.T) {
	failures := Failures{}
	failures.Add(0, "partition-10", true, "disk full\ngoroutine 1")
	failures.Add(0, "partition-9", true, strings.Repeat("ü", maxErrorBytes))
	failures.NoteSuccess(1, "partition-9", HookCall{IsOwnCopy: true, IsOwner: true})
	partitions, reasons := failures.List()
	expect.Equal(t, partitions, []string{"partition-9", "partition-10"})
	expect.Equal(t, reasons, []string{strings.Repeat("ü", maxErrorBytes/2), "disk full"})
	for number := 0; number < 100; number++ {
		failures.Add(1, fmt.Sprint("partition-", number), false, "refused")
	}
	partitions, reasons = failures.List()
	expect.Equal(t, []int{len(partitions), len(reasons)}, []int{100, maxErrors})
}

func TestNamesAProgramAfterItsExecutable(t *testing.T) {
	expect.Equal(t, ProgramName([]string{"/opt/my store/kv-1.2 ü"}), "kv-1.2__")
	expect.Equal(t, ProgramName([]string{strings.Repeat("x", 100)}), strings.Repeat("x", maxProgramName))
	expect.Equal(t, ProgramName([]string{""})+ProgramName(nil), fallbackName+fallbackName)
}
