package clusterkit

import (
	"context"
	"sync"
	"time"
)

// A lifetime owns calls and goroutines, and ends them together. The zero value is ready for use.
type lifetime struct {
	mutex   sync.Mutex
	ended   bool
	cancels map[*context.CancelFunc]struct{}
	running sync.WaitGroup
}

// enter returns a context that also ends with the lifetime. The caller calls leave once, unless ok is false:
// then the lifetime has ended.
func (l *lifetime) enter(parent context.Context) (ctx context.Context, leave func(), ok bool) {
	ctx, cancel := context.WithCancel(parent)
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if l.ended {
		cancel()
		return ctx, nil, false
	}
	if l.cancels == nil {
		l.cancels = map[*context.CancelFunc]struct{}{}
	}
	l.cancels[&cancel] = struct{}{}
	l.running.Add(1)
	return ctx, func() {
		cancel()
		l.mutex.Lock()
		delete(l.cancels, &cancel)
		l.mutex.Unlock()
		l.running.Done()
	}, true
}

// spawn runs job on a goroutine, unless the lifetime has ended. The job returns when its context ends.
func (l *lifetime) spawn(parent context.Context, job func(context.Context)) bool {
	ctx, leave, ok := l.enter(parent)
	if ok {
		go func() {
			defer leave()
			job(ctx)
		}()
	}
	return ok
}

func (l *lifetime) hasEnded() bool {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return l.ended
}

// end cancels all contexts, and waits until all have left.
func (l *lifetime) end() {
	l.mutex.Lock()
	l.ended = true
	cancels := l.cancels
	l.cancels = nil
	l.mutex.Unlock()
	for cancel := range cancels {
		(*cancel)()
	}
	l.running.Wait()
}

// sleep returns false if ctx has ended.
func sleep(ctx context.Context, d time.Duration) bool {
	if d > 0 {
		timer := time.NewTimer(d)
		defer timer.Stop()
		select {
		case <-timer.C:
		case <-ctx.Done():
		}
	}
	return ctx.Err() == nil
}

func shorter(a, b time.Duration) time.Duration {
	if a < b {
		return a
	}
	return b
}

func longer(a, b time.Duration) time.Duration { return -shorter(-a, -b) }
