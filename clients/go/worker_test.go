package clusterkit

import (
	"context"
	"errors"
	"fmt"
	"math"
	"runtime"
	"testing"
	"time"

	"clusterkit/internal/expect"
)

const (
	grantA        = `{"partition":"a","epoch":5}`
	grantARelease = `{"partition":"a","epoch":5,"release":true}`
)

// A workerTest has one worker with a ttl of an hour, whose leader is the test.
type workerTest struct {
	*testClient
	t      *testing.T
	worker *Worker
	calls  <-chan call
	joined <-chan error
	gained chan *Grant
	lost   chan context.Context
	finish chan struct{} // lets Lost return
	errors chan error
	leaves chan string
}

func newWorkerTest(t *testing.T, options WorkerOptions) *workerTest {
	calls := make(chan call, 1000)
	s := &workerTest{
		t: t, calls: calls, gained: make(chan *Grant, 100), lost: make(chan context.Context, 100),
		finish: make(chan struct{}, 100), errors: make(chan error, 100), leaves: make(chan string, 100),
	}
	s.testClient = newTestClient(t, time.Hour, fakeNode(t, func(one call) {
		if one.Method == "DELETE" {
			s.leaves <- one.RequestURI
			one.respond(200, "{}")
		} else {
			calls <- one
		}
	}))
	t.Cleanup(func() { close(s.finish) })
	options.ID, options.TTL, options.OnError = "w", time.Hour, func(err error) { s.errors <- err }
	if options.Gained == nil {
		options.Gained = func(ctx context.Context, grant *Grant) error { s.gained <- grant; <-ctx.Done(); return ctx.Err() }
	}
	options.Lost = func(ctx context.Context, _ *Grant) error { s.lost <- ctx; <-s.finish; return nil }
	s.joined = inBackground(func() (err error) { s.worker, err = s.Join(background, "g", options); return err })
	return s
}

func grantTo(one call, version int, grants string) {
	one.respond(200, fmt.Sprintf(`{"version":%d,"lease_ms":3600000,"grants":[%s]}`, version, grants))
}

func (s *workerTest) next() call { s.t.Helper(); return expect.Receive(s.t, s.calls) }

// join returns the first grant, and the request that waits.
func (s *workerTest) join() (*Grant, call) {
	grantTo(s.next(), 1, grantA)
	expect.NoError(s.t, expect.Receive(s.t, s.joined))
	return expect.Receive(s.t, s.gained), s.next()
}

func TestAWorkerReleasesWhenLostHasReturnedBesideTheRequestThatWaits(t *testing.T) {
	s := newWorkerTest(t, WorkerOptions{})
	grant, waiting := s.join()
	expect.Equal(t, s.worker.Grants(), []*Grant{grant})
	expect.Equal(t, grant.Fence(), Fence{Group: "g", Partition: "a", Epoch: 5})
	expect.NoError(t, grant.SetLoad(310))
	expect.Error(t, grant.SetLoad(math.NaN()), ErrInvalid)
	grantTo(waiting, 2, grantARelease)
	expect.NoError(t, expect.Receive(t, s.lost).Err())
	expect.Equal(t, s.worker.Grant("a"), nil)
	waiting = s.next()
	expectText(t, waiting.RequestURI+waiting.body, "wait=30000ms", `"version":2`, `"weight":1,"load":{"a":310}`)
	s.finish <- struct{}{}
	urgent := s.next()
	expectText(t, urgent.RequestURI+urgent.body, "wait=0ms", `"released":[`+grantA+"]")
	expect.Equal(t, len(s.errors), 0)
}

func TestAWorkerReportsAGrantWithoutProgressAsFailed(t *testing.T) {
	s := newWorkerTest(t, WorkerOptions{MaxPartitions: 2, ProgressTimeout: time.Minute})
	grant, _ := s.join()
	s.pass(time.Minute)
	expect.Receive(t, s.lost)
	expect.Equal(t, grant.Held(), false)
	expectText(t, s.next().body, `"max_partitions":2`, `"failed":[{"partition":"a","epoch":5,"reason":"no progress`)
}

func TestAWorkerKnowsAtOnceAfterASuspendThatItHoldsNothing(t *testing.T) {
	s := newWorkerTest(t, WorkerOptions{})
	grant, _ := s.join()
	s.pass(48*time.Minute - 1)
	expect.Equal(t, grant.Held(), true)
	s.pass(1)
	expect.Equal(t, grant.Held(), false)
	expect.Error(t, expect.Receive(t, s.errors), ErrLeaseLost)
	leaseOver := expect.Receive(t, s.lost).Done()
	s.pass(12 * time.Minute)
	expect.Receive(t, leaseOver)
	expect.Error(t, expect.Receive(t, s.errors), ErrLeaseOverrun)
}

// As after a restore: the worker has joined anew, and the cluster knows nothing of its grant.
func TestALaterLeaseWithoutAGrantGivesItsLostNoMoreTime(t *testing.T) {
	s := newWorkerTest(t, WorkerOptions{})
	_, waiting := s.join()
	s.pass(30 * time.Minute)
	grantTo(waiting, 2, "")
	lost := expect.Receive(t, s.lost)
	grantTo(s.next(), 2, "")
	s.next()
	s.pass(30*time.Minute - 1)
	expect.NoError(t, lost.Err())
	s.pass(1)
	expect.Error(t, lost.Err(), context.Canceled)
	expect.Error(t, expect.Receive(t, s.errors), ErrLeaseOverrun)
}

func TestALaterLeaseWithAGrantGivesItsLostMoreTime(t *testing.T) {
	s := newWorkerTest(t, WorkerOptions{})
	_, waiting := s.join()
	s.pass(30 * time.Minute)
	grantTo(waiting, 2, grantARelease)
	lost := expect.Receive(t, s.lost)
	grantTo(s.next(), 2, grantARelease)
	s.next()
	s.pass(time.Hour - 1)
	expect.NoError(t, lost.Err())
}

func TestAWorkerStopsItsWorkAndMakesItsGroupAgainAfterADeletion(t *testing.T) {
	s := newWorkerTest(t, WorkerOptions{Partitions: 4})
	first, waiting := s.join()
	waiting.refuse(404, ErrNotFound)
	expect.Receive(t, s.lost)
	expect.Equal(t, first.Held(), false)
	s.finish <- struct{}{}
	expect.Eventually(t, "it asks again", func() bool { s.pass(time.Second); return len(s.calls) > 0 })
	again := s.next()
	expectText(t, again.body, `"version":0`, `"partitions":4`)
	grantTo(again, 1, grantA)
	expect.Equal(t, expect.Receive(t, s.gained).Held(), true)
	expect.Equal(t, first.Held(), false)
}

func TestJoinWaitsForAnEarlierRunButFailsAtWhatWaitingCannotFix(t *testing.T) {
	s := newWorkerTest(t, WorkerOptions{})
	s.next().refuse(409, "worker_runs")
	expect.Error(t, expect.Receive(t, s.errors), Code("worker_runs"))
	expect.Eventually(t, "it asks again", func() bool { s.pass(time.Second); return len(s.calls) > 0 })
	s.next().refuse(403, ErrForbidden)
	expect.Error(t, expect.Receive(t, s.joined), ErrForbidden)
}

func TestJoinFailsWhenNoNodeRespondsOrAnOptionCannotWork(t *testing.T) {
	c := newTestClient(t, 50*time.Millisecond, closedPort())
	expect.Error(t, expect.ErrorOf(c.Join(background, "g", WorkerOptions{})), ErrUnreachable)
	for _, options := range []WorkerOptions{{TTL: time.Millisecond}, {StopTime: 4 * time.Second}} {
		expect.Error(t, expect.ErrorOf(c.Join(background, "g", options)), ErrInvalid)
	}
}

func TestAWorkerReportsAGainedThatFailsAndBeginsAgain(t *testing.T) {
	failure, calls := errors.New("no disk"), 0
	s := newWorkerTest(t, WorkerOptions{Gained: func(context.Context, *Grant) error {
		if calls++; calls == 1 {
			return failure
		}
		panic("worse")
	}})
	grantTo(s.next(), 1, grantA)
	expect.Error(t, expect.Receive(t, s.errors), failure)
	expect.Receive(t, s.lost)
	s.finish <- struct{}{}
	expectText(t, expect.Receive(t, s.errors).Error(), "Gained(a): panic: worse")
}

func TestAWorkerReportsAGainedThatEndsItsGoroutineAndCallsLost(t *testing.T) {
	s := newWorkerTest(t, WorkerOptions{Gained: func(context.Context, *Grant) error { runtime.Goexit(); return nil }})
	grantTo(s.next(), 1, grantA)
	expectText(t, expect.Receive(t, s.errors).Error(), "Gained(a)", "runtime.Goexit")
	expect.Receive(t, s.lost)
}

func TestAWorkerRenewsWhileLostHoldsUpTheLeaveThatCloseHasBegun(t *testing.T) {
	s := newWorkerTest(t, WorkerOptions{})
	_, waiting := s.join()
	closed := inBackground(s.Close)
	expect.Receive(t, s.lost)
	expectText(t, s.next().body, `"leaving":true`)
	grantTo(waiting, 1, grantA)
	expectText(t, s.next().body, `"leaving":true`)
	expect.Equal(t, len(s.leaves), 0)
	expect.Equal(t, s.Client.calls.lifetime.HasEnded(), false) // Lost can still write
	ended, cancel := context.WithCancel(background)
	cancel()
	expect.Error(t, s.worker.Leave(ended), context.Canceled)

	s.finish <- struct{}{}
	expectText(t, expect.Receive(t, s.leaves), "/v1/groups/g/workers/w?run=")
	expect.NoError(t, expect.Receive(t, closed))
	expect.NoError(t, s.worker.Leave(background))
	expect.Error(t, s.worker.Problem(), ErrClosed)
}

func TestARouterNeverGoesBackToAnOlderMapAndAsksNoNodeForAnOwner(t *testing.T) {
	node, calls := scriptedNode(t)
	next := func() call { return expect.Receive(t, calls) }
	respondWithOwner := func(version int, worker string) {
		const format = `{"kind":"partitions","version":%d,"partition_count":64,"workers":[{"id":%[2]q,"address":"a:1"}],
			"partitions":[{"partition":"partition-48","state":"held","worker":%[2]q,"epoch":3}],
			"cluster_id":"c1","cursor":"at-%[1]d","full":true}`
		next().respond(200, fmt.Sprintf(format, version, worker))
	}
	group := newTestClient(t, time.Hour, node).Group("g")
	first := inBackground(func() error { return expect.ErrorOf(group.Owners(background)) })
	respondWithOwner(5, "ann")
	expect.NoError(t, expect.Receive(t, first))
	respondWithOwner(7, "bob")
	respondWithOwner(6, "cid")
	poll := next()
	expect.Equal(t, poll.URL.Query().Get("since"), "at-7")
	wanted := Owner{"partition-48", 3, "held", &Holder{ID: "bob", Address: "a:1"}}
	expect.Equal(t, expect.Must(group.Owner(background, "user:123")), wanted)

	poll.refuse(503, ErrNoLeader)
	poll = next()
	expect.Error(t, group.Problem(), ErrNoLeader)
	expect.Equal(t, expect.Must(group.Owner(background, "user:123")), wanted)
	poll.refuse(404, ErrNotFound)
	expect.Receive(t, calls)
	expect.Error(t, expect.ErrorOf(group.Owner(background, "user:123")), ErrNotFound)
}

func TestAWorkerReportsAFailedGrantWithoutWaitingForItsClockOrForLost(t *testing.T) {
	s := newWorkerTest(t, WorkerOptions{})
	grant, _ := s.join()
	grant.Fail("broken")
	expectText(t, s.next().body, `"failed":[{"partition":"a","epoch":5,"reason":"broken"`)
}

func TestAWorkerFailsAGrantWhoseEarlierWorkHangsWhenOnlyTimePasses(t *testing.T) {
	s := newWorkerTest(t, WorkerOptions{})
	_, waiting := s.join()
	grantTo(waiting, 2, `{"partition":"a","epoch":6}`)
	expect.Receive(t, s.lost)
	s.next()
	s.pass(time.Minute)
	expectText(t, s.next().body, `"epoch":6,"reason":"the earlier work on a has not stopped"`)
}
