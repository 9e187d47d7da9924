package blackbox

import (
	"context"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"clusterkit"
	"clusterkit/internal/expect"
)

// A scene is a client with its log, and a node that has one instance and confirms everything.
type scene struct {
	*clusterkit.Client
	logged  chan string
	reports chan *http.Request
	refuses atomic.Bool
}

func (s *scene) Write(line []byte) (int, error) {
	s.logged <- string(line)
	return len(line), nil
}

func (s *scene) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("X-ClusterKit-Index", "1")
	w.Header().Set("X-ClusterKit-Lock-Index", "52")
	w.Header().Set("X-ClusterKit-Age-Ms", "0")
	if r.URL.Query().Has("note") {
		s.reports <- r
	}
	if s.refuses.Load() {
		w.WriteHeader(http.StatusForbidden)
		io.WriteString(w, `{"error":{"code":"forbidden","message":"no permission","outcome":"not_applied"}}`)
		return
	}
	io.WriteString(w, `{"id":"s","locks":[{"index":52}],"node":"`+longestName+`",`+
		`"full":true,"cursor":"1","instances":[{"id":"a"}]}`)
}

var longestName = strings.Repeat("?", 128)

func newScene(t *testing.T) *scene {
	s := &scene{logged: make(chan string, 1000), reports: make(chan *http.Request, 1000)}
	node := httptest.NewServer(s)
	t.Cleanup(node.Close)
	s.Client = expect.Must(clusterkit.NewClient(clusterkit.Config{Addresses: []string{node.URL}, ErrorLog: log.New(s, "", 0)}))
	t.Cleanup(func() { s.Close() })
	return s
}

func (s *scene) expectLogged(t *testing.T, parts ...string) {
	t.Helper()
	line := expect.Receive(t, s.logged)
	for _, part := range parts {
		if !strings.Contains(line, part) {
			t.Fatalf("%q lacks %q", line, part)
		}
	}
}

// nginx accepts a request line of 8 KiB by default. Every byte of these names and notes is escaped.
func TestTheRequestLineOfAReportStaysWithin8KiB(t *testing.T) {
	s, ctx := newScene(t), context.Background()
	for character, sent := range map[string]string{
		`"`: strings.Repeat(`"`, 2048), "€": strings.Repeat("€", 682), "\xff\"": strings.Repeat(`"`, 1024),
	} {
		note := strings.Repeat(character, 9000)
		health := func(context.Context) (clusterkit.Status, string) { return clusterkit.Passing, note }
		service := clusterkit.Service{Name: longestName, ID: longestName, Address: longestName}
		expect.NoError(t, expect.Must(s.NewRegistration(ctx, service, clusterkit.RegistrationOptions{TTL: time.Hour, Health: health})).Close())
		expect.NoError(t, s.Report(ctx, longestName, longestName, clusterkit.Passing, note))
		expect.Equal(t, len(s.reports), 2)
		for len(s.reports) > 0 {
			report := <-s.reports
			expect.Equal(t, len("POST "+report.RequestURI+" HTTP/1.1\r\n") <= 8192, true)
			expect.Equal(t, report.URL.Query().Get("note"), sent)
		}
	}
}

func TestARegistrationHasAProblemAfterItsClientIsClosed(t *testing.T) {
	s := newScene(t)
	r := expect.Must(s.NewRegistration(context.Background(), clusterkit.Service{Name: "web"}, clusterkit.RegistrationOptions{}))
	expect.NoError(t, r.Problem())
	expect.NoError(t, s.Close())
	expect.Error(t, r.Problem(), clusterkit.ErrClosed)
}

func TestAServiceWatchLogsOnceThatItsListIsUsedAfterItsContextHasEnded(t *testing.T) {
	s := newScene(t)
	closed := expect.Must(s.WatchService(context.Background(), "db"))
	closed.Close()
	expect.Equal(t, len(closed.Instances()), 1)

	startup, cancel := context.WithCancel(context.Background())
	w := expect.Must(s.WatchService(startup, "web"))
	known := w.Instances()
	cancel()
	expect.Error(t, expect.ErrorOf(w.Wait(context.Background(), known)), clusterkit.ErrCanceled)
	expect.Equal(t, len(s.logged), 0)
	expect.Equal(t, w.List().Len()+len(w.Instances()), 2)
	expect.Equal(t, len(s.logged), 1)
	s.expectLogged(t, "the watch of web has ended", "context canceled")
}

func TestAServiceWatchLogsARefusal(t *testing.T) {
	s := newScene(t)
	w := expect.Must(s.WatchService(context.Background(), "web"))
	s.refuses.Store(true)
	s.expectLogged(t, "the list of web is not up to date", "no permission")
	expect.Error(t, w.Problem(), clusterkit.ErrForbidden)
}

func TestTheLossOfALockOrSessionIsLoggedButNotARelease(t *testing.T) {
	s, ctx := newScene(t), context.Background()
	expect.NoError(t, expect.Must(s.Lock(ctx, "job", clusterkit.LockOptions{})).Unlock(ctx))
	expect.Must(s.NewEphemeralSession(ctx, clusterkit.SessionOptions{})).Close()

	lock := expect.Must(s.Lock(ctx, "job", clusterkit.LockOptions{TTL: 3 * time.Second}))
	session := expect.Must(s.NewEphemeralSession(ctx, clusterkit.SessionOptions{TTL: 3 * time.Second}))
	s.refuses.Store(true)
	s.expectLogged(t, "is lost")
	s.expectLogged(t, "is lost")
	expect.Error(t, lock.Err(), clusterkit.ErrLockLost)
	expect.Error(t, session.Context().Err(), context.Canceled)
	expect.NoError(t, s.Close())
	expect.Equal(t, len(s.logged), 0)
}

func TestAHealthFunctionThatEndsItsGoroutineIsReportedAsCritical(t *testing.T) {
	s := newScene(t)
	health := func(context.Context) (clusterkit.Status, string) { runtime.Goexit(); return clusterkit.Passing, "" }
	expect.Must(s.NewRegistration(context.Background(), clusterkit.Service{Name: "web"}, clusterkit.RegistrationOptions{Health: health}))
	expect.Equal(t, expect.Receive(t, s.reports).URL.Path, "/v1/services/web/web/fail")
}
