package clusterkit

import (
	"context"
	"errors"
	"testing"
	"time"

	"clusterkit/internal/expect"
)

// lockedClient has a lock with a ttl of an hour. The test gets all later requests but the end of the session.
func lockedClient(t *testing.T) (*testClient, *Lock, <-chan call) {
	calls := make(chan call, 1000)
	c := newTestClient(t, time.Hour, fakeNode(t, func(one call) {
		switch {
		case one.URL.Path == "/v1/sessions" || one.Method == "DELETE":
			one.respond(200, `{"id":"s"}`)
		case one.URL.Query().Has("acquire"):
			one.respond(200, "{}", "X-ClusterKit-Lock-Index", "52")
		default:
			calls <- one
		}
	}))
	return c, expect.Must(c.Lock(background, "job", LockOptions{TTL: time.Hour})), calls
}

func TestALockCountsFromWhenItsRenewalWasSentAndKnowsOfASuspendAtOnce(t *testing.T) {
	c, lock, calls := lockedClient(t)
	c.pass(20 * time.Minute)
	renewal := expect.Receive(t, calls)
	c.pass(15 * time.Minute)
	renewal.respond(200, `{"locks":[{"key":"job","index":52}]}`)
	expect.Eventually(t, "it is renewed", func() bool { return lock.session.endsAt() == 2*time.Hour })
	c.pass(25*time.Minute - 1)
	expect.NoError(t, lock.Context().Err())
	expect.NoError(t, lock.Err())
	c.pass(1)
	expect.Error(t, lock.Context().Err(), context.Canceled)
	expect.Error(t, lock.Err(), ErrLockLost)
}

func TestUnlockOfALostLockKeepsTheLockDelayAndRetriesTheDeletionOfTheSession(t *testing.T) {
	c, _, calls := candidate(t)
	acquired := make(chan *Lock)
	go func() { acquired <- expect.Must(c.Lock(background, "job", LockOptions{TTL: time.Hour})) }()
	expectCall(t, calls, "POST /v1/sessions").respond(200, `{"id":"s"}`)
	expectCall(t, calls, "PUT /v1/kv/job?acquire=s&wait=5000ms").respond(200, "{}", lockIndexHeader, "52")
	lock := expect.Receive(t, acquired)
	c.pass(time.Hour)

	c.cleanupTimeout = 100 * time.Millisecond
	expect.Error(t, lock.Unlock(background), ErrLockLost)
	first := expectCall(t, calls, "DELETE /v1/sessions/s").Header.Get("Idempotency-Key")
	expect.Eventually(t, "the deletion outlasts a request that gets no response", func() bool {
		return expectCall(t, calls, "DELETE /v1/sessions/s").Header.Get("Idempotency-Key") != first
	})
}

func TestALockWakesThoseThatWaitWhenASuspendComesDuringARenewal(t *testing.T) {
	c, lock, calls := lockedClient(t)
	done := lock.Context().Done()
	c.pass(20 * time.Minute)
	expect.Receive(t, calls)
	c.pass(time.Hour)
	expect.Receive(t, done)
}

func TestALockIsLostWhenTheClusterSaysSo(t *testing.T) {
	for _, respond := range []func(call){
		func(one call) { one.refuse(404, ErrNotFound) },
		func(one call) { one.respond(200, `{"locks":[]}`) },
	} {
		c, lock, calls := lockedClient(t)
		c.pass(20 * time.Minute)
		expect.Receive(t, calls).refuse(503, ErrNoLeader)
		respond(expect.Receive(t, calls))
		expect.Receive(t, lock.Context().Done())
		expect.Error(t, lock.Err(), ErrLockLost)
		c.Close()
	}
}

func TestALockEndsWithItsClient(t *testing.T) {
	c, lock, _ := lockedClient(t)
	c.Close()
	expect.Error(t, lock.Context().Err(), context.Canceled)
	expectText(t, lock.Err().Error(), "the client is closed")
}

func TestUnlockReleasesAlsoWithAContextThatHasEnded(t *testing.T) {
	_, lock, calls := lockedClient(t)
	result := inBackground(func() error { return lock.Unlock(lock.Context()) })
	release := expect.Receive(t, calls)
	expect.Equal(t, release.RequestURI, "/v1/kv/job?release=s")
	expect.Error(t, lock.Context().Err(), context.Canceled)
	release.respond(200, "{}")
	expect.NoError(t, expect.Receive(t, result))
}

func TestLockWaitsLongerThanTheClientsTimeoutForAMajority(t *testing.T) {
	keys := make(chan string, 1000) // a new one for each call
	c := newTestClient(t, 100*time.Millisecond, fakeNode(t, func(one call) {
		keys <- one.Header.Get("Idempotency-Key")
		one.refuse(503, ErrNoLeader)
	}))
	ctx, cancel := context.WithCancel(background)
	result := inBackground(func() error { return expect.ErrorOf(c.Lock(ctx, "job", LockOptions{})) })
	for seen := map[string]bool{}; len(seen) < 3; {
		seen[expect.Receive(t, keys)] = true
	}
	cancel()
	expect.Error(t, expect.Receive(t, result), ErrCanceled, context.Canceled)
}

// waitingLock returns the result of a call of Lock, its first waiting request, and the later requests.
func waitingLock(t *testing.T, ctx context.Context) (*testClient, <-chan error, call, <-chan call) {
	c, _, calls := candidate(t)
	result := inBackground(func() error { return expect.ErrorOf(c.Lock(ctx, "job", LockOptions{})) })
	expectCall(t, calls, "POST /v1/sessions").respond(200, `{"id":"s"}`)
	return c, result, expectCall(t, calls, "PUT /v1/kv/job?acquire=s&wait=5000ms"), calls
}

func TestLockReleasesWhatItMayHaveGotWhenItGivesUp(t *testing.T) {
	ctx, cancel := context.WithCancel(background)
	_, result, waiting, calls := waitingLock(t, ctx)
	cancel()
	expect.Receive(t, waiting.Context().Done())
	for _, target := range []string{"PUT /v1/kv/job?acquire=s&wait=0s", "PUT /v1/kv/job?release=s", "DELETE /v1/sessions/s"} {
		expectCall(t, calls, target).respond(200, "{}")
	}
	err := expect.Receive(t, result)
	expect.Error(t, err, ErrCanceled, context.Canceled)
	expect.Equal(t, errors.Is(err, ErrLocked), false)
}

func TestCloseReleasesWhatAWaiterWasGranted(t *testing.T) {
	for _, code := range []Code{ErrCanceled, ErrClosed} {
		ctx, cancel := context.WithCancel(background)
		defer cancel()
		c, result, _, calls := waitingLock(t, ctx)
		c.closeGrace = time.Hour
		closed := inBackground(func() error {
			if code == ErrCanceled {
				cancel()
			}
			return c.Close()
		})
		expectCall(t, calls, "PUT /v1/kv/job?acquire=s&wait=0s").respond(200, "{}")
		expectCall(t, calls, "PUT /v1/kv/job?release=s").respond(200, "{}")
		expectCall(t, calls, "DELETE /v1/sessions/s").respond(200, "{}")
		expect.Error(t, expect.Receive(t, result), code)
		expect.NoError(t, expect.Receive(t, closed))
	}
}

func TestCloseGivesUpACleanupThatGetsNoResponse(t *testing.T) {
	c, result, _, _ := waitingLock(t, background)
	c.closeGrace = time.Millisecond
	expect.NoError(t, expect.Receive(t, inBackground(c.Close)))
	expect.Error(t, expect.Receive(t, result), ErrClosed)
}

func TestCloseAwaitsAnUnlockThatIsUnderWay(t *testing.T) {
	c, lock, calls := lockedClient(t)
	c.closeGrace = time.Hour
	result := inBackground(func() error { return lock.Unlock(background) })
	release := expect.Receive(t, calls)
	closed := inBackground(c.Close)
	expectNothing(t, closed)
	release.respond(200, "{}")
	expect.NoError(t, expect.Receive(t, result))
	expect.NoError(t, expect.Receive(t, closed))
}

func TestCloseAwaitsAReleaseInTheBackground(t *testing.T) {
	c, lock, calls := lockedClient(t)
	c.cleanupTimeout, c.closeGrace = 100*time.Millisecond, time.Hour
	ended, cancel := context.WithCancel(background)
	cancel()
	expect.Equal(t, isDefinite(lock.Unlock(ended)), false)
	closed := inBackground(c.Close)
	expectNothing(t, closed)
	for {
		select {
		case release := <-calls:
			release.respond(200, "{}")
		case err := <-closed:
			expect.NoError(t, err)
			return
		}
	}
}

func TestLockSaysThatTheLockWasNotFreeWhenItsFirstRequestIsCanceled(t *testing.T) {
	ctx, cancel := context.WithCancel(background)
	_, result, _, calls := waitingLock(t, ctx)
	cancel()
	expectCall(t, calls, "PUT /v1/kv/job?acquire=s&wait=0s").refuse(409, ErrLockDelayed)
	expectCall(t, calls, "DELETE /v1/sessions/s").respond(200, "{}")
	expect.Error(t, expect.Receive(t, result), ErrLocked, context.Canceled)
}

func TestAWaiterKeepsItsSessionUntilThatEnds(t *testing.T) {
	_, result, waiting, calls := waitingLock(t, background)
	for _, code := range []Code{ErrLocked, ErrLockDelayed, "idempotency_expired"} {
		// A prompt idempotency_expired is first repeated with the same key and a newer index.
		for key := waiting.Header.Get("Idempotency-Key"); waiting.Header.Get("Idempotency-Key") == key; {
			waiting.refuse(409, code, "Retry-After", "3600")
			waiting = expectCall(t, calls, "PUT /v1/kv/job?acquire=s&wait=5000ms")
		}
	}
	waiting.refuse(409, ErrNoSession)
	expectCall(t, calls, "DELETE /v1/sessions/s").refuse(404, ErrNotFound)
	expectCall(t, calls, "POST /v1/sessions").respond(200, `{"id":"next"}`)
	expectCall(t, calls, "PUT /v1/kv/job?acquire=next&wait=5000ms").respond(200, "{}", lockIndexHeader, "52")
	expect.NoError(t, expect.Receive(t, result))
}

func TestAWaitOutlastsTheClientsTimeoutAndEndsWithTheClient(t *testing.T) {
	node, calls := scriptedNode(t)
	c := newTestClient(t, time.Hour, node)
	r := request{method: "GET", target: "/", timeout: time.Millisecond, wait: time.Hour}
	result := inBackground(func() error { return expect.ErrorOf(c.calls.send(background, r)) })
	waiting := expect.Receive(t, calls)
	expectNothing(t, result)
	expectNothing(t, waiting.Context().Done())
	c.Close()
	expect.Error(t, expect.Receive(t, result), ErrClosed)
}

func TestADeadlineThatEndsAWaitDoesNotCountAgainstTheNode(t *testing.T) {
	node, _ := scriptedNode(t)
	c := newTestClient(t, time.Hour, node, closedPort())
	ctx, cancel := context.WithTimeout(background, 20*time.Millisecond)
	defer cancel()
	expect.Error(t, expect.ErrorOf(c.calls.send(ctx, request{method: "GET", target: "/", wait: time.Hour})), ErrCanceled)
	expect.Equal(t, c.calls.choose(), 0)
}

func TestTryLockDoesNotWaitAndAwaitsTheResponseToAnAbandonedAcquisition(t *testing.T) {
	c, _, calls := candidate(t)
	c.acquireGrace = time.Hour
	ctx, cancel := context.WithCancel(background)
	result := inBackground(func() error { return expect.ErrorOf(c.TryLock(ctx, "job", LockOptions{})) })
	expectCall(t, calls, "POST /v1/sessions").respond(200, `{"id":"s"}`)
	acquire := expectCall(t, calls, "PUT /v1/kv/job?acquire=s")
	cancel()
	expectNothing(t, calls) // The release could overtake the acquisition.
	acquire.respond(200, "{}", lockIndexHeader, "52")
	expectCall(t, calls, "PUT /v1/kv/job?release=s").respond(200, "{}")
	expectCall(t, calls, "DELETE /v1/sessions/s").respond(200, "{}")
	expect.Error(t, expect.Receive(t, result), context.Canceled)
}
