package lease

import (
	"syscall"
	"time"
	"unsafe"
)

const clockBoottime = 7

// Now is the Clock of this system.
var Now = func() Clock {
	if bootTime() > 0 {
		return bootTime
	}
	return new(wallClock).now // a sandbox may refuse the call
}()

func bootTime() time.Duration {
	var now syscall.Timespec
	syscall.RawSyscall(syscall.SYS_CLOCK_GETTIME, clockBoottime, uintptr(unsafe.Pointer(&now)), 0)
	return time.Duration(now.Nano())
}
