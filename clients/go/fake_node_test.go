package clusterkit

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"clusterkit/internal/expect"
	"clusterkit/internal/lease"
)

var background = context.Background()

// A call is a request to a fake node. It waits until the test responds, or the client gives up.
type call struct {
	*http.Request
	body     string
	response chan func(http.ResponseWriter)
}

// respond takes further headers as names and values.
func (c call) respond(status int, body string, headers ...string) {
	c.response <- func(w http.ResponseWriter) {
		w.Header().Set(indexHeader, "7")
		for i := 0; i < len(headers); i += 2 {
			w.Header().Set(headers[i], headers[i+1])
		}
		w.WriteHeader(status)
		io.WriteString(w, body)
	}
}

func (c call) refuse(status int, code Code, headers ...string) {
	c.respond(status, fmt.Sprintf(`{"error":{"code":%q,"message":"no","outcome":"not_applied"}}`, code), headers...)
}

func (c call) hangUp() { c.response <- func(http.ResponseWriter) { panic(http.ErrAbortHandler) } }

// fakeNode returns its address. It gives each request to handle, on a goroutine of that request.
func fakeNode(t *testing.T, handle func(call)) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // the client may have given up
		one := call{r, string(body), make(chan func(http.ResponseWriter), 1)}
		if strings.HasSuffix(r.URL.Path, "/v1/access/self") { // This read precedes a first write.
			one.respond(200, "")
		} else {
			handle(one)
		}
		select {
		case respond := <-one.response:
			respond(w)
		case <-r.Context().Done():
		}
	}))
	t.Cleanup(server.Close)
	return server.URL
}

// scriptedNode hands each request to the test.
func scriptedNode(t *testing.T) (string, <-chan call) {
	calls := make(chan call, 1000)
	return fakeNode(t, func(one call) { calls <- one }), calls
}

func closedPort() string {
	server := httptest.NewServer(nil)
	server.Close()
	return server.URL
}

// A testClient has a clock that only the test moves, and a log that the test reads.
type testClient struct {
	*Client
	now    lease.Time
	logged chan string
}

func (c *testClient) Write(line []byte) (int, error) {
	c.logged <- string(line)
	return len(line), nil
}

func newTestClient(t *testing.T, timeout time.Duration, addresses ...string) *testClient {
	c := &testClient{logged: make(chan string, 1000)}
	c.Client = expect.Must(NewClient(Config{Addresses: addresses, Timeout: timeout, ErrorLog: log.New(c, "", 0)}))
	c.now.Store(time.Hour)
	c.clock, c.timers, c.cleanupTimeout = c.now.Load, lease.NewTimers(c.now.Load), timeout
	c.closeGrace = 0 // Many tests leave a release without a response.
	t.Cleanup(func() {
		c.Close()
		expect.NoGoroutinesLeft(t)
	})
	return c
}

func (c *testClient) pass(d time.Duration) { c.now.Store(c.now.Load() + d) }

// inBackground returns where the error of the function arrives.
func inBackground(function func() error) <-chan error {
	result := make(chan error, 1)
	go func() { result <- function() }()
	return result
}

func expectText(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Fatalf("%q lacks %q", text, part)
		}
	}
}
