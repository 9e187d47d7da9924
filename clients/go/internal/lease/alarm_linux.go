package lease

import (
	"os"
	"syscall"
	"time"
	"unsafe"
)

const absoluteTime = 1 // TFD_TIMER_ABSTIME

// A kernelAlarm is a timerfd on the clock that counts a suspend. Its goroutine sleeps in the runtime's
// network poller.
type kernelAlarm struct {
	descriptor uintptr
	file       *os.File
}

// newSystemAlarm polls if a sandbox refuses the calls, or if the process has no descriptor left.
func newSystemAlarm() alarm {
	if bootTime() == 0 {
		return newPollingAlarm(Now)
	}
	const flags = syscall.O_NONBLOCK | syscall.O_CLOEXEC
	descriptor, _, failure := syscall.RawSyscall(syscall.SYS_TIMERFD_CREATE, clockBoottime, flags, 0)
	if failure != 0 {
		return newPollingAlarm(Now)
	}
	a := &kernelAlarm{descriptor, os.NewFile(descriptor, "timerfd")}
	// Only a file that the poller has accepted supports deadlines.
	if a.file.SetReadDeadline(time.Time{}) != nil || a.arm(syscall.Timespec{}) != 0 {
		a.close()
		return newPollingAlarm(Now)
	}
	return a
}

// arm disarms the timer if the time is zero.
func (a *kernelAlarm) arm(at syscall.Timespec) syscall.Errno {
	setting := struct{ interval, value syscall.Timespec }{value: at}
	_, _, failure := syscall.RawSyscall6(syscall.SYS_TIMERFD_SETTIME, a.descriptor, absoluteTime,
		uintptr(unsafe.Pointer(&setting)), 0, 0, 0)
	return failure
}

// set cannot fail, because the same call has succeeded on this descriptor, and the time is valid.
func (a *kernelAlarm) set(at time.Duration) { a.arm(syscall.NsecToTimespec(int64(at) + 1)) }

func (a *kernelAlarm) wait() {
	var expirations [8]byte
	if _, err := a.file.Read(expirations[:]); err != nil { // The timers still fire if the caller polls.
		time.Sleep(maxSleep)
	}
}

func (a *kernelAlarm) close() { a.file.Close() }
