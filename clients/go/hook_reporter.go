package clusterkit

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"
)

const (
	reportInterval   = time.Second            // The node counts a program as down after 5 s without a report.
	reportTimeout    = 2 * time.Second        // It leaves time for another attempt within those 5 s.
	minReportPause   = 10 * time.Millisecond  // Fast hooks share their reports.
	reconnectPause   = 250 * time.Millisecond // Moves do not wait until a restarted node has a report.
	refusedPause     = 10 * time.Second       // The node may be upgraded, or the token replaced.
	maxProgramName   = 64
	maxNamedFailures = 16
	fallbackName     = "program"
)

// A hookReport is the body of PUT /v1/programs/{name}.
type hookReport struct {
	Handled          uint64   `json:"handled"`
	PendingCalls     int      `json:"pending_calls,omitempty"`
	FailedPartitions []string `json:"failed_partitions,omitempty"`
	FailedCount      int      `json:"failed_count,omitempty"`
}

// A hookReporter tells the own node how far the partition hooks have come, so that moves, drains and can-stop wait
// for them. It sends nothing before the first update. A report that fails never delays a hook.
type hookReporter struct {
	client  *Client
	target  string
	latest  atomic.Pointer[hookReport]
	changed chan struct{}

	// Start sends the first report, and then only the reporter's goroutine uses these.
	logged     map[Code]bool
	isAccepted bool
}

func newHookReporter(client *Client) *hookReporter {
	target := "/v1/programs/" + programName(os.Args) + "?run=" + randomHex(8)
	return &hookReporter{client: client, target: target, changed: make(chan struct{}, 1), logged: map[Code]bool{}}
}

// programName returns the executable's name, which stays the same across restarts, in the characters that a node allows.
func programName(arguments []string) string {
	if len(arguments) == 0 {
		return fallbackName
	}
	name := strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '.' || r == '-' {
			return r
		}
		return '_'
	}, filepath.Base(arguments[0]))
	if len(name) > maxProgramName {
		name = name[:maxProgramName]
	}
	return or(strings.Trim(name, "."), fallbackName)
}

func (r *hookReporter) update(report hookReport) {
	r.latest.Store(&report)
	select {
	case r.changed <- struct{}{}:
	default:
	}
}

// run waits for pause before its first report.
func (r *hookReporter) run(ctx context.Context, pause time.Duration) {
	defer r.signOff()
	heartbeat := time.NewTicker(reportInterval)
	defer heartbeat.Stop()
	for sleep(ctx, pause) {
		if r.isAccepted || r.latest.Load() == nil {
			select {
			case <-r.changed:
			case <-heartbeat.C:
			case <-ctx.Done():
				return
			}
		}
		pause = r.send(ctx)
	}
}

// send makes one attempt, and returns the least time until the next.
func (r *hookReporter) send(ctx context.Context) time.Duration {
	report := r.latest.Load()
	if report == nil {
		return 0
	}
	home := r.client.home
	put := request{method: http.MethodPut, target: r.target, json: report}
	_, failure := home.ask(ctx, 0, put, shorter(reportTimeout, home.timeout))
	if ctx.Err() != nil { // The report may have arrived.
		return 0
	}
	r.isAccepted = failure == nil
	switch {
	case failure == nil:
		return minReportPause
	case failure.passing && failure.Code != ErrUnexpectedResponse:
		return longer(reconnectPause, failure.retryAfter)
	case !r.logged[failure.Code]:
		r.logged[failure.Code] = true
		reason := failure.Message
		if failure.Code == ErrNotFound {
			reason = "the node's version takes no reports from programs"
		}
		r.client.log.Printf("clusterkit: moves and can-stop do not wait for the hooks of this program: %s", reason)
	}
	if failure.passing { // A proxy responds like this while its node restarts.
		return reportInterval
	}
	return refusedPause
}

// signOff ends the node's wait at once. If it fails, the node notices the silence.
func (r *hookReporter) signOff() {
	if r.isAccepted {
		goodbye := request{method: http.MethodDelete, target: r.target}
		_, _ = r.client.home.ask(context.Background(), 0, goodbye, r.client.goodbyeTimeout)
	}
}
