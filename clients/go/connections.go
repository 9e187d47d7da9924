package clusterkit

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"clusterkit/internal/tokenfile"
)

const (
	connectTimeout   = 2 * time.Second
	handshakeTimeout = 10 * time.Second
	maxResponseSize  = 256 << 20 // a transaction may read 128 values of 1 MiB, in Base64
	largeBody        = 1 << 20
	indexHeader      = "X-ClusterKit-Index"

	// Many polls can end at the same moment, and each needs its connection again. A node allows this many by
	// default.
	maxIdleConnections = 1024
	// This many requests of a limited pool are under way at one node. The others wait within their time
	// limit.
	maxPooledConnections = 32
)

// A pool is a set of connections. The periodic requests have limited ones, because thousands can be due at
// once.
type pool int

const (
	generalPool      pool = iota
	registrationPool      // It is limited.
	sessionPool           // It is limited. No renewal of a lock waits behind the requests of registrations.
	poolCount
)

type request struct {
	method string
	target string // percent-encoded
	body   []byte
	json   any               // is sent in place of body
	header map[string]string // an empty value is not sent
	run    string            // It names the registration that sends the request.
	token  string            // The connections set it.
	into   any               // gets the JSON of a response that has a body

	atLeast uint64        // the node must have applied the log so far
	timeout time.Duration // in place of the client's
	urgent  bool          // The pauses between its attempts stay short; see maxUrgentPause.
	grace   time.Duration // An attempt that is under way outlasts the context by this long.
	wait    time.Duration // The node may hold the response back for this long, which extends the time limits.
	pool    pool

	isRepeatable bool // This write needs no idempotency key, and so no recent index.
	mayBeEmpty   bool // The status 204 leaves into as it is.
	acceptsGzip  bool // Its response may be large.
}

// outcome is that of a failure of this request.
func (r request) outcome(maybeApplied bool) Outcome {
	switch {
	case r.method == http.MethodGet:
		return NoChange
	case maybeApplied:
		return Unknown
	}
	return NotApplied
}

type response struct {
	status int
	header http.Header
	body   []byte
	base   string // This address has sent it.
}

// number is 0 for a header that is not there.
func (r *response) number(header string) uint64 {
	number, err := strconv.ParseUint(r.header.Get(header), 10, 64)
	if err != nil {
		return 0
	}
	return number
}

// stamp orders the responses of one cluster, also across a restore.
func (r *response) stamp() stamp {
	position, _ := stampOf(r.header.Get(clusterHeader), r.index()) // A response without a cluster ID gets the zero stamp.
	return position
}

// index says how far the node had applied the log.
func (r *response) index() uint64 { return r.number(indexHeader) }

// connections sends one request to one node, and keeps the connection for the next one.
// It follows no redirect and uses no proxy: a token goes only where the program has said.
type connections struct {
	access     access
	transports [poolCount]*http.Transport
}

func newConnections(access access) *connections {
	dialer := &net.Dialer{Timeout: connectTimeout}
	dialTLS := func(ctx context.Context, network, address string) (net.Conn, error) {
		config, err := access.tlsConfig()
		if err != nil {
			return nil, err
		}
		ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
		defer cancel()
		plain, err := dialer.DialContext(ctx, network, address)
		if err != nil {
			return nil, err
		}
		host, _, _ := net.SplitHostPort(address) // it was just dialed
		config.ServerName, config.NextProtos = or(config.ServerName, host), nil
		secured := tls.Client(plain, config)
		if err := secured.HandshakeContext(ctx); err != nil {
			plain.Close()
			return nil, err
		}
		return secured, nil
	}
	made := &connections{access: access}
	for kind := range made.transports {
		made.transports[kind] = &http.Transport{
			DialContext:           dialer.DialContext,
			DialTLSContext:        dialTLS,
			DisableCompression:    true,
			MaxIdleConnsPerHost:   maxIdleConnections,
			ExpectContinueTimeout: connectTimeout,
			IdleConnTimeout:       30 * time.Second, // a node closes it after 60 s
		}
		if pool(kind) != generalPool {
			made.transports[kind].MaxConnsPerHost = maxPooledConnections
		}
	}
	return made
}

func (c *connections) closeIdle() {
	for _, transport := range c.transports {
		transport.CloseIdleConnections()
	}
}

// exchange returns any response. Without one, reached says whether the node may have got the request.
func (c *connections) exchange(ctx context.Context, base string, r request) (_ *response, reached bool, err error) {
	send := func(target, token string) (in *tokenfile.Response, err error) {
		r.target, r.token = target, token
		in, reached, err = c.roundTrip(ctx, base, r)
		return in, err
	}
	var in *tokenfile.Response
	if c.access.file != nil {
		in, err = c.access.file.Exchange(ctx, r.target, send)
	} else {
		in, err = send(r.target, c.access.config.Token)
	}
	if err != nil {
		return nil, reached, err
	}
	return responseOf(in), true, nil
}

func responseOf(in *tokenfile.Response) *response {
	return &response{status: in.Status, header: in.Header, body: in.Body}
}

func (c *connections) roundTrip(ctx context.Context, base string, r request) (_ *tokenfile.Response, reached bool, _ error) {
	var connected atomic.Bool
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected.Store(true) }}
	out, err := c.prepare(httptrace.WithClientTrace(ctx, trace), base, r)
	if err != nil {
		return nil, false, err
	}
	in, err := c.transports[r.pool].RoundTrip(out)
	if err != nil {
		return nil, connected.Load(), err
	}
	defer in.Body.Close()
	body, err := readBody(in)
	if err != nil {
		return nil, true, err
	}
	return &tokenfile.Response{Status: in.StatusCode, Header: in.Header, Body: body}, true, nil
}

// readBody applies the size limit after decompression.
func readBody(in *http.Response) (body []byte, err error) {
	var from io.Reader = in.Body
	if in.Header.Get("Content-Encoding") == "gzip" {
		if from, err = gzip.NewReader(from); err != nil {
			return nil, err
		}
	}
	if body, err = io.ReadAll(io.LimitReader(from, maxResponseSize+1)); len(body) > maxResponseSize {
		return nil, fmt.Errorf("the response has more than %d bytes", maxResponseSize)
	}
	return body, err
}

func (c *connections) prepare(ctx context.Context, base string, r request) (*http.Request, error) {
	// The transport may still read the body after the call has returned, and the caller may then change it.
	body := append([]byte(nil), r.body...)
	if r.json != nil {
		var err error
		if body, err = json.Marshal(r.json); err != nil {
			return nil, err
		}
	}
	out, err := http.NewRequestWithContext(ctx, r.method, base+r.target, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	for name, value := range r.header {
		// In lower case, because net/http silently repeats a change that has "Idempotency-Key". Its outcome would
		// then be that of the last attempt alone.
		if value != "" {
			out.Header[strings.ToLower(name)] = []string{value}
		}
	}
	out.Header["User-Agent"] = nil // This omits the default, which no node needs.
	if r.acceptsGzip {
		out.Header.Set("Accept-Encoding", "gzip")
	}
	if r.json != nil {
		out.Header.Set("Content-Type", "application/json")
	}
	if len(body) > largeBody { // or a failed write would hide the response that refuses the body
		out.Header.Set("Expect", "100-continue")
	}
	if r.token != "" {
		out.Header.Set("Authorization", "Bearer "+r.token)
	}
	return out, nil
}

// segment encodes a name for its place in a path.
func segment(name string) string { return strings.ReplaceAll(url.QueryEscape(name), "+", "%20") }

func withQuery(path string, query url.Values) string {
	if len(query) == 0 {
		return path
	}
	return path + "?" + query.Encode()
}

func decimal(number uint64) string { return strconv.FormatUint(number, 10) }

// durationText rounds up, so that nothing ends earlier than the caller has asked.
func durationText(d time.Duration) string {
	milliseconds := d.Milliseconds()
	if d%time.Millisecond > 0 {
		milliseconds++
	}
	return strconv.FormatInt(milliseconds, 10) + "ms"
}

// parseDuration reads a duration as nodes write it. No text is 0.
func parseDuration(text string) (time.Duration, error) { return time.ParseDuration(or(text, "0")) }
