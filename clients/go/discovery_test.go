package clusterkit

import (
	"context"
	"math"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"clusterkit/internal/expect"
)

const (
	firstGeneration    = "aaaaaaaa00000001"
	restoredGeneration = "aaaaaaaa00010002"
	passRequest        = "POST /v1/services/web/a/pass?check=heartbeat%3Aa%40%3A80&node=n1&note="
)

var webInstance = Service{Name: "web", ID: "a", Port: 80}

// expectCall returns the next request, which must have this method and target.
func expectCall(t *testing.T, calls <-chan call, wanted string) call {
	t.Helper()
	one := expect.Receive(t, calls)
	expect.Equal(t, one.Method+" "+one.RequestURI, wanted)
	return one
}

func (c call) confirm(cluster string) { c.respond(200, `{"node":"n1"}`, clusterHeader, cluster) }

// registeredClient has a registration that reports every minute. The test gets its later requests.
func registeredClient(t *testing.T, health func(context.Context) (Status, string)) (*testClient, *Registration, <-chan call) {
	node, calls := scriptedNode(t)
	c := newTestClient(t, time.Hour, node)
	var r *Registration
	result := inBackground(func() (err error) {
		r, err = c.NewRegistration(background, webInstance, RegistrationOptions{TTL: 3 * time.Minute, Health: health})
		return err
	})
	put := expectCall(t, calls, "PUT /v1/services/web/a")
	expectText(t, put.body, `"id":"heartbeat:a@:80"`, `"status":"passing"`, `"ttl":"180000ms"`)
	put.confirm(firstGeneration)
	expectCall(t, calls, passRequest).confirm(firstGeneration)
	expect.NoError(t, expect.Receive(t, result))
	return c, r, calls
}

func expectDeregistration(t *testing.T, calls <-chan call, closed <-chan error) {
	t.Helper()
	expectCall(t, calls, "DELETE /v1/services/web/a?node=n1").refuse(404, ErrNotFound)
	expect.NoError(t, expect.Receive(t, closed))
}

func TestARegistrationRegistersAgainAfterALossAndAfterARestore(t *testing.T) {
	c, r, calls := registeredClient(t, nil)
	c.pass(time.Minute)
	expectCall(t, calls, passRequest).refuse(404, ErrNotFound)
	expectCall(t, calls, "PUT /v1/services/web/a").refuse(403, ErrForbidden)
	expectText(t, expect.Receive(t, c.logged), "registering a again", "another program uses the same ID")
	expect.Eventually(t, "the failure is visible", func() bool { return r.Problem() != nil })
	expect.Error(t, r.Problem(), ErrForbidden)

	c.pass(time.Second)
	expectCall(t, calls, "PUT /v1/services/web/a").confirm(firstGeneration)
	expectCall(t, calls, passRequest).confirm(restoredGeneration)
	expectCall(t, calls, "PUT /v1/services/web/a").confirm(restoredGeneration)
	expectCall(t, calls, passRequest).confirm(restoredGeneration)
	expect.Eventually(t, "the failure is cleared", func() bool { return r.Problem() == nil })
	expectDeregistration(t, calls, inBackground(c.Close))
	expect.NoError(t, r.Close())
}

func TestARegistrationMovesToTheNodeThatHasReplacedItsOwn(t *testing.T) {
	var own atomic.Value
	own.Store("n1")
	reports := make(chan string, 1000)
	c := newTestClient(t, time.Hour, fakeNode(t, func(one call) {
		node, named := own.Load().(string), one.URL.Query().Get("node")
		if named != "" && named != node {
			one.refuse(503, "unavailable")
			return
		}
		reports <- named
		one.respond(200, `{"node":"`+node+`"}`)
	}))
	expect.Must(c.NewRegistration(background, webInstance, RegistrationOptions{TTL: 300 * time.Millisecond}))
	own.Store("n2")
	expect.Eventually(t, "it reports to the new node", func() bool {
		c.pass(time.Second)
		return len(reports) > 0 && <-reports == "n2"
	})
}

func TestARegistrationReportsAPanicAndClosesWhileHealthHangs(t *testing.T) {
	var count atomic.Int32
	hangs, resume := make(chan struct{}), make(chan struct{})
	defer close(resume)
	c, r, calls := registeredClient(t, func(context.Context) (Status, string) {
		switch count.Add(1) {
		case 2:
			panic(strings.Repeat("é", 5000))
		case 3:
			return "fine", ""
		case 4:
			close(hangs)
			<-resume
		}
		return Passing, ""
	})
	for _, note := range []string{"panic: " + strings.Repeat("é", 1020), `Health returned "fine": expected passing, warning or critical`} {
		c.pass(time.Minute)
		report := expect.Receive(t, calls)
		expect.Equal(t, report.URL.Path+" "+report.URL.Query().Get("note"), "/v1/services/web/a/fail "+note)
		report.confirm(firstGeneration)
	}
	c.pass(time.Minute)
	expect.Receive(t, hangs)
	expectDeregistration(t, calls, inBackground(r.Close))
}

func TestClosingARegistrationAwaitsARegistrationThatIsUnderWay(t *testing.T) {
	c, r, calls := registeredClient(t, nil)
	c.pass(time.Minute)
	expectCall(t, calls, passRequest).refuse(404, ErrNotFound)
	put := expectCall(t, calls, "PUT /v1/services/web/a")
	r.stop()
	put.hangUp()
	retry := expectCall(t, calls, "PUT /v1/services/web/a")
	expect.Equal(t, retry.Header.Get("Idempotency-Key"), put.Header.Get("Idempotency-Key"))
	retry.confirm(firstGeneration)
	expectDeregistration(t, calls, inBackground(r.Close))
}

func TestARegistrationThatIsCanceledOrClosedMeanwhileRemovesItsInstance(t *testing.T) {
	for _, wanted := range []Code{ErrCanceled, ErrClosed} {
		node, calls := scriptedNode(t)
		c := newTestClient(t, time.Hour, node)
		ctx, cancel := context.WithCancel(background)
		defer cancel()
		result := inBackground(func() error {
			return expect.ErrorOf(c.NewRegistration(ctx, webInstance, RegistrationOptions{}))
		})
		put := expectCall(t, calls, "PUT /v1/services/web/a")
		if wanted == ErrCanceled {
			cancel()
			expectNothing(t, result)
			put.confirm(firstGeneration)
		} else {
			expectNothing(t, inBackground(c.Close))
			expect.Eventually(t, "Close has begun", func() bool {
				c.mutex.Lock()
				defer c.mutex.Unlock()
				return c.closing
			})
			put.confirm(firstGeneration)
			expectCall(t, calls, passRequest).confirm(firstGeneration)
		}
		expectCall(t, calls, "DELETE /v1/services/web/a?node=n1").confirm(firstGeneration)
		err := expect.Receive(t, result)
		expect.Error(t, err, wanted)
		expect.Equal(t, details(err).Outcome, NotApplied)
		c.Close()
	}
}

func TestTheHeartbeatCheckNamesTheAddressAndThePort(t *testing.T) {
	expect.Equal(t, Service{Name: "web"}.heartbeatID(), "heartbeat:web@:0")
	long := Service{Name: "web", ID: "a", Address: strings.Repeat("h", 101), Port: 80}
	expect.Equal(t, long.heartbeatID(), "heartbeat:a@"+long.Address[:100]+":80")
}

func TestOnlyAClusterWideInstanceUsesAllAddresses(t *testing.T) {
	var firstIsUp atomic.Bool
	var atSecond atomic.Int32
	first := fakeNode(t, func(one call) {
		if firstIsUp.Load() {
			one.confirm(firstGeneration)
		} else {
			one.refuse(503, ErrNoLeader)
		}
	})
	c := newTestClient(t, time.Hour, first, fakeNode(t, func(one call) {
		if !one.URL.Query().Has("node") {
			atSecond.Add(1)
		}
		one.confirm(firstGeneration)
	}))
	wide := Service{Name: "web", ID: "a", Address: "127.0.0.1", ClusterWide: true}
	expect.NoError(t, expect.Must(c.NewRegistration(background, wide, RegistrationOptions{})).Close())
	expect.NoError(t, c.Register(background, wide))
	expect.NoError(t, c.Report(background, "web", "a", Passing, ""))
	expect.Must(c.Deregister(background, "web", "a"))
	expect.Equal(t, atSecond.Load(), 6)

	firstIsUp.Store(true)
	expect.NoError(t, c.Register(background, webInstance))
	expect.NoError(t, c.Report(background, "web", "a", Passing, ""))
	expect.NoError(t, c.Report(background, "web", "other", Passing, ""))
	expect.Equal(t, atSecond.Load(), 6)
}

func TestAClusterWideInstanceThatANodeMustProbeIsRegisteredOnlyAtTheFirstAddress(t *testing.T) {
	ttl := Check{TTL: time.Hour}
	for _, probe := range []Check{{HTTP: "http://a/"}, {TCP: "a:1"}, {GRPC: "a:1"}, {Script: []string{"/a"}}} {
		requests := make(chan string, 1000)
		node := func(name string) string {
			return fakeNode(t, func(one call) {
				if name == "first" && one.Method != "PUT" {
					one.refuse(503, ErrNoLeader)
					return
				}
				requests <- one.Method + " " + name
				one.confirm(firstGeneration)
			})
		}
		c := newTestClient(t, time.Hour, node("first"), node("second"))
		wide := Service{Name: "web", Address: "127.0.0.1", ClusterWide: true, Checks: []Check{ttl, probe}}
		expect.NoError(t, c.Register(background, wide))
		// This report makes the client prefer the second node.
		expect.NoError(t, c.Report(background, "web", "", Passing, ""))
		expect.NoError(t, c.Register(background, wide))
		expect.NoError(t, expect.Must(c.NewRegistration(background, wide, RegistrationOptions{})).Close())
		wide.Checks = []Check{ttl}
		expect.NoError(t, c.Register(background, wide))
		for _, wanted := range []string{
			"PUT first", "POST second", "PUT first", "PUT first", "POST second", "DELETE second", "PUT second",
		} {
			expect.Equal(t, expect.Receive(t, requests), wanted)
		}
		c.Close()
	}
}

// list responds with one instance, and with the index as its cursor.
func (c call) list(id, cluster, index, age string) {
	body := `{"instances":[{"id":"` + id + `","tags":["eu"]}],"cursor":"` + index + `"}`
	c.respond(200, body, clusterHeader, cluster, indexHeader, index, ageHeader, age)
}

func expectPoll(t *testing.T, calls <-chan call, since, wait string) call {
	t.Helper()
	return expectCall(t, calls, "GET /v1/services/web?passing=true&since="+since+"&tag=eu&wait="+wait)
}

func watchingClient(t *testing.T, age string) (*testClient, *ServiceWatch, <-chan call) {
	node, calls := scriptedNode(t)
	c := newTestClient(t, time.Hour, node)
	go func() { (<-calls).list("a", firstGeneration, "10", age) }()
	return c, expect.Must(c.WatchService(background, "web", "eu")), calls
}

func TestAServiceWatchFollowsARestoreAndNeverGoesBack(t *testing.T) {
	_, w, calls := watchingClient(t, "0")
	expectPoll(t, calls, "10", "5000ms").list("older", firstGeneration, "9", "0")
	poll := expectPoll(t, calls, "10", "0ms")
	expect.Equal(t, w.Instances()[0].ID, "a")
	poll.list("restored", restoredGeneration, "5", "0")
	expectPoll(t, calls, "5", "5000ms").list("former", firstGeneration, "99", "0")
	expectPoll(t, calls, "5", "0ms")
	expect.Equal(t, w.Instances()[0].ID, "restored")
}

func TestAServiceWatchWakesOnlyForOtherContentAndSharesNothing(t *testing.T) {
	c, w, calls := watchingClient(t, "0")
	w.Instances()[0].Tags[0] = "changed"
	known := w.Instances()
	expect.Equal(t, known[0].Tags, []string{"eu"})
	woken := make(chan []Instance)
	go func() { woken <- expect.Must(w.Wait(background, known)) }()
	expectPoll(t, calls, "10", "5000ms").list("a", firstGeneration, "11", "0")
	expectPoll(t, calls, "11", "5000ms").list("b", firstGeneration, "12", "0")
	next := expect.Receive(t, woken)
	expect.Equal(t, next[0].ID, "b")
	expect.Equal(t, expect.Must(w.Wait(background, known)), next) // A late caller misses nothing.
	c.Close()
	expect.Error(t, expect.ErrorOf(w.Wait(background, next)), ErrClosed)
}

func TestAServiceWatchKeepsItsListAndAgesInAnOutage(t *testing.T) {
	c, w, calls := watchingClient(t, "unknown")
	expect.Equal(t, w.Age(), math.MaxInt64)
	expectPoll(t, calls, "10", "0ms").list("a", firstGeneration, "10", "100")
	poll := expectPoll(t, calls, "10", "5000ms")
	expect.NoError(t, w.Problem())
	c.pass(time.Minute)
	poll.refuse(503, ErrNoLeader)
	expectPoll(t, calls, "10", "0ms").list("a", firstGeneration, "10", "60100")
	poll = expectPoll(t, calls, "10", "0ms")
	expect.Error(t, w.Problem(), ErrNoLeader)
	expect.Equal(t, w.Age(), time.Minute+100*time.Millisecond)
	expect.Equal(t, len(w.Instances()), 1)
	poll.list("a", firstGeneration, "10", "20")
	expectPoll(t, calls, "10", "5000ms")
	expect.Equal(t, w.Age(), 20*time.Millisecond)
}
