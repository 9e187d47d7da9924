package lease

import "testing"

func TestTheAlarmOfLinuxDoesNotPoll(t *testing.T) {
	made := newSystemAlarm()
	defer made.close()
	if _, isKernel := made.(*kernelAlarm); !isKernel {
		t.Fatalf("got %T", made)
	}
}
