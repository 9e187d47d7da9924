package lifetime

import (
	"sync"
	"time"
)

// Pending counts work that should finish before a [Lifetime] ends. Unlike with a [sync.WaitGroup], work may
// begin at any time, and the wait has a limit. The zero value is ready for use.
type Pending struct {
	mutex sync.Mutex
	count int
	idle  chan struct{} // It is closed when count returns to zero.
}

// Begin adds one piece of work. The caller calls Done for it once.
func (p *Pending) Begin() {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.count++; p.count == 1 {
		p.idle = make(chan struct{})
	}
}

// Done ends one piece of work.
func (p *Pending) Done() {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.count--; p.count == 0 {
		close(p.idle)
	}
}

// Wait returns when no work is left, or after the limit.
func (p *Pending) Wait(limit time.Duration) {
	p.mutex.Lock()
	idle := p.idle
	p.mutex.Unlock()
	if idle == nil {
		return
	}
	timer := time.NewTimer(limit)
	defer timer.Stop()
	select {
	case <-idle:
	case <-timer.C:
	}
}
