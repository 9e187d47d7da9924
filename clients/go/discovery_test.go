package clusterkit

import (
	"bytes"
	"compress/gzip"
	"context"
	"math"
	"math/rand"
	"reflect"
	"sort"
	"strconv"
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
	body := `{"full":true,"instances":[{"id":"` + id + `","tags":["eu"]}],"cursor":"` + index + `"}`
	c.respond(200, body, clusterHeader, cluster, indexHeader, index, ageHeader, age)
}

func expectPoll(t *testing.T, calls <-chan call, since, wait string) call {
	t.Helper()
	return expectCall(t, calls, "GET /v1/services/web?changes=true&passing=true&since="+since+"&tag=eu&wait="+wait)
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

func TestAServiceWatchAppliesChangesAndTakesAnEmptyResponseAsAConfirmation(t *testing.T) {
	node, calls := scriptedNode(t)
	c := newTestClient(t, time.Hour, node)
	var packed bytes.Buffer
	packer := gzip.NewWriter(&packed)
	expect.Must(packer.Write([]byte(`{"full":true,"cursor":"7","instances":[{"node":"n","id":"a"},{"node":"n","id":"c"}]}`)))
	expect.NoError(t, packer.Close())
	go func() {
		first := <-calls
		first.respond(200, packed.String(), "Content-Encoding", first.Header.Get("Accept-Encoding"), ageHeader, "0")
	}()
	w := expect.Must(c.WatchService(background, "web", "eu"))
	known, poll := w.Instances(), expectPoll(t, calls, "7", "5000ms")
	expect.Equal(t, len(poll.Header), 0)
	c.pass(5 * time.Second)
	poll.respond(204, "", ageHeader, "30")
	poll = expectPoll(t, calls, "7", "5000ms")
	expect.Equal(t, w.Age(), 30*time.Millisecond)
	expect.Equal(t, w.Instances(), known)
	poll.respond(200, `{"cursor":"8","instances":[{"node":"n","id":"b"}],
		"removed":[{"node":"n","id":"a"},{"node":"other","id":"c"}]}`, ageHeader, "0")
	next := expect.Must(w.Wait(background, known))
	expect.Equal(t, []string{next[0].ID, next[1].ID, known[0].ID}, []string{"b", "c", "a"})
	expectPoll(t, calls, "8", "5000ms")
}

func TestWaitSharesUnchangedInstancesWithKnownAndNothingWithTheWatch(t *testing.T) {
	_, w, _ := watchingClient(t, "0")
	known := append(w.Instances(), Instance{ID: "gone"})
	expect.Must(w.Wait(background, known))[0].Tags[0] = "changed"
	expect.Equal(t, []string{known[0].Tags[0], w.Instances()[0].Tags[0]}, []string{"changed", "eu"})
}

func TestAServiceListNeverChangesAndIsComparedByItsContent(t *testing.T) {
	c, w, calls := watchingClient(t, "0")
	first := expect.Must(w.WaitList(background, ServiceList{}))
	first.At(0).Tags[0] = "changed"
	expectPoll(t, calls, "10", "5000ms").list("b", firstGeneration, "11", "0")
	expect.Equal(t, expect.Must(w.WaitList(background, first)).At(0).ID, "b")
	expect.Equal(t, first.At(0).ID+first.At(0).Tags[0], "aeu")
	expectPoll(t, calls, "11", "5000ms").list("a", firstGeneration, "12", "0")
	expectPoll(t, calls, "12", "5000ms")
	c.Close()
	expect.Error(t, expect.ErrorOf(w.WaitList(background, first)), ErrClosed)
	expect.Equal(t, w.List().Len(), 1)
}

func numberedInstance(number, variant int) Instance {
	return Instance{
		Node: "n" + strconv.Itoa(number%3), ID: strconv.Itoa(number), Port: variant % 2,
		Tags: []string{strconv.Itoa(variant / 2 % 2)}, Meta: map[string]string{"zone": strconv.Itoa(variant / 4)},
	}
}

func TestAnInstanceListAgreesWithAMapWhateverTheProgramDoesToItsCopies(t *testing.T) {
	random, model := rand.New(rand.NewSource(1)), map[int]int{}
	expected := func() []Instance {
		all := []Instance{}
		for number, variant := range model {
			all = append(all, numberedInstance(number, variant))
		}
		sort.Slice(all, func(a, b int) bool { return all[a].key().compare(all[b].key()) < 0 })
		return all
	}
	list, known := instanceList{}, []Instance{}
	for round := 0; round < 5000; round++ {
		before, update := expected(), serviceUpdate{Full: random.Intn(20) == 0}
		for _, number := range random.Perm(8)[:random.Intn(3)] {
			model[number] = random.Intn(8)
			if instance := numberedInstance(number, model[number]); random.Intn(3) == 0 {
				delete(model, number)
				update.Removed = append(update.Removed, instance.key())
			} else {
				update.Instances = append(update.Instances, instance)
			}
		}
		if update.Full {
			update.Instances, update.Removed = expected(), nil
		}
		random.Shuffle(len(known), reflect.Swapper(known))
		match := list.match(known)
		expect.Equal(t, match.isSame(), true)
		var differs bool
		list, differs = list.after(update)
		expect.Equal(t, differs, !reflect.DeepEqual(before, expected()))
		match = match.follow(list)
		expect.Equal(t, match.isSame(), !differs)
		known = match.copyList()
		expect.Equal(t, known, expected())
		if len(known) > 2 && random.Intn(4) == 0 {
			known[0].Tags[0], known[1].Meta["zone"] = "changed", "changed"
			match = list.match(append(known, known[2]))
			expect.Equal(t, match.isSame(), false)
			known = match.copyList()
			expect.Equal(t, known, expected())
		}
	}
}

func TestAChangeOfALongListAllocatesAsOftenAsThatOfAShortOne(t *testing.T) {
	allocations := func(count int) float64 {
		whole := serviceUpdate{Full: true}
		for number := 0; number < count; number++ {
			whole.Instances = append(whole.Instances, numberedInstance(number, 0))
		}
		list, _ := instanceList{}.after(whole)
		known := list.match(nil).copyList()
		return testing.AllocsPerRun(10, func() {
			next, _ := list.after(serviceUpdate{Instances: []Instance{numberedInstance(5, 1)}})
			list.match(known).follow(next).copyList()
		})
	}
	expect.Equal(t, allocations(1000), allocations(100))
}

func TestRegistrationsShareTheirConnectionsAndPassOneThatHangs(t *testing.T) {
	const count = 4 * maxPooledConnections
	var holdsReports atomic.Bool
	reports := make(chan call, count)
	c := newTestClient(t, time.Hour, fakeNode(t, func(one call) {
		if holdsReports.Load() && one.Method == "POST" {
			reports <- one
		} else {
			one.confirm(firstGeneration)
		}
	}))
	for number := 0; number < count; number++ {
		service := Service{Name: "web", ID: strconv.Itoa(number)}
		expect.Must(c.NewRegistration(background, service, RegistrationOptions{TTL: time.Hour}))
		c.pass(time.Second)
	}
	holdsReports.Store(true)
	c.pass(20*time.Minute - count*time.Second) // All are due with the first one.
	expect.Eventually(t, "the pool is in use", func() bool { return len(reports) >= maxPooledConnections })
	expect.Must(c.Deregister(background, "web", "other")) // Other calls do not wait for the pool.
	hanging := <-reports
	connections := map[string]bool{hanging.RemoteAddr: true}
	for left := count - 1; left > 0; left-- {
		report := expect.Receive(t, reports)
		expect.Equal(t, report.Header.Get("Idempotency-Key"), "") // A key would cost a request for the index.
		connections[report.RemoteAddr] = true
		report.confirm(firstGeneration)
	}
	expect.Equal(t, len(connections), maxPooledConnections)
}
