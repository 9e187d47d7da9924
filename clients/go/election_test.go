package clusterkit

import (
	"context"
	"testing"
	"time"

	"clusterkit/internal/expect"
	"clusterkit/internal/known"
)

// campaign answers the requests of a campaign up to its acquisition, which it returns.
func campaign(t *testing.T, calls <-chan call, session string) call {
	t.Helper()
	create := expectCall(t, calls, "POST /v1/sessions")
	expectText(t, create.body, `"behavior":"delete"`, `"lock_delay":"3600000ms"`)
	create.respond(200, `{"id":"`+session+`"}`)
	acquire := expectCall(t, calls, "PUT /v1/kv/job?acquire="+session+"&wait=5000ms")
	expect.Equal(t, acquire.body, "me")
	return acquire
}

// candidate returns an election whose renewals get no response. The test gets all other requests.
func candidate(t *testing.T) (*testClient, *Election, <-chan call) {
	calls := make(chan call, 1000)
	c := newTestClient(t, time.Hour, fakeNode(t, func(one call) {
		if one.URL.Path != "/v1/sessions/s/renew" {
			calls <- one
		}
	}))
	return c, c.NewElection("job", LockOptions{TTL: time.Hour}), calls
}

func win(t *testing.T, e *Election, calls <-chan call) *Term {
	won := make(chan *Term)
	go func() { won <- expect.Must(e.Campaign(background, "me")) }()
	acquire := campaign(t, calls, "s")
	expect.Error(t, expect.ErrorOf(e.Campaign(background, "concurrent")), ErrInvalid)
	acquire.respond(200, "{}", lockIndexHeader, "52", clusterHeader, firstGeneration)
	return expect.Receive(t, won)
}

func (c call) heldBy(session, index, cluster string) {
	c.respond(200, session, lockSessionHeader, session, lockIndexHeader, index, clusterHeader, cluster)
}

func TestALeaderResignsWithAFencedDeleteAndCannotCampaignTwice(t *testing.T) {
	_, e, calls := candidate(t)
	expect.NoError(t, e.Resign(background))
	expect.Error(t, expect.ErrorOf(e.Campaign(background, "")), ErrInvalid)
	term := win(t, e, calls)
	expect.Equal(t, term.Fence(), Fence{Lock: "job", LockIndex: 52})
	expect.Error(t, expect.ErrorOf(e.Campaign(background, "other")), ErrInvalid)

	result := inBackground(func() error { return e.Resign(background) })
	remove := expectCall(t, calls, "DELETE /v1/kv/job?lock=job&lock_index=52")
	expect.Equal(t, remove.Header.Get(clusterHeader), firstGeneration)
	expect.Error(t, term.Context().Err(), context.Canceled)
	remove.refuse(409, ErrFenced)
	expectCall(t, calls, "DELETE /v1/sessions/s").respond(200, "{}")
	expect.NoError(t, expect.Receive(t, result))
}

func TestAResignationAtAnyClusterLeavesAKeyThatItsSessionDoesNotHold(t *testing.T) {
	for _, respond := range []func(call){
		func(read call) { read.heldBy("other", "52", firstGeneration) }, // A new cluster has reused the number.
		func(read call) { read.refuse(404, ErrNotFound) },
	} {
		c, e, calls := candidate(t)
		c.calls.identity = expect.Must(known.NewIdentity(known.Any))
		win(t, e, calls)
		result := inBackground(func() error { return e.Resign(background) })
		respond(expectCall(t, calls, "GET /v1/kv/job"))
		expectCall(t, calls, "DELETE /v1/sessions/s").respond(200, "{}")
		expect.NoError(t, expect.Receive(t, result))
		c.Close()
	}
}

func TestAResignationReadsTheKeyBeforeItIsRepeatedInTheBackground(t *testing.T) {
	_, e, calls := candidate(t)
	win(t, e, calls)
	ctx, cancel := context.WithCancel(background)
	result := inBackground(func() error { return e.Resign(ctx) })
	expectCall(t, calls, "DELETE /v1/kv/job?lock=job&lock_index=52")
	cancel()
	expectCall(t, calls, "GET /v1/kv/job").heldBy("s", "52", firstGeneration)
	expectCall(t, calls, "DELETE /v1/kv/job?lock=job&lock_index=52").respond(200, "{}")
	expectCall(t, calls, "DELETE /v1/sessions/s").respond(200, "{}")
	expect.Error(t, expect.Receive(t, result), ErrCanceled)
}

func TestCloseResignsWhatACampaignWasGranted(t *testing.T) {
	c, e, calls := candidate(t)
	c.closeGrace = time.Hour
	result := inBackground(func() error { return expect.ErrorOf(e.Campaign(background, "me")) })
	campaign(t, calls, "s")
	closed := inBackground(c.Close)
	expectCall(t, calls, "PUT /v1/kv/job?acquire=s&wait=0s").respond(200, "{}", lockIndexHeader, "52")
	expectCall(t, calls, "GET /v1/kv/job").heldBy("s", "52", firstGeneration)
	expectCall(t, calls, "DELETE /v1/kv/job?lock=job&lock_index=52").respond(200, "{}")
	expectCall(t, calls, "DELETE /v1/sessions/s").respond(200, "{}")
	expect.Error(t, expect.Receive(t, result), ErrClosed)
	expect.NoError(t, expect.Receive(t, closed))
}

func TestACampaignGivesUpALostTermAndUsesANewSession(t *testing.T) {
	c, e, calls := candidate(t)
	term := win(t, e, calls)
	c.pass(time.Hour)
	expect.Error(t, term.Err(), ErrLockLost)
	result := inBackground(func() error { return expect.ErrorOf(e.Campaign(background, "me")) })
	expectCall(t, calls, "GET /v1/kv/job").heldBy("s", "52", firstGeneration)
	expectCall(t, calls, "DELETE /v1/kv/job?lock=job&lock_index=52").respond(200, "{}")
	expectCall(t, calls, "DELETE /v1/sessions/s").respond(200, "{}")
	campaign(t, calls, "next").respond(200, "{}", lockIndexHeader, "60")
	expect.NoError(t, expect.Receive(t, result))
}

func TestAnAbandonedCampaignLeavesTheKeyOfAnotherLeader(t *testing.T) {
	_, e, calls := candidate(t)
	ctx, cancel := context.WithCancel(background)
	result := inBackground(func() error { return expect.ErrorOf(e.Campaign(ctx, "me")) })
	campaign(t, calls, "s")
	cancel()
	expectCall(t, calls, "PUT /v1/kv/job?acquire=s&wait=0s").refuse(409, ErrLocked)
	expectCall(t, calls, "DELETE /v1/sessions/s").respond(200, "{}")
	expect.Error(t, expect.Receive(t, result), ErrLocked, context.Canceled)
}

func TestAnAbandonedCampaignResignsWhatItWasGranted(t *testing.T) {
	_, e, calls := candidate(t)
	ctx, cancel := context.WithCancel(background)
	result := inBackground(func() error { return expect.ErrorOf(e.Campaign(ctx, "me")) })
	campaign(t, calls, "s")
	cancel()
	acquire := expectCall(t, calls, "PUT /v1/kv/job?acquire=s&wait=0s")
	expect.Equal(t, acquire.body, "me")
	expectNothing(t, calls) // A read could overtake the acquisition, and find no key.
	acquire.respond(200, "{}", lockIndexHeader, "52")
	expectCall(t, calls, "GET /v1/kv/job").heldBy("s", "52", firstGeneration)
	expectCall(t, calls, "DELETE /v1/kv/job?lock=job&lock_index=52").respond(200, "{}")
	expectCall(t, calls, "DELETE /v1/sessions/s").respond(200, "{}")
	expect.Error(t, expect.Receive(t, result), ErrCanceled, context.Canceled)
}

func TestResignAwaitsAResignationThatIsUnderWay(t *testing.T) {
	_, e, calls := candidate(t)
	win(t, e, calls)
	first := inBackground(func() error { return e.Resign(background) })
	remove := expectCall(t, calls, "DELETE /v1/kv/job?lock=job&lock_index=52")
	second := inBackground(func() error { return e.Resign(background) })
	expectNothing(t, second) // Its caller would close the client, which ends the first call.
	remove.respond(200, "{}")
	expectCall(t, calls, "DELETE /v1/sessions/s").respond(200, "{}")
	expect.NoError(t, expect.Receive(t, first))
	expect.NoError(t, expect.Receive(t, second))
}

// expectNothing fails if an item arrives soon. A slow machine can only make it pass.
func expectNothing[T any](t *testing.T, from <-chan T) {
	t.Helper()
	select {
	case item := <-from:
		t.Fatalf("got %v too early", item)
	case <-time.After(50 * time.Millisecond):
	}
}

func TestUnlockKeepsTryingInTheBackgroundAndDeletesTheSessionLast(t *testing.T) {
	isUp, requests := make(chan struct{}), make(chan string, 1000)
	c := newTestClient(t, time.Hour, fakeNode(t, func(one call) {
		select {
		case <-isUp:
			requests <- one.RequestURI
		default:
			if one.Method == "DELETE" {
				requests <- "a deletion before the release"
			} else if one.URL.Query().Has("release") {
				one.refuse(503, ErrNoLeader)
				return
			}
		}
		one.respond(200, `{"id":"s"}`, lockIndexHeader, "52")
	}))
	lock := expect.Must(c.Lock(background, "job", LockOptions{}))
	c.calls.timeout, c.cleanupTimeout = 100*time.Millisecond, 100*time.Millisecond
	if lock.Unlock(background) == nil {
		t.Fatal("Unlock hides the outage")
	}
	close(isUp)
	expect.Equal(t, expect.Receive(t, requests), "/v1/kv/job?release=s")
	next := expect.Receive(t, requests)
	for next == "/v1/kv/job?release=s" { // A slow machine repeats it.
		next = expect.Receive(t, requests)
	}
	expect.Equal(t, next, "/v1/sessions/s")
}

func TestAnUrgentRequestNeverPausesLong(t *testing.T) {
	for attempt := 0; attempt < 100; attempt++ {
		expect.Equal(t, backoff(true, attempt, 3, 1) <= 250*time.Millisecond, true)
	}
}

func TestAnObserverGetsEachDifferentStateAndNoFormerLeader(t *testing.T) {
	_, e, calls := candidate(t)
	trigger := func() call {
		watch := expect.Receive(t, calls)
		expect.Equal(t, watch.URL.Path, "/v1/watch")
		watch.respond(200, `{"changes":[{"change":"set","key":"job","value":"stale"}],"cursor":"c"}`)
		return expectCall(t, calls, "GET /v1/kv/job")
	}
	started := make(chan *Stream[Leader])
	go func() { started <- expect.Must(e.Observe(background)) }()
	trigger().respond(200, "a value without a lock", clusterHeader, firstGeneration)
	leaders := expect.Receive(t, started)
	expect.Equal(t, expect.Receive(t, leaders.C), Leader{})

	trigger().refuse(503, ErrNoLeader)
	expectCall(t, calls, "GET /v1/kv/job").heldBy("ann", "5", restoredGeneration)
	expect.Equal(t, expect.Receive(t, leaders.C), Leader{"ann", 5})
	trigger().heldBy("former", "6", firstGeneration)
	expectCall(t, calls, "GET /v1/kv/job").heldBy("ann", "5", restoredGeneration)
	trigger().refuse(404, ErrNotFound, clusterHeader, restoredGeneration)
	expect.Equal(t, expect.Receive(t, leaders.C), Leader{})

	trigger().refuse(403, ErrForbidden)
	expect.Receive(t, leaders.C)
	expect.Error(t, leaders.Err(), ErrForbidden)
}

func TestAnObserverReadsOnlyAfterAWriteOfItsKey(t *testing.T) {
	_, e, calls := candidate(t)
	poll := func(changes string) {
		watch := expect.Receive(t, calls)
		expect.Equal(t, watch.URL.Path+" "+watch.URL.Query().Get("key"), "/v1/watch job")
		watch.respond(200, `{"changes":[`+changes+`],"cursor":"c"}`)
	}
	started := make(chan *Stream[Leader])
	go func() { started <- expect.Must(e.Observe(background)) }()
	poll(`{"change":"synced"}`)
	expectCall(t, calls, "GET /v1/kv/job").heldBy("ann", "7", firstGeneration)
	leaders := expect.Receive(t, started)
	expect.Equal(t, expect.Receive(t, leaders.C), Leader{"ann", 7})
	poll("")
	poll(`{"change":"deleted","version":6}`) // The read has seen a later state.
	expectCall(t, calls, "GET /v1/kv/job").heldBy("ann", "7", firstGeneration)
	poll(`{"change":"deleted","version":8}`)
	expect.Equal(t, expect.Receive(t, leaders.C), Leader{})
	poll(`{"change":"set","version":9}`)
	expectCall(t, calls, "GET /v1/kv/job").heldBy("ann", "7", firstGeneration) // This node is behind.
	expectCall(t, calls, "GET /v1/kv/job")
}
