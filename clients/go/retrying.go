package clusterkit

// When a request is tried again, and what its failed attempts mean together. Pure.

import (
	"encoding/json"
	"net/http"
	"strings"
	"time"
)

const (
	firstPause = 50 * time.Millisecond
	maxPause   = time.Second
	// This limits the pauses between one holder of a lock and the next, because nobody leads meanwhile.
	maxUrgentPause = 250 * time.Millisecond
)

// pauseBefore lets every address be asked once without a pause. A chance from 0 to 1 keeps clients apart.
func pauseBefore(attempt, addresses int, chance float64) time.Duration {
	rounds, place := attempt/addresses, attempt%addresses
	if rounds == 0 || place > 0 {
		return 0
	}
	pause := maxPause
	if rounds < 10 {
		pause = shorter(pause, firstPause<<(rounds-1))
	}
	return time.Duration(float64(pause) * (0.5 + chance/2))
}

// backoff is pauseBefore, with a lower limit for an urgent request.
func backoff(urgent bool, attempt, addresses int, chance float64) time.Duration {
	pause := pauseBefore(attempt, addresses, chance)
	if urgent {
		return shorter(pause, time.Duration(float64(maxUrgentPause)*(0.5+chance/2)))
	}
	return pause
}

// parseRefusal reads a response with a status of 400 or more.
func parseRefusal(in *response, r request) *Error {
	var decoded struct {
		Error struct {
			Code      Code
			Message   string
			Outcome   Outcome
			Version   uint64
			Condition *int
		}
	}
	if json.Unmarshal(in.body, &decoded) != nil || decoded.Error.Code == "" || decoded.Error.Outcome == "" {
		return notFromANode(in, r)
	}
	refusal := newError(decoded.Error.Code, r.outcome(decoded.Error.Outcome == Unknown), "%s", decoded.Error.Message)
	refusal.Version, refusal.status, refusal.position = decoded.Error.Version, in.status, in.stamp()
	refusal.oldestSeq = in.number("X-ClusterKit-Oldest-Seq")
	if decoded.Error.Condition != nil {
		refusal.Condition = *decoded.Error.Condition
	}
	switch in.status {
	case 408, 429, 500, 502, 503, 504:
		refusal.passing = true
	default:
		refusal.passing = refusal.Code == "gone" // this node was removed
	}
	// The header of a 503 is for this node only, and the next attempt goes to another one.
	if in.status == http.StatusTooManyRequests {
		refusal.retryAfter = time.Duration(in.number("Retry-After")) * time.Second
	}
	return refusal
}

func notFromANode(in *response, r request) *Error {
	failure := newError(ErrUnexpectedResponse, r.outcome(true), "this is not how a node responds: status %d", in.status)
	failure.passing = true // another address may lead to a node
	return failure
}

func nodeIsBehind(outcome Outcome) *Error {
	behind := newError("not_ready", outcome, "the node is behind the others")
	behind.passing = true
	return behind
}

// failures are the failed attempts at one request.
type failures struct {
	request      request
	isFirstOnly  bool
	maybeApplied bool
	last         *Error
	refusal      *Error   // the last failure that was a response
	silences     []string // what there was in place of responses, once each
}

func (f *failures) add(failure *Error) {
	f.last = failure
	f.maybeApplied = f.maybeApplied || failure.Outcome == Unknown
	if failure.Code != ErrUnreachable {
		f.refusal = failure
	} else if !contains(f.silences, failure.Message) {
		f.silences = append(f.silences, failure.Message)
	}
}

func (f *failures) outcome() Outcome { return f.request.outcome(f.maybeApplied) }

// minPause is what the last node has asked for.
func (f *failures) minPause() time.Duration {
	if f.last == nil {
		return 0
	}
	return f.last.retryAfter
}

func (f *failures) timeIsOver() *Error {
	if f.refusal != nil {
		f.refusal.Outcome = f.outcome()
		return f.refusal
	}
	what := "no address responded"
	if f.isFirstOnly {
		what = "the first address did not respond, and this call can use no other"
	}
	over := newError(ErrUnreachable, f.outcome(), "%s: %s", what, strings.Join(f.silences, "; "))
	over.passing = true
	if f.last != nil {
		over.cause = f.last.cause
	}
	return over
}

func (f *failures) canceled(cause error) *Error {
	if f.last == nil {
		return newError(ErrCanceled, f.outcome(), "%v", cause).with(cause)
	}
	return newError(ErrCanceled, f.outcome(), "%v; %s", cause, f.timeIsOver().Message).with(cause)
}

// endedBy takes a refusal that no repetition changes. The log decides on 404 and 409, under the request's
// idempotency key, and so for all attempts. Other refusals may come from one node alone.
func (f *failures) endedBy(refusal *Error) *Error {
	if f.maybeApplied && refusal.status != http.StatusNotFound && refusal.status != http.StatusConflict {
		refusal.Outcome = Unknown
	}
	return refusal
}

func contains(texts []string, wanted string) bool {
	for _, text := range texts {
		if text == wanted {
			return true
		}
	}
	return false
}

func shorter(a, b time.Duration) time.Duration {
	if a < b {
		return a
	}
	return b
}

func longer(a, b time.Duration) time.Duration { return -shorter(-a, -b) }
