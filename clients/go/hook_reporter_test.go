package clusterkit

import (
	"fmt"
	"log"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"clusterkit/internal/expect"
)

// A reportTest has a kit whose node owns the only partition of a fakeCluster.
type reportTest struct {
	*testing.T
	cluster *fakeCluster
	ck      *ClusterKit
	logged  chan string
	latest  atomic.Value // the method and the body of the last report
	reports atomic.Int64
}

// respond answers the reports.
func newReportTest(t *testing.T, respond func(call)) *reportTest {
	logs := &testClient{logged: make(chan string, 1000)}
	r := &reportTest{T: t, cluster: &fakeCluster{id: "c100010001", primary: "a"}, logged: logs.logged}
	node := fakeNode(t, func(one call) {
		if !strings.HasPrefix(one.URL.Path, "/v1/programs/") {
			r.cluster.handle(one)
			return
		}
		r.latest.Store(one.Method + " " + one.body)
		r.reports.Add(1)
		respond(one)
	})
	r.ck = expect.Must(New(Options{HTTPAddr: node, Config: Config{ErrorLog: log.New(logs, "", 0)}}))
	t.Cleanup(func() {
		r.ck.Stop()
		expect.NoGoroutinesLeft(t)
	})
	return r
}

func acceptReport(one call) { one.respond(200, "{}") }

func (r *reportTest) awaitReport(body string) {
	r.Helper()
	expect.Eventually(r, "the report "+body, func() bool { return r.latest.Load() == "PUT "+body })
}

func (r *reportTest) order(target string) {
	fields := fmt.Sprintf(`,"partition_id":"partition-0","copy_to_node":%q,"copy_from_nodes":["b"]`, target)
	r.cluster.change(func() { r.cluster.add(partitionChange, fields) })
}

func TestReportsACallOnlyWhenItsHookHasReturned(t *testing.T) {
	r := newReportTest(t, acceptReport)
	began, proceed := make(chan string, 10), make(chan struct{})
	defer close(proceed)
	r.ck.OnPartitionChange(func(event *PartitionChangeEvent) { began <- event.ChangeReason; <-proceed })
	expect.NoError(t, r.ck.Start())
	expect.Equal(t, r.latest.Load(), any(`PUT {"handled":0,"pending_calls":1}`))
	expect.Equal(t, expect.Receive(t, began), ReasonStart)
	proceed <- struct{}{}
	r.awaitReport(`{"handled":0}`)

	r.order("a")
	expect.Receive(t, began)
	before := r.reports.Load()
	expect.Eventually(t, "a heartbeat", func() bool { return r.reports.Load() > before })
	r.awaitReport(`{"handled":0}`)
	proceed <- struct{}{}
	r.awaitReport(`{"handled":1}`)

	r.cluster.change(func() { r.cluster.add("node_join", ""); r.cluster.oldest = 3 })
	expect.Equal(t, expect.Receive(t, began), ReasonGap)
	r.awaitReport(`{"handled":2,"pending_calls":1}`)
	proceed <- struct{}{}
	r.awaitReport(`{"handled":2}`)
	expect.NoError(t, r.ck.Stop())
	expect.Equal(t, r.latest.Load(), any(http.MethodDelete+" "))
}

func TestReportsAPanicUntilThePartitionIsCopiedOrLost(t *testing.T) {
	r := newReportTest(t, acceptReport)
	var panics atomic.Bool
	panics.Store(true)
	expect.NoError(t, r.ck.Start())
	expect.Equal(t, r.reports.Load(), int64(0)) // It has no partition hook yet.
	r.ck.OnPartitionChange(func(*PartitionChangeEvent) {
		if panics.Swap(false) {
			panic("boom")
		}
	})
	const failed = `,"failed_partitions":["partition-0"],"failed_count":1}`
	r.awaitReport(`{"handled":0` + failed)
	r.order("b")
	r.awaitReport(`{"handled":1` + failed)
	r.order("a")
	r.awaitReport(`{"handled":2}`)

	panics.Store(true)
	r.order("a")
	r.awaitReport(`{"handled":3` + failed)
	r.cluster.change(func() { r.cluster.primary = "b" })
	r.order("b")
	r.awaitReport(`{"handled":4}`)
}

func TestHooksRunAndOneLineIsLoggedWhenTheNodeRefusesReports(t *testing.T) {
	for status, code := range map[int]Code{404: ErrNotFound, 403: ErrForbidden, 409: "quota_exceeded"} {
		status, code := status, code
		t.Run(string(code), func(t *testing.T) {
			r := newReportTest(t, func(one call) { one.refuse(status, code) })
			reporter := newHookReporter(r.ck.client)
			reporter.update(hookReport{})
			for attempt := 0; attempt < 3; attempt++ {
				expect.Equal(t, reporter.send(background), refusedPause)
			}
			expectText(t, expect.Receive(t, r.logged), "do not wait for the hooks")
			expect.Equal(t, len(r.logged), 0)

			seen := partitionChanges(r.ck)
			expect.NoError(t, r.ck.Start())
			expectText(t, expect.Receive(t, seen), ReasonStart)
		})
	}
}

func TestNamesAProgramAfterItsExecutable(t *testing.T) {
	expect.Equal(t, programName([]string{"/opt/my store/kv-1.2 ü"}), "kv-1.2__")
	expect.Equal(t, programName([]string{strings.Repeat("x", 100)}), strings.Repeat("x", maxProgramName))
	expect.Equal(t, programName([]string{""})+programName(nil), fallbackName+fallbackName)
}
