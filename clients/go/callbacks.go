package clusterkit

import (
	"context"
	"fmt"

	"clusterkit/internal/progress"
)

// callbacks are Options.Merge and Options.Drop, as the reporter calls them.
type callbacks struct {
	client  *Client
	service string
	merge   func(ctx context.Context, partition, source string) error
	drop    func(ctx context.Context, partition string) error
}

// newCallbacks returns nil for a program without any.
func newCallbacks(options Options, client *Client) (*callbacks, error) {
	if options.Service == "" && options.Merge == nil && options.Drop == nil {
		return nil, nil
	}
	if options.Service == "" || options.Merge == nil || options.Drop == nil {
		return nil, newError(ErrInvalid, NoChange, "Options.Service, Merge and Drop belong together: set all three")
	}
	return &callbacks{client, options.Service, options.Merge, options.Drop}, nil
}

func (c *callbacks) Invoke(ctx context.Context, call progress.Call) error {
	return guarded(func() error {
		switch call.Callback {
		case "merge":
			return c.merge(ctx, call.Partition, call.Source)
		case "drop":
			return c.drop(ctx, call.Partition)
		}
		return fmt.Errorf("this client has no callback %q", call.Callback)
	})
}

func (c *callbacks) Spawn(parent context.Context, job func(context.Context)) bool {
	return c.client.calls.lifetime.Spawn(parent, job)
}

func (c *callbacks) MapIndex() uint64 { return c.client.owners.known.Load().version }

func (c *callbacks) LogFailure(call progress.Call, err error) {
	c.client.log.Printf("clusterkit: the %s of %s has failed, and will be repeated: %v", call.Callback, call.Partition, err)
}
