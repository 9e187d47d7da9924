package clusterkit

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	"clusterkit/internal/lease"
)

const (
	ageHeader = "X-ClusterKit-Age-Ms"
	// This pause precedes the change from a node that lags to the next one, which may lag as well.
	pauseAfterLag = 50 * time.Millisecond
)

// A mapAge keeps the age of the partition map, and times the polls that hold it below Config.MaxAge. Its times are
// those of the client's lease.Clock. With a limit, the map is stale until the first confirmation.
type mapAge struct {
	limit   time.Duration // With zero, the map is never stale.
	onStale func(bool)

	confirming sync.Mutex
	staleAt    lease.Time
	confirmed  signal // It follows each change of staleAt.
}

func checkMaxAge(config Config) error {
	if config.MaxAge == 0 && config.OnStale != nil {
		return errors.New("Config.OnStale needs Config.MaxAge; 2s is recommended")
	}
	if config.MaxAge != 0 && (config.MaxAge < time.Second || config.MaxAge > 24*time.Hour) {
		return fmt.Errorf("Config.MaxAge is %v: expected 1s to 24h, or 0 for no limit", config.MaxAge)
	}
	return nil
}

// confirm records a response after it has been applied to the map. The age counts from the start of the request,
// because the response may have been delayed. The result is false if the node lags so much that another one should
// be tried.
func (a *mapAge) confirm(sentAt time.Duration, in *response) bool {
	if a.limit == 0 {
		return true
	}
	age, isKnown := in.age()
	if !isKnown {
		return false
	}
	a.confirming.Lock()
	defer a.confirming.Unlock()
	a.staleAt.Store(longer(a.staleAt.Load(), sentAt-age+a.limit))
	a.confirmed.raise()
	return age <= a.limit/2
}

// age returns how long ago a quorum confirmed the node's state, unless the node does not know that.
func (r *response) age() (_ time.Duration, isKnown bool) {
	millis, err := strconv.ParseUint(r.header.Get(ageHeader), 10, 32)
	return time.Duration(millis) * time.Millisecond, err == nil
}

func (a *mapAge) isStale(now lease.Clock) bool { return a.limit > 0 && now() >= a.staleAt.Load() }

// wait returns how long a poll waits for changes.
func (a *mapAge) wait(usual time.Duration) time.Duration {
	return shorter(usual, or(a.limit/10, usual))
}

// grace returns how much longer the response may take. A silent node is abandoned in time to try another one. Once
// the map is stale, a slow response is better than none.
func (a *mapAge) grace(now lease.Clock) time.Duration {
	if a.limit == 0 || a.isStale(now) {
		return mapGrace
	}
	return shorter(mapGrace, a.limit/4)
}

// notify calls Config.OnStale. It has its own goroutine, so that a request which hangs does not delay the call.
func (f *followedMap) notify(ctx context.Context) {
	for reportedStale := false; ctx.Err() == nil; {
		staleAt := f.age.staleAt.Load()
		if stale := f.client.clock() >= staleAt; stale != reportedStale {
			reportedStale = stale
			if err := guarded(func() error { f.age.onStale(stale); return nil }); err != nil {
				f.client.log.Printf("clusterkit: OnStale: %v", err)
			}
		} else if stale {
			select {
			case <-f.age.confirmed:
			case <-ctx.Done():
			}
		} else {
			f.client.sleepUntil(ctx, staleAt)
		}
	}
}
