package clusterkit

// This file carries requests through the renewal of a token. See "Token files" in docs/reference/clients.md.

import (
	"context"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"time"
)

const (
	// A token may be refused, or its file may be unusable, for this long before that is a final error.
	renewalGap = 5 * time.Second
	// A request with a refused token waits this long for the file before its caller may send it again.
	refusedTokenPause = 500 * time.Millisecond
	tokenReadInterval = 50 * time.Millisecond
)

var waitParameter = regexp.MustCompile(`([?&]wait=)[^&]*`)

// A tokenFile is shared by all requests of a client. Its mutex is not held while the file is read.
type tokenFile struct {
	name string
	gap  time.Duration

	mutex         sync.Mutex
	last          string
	wasAccepted   bool // A node has accepted a token from this file.
	unusableSince time.Time
	refusal       *tokenRefusal // This is the last 401, unless a node has accepted a request since.
}

type tokenRefusal struct {
	token    string
	response response
	since    time.Time
}

// read returns the file's token, or the former one while the file is being rewritten.
func (f *tokenFile) read() (string, error) {
	token, err := readToken(f.name)
	f.mutex.Lock()
	defer f.mutex.Unlock()
	if err == nil {
		f.last, f.unusableSince = token, time.Time{}
		return token, nil
	}
	if f.unusableSince.IsZero() {
		f.unusableSince = time.Now()
	}
	if !f.wasAccepted || time.Since(f.unusableSince) >= f.gap {
		return "", err
	}
	return f.last, nil
}

// exchange calls send, and again if the node refuses a token that the file no longer has. While a new token
// may still arrive, a refusal gets the status 503, so that callers retry it as they do in an outage.
func (f *tokenFile) exchange(ctx context.Context, r request, send func(request) (*response, bool, error)) (*response, bool, error) {
	var err error
	if r.token, err = f.read(); err != nil {
		return nil, false, err
	}
	for {
		in, reached, err := send(r)
		if err != nil {
			return nil, reached, err
		}
		mayBeRenewed := f.record(r, in)
		if in.status != http.StatusUnauthorized && in.status != http.StatusTooManyRequests {
			return in, true, nil
		}
		current := f.awaitChange(ctx, r.token, mayBeRenewed)
		if current == r.token || ctx.Err() != nil {
			if mayBeRenewed || current != r.token {
				in.status = http.StatusServiceUnavailable
			}
			return in, true, nil
		}
		// A long poll must not wait again, because its caller's deadline allows for one wait.
		r.token, r.target = current, waitParameter.ReplaceAllString(r.target, "${1}0s")
	}
}

// record returns true if the response refuses the token, and a new one may still arrive. After several
// refusals, a node responds with 429 for a minute. That must neither hide the cause nor delay the next token.
func (f *tokenFile) record(r request, in *response) bool {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	isKnown := f.refusal != nil && f.refusal.token == r.token
	switch {
	case in.status == http.StatusUnauthorized && parseRefusal(in, r).Code == ErrUnauthorized:
		if !isKnown {
			f.refusal = &tokenRefusal{token: r.token, since: time.Now()}
		}
		f.refusal.response = *in
	case in.status == http.StatusTooManyRequests && isKnown:
		*in = f.refusal.response
	case in.status == http.StatusTooManyRequests && f.wasAccepted:
		in.header.Set("Retry-After", "1")
		return false
	case showsAcceptance(r, in):
		f.wasAccepted = true
		if r.token == f.last {
			f.refusal = nil
		}
		return false
	default:
		return false
	}
	return f.wasAccepted && time.Since(f.refusal.since) < f.gap
}

// showsAcceptance leaves out the probes outside /v1, which ignore the token.
func showsAcceptance(r request, in *response) bool {
	isServed := in.status < 400 || in.status == http.StatusNotFound || in.status == http.StatusConflict
	return isServed && strings.HasPrefix(r.target, "/v1/")
}

// awaitChange returns the file's token as soon as it is not the refused one, or else the refused one.
func (f *tokenFile) awaitChange(ctx context.Context, refused string, waits bool) string {
	for until := time.Now().Add(refusedTokenPause); ; {
		current, err := f.read()
		if err != nil { // The refusal says more, and the next request reports the file.
			return refused
		}
		if current != refused || !waits || time.Now().After(until) || !sleep(ctx, tokenReadInterval) {
			return current
		}
	}
}

// problem returns the error with which the nodes refuse the token, or nil. The file may be nil.
func (f *tokenFile) problem() *Error {
	if f == nil {
		return nil
	}
	f.mutex.Lock()
	defer f.mutex.Unlock()
	if f.refusal == nil {
		return nil
	}
	return parseRefusal(&f.refusal.response, request{method: http.MethodGet})
}
