package lease

import (
	"container/heap"
	"sync"
	"time"
)

// Timers are the timers of one client. Unlike those of the package time, they count a suspend. They share one
// goroutine and one alarm, which exist only while a timer is pending, or was recently. Timers are safe for
// concurrent use.
type Timers struct {
	clock    Clock
	newAlarm func() alarm

	mutex    sync.Mutex // It guards the rest.
	pending  timerHeap
	alarm    alarm // It is nil while no goroutine runs.
	isClosed bool
	running  sync.WaitGroup
}

// A Timer closes C when its time has come.
type Timer struct {
	C <-chan struct{}

	owner *Timers
	fired chan struct{}
	at    time.Duration
	place int // This is the index in the heap, or -1.
}

// NewSystemTimers returns timers on the clock [Now].
func NewSystemTimers() *Timers {
	return &Timers{clock: Now, newAlarm: newSystemAlarm}
}

// NewTimers returns timers on any clock, which they have to poll.
func NewTimers(clock Clock) *Timers {
	return &Timers{clock: clock, newAlarm: func() alarm { return newPollingAlarm(clock) }}
}

// At returns a timer for a time of the clock. Stop it when it is no longer needed.
func (t *Timers) At(at time.Duration) *Timer {
	fired := make(chan struct{})
	timer := &Timer{C: fired, owner: t, fired: fired, at: at, place: -1}
	if at <= t.clock() {
		close(fired)
		return timer
	}
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if at == Never || t.isClosed {
		return timer
	}
	heap.Push(&t.pending, timer)
	if t.alarm == nil {
		t.alarm = t.newAlarm()
		t.running.Add(1)
		go t.run(t.alarm)
	}
	if timer.place == 0 {
		t.alarm.set(at)
	}
	return timer
}

// Stop frees a timer. It may have fired.
func (t *Timer) Stop() {
	owner := t.owner
	owner.mutex.Lock()
	defer owner.mutex.Unlock()
	if t.place < 0 {
		return
	}
	wasFirst := t.place == 0
	heap.Remove(&owner.pending, t.place)
	// The goroutine outlasts the last timer, because another usually follows.
	if wasFirst && len(owner.pending) > 0 {
		owner.alarm.set(owner.pending[0].at)
	}
}

// Close ends the goroutine. Afterwards, no timer fires unless its time had come when it was created.
func (t *Timers) Close() {
	t.mutex.Lock()
	t.isClosed = true
	for len(t.pending) > 0 {
		heap.Pop(&t.pending)
	}
	if t.alarm != nil {
		t.alarm.set(0)
	}
	t.mutex.Unlock()
	t.running.Wait()
}

func (t *Timers) run(own alarm) {
	defer t.running.Done()
	defer own.close()
	for own.wait(); t.fireDue(); {
		own.wait()
	}
}

// fireDue returns false if no timer is left. The goroutine must then end.
func (t *Timers) fireDue() bool {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	for now := t.clock(); len(t.pending) > 0 && t.pending[0].at <= now; {
		close(heap.Pop(&t.pending).(*Timer).fired)
	}
	if len(t.pending) == 0 {
		t.alarm = nil
		return false
	}
	t.alarm.set(t.pending[0].at)
	return true
}

type timerHeap []*Timer

func (h timerHeap) Len() int           { return len(h) }
func (h timerHeap) Less(a, b int) bool { return h[a].at < h[b].at }

func (h timerHeap) Swap(a, b int) {
	h[a], h[b] = h[b], h[a]
	h[a].place, h[b].place = a, b
}

func (h *timerHeap) Push(item any) {
	timer := item.(*Timer)
	timer.place, *h = len(*h), append(*h, timer)
}

func (h *timerHeap) Pop() any {
	last := len(*h) - 1
	timer := (*h)[last]
	timer.place, (*h)[last], *h = -1, nil, (*h)[:last]
	return timer
}
