// Package lease has what makes a lease safe: a clock that counts a suspend, timers and a context on this
// clock, and the rules of a worker.
package lease

import (
	"sync"
	"sync/atomic"
	"time"
)

// A Clock returns the time since some moment of the past. It never goes back, and is never negative.
type Clock func() time.Duration

// A Time is a time of a Clock that goroutines share.
type Time struct{ nanoseconds atomic.Int64 }

func (t *Time) Load() time.Duration    { return time.Duration(t.nanoseconds.Load()) }
func (t *Time) Store(at time.Duration) { t.nanoseconds.Store(int64(at)) }

// A wallClock counts a suspend on any system: it follows the wall clock whenever that is faster than the monotonic
// one. A step forward of the wall clock ends leases early, which is safe.
type wallClock struct {
	mutex           sync.Mutex
	monotonic, wall time.Duration // at the last reading
	passed          time.Duration
}

var started = time.Now()

func (c *wallClock) now() time.Duration {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	now := time.Now()
	return c.advance(now.Sub(started), now.Round(0).Sub(started))
}

func (c *wallClock) advance(monotonic, wall time.Duration) time.Duration {
	step := monotonic - c.monotonic
	if jump := wall - c.wall; jump > step+time.Millisecond { // less is noise, which would add up
		step = jump
	}
	c.monotonic, c.wall, c.passed = monotonic, wall, c.passed+step
	return c.passed
}
