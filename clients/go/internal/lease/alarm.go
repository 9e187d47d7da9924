package lease

import "time"

// maxSleep bounds the sleep of a pollingAlarm, because the timers of the package time do not count a suspend.
const maxSleep = 200 * time.Millisecond

// An alarm wakes one goroutine at a time of a Clock.
type alarm interface {
	// set replaces the time, also for a wait that is under way. It does not block.
	set(at time.Duration)
	// wait returns when the time has come, or earlier. Only one goroutine calls wait and close.
	wait()
	close()
}

// A pollingAlarm works on every system and with every clock.
type pollingAlarm struct {
	clock   Clock
	at      Time
	changed chan struct{}
}

func newPollingAlarm(clock Clock) alarm {
	a := &pollingAlarm{clock: clock, changed: make(chan struct{}, 1)}
	a.at.Store(Never)
	return a
}

func (a *pollingAlarm) set(at time.Duration) {
	a.at.Store(at)
	select {
	case a.changed <- struct{}{}:
	default:
	}
}

func (a *pollingAlarm) wait() {
	for {
		left := a.at.Load() - a.clock()
		if left <= 0 {
			return
		} else if left > maxSleep {
			left = maxSleep
		}
		timer := time.NewTimer(left)
		select {
		case <-timer.C:
		case <-a.changed:
		}
		timer.Stop()
	}
}

func (a *pollingAlarm) close() {}
