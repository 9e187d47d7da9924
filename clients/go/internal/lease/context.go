package lease

import (
	"context"
	"time"
)

// A Context ends for good when its clock reaches a time that renewals push forward. Done and Err read the clock,
// so they are right also before any timer has fired. Somebody must call one of them at that time, for the
// goroutines that already wait.
type Context struct {
	context.Context
	Cancel context.CancelFunc

	clock  Clock
	endsAt func() time.Duration
}

// NewContext calls endsAt on any goroutine.
func NewContext(clock Clock, endsAt func() time.Duration) *Context {
	ctx, cancel := context.WithCancel(context.Background())
	return &Context{ctx, cancel, clock, endsAt}
}

func (c *Context) Done() <-chan struct{} {
	c.check()
	return c.Context.Done()
}

func (c *Context) Err() error {
	c.check()
	return c.Context.Err()
}

func (c *Context) check() {
	if c.Context.Err() == nil && c.clock() >= c.endsAt() {
		c.Cancel()
	}
}
