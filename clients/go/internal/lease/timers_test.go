package lease

import (
	"testing"
	"time"

	"clusterkit/internal/expect"
)

func hasFired(timer *Timer) bool {
	select {
	case <-timer.C:
		return true
	default:
		return false
	}
}

// A manualAlarm records the times that are set, and rings when the test says so.
type manualAlarm struct {
	times []time.Duration
	rings chan struct{}
}

func (a *manualAlarm) set(at time.Duration) { a.times = append(a.times, at) }
func (a *manualAlarm) wait()                { <-a.rings }
func (a *manualAlarm) close()               {}

func TestTimersShareOneAlarmThatIsSetOnlyForTheEarliest(t *testing.T) {
	var now Time
	shared, created := &manualAlarm{rings: make(chan struct{})}, 0
	timers := &Timers{clock: now.Load, newAlarm: func() alarm { created++; return shared }}
	second, first, stopped, last := timers.At(3*s), timers.At(2*s), timers.At(s), timers.At(time.Hour)
	timers.At(Never)
	stopped.Stop()
	now.Store(3 * s)
	shared.rings <- struct{}{}
	expect.Receive(t, first.C)
	expect.Receive(t, second.C)
	first.Stop()
	expect.Equal(t, hasFired(stopped) || hasFired(last), false)
	expect.Equal(t, hasFired(timers.At(3*s)), true)
	expect.Equal(t, shared.times, []time.Duration{3 * s, 2 * s, s, 2 * s, time.Hour})
	expect.Equal(t, created, 1)
	close(shared.rings)
	timers.Close()
}

func TestTimersFireWhileALaterOneWaitsAndAfterAllHaveFired(t *testing.T) {
	for _, timers := range []*Timers{NewSystemTimers(), NewTimers(Now)} {
		for round := 0; round < 3; round++ {
			late, at := timers.At(Now()+time.Hour), Now()+time.Millisecond
			expect.Receive(t, timers.At(at).C)
			expect.Equal(t, Now() >= at, true)
			late.Stop()
			expect.Receive(t, timers.At(Now()+time.Millisecond).C)
		}
		pending := timers.At(Now() + time.Hour)
		timers.Close()
		pending.Stop()
		expect.NoGoroutinesLeft(t)
	}
}

func TestAPollingAlarmNoticesASuspend(t *testing.T) {
	var now Time
	timers := NewTimers(now.Load)
	defer timers.Close()
	timer := timers.At(time.Hour)
	now.Store(time.Hour)
	expect.Receive(t, timer.C)
}
