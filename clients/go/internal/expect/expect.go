// Package expect has the assertions that the tests of this module share. Each one ends the test when it fails.
package expect

import (
	"errors"
	"reflect"
	"regexp"
	"runtime"
	"testing"
	"time"
)

// Timeout ends waits for what does not come. It is long enough for a loaded machine.
const Timeout = time.Minute

// Equal compares as [reflect.DeepEqual] does.
func Equal[T any](t testing.TB, got, wanted T) {
	t.Helper()
	if !reflect.DeepEqual(got, wanted) {
		t.Fatalf("got %+v, wanted %+v", got, wanted)
	}
}

// NoError wants nil.
func NoError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Error wants an error that is all of the wanted ones.
func Error(t testing.TB, err error, wanted ...error) {
	t.Helper()
	for _, one := range wanted {
		if !errors.Is(err, one) {
			t.Fatalf("got the error %v, wanted %v", err, one)
		}
	}
}

// Must returns the value of a call that may not fail.
func Must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// ErrorOf returns the error of a call.
func ErrorOf[T any](_ T, err error) error { return err }

// Eventually waits for a condition.
func Eventually(t testing.TB, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(Timeout); !holds(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("not so: " + what)
		}
	}
}

// Receive waits for an item, or for the end of the channel.
func Receive[T any](t testing.TB, from <-chan T) (item T) {
	t.Helper()
	timer := time.NewTimer(Timeout)
	defer timer.Stop()
	select {
	case item = <-from:
	case <-timer.C:
		t.Fatal("nothing came")
	}
	return item
}

var clientGoroutine = regexp.MustCompile(`created by (clusterkit(/internal/lease)?\.\(|net/http\.\(\*Transport)`)

// NoGoroutinesLeft waits until no goroutine of a client or of its connections is left.
func NoGoroutinesLeft(t testing.TB) {
	t.Helper()
	for end, buffer := time.Now().Add(Timeout), make([]byte, 1<<20); ; time.Sleep(time.Millisecond) {
		stacks := string(buffer[:runtime.Stack(buffer, true)])
		if !clientGoroutine.MatchString(stacks) {
			return
		}
		if time.Now().After(end) {
			t.Fatal("goroutines are left:\n" + stacks)
		}
	}
}
