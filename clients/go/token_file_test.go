package clusterkit

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"clusterkit/internal/expect"
)

// renewingClient has a file with the token "old", which the node has accepted once.
func renewingClient(t *testing.T) (*Client, <-chan call, func(token string)) {
	node, calls := scriptedNode(t)
	name := filepath.Join(t.TempDir(), "token")
	write := func(token string) { expect.NoError(t, os.WriteFile(name, []byte(token), 0o600)) }
	write("old")
	c := expect.Must(NewClient(Config{Addresses: []string{node}, TokenFile: name, Timeout: time.Minute}))
	t.Cleanup(func() { c.Close() })
	result := readInBackground(c, "/v1/kv/k")
	expectToken(t, calls, "old").respond(200, "")
	expect.NoError(t, expect.Receive(t, result))
	return c, calls, write
}

func readInBackground(c *Client, target string) <-chan error {
	return inBackground(func() error { return expect.ErrorOf(c.calls.get(background, target, nil)) })
}

func expectToken(t *testing.T, calls <-chan call, token string) call {
	t.Helper()
	one := expect.Receive(t, calls)
	expect.Equal(t, one.Header.Get("Authorization"), "Bearer "+token)
	return one
}

func TestARefusedPollIsRepeatedWithTheNewTokenAndWithoutItsWait(t *testing.T) {
	c, calls, write := renewingClient(t)
	result := readInBackground(c, "/v1/watch?key=k&wait=10000ms&cursor=c")
	poll := expectToken(t, calls, "old")
	write("new")
	poll.refuse(401, ErrUnauthorized)
	repeated := expectToken(t, calls, "new")
	expect.Equal(t, repeated.RequestURI, "/v1/watch?key=k&wait=0s&cursor=c")
	repeated.respond(200, "")
	expect.NoError(t, expect.Receive(t, result))
}

func TestAnEmptyFileAndALoginLimitDoNotDelayTheNextToken(t *testing.T) {
	c, calls, write := renewingClient(t)
	write("")
	result := readInBackground(c, "/v1/kv/k")
	expectToken(t, calls, "old").refuse(429, "too_many_requests", "Retry-After", "59")
	expectToken(t, calls, "old").refuse(401, ErrUnauthorized)
	limited := expectToken(t, calls, "old")
	write("new")
	limited.refuse(429, "too_many_requests", "Retry-After", "59")
	expectToken(t, calls, "new").respond(200, "")
	expect.NoError(t, expect.Receive(t, result))
}

func TestARevokedTokenKeepsItsErrorUnderALoginLimit(t *testing.T) {
	c, calls, _ := renewingClient(t)
	c.calls.connections.access.file.gap = 0
	for _, respond := range []func(call){
		func(one call) { one.refuse(401, ErrUnauthorized) },
		func(one call) { one.refuse(429, "too_many_requests", "Retry-After", "59") },
	} {
		result := readInBackground(c, "/v1/kv/k")
		respond(expectToken(t, calls, "old"))
		expect.Error(t, expect.Receive(t, result), ErrUnauthorized)
	}
}
