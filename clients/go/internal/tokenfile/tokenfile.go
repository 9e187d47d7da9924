// Package tokenfile reads tokens, and carries requests through their renewal. See "Token files" in
// docs/reference/clients.md.
package tokenfile

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"strings"
	"sync"
	"time"

	"clusterkit/internal/address"
)

const (
	maxTokenSize     = 4096
	maxTokenFileSize = 8192
	// A token may be refused, or its file may be unusable, for this long before that is a final error.
	renewalGap = 5 * time.Second
	// A request with a refused token waits this long for the file before its caller may send it again.
	refusedTokenPause = 500 * time.Millisecond
	tokenReadInterval = 50 * time.Millisecond
)

var waitParameter = regexp.MustCompile(`([?&]wait=)[^&]*`)

// A Response is what a node has sent.
type Response struct {
	Status int
	Header http.Header
	Body   []byte
}

// A File is shared by all requests of a client. Its mutex is not held while the file is read.
type File struct {
	// Gap is the time that a renewal may take. Only tests change it.
	Gap  time.Duration
	name string

	mutex         sync.Mutex
	last          string
	wasAccepted   bool // A node has accepted a token from this file.
	unusableSince time.Time
	refusal       *tokenRefusal // This is the last 401, unless a node has accepted a request since.
}

type tokenRefusal struct {
	token    string
	response Response
	since    time.Time
}

// New returns the File with this name. It reads nothing.
func New(name string) *File { return &File{Gap: renewalGap, name: name} }

// read returns the file's token, or the former one while the file is being rewritten.
func (f *File) read() (string, error) {
	token, err := Read(f.name)
	f.mutex.Lock()
	defer f.mutex.Unlock()
	if err == nil {
		f.last, f.unusableSince = token, time.Time{}
		return token, nil
	}
	if f.unusableSince.IsZero() {
		f.unusableSince = time.Now()
	}
	if !f.wasAccepted || time.Since(f.unusableSince) >= f.Gap {
		return "", err
	}
	return f.last, nil
}

// Exchange calls send, and again if the node refuses a token that the file no longer has. While a new token
// may still arrive, a refusal gets the status 503, so that callers retry it as they do in an outage. The error
// is that of send or of the file.
func (f *File) Exchange(ctx context.Context, target string, send func(target, token string) (*Response, error)) (*Response, error) {
	token, err := f.read()
	if err != nil {
		return nil, err
	}
	for {
		in, err := send(target, token)
		if err != nil {
			return nil, err
		}
		mayBeRenewed := f.record(target, token, in)
		if in.Status != http.StatusUnauthorized && in.Status != http.StatusTooManyRequests {
			return in, nil
		}
		current := f.awaitChange(ctx, token, mayBeRenewed)
		if current == token || ctx.Err() != nil {
			if mayBeRenewed || current != token {
				in.Status = http.StatusServiceUnavailable
			}
			return in, nil
		}
		// A long poll must not wait again, because its caller's deadline allows for one wait.
		token, target = current, waitParameter.ReplaceAllString(target, "${1}0s")
	}
}

// record returns true if the response refuses the token, and a new one may still arrive. After several
// refusals, a node responds with 429 for a minute. That must neither hide the cause nor delay the next token.
func (f *File) record(target, token string, in *Response) bool {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	isKnown := f.refusal != nil && f.refusal.token == token
	switch {
	case in.Status == http.StatusUnauthorized:
		if !isKnown {
			f.refusal = &tokenRefusal{token: token, since: time.Now()}
		}
		f.refusal.response = *in
	case in.Status == http.StatusTooManyRequests && isKnown:
		*in = f.refusal.response
	case in.Status == http.StatusTooManyRequests && f.wasAccepted:
		in.Header.Set("Retry-After", "1")
		return false
	case showsAcceptance(target, in):
		f.wasAccepted = true
		if token == f.last {
			f.refusal = nil
		}
		return false
	default:
		return false
	}
	return f.wasAccepted && time.Since(f.refusal.since) < f.Gap
}

// showsAcceptance leaves out the probes outside /v1, which ignore the token.
func showsAcceptance(target string, in *Response) bool {
	isServed := in.Status < 400 || in.Status == http.StatusNotFound || in.Status == http.StatusConflict
	return isServed && strings.HasPrefix(target, "/v1/")
}

// awaitChange returns the file's token as soon as it is not the refused one, or else the refused one.
func (f *File) awaitChange(ctx context.Context, refused string, waits bool) string {
	ticker := time.NewTicker(tokenReadInterval)
	defer ticker.Stop()
	for until := time.Now().Add(refusedTokenPause); ; {
		current, err := f.read()
		if err != nil { // The refusal says more, and the next request reports the file.
			return refused
		}
		if current != refused || !waits || time.Now().After(until) {
			return current
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return current
		}
	}
}

// Refusal returns the response with which the nodes refuse the token, or nil. The file may be nil.
func (f *File) Refusal() *Response {
	if f == nil {
		return nil
	}
	f.mutex.Lock()
	defer f.mutex.Unlock()
	if f.refusal == nil {
		return nil
	}
	response := f.refusal.response
	return &response
}

// Read returns the token in a file.
func Read(name string) (string, error) {
	file, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, maxTokenFileSize+1))
	if err != nil {
		return "", err
	}
	if strings.HasPrefix(string(text), "\xFF\xFE") || strings.HasPrefix(string(text), "\xFE\xFF") {
		return "", fmt.Errorf("%s is in UTF-16; save it as UTF-8", name)
	}
	if len(text) > maxTokenFileSize {
		text = nil
	}
	return Parse(string(text), name)
}

// Parse drops a byte order mark and white space. Its error names the place, and never shows the text.
func Parse(text, place string) (string, error) {
	token := strings.Trim(strings.TrimPrefix(text, "\uFEFF"), " \t\r\n\v\f")
	if token == "" || len(token) > maxTokenSize || !address.IsVisibleASCII(token) {
		return "", fmt.Errorf("%s holds no token: expected one word, as the node has told it", place)
	}
	return token, nil
}
