//go:build unix

package blackbox

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"clusterkit"
	"clusterkit/internal/expect"
)

func TestALockIsLostInTimeWhileItsTokenFileHangs(t *testing.T) {
	file := filepath.Join(t.TempDir(), "token")
	expect.NoError(t, os.WriteFile(file, []byte("t"), 0o600))
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("X-ClusterKit-Index", "1")
		w.Header().Set("X-ClusterKit-Lock-Index", "52")
		w.Write([]byte(`{"id":"s","locks":[{"index":52}]}`))
	}))
	defer node.Close()
	c := expect.Must(clusterkit.NewClient(clusterkit.Config{Addresses: []string{node.URL}, TokenFile: file}))
	defer c.Close()
	lock := expect.Must(c.Lock(context.Background(), "job", clusterkit.LockOptions{TTL: time.Second}))

	// The readers of a pipe wait for as long as it has a writer.
	expect.NoError(t, syscall.Mkfifo(file+".pipe", 0o600))
	defer expect.Must(os.OpenFile(file+".pipe", os.O_RDWR, 0)).Close()
	expect.NoError(t, os.Rename(file+".pipe", file))
	defer os.Remove(file)
	expect.Receive(t, lock.Context().Done())
}

func TestACallEndsAtItsTimeoutWhileTheNameServiceIsSilent(t *testing.T) {
	resume := make(chan struct{})
	defer close(resume)
	defer func(system *net.Resolver) { net.DefaultResolver = system }(net.DefaultResolver)
	asked := make(chan struct{}, 100)
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		asked <- struct{}{}
		<-resume
		return nil, net.ErrClosed
	}}
	c := expect.Must(clusterkit.NewClient(clusterkit.Config{Addresses: []string{"node.example:1"}, Timeout: 300 * time.Millisecond}))
	defer c.Close()
	result := make(chan error, 1)
	go func() {
		_, err := c.Set(context.Background(), "k", nil)
		result <- err
	}()
	expect.Receive(t, asked)
	expect.Error(t, expect.Receive(t, result), clusterkit.ErrUnreachable)
}
