package lease

import (
	"context"
	"testing"
	"time"

	"clusterkit/internal/expect"
)

func TestTheClockOfTheSystemGoesOn(t *testing.T) {
	for _, clock := range []Clock{Now, new(wallClock).now} {
		before := clock()
		expect.Eventually(t, "time passes", func() bool { return clock() > before })
	}
}

func TestTheWallClockCountsASuspendAndNoStepBack(t *testing.T) {
	var clock wallClock
	expect.Equal(t, clock.advance(s, s), s)
	expect.Equal(t, clock.advance(2*s, 62*s), 62*s)
	expect.Equal(t, clock.advance(3*s, -time.Hour), 63*s)
	expect.Equal(t, clock.advance(4*s, -time.Hour+s), 64*s)
}

func TestAContextEndsForGoodWhenItsClockSaysSo(t *testing.T) {
	var now, end Time
	end.Store(10 * s)
	ctx := NewContext(now.Load, end.Load)
	child, cancel := context.WithCancel(ctx)
	defer cancel()
	now.Store(10*s - 1)
	expect.NoError(t, ctx.Err())
	now.Store(10 * s)
	select {
	case <-ctx.Done():
	default:
		t.Fatal("Done has not read the clock")
	}
	end.Store(20 * s)
	expect.Error(t, ctx.Err(), context.Canceled)
	expect.Error(t, child.Err(), context.Canceled)
}
