package clusterkit

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"clusterkit/internal/expect"
)

func TestHashesKeysAsTheNodesDo(t *testing.T) {
	expect.Equal(t, PartitionOf("user:123", 64), "partition-48")
	expect.Equal(t, PartitionOf("ü", 64), "partition-37")
}

func TestAMapGivesWayToALaterOneButNotToANodeThatWasLeftBehind(t *testing.T) {
	known, recovered := stamp{0xc100010001, 9}, stamp{0xc100020001, 1}
	expect.Equal(t, known.isNewerThan(known), false)
	expect.Equal(t, stamp{known.cluster, 10}.isNewerThan(known), true)
	expect.Equal(t, recovered.isNewerThan(known), true)
	expect.Equal(t, known.isNewerThan(recovered), false)
	expect.Equal(t, stamp{0x0200010001, 1}.isNewerThan(recovered), true)
}

func TestCopiesFirstFromOwnersThatHadTheDataAndLastFromFormerOnes(t *testing.T) {
	nodes := []Node{{ID: "me"}, {ID: "old"}, {ID: "new"}, {ID: "former"}, {ID: "dead", Status: "down"}}
	known := &clusterMap{cluster: Cluster{Nodes: nodes}.clone()}
	pick := func(owners, ordered string) string {
		return strings.Join(holders(known, "me", strings.Fields(owners), strings.Fields(ordered)), " ")
	}
	expect.Equal(t, pick("me new old", "former old"), "old new")
	expect.Equal(t, pick("me new dead", "dead former removed"), "new former")
	expect.Equal(t, pick("me", ""), "")
}

func TestAppliesChangesAndLeavesTheEarlierMapAlone(t *testing.T) {
	update := func(full bool, primary string, numbers ...int) mapUpdate {
		changes := &PartitionMap{map[string]*Partition{}}
		for _, number := range numbers {
			changes.Partitions["partition-"+strconv.Itoa(number)] = &Partition{PrimaryNode: primary}
		}
		return mapUpdate{Cluster{ID: "c1", PartitionMap: changes, Config: &ClusterConfig{PartitionCount: 2}}, "c", full}
	}
	first := new(clusterMap).after(update(true, "a", 0, 1), 1)
	next := first.after(update(false, "b", 1), 2)
	expect.Equal(t, first.partition(1).PrimaryNode+next.partition(0).PrimaryNode+next.partition(1).PrimaryNode, "aab")
	expect.Equal(t, next.after(update(false, "b", 2), 3) == nil, true)
	expect.Equal(t, next.after(update(true, "b", 1), 3) == nil, true)
}

// A fakeCluster has the nodes a and b, and one partition. The index of its log is the number of its events.
type fakeCluster struct {
	mutex   sync.Mutex
	id      string
	primary string
	events  []string
	oldest  int
	polls   []call
}

func (f *fakeCluster) change(change func()) {
	f.mutex.Lock()
	change()
	polls := f.polls
	f.polls = nil
	f.mutex.Unlock()
	for _, poll := range polls {
		f.handle(poll)
	}
}

func (f *fakeCluster) add(eventType, fields string) {
	seq := len(f.events) + 1
	f.events = append(f.events, fmt.Sprintf(`{"seq":%d,"index":%d,"type":%q%s}`, seq, seq, eventType, fields))
}

func (f *fakeCluster) handle(one call) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	index, query := strconv.Itoa(len(f.events)), one.URL.Query()
	since, err := strconv.Atoi(query.Get("since"))
	cursor := f.id + "-" + f.primary
	switch {
	case one.URL.Path == "/health/detailed":
		one.respond(200, `{"node_id":"a"}`)
	case one.URL.Path == "/v1/map" && query.Get("since") == cursor && query.Get("wait") != "0ms":
		f.polls = append(f.polls, one)
	case one.URL.Path == "/v1/map":
		one.respond(200, fmt.Sprintf(`{"cluster":{"id":%q,"nodes":[{"id":"a","ip":"a:1"},{"id":"b","ip":"b:1"}],
			"config":{"partition_count":1},"partition_map":{"partitions":{"partition-0":
			{"id":"partition-0","primary_node":%q,"replica_nodes":[]}}}},"cursor":%q,"full":true}`,
			f.id, f.primary, cursor), indexHeader, index)
	case err != nil:
		one.respond(200, `{"last_seq":`+index+"}", indexHeader, index)
	case since+1 < f.oldest:
		one.refuse(410, "history_cut", "X-ClusterKit-Oldest-Seq", strconv.Itoa(f.oldest), indexHeader, index)
	case since >= len(f.events) && query.Get("wait") != "0ms":
		f.polls = append(f.polls, one)
	default:
		var events []string
		for seq, event := range f.events {
			if seq >= since && (query.Get("types") != partitionChange || strings.Contains(event, partitionChange)) {
				events = append(events, event)
			}
		}
		one.respond(200, `{"events":[`+strings.Join(events, ",")+`],"last_seq":`+index+"}", indexHeader, index)
	}
}

func startedKit(t *testing.T, f *fakeCluster) (*ClusterKit, <-chan string) {
	logs := &testClient{logged: make(chan string, 1000)}
	ck := expect.Must(New(Options{HTTPAddr: fakeNode(t, f.handle), Config: Config{ErrorLog: log.New(logs, "", 0)}}))
	t.Cleanup(func() {
		ck.Stop()
		expect.NoGoroutinesLeft(t)
	})
	expect.Error(t, expect.ErrorOf(ck.GetPartition("k")), ErrInvalid)
	expect.Equal(t, len(ck.GetCluster().PartitionMap.Partitions), 0)
	expect.NoError(t, ck.Start())
	return ck, logs.logged
}

// partitionChanges tells each event as "reason to<-from", and whether the own node is the primary then.
func partitionChanges(ck *ClusterKit) <-chan string {
	seen := make(chan string, 100)
	ck.OnPartitionChange(func(event *PartitionChangeEvent) {
		text := event.ChangeReason + " " + event.CopyToNode.ID + "<-"
		for _, node := range event.CopyFromNodes {
			text += node.IP
		}
		seen <- fmt.Sprint(text, " ", ck.IsPrimary(expect.Must(ck.GetPartition("k"))))
	})
	return seen
}

func TestAHookLearnsOfPartitionsFromBeforeItsStartAndSeesTheMapOfItsEvent(t *testing.T) {
	f := &fakeCluster{id: "c100010001", primary: "a"}
	f.add(partitionChange, `,"partition_id":"partition-0","copy_to_node":"a","copy_from_nodes":["b"]`)
	ck, _ := startedKit(t, f)
	seen := partitionChanges(ck)
	expect.Equal(t, expect.Receive(t, seen), "start a<-b:1 true")
	f.change(func() { f.primary = "b"; f.add(partitionChange, `,"change_reason":"failover"`) })
	expect.Equal(t, expect.Receive(t, seen), "failover <- false")
}

func TestAHookGetsTheOwnPartitionsAgainWhenEventsAreLostOrTheClusterWasRestored(t *testing.T) {
	f := &fakeCluster{id: "c100010001", primary: "a"}
	ck, logged := startedKit(t, f)
	seen := partitionChanges(ck)
	expect.Equal(t, expect.Receive(t, seen), "start a<- true")
	f.change(func() { f.add("node_join", ""); f.oldest = 2 })
	expect.Equal(t, expect.Receive(t, seen), "gap a<- true")
	expectText(t, expect.Receive(t, logged), "missed events up to number 1")
	f.change(func() { f.id = "c100020001"; f.add("node_join", "") })
	expect.Equal(t, expect.Receive(t, seen), "gap a<- true")
}

func TestHooksContinueAfterOneHasPanickedOrEndedItsGoroutine(t *testing.T) {
	f := &fakeCluster{id: "c100010001", primary: "a"}
	ck, logged := startedKit(t, f)
	joined := make(chan string, 1)
	ck.OnNodeJoin(func(*NodeJoinEvent) { panic("boom") })
	ck.OnNodeJoin(func(*NodeJoinEvent) { runtime.Goexit() })
	ck.OnNodeJoin(func(event *NodeJoinEvent) { joined <- event.Node.ID })
	f.change(func() { f.add("node_join", `,"node":{"id":"b"}`) })
	expect.Equal(t, expect.Receive(t, joined), "b")
	expectText(t, expect.Receive(t, logged), "a hook for node_join has failed: panic: boom")
	expectText(t, expect.Receive(t, logged), "a hook for node_join has failed", "runtime.Goexit")
}

func TestStartFailsBesideAnotherNode(t *testing.T) {
	ck := expect.Must(New(Options{NodeID: "b", HTTPAddr: fakeNode(t, new(fakeCluster).handle)}))
	defer ck.Stop()
	expectText(t, ck.Start().Error(), `Options.NodeID is "b"`, `is "a"`)
}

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
	r.awaitReport(`{"handled":2,"pending_calls":1,"missed":2}`)
	proceed <- struct{}{}
	r.awaitReport(`{"handled":2,"missed":2}`)
	expect.NoError(t, r.ck.Stop())
	expect.Equal(t, r.latest.Load(), any("DELETE "))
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
	const failed = `,"failed_partitions":["partition-0"],"errors":["panic: boom"]}`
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

func TestForgetsAFailedCopyWhenItsMoveIsCanceled(t *testing.T) {
	r := newReportTest(t, acceptReport)
	r.ck.OnPartitionChange(func(*PartitionChangeEvent) { panic("boom") })
	expect.NoError(t, r.ck.Start())
	r.awaitReport(`{"handled":0,"failed_partitions":["partition-0"],"errors":["panic: boom"]}`)
	r.cluster.change(func() { r.cluster.primary = "b"; r.cluster.add("node_join", "") })
	r.awaitReport(`{"handled":1}`)
}

func TestAHookThatIsAddedAfterStartTakesTheRolesUntilTheAdmission(t *testing.T) {
	var isAdmitted atomic.Bool
	r := newReportTest(t, func(one call) { one.respond(200, fmt.Sprintf(`{"admitted":%t}`, isAdmitted.Load())) })
	isPrimary := func() bool { return r.ck.IsPrimary(expect.Must(r.ck.GetPartition("k"))) }
	expect.NoError(t, r.ck.Start())
	expect.Equal(t, isPrimary(), true)
	seen := partitionChanges(r.ck)
	expect.Equal(t, isPrimary(), false)
	expect.Eventually(t, "a repeated report", func() bool { return r.reports.Load() > 1 })
	expect.Equal(t, isPrimary(), false)
	isAdmitted.Store(true)
	expect.Equal(t, expect.Receive(t, seen), "start a<- true")
}

func TestHooksRunAndOneLineIsLoggedWhenTheNodeRefusesReports(t *testing.T) {
	for status, code := range map[int]Code{404: ErrNotFound, 403: ErrForbidden, 409: "quota_exceeded"} {
		status, code := status, code
		t.Run(string(code), func(t *testing.T) {
			r := newReportTest(t, func(one call) { one.refuse(status, code) })
			seen := partitionChanges(r.ck)
			expect.NoError(t, r.ck.Start())
			expectText(t, expect.Receive(t, seen), ReasonStart)
			expectText(t, expect.Receive(t, r.logged), "do not wait for the hooks")
			expect.Equal(t, len(r.logged), 0)
		})
	}
}

func TestHooksRunWithoutARequestOrALogLineWhenReportsAreDisabled(t *testing.T) {
	r := newReportTest(t, func(one call) { one.refuse(403, ErrForbidden) })
	early := partitionChanges(r.ck)
	expect.NoError(t, r.ck.DisableProgressReports())
	expect.NoError(t, r.ck.Start())
	expectText(t, expect.Receive(t, early), ReasonStart)
	late := partitionChanges(r.ck)
	expectText(t, expect.Receive(t, late), ReasonStart)
	r.order("a")
	expectText(t, expect.Receive(t, late), "a<-b:1")
	expect.NoError(t, r.ck.Stop())
	expect.Equal(t, r.reports.Load(), int64(0))
	expect.Equal(t, len(r.logged), 0)
}

func TestDisablingReportsFailsAndTheyContinueWhenTheKitHasStarted(t *testing.T) {
	r := newReportTest(t, acceptReport)
	expect.NoError(t, r.ck.Start())
	expect.Error(t, r.ck.DisableProgressReports(), ErrInvalid)
	partitionChanges(r.ck)
	r.awaitReport(`{"handled":0}`)
}

// A healthTest has a node at index 7 with three healthy members. With the status "critical", it knows no leader.
type healthTest struct {
	*testing.T
	client   *testClient
	health   *healthCaller
	status   atomic.Value
	reported string
}

func newHealthTest(t *testing.T, firstAddresses ...string) *healthTest {
	h := &healthTest{T: t}
	node := fakeNode(t, func(one call) {
		if status := h.status.Load(); one.URL.Path == "/consensus/leader" && status == "critical" {
			one.refuse(404, ErrNotFound)
		} else {
			one.respond(200, fmt.Sprintf(`{"cluster":{"status":%q,"healthy_nodes":3,"total_nodes":3}}`, status))
		}
	})
	h.client = newTestClient(t, time.Minute, append(firstAddresses, node)...)
	h.health = &healthCaller{caller: &hookCaller{client: h.client.Client, hooks: new(hooks)}}
	addHook(h.health.caller.hooks, healthChange, func(event *ClusterHealthEvent) { h.reported += event.Status + " " })
	return h
}

func (h *healthTest) pollFor(seconds int, status string) {
	h.status.Store(status)
	for ; seconds > 0; seconds-- {
		expect.Eventually(h, "the node responds", func() bool { return h.health.poll(background) == nil })
		h.client.pass(time.Second)
	}
}

func (h *healthTest) commit(index uint64, status string) {
	h.health.deliver(background, Event{Type: healthChange, Index: index, JSON: []byte(`{"status":"` + status + `"}`)})
}

func TestElectionsDoNotCallTheHealthHook(t *testing.T) {
	h := newHealthTest(t)
	for election := 0; election < 3; election++ {
		h.pollFor(3, "critical")
		h.pollFor(1, "healthy")
	}
	expect.Equal(t, h.reported, "")
}

func TestALateHealthEventDoesNotTakeBackCritical(t *testing.T) {
	h := newHealthTest(t)
	h.pollFor(6, "critical")
	h.commit(6, "degraded")
	expect.Equal(t, h.reported, "critical ")
	h.pollFor(2, "healthy")
	expect.Equal(t, h.reported, "critical healthy ")
}

func TestAHealthEventThatOvertakesThePollIsNotLost(t *testing.T) {
	h := newHealthTest(t)
	h.pollFor(4, "critical")
	h.commit(8, "degraded")
	h.pollFor(1, "healthy")
	expect.Equal(t, h.reported, "critical degraded ")
}

func TestASlowDiskAfterAQuorumLossDoesNotLeaveTheHookDegraded(t *testing.T) {
	h := newHealthTest(t)
	h.pollFor(4, "critical")
	h.pollFor(1, "degraded")
	expect.Equal(t, h.reported, "critical healthy ")
}

func TestOtherNodesReportTheQuorumWhileTheOwnDaemonIsDown(t *testing.T) {
	h := newHealthTest(t, closedPort())
	h.pollFor(5, "healthy")
	expect.Equal(t, h.reported, "")
	h.pollFor(4, "critical")
	expect.Equal(t, h.reported, "critical ")
}

func TestStartFailsWithARefusalThatFollowsSeveralReports(t *testing.T) {
	cluster, reports := &fakeCluster{id: "c1", primary: "a"}, atomic.Int32{}
	address := fakeNode(t, func(one call) {
		switch {
		case one.Method != "PUT":
			cluster.handle(one)
		case reports.Add(1) < 3:
			one.respond(200, `{"admitted":false}`)
		default:
			one.refuse(409, Code("conflict"))
		}
	})
	ck := expect.Must(New(Options{
		HTTPAddr: address, Service: "kv", Config: Config{ErrorLog: log.New(io.Discard, "", 0)},
		Merge: func(context.Context, string, string) error { return nil },
		Drop:  func(context.Context, string) error { return nil },
	}))
	defer ck.Stop()
	expect.Equal(t, errors.Is(ck.Start(), Code("conflict")), true)
}
