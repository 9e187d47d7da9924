package progress

import (
	"context"
	"sync"
)

// A Call is one call of the merge or drop callback, which the node has asked for.
type Call struct {
	ID        string `json:"id"`
	Callback  string `json:"callback"`
	Partition string `json:"partition"`
	Source    string `json:"source"`
}

// A CallsReport tells the node which calls are running, and how others have ended.
type CallsReport struct {
	MapIndex uint64   `json:"map_index"`
	Running  []string `json:"running,omitempty"`
	Finished []Result `json:"finished,omitempty"`
}

// A Result has an Error unless the call has succeeded.
type Result struct {
	ID    string  `json:"id"`
	Error *string `json:"error,omitempty"`
}

// A Program is what Calls needs from the client.
type Program interface {
	// Invoke runs the callback, and turns a panic or runtime.Goexit into an error.
	Invoke(ctx context.Context, call Call) error
	// Spawn runs the job on a goroutine, and returns false if the client is closed.
	Spawn(parent context.Context, job func(context.Context)) bool
	MapIndex() uint64
	LogFailure(call Call, err error)
}

type startedCall struct {
	cancel context.CancelFunc
	result *Result
}

// calls runs exactly the calls that the node lists. The node chooses their sources, order and number.
type calls struct {
	program Program
	onEnd   func()
	mutex   sync.Mutex
	started map[string]*startedCall
}

func (c *calls) report() *CallsReport {
	report := &CallsReport{MapIndex: c.program.MapIndex()}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for id, call := range c.started {
		if call.result == nil {
			report.Running = append(report.Running, id)
		} else {
			report.Finished = append(report.Finished, *call.result)
		}
	}
	return report
}

// apply takes the response to a report.
func (c *calls) apply(sent *CallsReport, wanted []Call) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for _, result := range sent.Finished {
		delete(c.started, result.ID)
	}
	isWanted := map[string]bool{}
	for _, call := range wanted {
		if isWanted[call.ID] = true; c.started[call.ID] == nil {
			c.start(call)
		}
	}
	for id, call := range c.started {
		if !isWanted[id] {
			call.cancel()
		}
	}
}

func (c *calls) start(call Call) {
	ctx, cancel := context.WithCancel(context.Background())
	c.started[call.ID] = &startedCall{cancel: cancel}
	c.program.Spawn(ctx, func(ctx context.Context) { c.end(ctx, call, c.program.Invoke(ctx, call)) })
}

// end forgets a canceled call, because that may have returned nil without finishing its work.
func (c *calls) end(ctx context.Context, call Call, err error) {
	result := &Result{ID: call.ID}
	if err != nil && ctx.Err() == nil {
		c.program.LogFailure(call, err)
		reason := firstLine(err.Error())
		result.Error = &reason
	}
	defer c.onEnd()
	c.mutex.Lock()
	defer c.mutex.Unlock()
	started := c.started[call.ID]
	if started.result = result; ctx.Err() != nil {
		delete(c.started, call.ID)
	}
	started.cancel()
}
