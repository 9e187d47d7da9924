package primary

import (
	"testing"
	"time"

	"clusterkit/internal/expect"
)

const second = time.Second

func at(now time.Duration) func() time.Duration { return func() time.Duration { return now } }

func showing(failing ...string) func() Map {
	return func() Map { return Map{Index: 5, Failing: failing} }
}

func grant(sentAt time.Duration) Response {
	return Response{Index: 5, IsNeeded: true, SentAt: sentAt, Granted: 2 * second}
}

func TestCountsFromTheRequestAndNeverShrinks(t *testing.T) {
	var lease Lease
	lease.SetLocal("a")
	expect.Equal(t, lease.IsHeld(at(time.Hour)), true)
	lease.Renew(grant(10*second), showing())
	lease.Renew(grant(9*second), showing())
	expect.Equal(t, []bool{lease.IsHeld(at(12*second - 1)), lease.IsHeld(at(12 * second))}, []bool{true, false})
}

func TestDoesNotRenewASuspectThatTurnsOutToBeLocal(t *testing.T) {
	var lease Lease
	lease.Renew(grant(0), showing())
	lease.Renew(grant(second), showing("a"))
	lease.Renew(grant(2*second), showing("a"))
	expect.Equal(t, lease.IsLocal("a") && lease.IsLocal("b"), true)
	lease.SetLocal("a")
	expect.Equal(t, []bool{lease.IsHeld(at(second)), lease.IsHeld(at(2 * second))}, []bool{true, false})
	expect.Equal(t, []bool{lease.IsLocal("b"), lease.Ends().Covers("b", at(3*second))}, []bool{false, true})
}

func TestANodeThatIsBehindNeitherRenewsNorLiftsTheLease(t *testing.T) {
	var lease Lease
	lease.Renew(grant(0), showing())
	lease.Renew(Response{Index: 4, IsNeeded: true, SentAt: time.Minute, Granted: second}, showing())
	lease.Renew(Response{Index: 4}, showing())
	expect.Equal(t, lease.Left(at(0)), 2*second)
	lease.Renew(Response{Index: 5}, showing())
	expect.Equal(t, lease.Ends() == nil, true)
}

func TestPollsFasterAndMovesOnAsTheLeaseRunsOut(t *testing.T) {
	var lease Lease
	expect.Equal(t, lease.Wait(at(0), 5*second), 5*second)
	expect.Equal(t, lease.Renew(Response{Index: 5, IsNeeded: true, Granted: minGood - 1}, showing()), false)
	expect.Equal(t, lease.Renew(grant(second), showing()), true)
	expect.Equal(t, []time.Duration{lease.Wait(at(0), 5*second), lease.Wait(at(time.Hour), 5*second)},
		[]time.Duration{second, MinWait})
	expect.Equal(t, []time.Duration{lease.Grace(at(2*second), 3*second), lease.Grace(at(time.Hour), 3*second)},
		[]time.Duration{minGood, 3 * second})
}

func TestAnIgnoredLeaseIsAlwaysHeld(t *testing.T) {
	lease := Lease{IsIgnored: true}
	lease.Renew(grant(0), showing("a"))
	expect.Equal(t, lease.IsHeld(at(time.Hour)), true)
}
