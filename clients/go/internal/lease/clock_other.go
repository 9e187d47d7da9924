//go:build !linux

package lease

// Now is the Clock of this system.
var Now Clock = new(wallClock).now

func newSystemAlarm() alarm { return newPollingAlarm(Now) }
