// Package lifetime tracks the calls and goroutines of a client, so that closing the client ends them all. It
// is safe for concurrent use.
package lifetime

import (
	"context"
	"sync"
)

// A Lifetime owns calls and goroutines, and ends them together. The zero value is ready for use.
type Lifetime struct {
	mutex   sync.Mutex
	ended   bool
	cancels map[*context.CancelFunc]struct{}
	running sync.WaitGroup
}

// Enter returns a context that also ends with the lifetime. The caller calls leave once, unless ok is false:
// then the lifetime has ended.
func (l *Lifetime) Enter(parent context.Context) (ctx context.Context, leave func(), ok bool) {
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

// Spawn runs job on a goroutine, unless the lifetime has ended. The job returns when its context ends.
func (l *Lifetime) Spawn(parent context.Context, job func(context.Context)) bool {
	ctx, leave, ok := l.Enter(parent)
	if ok {
		go func() {
			defer leave()
			job(ctx)
		}()
	}
	return ok
}

// HasEnded reports whether Cancel or End has been called.
func (l *Lifetime) HasEnded() bool {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return l.ended
}

// End cancels all contexts, and waits until all have left.
func (l *Lifetime) End() {
	l.Cancel()
	l.running.Wait()
}

// Cancel is like End, but does not wait.
func (l *Lifetime) Cancel() {
	l.mutex.Lock()
	l.ended = true
	cancels := l.cancels
	l.cancels = nil
	l.mutex.Unlock()
	for cancel := range cancels {
		(*cancel)()
	}
}
