package clusterkit

import (
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"clusterkit/internal/expect"
	"clusterkit/internal/progress"
)

func setInBackground(ctx context.Context, c *testClient) <-chan error {
	return inBackground(func() error { return expect.ErrorOf(c.Set(ctx, "a/../b c", []byte("v"))) })
}

func TestRepeatsAChangeElsewhereWithItsKeyAndTheIndexFromBefore(t *testing.T) {
	first, atFirst := scriptedNode(t)
	second, atSecond := scriptedNode(t)
	c := newTestClient(t, time.Hour, first+"/behind/", second)
	result := setInBackground(background, c)
	earlier := expect.Receive(t, atFirst)
	expect.Equal(t, earlier.Header.Get(indexHeader), "7")
	earlier.respond(200, "", indexHeader, "41")
	expect.NoError(t, expect.Receive(t, result))

	result = setInBackground(background, c)
	lost := expect.Receive(t, atFirst)
	expect.Equal(t, lost.RequestURI, "/behind/v1/kv/a%2F..%2Fb%20c")
	expect.Equal(t, lost.Header.Get(indexHeader), "41")
	lost.hangUp()
	repeated := expect.Receive(t, atSecond)
	expect.Equal(t, repeated.Header.Get("Idempotency-Key"), lost.Header.Get("Idempotency-Key"))
	expect.Equal(t, repeated.Header.Get("Idempotency-Key") != earlier.Header.Get("Idempotency-Key"), true)
	expect.Equal(t, repeated.Header.Get(indexHeader), "41")
	repeated.respond(200, "")
	expect.NoError(t, expect.Receive(t, result))

	result = setInBackground(background, c)
	expect.Receive(t, atSecond).respond(200, "")
	expect.NoError(t, expect.Receive(t, result))
}

func TestKnowsTheOutcomeAfterALostResponseOnlyIfTheLogHasDecided(t *testing.T) {
	for status, outcome := range map[int]Outcome{409: NotApplied, 403: Unknown} {
		status := status
		losing := fakeNode(t, call.hangUp)
		refusing := fakeNode(t, func(one call) { one.refuse(status, "refused") })
		c := newTestClient(t, time.Hour, losing, refusing)
		var failure *Error
		expect.Equal(t, errors.As(expect.Receive(t, setInBackground(background, c)), &failure), true)
		expect.Error(t, failure, Code("refused"))
		expect.Equal(t, failure.Outcome, outcome)
		c.Close()
	}
}

// net/http would repeat it by itself on a new connection, and tell only of the refusal.
func TestKnowsOfALostResponseOnAConnectionThatWasUsedBefore(t *testing.T) {
	node, calls := scriptedNode(t)
	c := newTestClient(t, time.Hour, node)
	result := setInBackground(background, c)
	expect.Receive(t, calls).respond(200, "")
	expect.NoError(t, expect.Receive(t, result))

	result = setInBackground(background, c)
	expect.Receive(t, calls).hangUp()
	expect.Receive(t, calls).refuse(403, ErrForbidden)
	expect.Equal(t, details(expect.Receive(t, result)).Outcome, Unknown)
}

func TestPassesOverWhatIsNoNodeAndFollowsNoRedirect(t *testing.T) {
	elsewhere := fakeNode(t, func(one call) { t.Error("the redirect was followed"); one.hangUp() })
	c := newTestClient(t, time.Hour,
		closedPort(),
		fakeNode(t, func(one call) { one.respond(307, "", "Location", elsewhere, indexHeader, "") }),
		fakeNode(t, func(one call) { one.respond(404, "<html>") }),
		fakeNode(t, func(one call) { one.respond(200, "<html>") }),
		fakeNode(t, func(one call) { one.refuse(503, ErrNoLeader) }),
		fakeNode(t, func(one call) { one.respond(200, `{"keys":[{"key":"a","value_base64":"/w==","ttl":"90s"}]}`) }),
	)
	expect.Equal(t, expect.Must(c.Values(background, "")), []Value{{"a", []byte{255}, 0, 90 * time.Second}})
}

func TestGivesUpAtOnceWhenRetryAfterExceedsTheTimeout(t *testing.T) {
	node := fakeNode(t, func(one call) { one.refuse(429, "too_many_requests", "Retry-After", "7200") })
	err := expect.Receive(t, setInBackground(background, newTestClient(t, time.Hour, node)))
	expect.Error(t, err, Code("too_many_requests"))
	expect.Equal(t, details(err).Outcome, NotApplied)
}

func TestDistinguishesItsOwnTimeoutFromThatOfTheContext(t *testing.T) {
	frozen := fakeNode(t, func(call) {})
	err := expect.ErrorOf(newTestClient(t, 20*time.Millisecond, frozen).Get(background, "k"))
	expect.Error(t, err, ErrUnreachable)
	expect.Equal(t, errors.Is(err, context.DeadlineExceeded), false)

	ctx, cancel := context.WithTimeout(background, 20*time.Millisecond)
	defer cancel()
	err = expect.ErrorOf(newTestClient(t, time.Hour, frozen).Get(ctx, "k"))
	expect.Error(t, err, ErrCanceled, context.DeadlineExceeded)
}

func TestEndsACallWithItsContextOrWithTheClient(t *testing.T) {
	node, calls := scriptedNode(t)
	c := newTestClient(t, time.Hour, node)
	ctx, cancel := context.WithCancel(background)
	canceled, closed := setInBackground(ctx, c), setInBackground(background, c)
	expect.Receive(t, calls)
	expect.Receive(t, calls)
	cancel()
	err := expect.Receive(t, canceled)
	expect.Error(t, err, ErrCanceled, context.Canceled)
	expect.Equal(t, details(err).Outcome, Unknown)
	expect.Equal(t, details(expect.Receive(t, setInBackground(ctx, c))).Outcome, NotApplied)

	expect.NoError(t, c.Close())
	err = expect.Receive(t, closed)
	expect.Error(t, err, ErrClosed)
	expect.Equal(t, details(err).Outcome, Unknown)
	expect.Error(t, expect.ErrorOf(c.Owners(background, "k")), ErrClosed)
	expect.Error(t, expect.ErrorOf(c.Join(background, "g", WorkerOptions{})), ErrClosed)
}

// Otherwise the refusal races with the failing write, and the outcome is sometimes unknown.
func TestAsksBeforeItSendsALargeBody(t *testing.T) {
	c := newTestClient(t, time.Hour, closedPort())
	for size, expectation := range map[int]string{largeBody: "", largeBody + 1: "100-continue"} {
		r := request{method: http.MethodPut, body: make([]byte, size)}
		out := expect.Must(c.calls.connections.prepare(background, c.calls.bases[0], r))
		expect.Equal(t, out.Header.Get("Expect"), expectation)
	}
}

func TestPausesOnlyBetweenRoundsAndNeverForLong(t *testing.T) {
	for attempt, pause := range map[int]time.Duration{0: 0, 2: 0, 3: firstPause, 4: 0, 6: 2 * firstPause, 3000: time.Second} {
		expect.Equal(t, pauseBefore(attempt, 3, 1), pause)
		expect.Equal(t, pauseBefore(attempt, 3, 0), pause/2)
	}
}

func TestRefusesNamesThatWouldReachANodeAsOthers(t *testing.T) {
	c := newTestClient(t, time.Hour, fakeNode(t, func(one call) { t.Error(one.RequestURI); one.respond(200, "{}") }))
	for _, err := range []error{
		expect.ErrorOf(c.Delete(background, "")),
		expect.ErrorOf(c.Transact(background, Transaction{Then: []Op{OpDelete("\xff")}})),
		expect.ErrorOf(c.Group("").Owner(background, "k")),
		expect.ErrorOf(c.Group("g").Set(background, GroupSettings{AddTasks: []string{"\xff"}})),
		expect.ErrorOf(c.Find(background, "")),
		expect.ErrorOf(c.Lock(background, "", LockOptions{})),
	} {
		expect.Error(t, err, ErrInvalid)
	}
}

func TestAWatchGoesOnAtAnotherNodeWithItsCursorUntilItIsRefused(t *testing.T) {
	first := fakeNode(t, func(one call) {
		if one.URL.Query().Has("cursor") {
			one.refuse(503, ErrNoLeader)
		} else {
			one.respond(200, `{"changes":[{"change":"reset"},{"change":"synced"}],"cursor":"c 1"}`)
		}
	})
	second, calls := scriptedNode(t)
	watch := expect.Must(newTestClient(t, time.Hour, first, second).Watch(background, "a/"))
	expect.Equal(t, expect.Receive(t, watch.C).Kind, Reset)
	expect.Equal(t, expect.Receive(t, watch.C).Kind, Synced)
	poll := expect.Receive(t, calls)
	expect.Equal(t, poll.URL.Query().Get("cursor"), "c 1")
	expect.Error(t, watch.Problem(), ErrNoLeader)
	poll.respond(200, `{"changes":[{"change":"deleted","key":"a/1","version":9,"expired":true,"cursor":"c 2"}],
		"cursor":"c 2"}`)
	expect.Equal(t, expect.Receive(t, watch.C), Change{Deleted, Value{Key: "a/1", Version: 9}, true, "c 2"})
	expect.NoError(t, watch.Problem())
	expect.NoError(t, watch.Err())
	expect.Receive(t, calls).refuse(http.StatusUnauthorized, ErrUnauthorized)
	expect.Equal(t, expect.Receive(t, watch.C), Change{})
	expect.Error(t, watch.Err(), ErrUnauthorized)
}

func TestAStreamThatNobodyReadsEndsWithItsContextOrWithTheClient(t *testing.T) {
	c := newTestClient(t, time.Hour, fakeNode(t, func(one call) {
		one.respond(200, `{"events":[{"seq":1,"type":"node_join"}],"last_seq":1}`)
	}))
	ctx, cancel := context.WithCancel(background)
	canceled, closed := expect.Must(c.EventsSince(ctx, 0)), expect.Must(c.EventsSince(background, 0))
	cancel()
	expect.Eventually(t, "it ends", func() bool { return errors.Is(canceled.Err(), context.Canceled) })
	c.Close()
	expect.Error(t, closed.Err(), ErrClosed)
	expect.Equal(t, expect.Receive(t, closed.C), Event{})
}

func TestAnInvalidTTLIsRefusedWithItsValueAndWithoutARequest(t *testing.T) {
	c := newTestClient(t, time.Hour, closedPort())
	for text, err := range map[string]error{
		"TTL is 15ns: expected 10ms": expect.ErrorOf(c.NewRegistration(background, webInstance, RegistrationOptions{TTL: 15})),
		"After is -1ns: expected 10ms": expect.ErrorOf(
			c.NewRegistration(background, webInstance, RegistrationOptions{DeregisterAfter: -1})),
		"TTL is -1ns: expected 1s": expect.ErrorOf(c.Lock(background, "job", LockOptions{TTL: -1})),
		"TTL is -1h0m0s: expected": expect.ErrorOf(c.NewElection("job", LockOptions{TTL: -time.Hour}).Campaign(background, "me")),
	} {
		expect.Error(t, err, ErrInvalid)
		expectText(t, err.Error(), text)
	}
	err := expect.ErrorOf(c.Lock(background, "job", LockOptions{TTL: 15}))
	expect.Error(t, err, Code("invalid_argument"))
	expectText(t, err.Error(), "TTL is 15ns: expected 1s to 48h")
}

func TestACallThatCanUseOnlyTheFirstAddressSaysSo(t *testing.T) {
	c := newTestClient(t, 50*time.Millisecond, closedPort(), closedPort())
	err := c.Register(background, webInstance)
	expect.Error(t, err, ErrUnreachable)
	expectText(t, err.Error(), "the first address did not respond")
}

// renewingClient has a file with the token "old", which the node has accepted once.
func renewingClient(t *testing.T) (*Client, <-chan call, func(token string)) {
	node, calls := scriptedNode(t)
	name := filepath.Join(t.TempDir(), "token")
	write := func(token string) { expect.NoError(t, os.WriteFile(name, []byte(token), 0o600)) }
	write("old")
	c := expect.Must(NewClient(Config{Addresses: []string{node}, TokenFile: name, Timeout: time.Minute}))
	t.Cleanup(func() { c.Close() })
	result := readInBackground(c, "/v1/kv/k")
	expectToken(t, calls, "old").respond(200, "")
	expect.NoError(t, expect.Receive(t, result))
	return c, calls, write
}

func readInBackground(c *Client, target string) <-chan error {
	return inBackground(func() error { return expect.ErrorOf(c.calls.get(background, target, nil)) })
}

func expectToken(t *testing.T, calls <-chan call, token string) call {
	t.Helper()
	one := expect.Receive(t, calls)
	expect.Equal(t, one.Header.Get("Authorization"), "Bearer "+token)
	return one
}

func TestARefusedPollIsRepeatedWithTheNewTokenAndWithoutItsWait(t *testing.T) {
	c, calls, write := renewingClient(t)
	result := readInBackground(c, "/v1/watch?key=k&wait=10000ms&cursor=c")
	poll := expectToken(t, calls, "old")
	write("new")
	poll.refuse(401, ErrUnauthorized)
	repeated := expectToken(t, calls, "new")
	expect.Equal(t, repeated.RequestURI, "/v1/watch?key=k&wait=0s&cursor=c")
	repeated.respond(200, "")
	expect.NoError(t, expect.Receive(t, result))
}

func TestAnEmptyFileAndALoginLimitDoNotDelayTheNextToken(t *testing.T) {
	c, calls, write := renewingClient(t)
	write("")
	result := readInBackground(c, "/v1/kv/k")
	expectToken(t, calls, "old").refuse(429, "too_many_requests", "Retry-After", "59")
	expectToken(t, calls, "old").refuse(401, ErrUnauthorized)
	limited := expectToken(t, calls, "old")
	write("new")
	limited.refuse(429, "too_many_requests", "Retry-After", "59")
	expectToken(t, calls, "new").respond(200, "")
	expect.NoError(t, expect.Receive(t, result))
}

func TestARevokedTokenKeepsItsErrorUnderALoginLimit(t *testing.T) {
	c, calls, _ := renewingClient(t)
	c.calls.connections.access.file.Gap = 0
	for _, respond := range []func(call){
		func(one call) { one.refuse(401, ErrUnauthorized) },
		func(one call) { one.refuse(429, "too_many_requests", "Retry-After", "59") },
	} {
		result := readInBackground(c, "/v1/kv/k")
		respond(expectToken(t, calls, "old"))
		expect.Error(t, expect.Receive(t, result), ErrUnauthorized)
	}
}

func TestCountsTheAgeFromTheStartOfTheRequest(t *testing.T) {
	age := mapAge{limit: 2 * time.Second}
	confirm := func(sentAt time.Duration, text string) bool {
		header := http.Header{}
		header.Set(ageHeader, text)
		return age.confirm(sentAt, &response{header: header})
	}
	expect.Equal(t, confirm(10*time.Second, "300"), true)
	expect.Equal(t, confirm(11*time.Second, "1500"), false)
	expect.Equal(t, confirm(11*time.Second, "unknown"), false)
	expect.Equal(t, confirm(20*time.Second, ""), false)
	expect.Equal(t, age.staleAt.Load(), 11700*time.Millisecond)
}

func TestGivesUpItsRolesAfterASuspendUntilTheMapIsConfirmed(t *testing.T) {
	mapOf := func(primary string) string {
		return `{"cursor":"c","full":true,"cluster":{"id":"c1","config":{"partition_count":1},"partition_map":
			{"partitions":{"partition-0":{"id":"partition-0","primary_node":"` + primary + `","replica_nodes":["a"]}}}}}`
	}
	address, calls := scriptedNode(t)
	client, staleReports, me := newTestClient(t, time.Minute, address), make(chan bool, 10), "a"
	client.owners.age.limit, client.owners.age.onStale = time.Minute, func(stale bool) { staleReports <- stale }
	lookUp := func() error { _, err := client.Owners(background, "k"); return err }
	first := inBackground(lookUp)
	(<-calls).respond(200, mapOf("a"), ageHeader, "0")
	expect.Equal(t, <-first == nil, true)
	ck := &ClusterKit{client: client.Client}
	ck.nodeID.Store(&me)
	ck.isStarted.Store(true)
	partition := expect.Must(ck.GetPartition("k"))
	expect.Equal(t, ck.IsPrimary(partition) && ck.IsReplica(partition), true)

	delayed := <-calls
	client.pass(time.Hour)
	delayed.respond(200, mapOf("a"), ageHeader, "0")
	next := <-calls
	expect.Equal(t, ck.IsPrimary(partition) || ck.IsReplica(partition), false)
	expect.Equal(t, errors.Is(lookUp(), ErrStaleMap), true)
	expect.Equal(t, <-staleReports, true)

	next.respond(200, mapOf("b"), ageHeader, "0")
	expect.Equal(t, <-staleReports, false)
	expect.Equal(t, ck.IsPrimary(partition), false)
	expect.Equal(t, ck.IsReplica(partition), true)
}

func TestAStoppingProgramAwaitsTheResponseToItsLastReport(t *testing.T) {
	node, calls := scriptedNode(t)
	route := reportRoute{newTestClient(t, time.Hour, node).Client, "/v1/programs/p"}
	ctx, cancel := context.WithCancel(background)
	result := inBackground(func() error {
		if _, failure := route.Put(ctx, &progress.Report{}); failure != nil {
			return ErrCanceled
		}
		return nil
	})
	report := expectCall(t, calls, "PUT /v1/programs/p")
	cancel()
	report.respond(200, "{}")
	expect.Equal(t, expect.Receive(t, result), nil)
}
