package lease

import (
	"testing"
	"time"

	"clusterkit/internal/expect"
)

const s = time.Second

var (
	a          = Grant{Partition: "a", Epoch: 5}
	aToRelease = Grant{Partition: "a", Epoch: 5, Release: true}
	b          = Grant{Partition: "b", Epoch: 6}
)

type steps struct{ stop, start []Grant }

func stops(grants ...Grant) steps  { return steps{stop: grants} }
func starts(grants ...Grant) steps { return steps{start: grants} }

func advance(w *Worker, now time.Duration) (taken steps) {
	taken.stop, taken.start = w.Advance(now)
	return taken
}

func lease10(version uint64, grants ...Grant) Response {
	return Response{version, 10 * s, grants, 0}
}

func TestStartsAndConfirmsANewCountOnlyAfterTheFormerWorkHasEnded(t *testing.T) {
	for follows, confirmed := range map[bool]int{true: 2, false: 0} {
		w := NewWorker(2 * s)
		w.FollowsCount = follows
		w.Heard(w.Request(0), Response{1, 10 * s, []Grant{{"parent", 1, false}}, 1}, 0)
		w.Advance(0)
		w.Heard(w.Request(0), Response{2, 10 * s, []Grant{{"parent", 2, false}, {"child", 2, false}}, 2}, 0)
		stop, start := w.Advance(0)
		expect.Equal(t, [3]int{len(stop), len(start), w.Request(0).ConfirmedCount}, [3]int{1, 0, 0})
		w.Stopped("parent")
		_, start = w.Advance(0)
		expect.Equal(t, len(start), 2)
		expect.Equal(t, w.HasUnsentChanges(), follows)
		expect.Equal(t, w.Request(0).ConfirmedCount, confirmed)
	}
}

func hear(t *testing.T, w *Worker, now time.Duration, version uint64, grants ...Grant) steps {
	t.Helper()
	expect.Equal(t, w.Heard(w.Request(now), lease10(version, grants...), now), true)
	return advance(w, now)
}

func TestStartsAGrantOnce(t *testing.T) {
	w := NewWorker(2 * s)
	expect.Equal(t, hear(t, w, 0, 1, b, a), starts(a, b))
	expect.Equal(t, hear(t, w, s, 1, b, a), steps{})
}

func TestCountsTheLeaseFromWhenTheRequestWasSent(t *testing.T) {
	w := NewWorker(2 * s)
	w.Heard(w.Request(100*s), lease10(1, a), 103*s)
	expect.Equal(t, w.LeaseEnd(), 110*s)
	expect.Equal(t, advance(w, 108*s-1), starts(a))
	expect.Equal(t, advance(w, 108*s), stops(a))
	expect.Equal(t, w.StopsAt(), Never)
}

func TestKeepsItsLeaseWhenAnEarlierRequestIsAnsweredLater(t *testing.T) {
	w := NewWorker(2 * s)
	early := w.Request(0)
	hear(t, w, 3*s, 1, a)
	w.Heard(early, lease10(1, a), 4*s)
	expect.Equal(t, w.LeaseEnd(), 13*s)
}

func TestIgnoresAResponseThatIsTooLateOrHasALowerVersion(t *testing.T) {
	w := NewWorker(2 * s)
	expect.Equal(t, w.Heard(w.Request(0), lease10(1, a), 8*s), false)
	expect.Equal(t, hear(t, w, 8*s, 7), steps{})
	expect.Equal(t, w.Heard(w.Request(9*s), lease10(6, a), 9*s), false)
	expect.Equal(t, advance(w, 9*s), steps{})
	expect.Equal(t, w.LeaseEnd(), 18*s)
}

func TestReportsAReleaseFromTheEndOfTheWorkUntilTheGrantIsGone(t *testing.T) {
	w := NewWorker(2 * s)
	hear(t, w, 0, 1, a)
	expect.Equal(t, hear(t, w, s, 2, aToRelease), stops(a))
	expect.Equal(t, w.HasUnsentChanges(), false)
	expect.Equal(t, w.Request(s).Released, nil)
	w.Stopped("a")
	expect.Equal(t, w.HasUnsentChanges(), true)
	expect.Equal(t, w.Request(2*s).Released, []Grant{a})
	expect.Equal(t, w.Request(2*s).Released, []Grant{a})
	expect.Equal(t, w.HasUnsentChanges(), false)
	hear(t, w, 3*s, 3)
	expect.Equal(t, w.Request(3*s).Released, nil)
}

func TestReleasesAGrantThatItSeesFirstWithRelease(t *testing.T) {
	w := NewWorker(2 * s)
	expect.Equal(t, hear(t, w, 0, 1, aToRelease), steps{})
	expect.Equal(t, w.Request(0).Released, []Grant{a})
}

func TestStartsAnotherEpochWhenTheLastWorkHasEnded(t *testing.T) {
	w, later := NewWorker(2*s), Grant{Partition: "a", Epoch: 9}
	hear(t, w, 0, 1, a)
	expect.Equal(t, hear(t, w, s, 2, later), stops(a))
	expect.Equal(t, advance(w, 2*s), steps{})
	w.Stopped("a")
	expect.Equal(t, advance(w, 2*s), starts(later))
}

func TestTakesLowerVersionsAfterItsEndButNotFromEarlierRequests(t *testing.T) {
	w := NewWorker(2 * s)
	hear(t, w, 0, 7, a)
	earlier, refused := w.Request(s), w.Request(s)
	w.Ended(refused)
	expect.Equal(t, advance(w, s), stops(a))
	w.Stopped("a")
	expect.Equal(t, w.Heard(earlier, lease10(7, a), 2*s), false)
	expect.Equal(t, hear(t, w, 2*s, 1, a), starts(a))
	w.Ended(earlier)
	expect.Equal(t, advance(w, 3*s), steps{})
}

func TestGivesBackAGrantThatHungWorkFromAnEndedGrantBlocks(t *testing.T) {
	w := NewWorker(2 * s)
	hear(t, w, 0, 1, a)
	expect.Equal(t, hear(t, w, s, 2), stops(a))
	expect.Equal(t, hear(t, w, 11*s, 3, Grant{"a", 9, false}), steps{})
	expect.Equal(t, len(w.Request(11*s).Failed), 1)
	hear(t, w, 11*s, 4, Grant{"a", 9, true})
	expect.Equal(t, w.Request(11*s).Released, []Grant{{"a", 9, false}})
}

func TestGivesBackSuchAGrantIfNoResponseHasLackedThePartition(t *testing.T) {
	w := NewWorker(2 * s)
	hear(t, w, 0, 1, a)
	expect.Equal(t, advance(w, 9*s), stops(a))
	expect.Equal(t, hear(t, w, 19*s, 3, Grant{"a", 9, false}), steps{})
	expect.Equal(t, len(w.Request(19*s).Failed), 1)
	hear(t, w, 19*s, 4, Grant{"a", 9, true})
	expect.Equal(t, w.Request(19*s).Released, []Grant{{"a", 9, false}})
}

func TestFailsAGrantAfterRepeatedFailedStarts(t *testing.T) {
	w := NewWorker(2 * s)
	hear(t, w, 0, 1, a)
	for start := 1; start <= maxFailedStarts; start++ {
		w.StartFailed("a", 5, "disk full")
		expect.Equal(t, w.HasUnsentChanges(), start == maxFailedStarts)
	}
	expect.Equal(t, advance(w, s), stops(a))
}

func TestLeavesHalfOfTheLeaseForOtherNodes(t *testing.T) {
	w := NewWorker(2 * s)
	expect.Equal(t, w.Request(0).Wait, 0)
	hear(t, w, 0, 1)
	for now, wait := range map[time.Duration]time.Duration{0: 5 * s / 2, 5 * s / 2: 5 * s / 2, 4 * s: s, 6 * s: 0} {
		expect.Equal(t, w.Request(now).Wait, wait)
	}
}

func TestStopsAllAndStartsNothingWhenItLeaves(t *testing.T) {
	w := NewWorker(2 * s)
	hear(t, w, 0, 1, a)
	w.Leave()
	expect.Equal(t, w.HasUnsentChanges(), true)
	expect.Equal(t, hear(t, w, s, 2, a, b), stops(a))
	request := w.Request(s)
	expect.Equal(t, request.Leaving, true)
	expect.Equal(t, request.Released, []Grant{b})
	expect.Equal(t, w.IsDone(), false)
	w.Stopped("a")
	expect.Equal(t, w.IsDone(), true)
}
