package lease

import (
	"fmt"
	"math/rand"
	"testing"
	"time"
)

const (
	ttl        = 10 * s
	stopTime   = 2 * s
	tick       = 250 * time.Millisecond
	workers    = 3
	partitions = 4
)

// A history has workers and a model of the leader, with messages that are lost, late and doubled.
type history struct {
	random        *rand.Rand
	now           time.Duration
	faultsStopped bool
	later         map[time.Duration][]func()

	workers [workers]*Worker
	cutOff  [workers]time.Duration // until then
	working [partitions]map[int]uint64

	version uint64
	expires [workers]time.Duration
	wanted  [partitions]int
	held    [partitions]*holding
}

type holding struct {
	worker int
	grant  Grant
}

func (h *history) within(maxDelay time.Duration, action func()) {
	at := h.now + tick*time.Duration(1+h.random.Intn(int(maxDelay/tick)))
	h.later[at] = append(h.later[at], action)
}

func (h *history) send(worker int, arrive func()) {
	switch roll := h.random.Intn(10); {
	case h.faultsStopped:
		h.within(tick, arrive)
	case roll == 0 || h.now < h.cutOff[worker]:
	case roll <= 2:
		h.within(2*ttl, arrive)
	case roll == 3:
		h.within(ttl/2, arrive)
		fallthrough
	default:
		h.within(s, arrive)
	}
}

func (h *history) serve(worker int, report Report) {
	h.expires[worker] = h.now + ttl
	response := Response{Lease: ttl}
	for number, held := range h.held {
		for _, released := range report.Released {
			if held != nil && released.Partition == held.grant.Partition && released.Epoch == held.grant.Epoch {
				h.held[number], held = nil, nil
				h.version++
			}
		}
		if held != nil && held.worker == worker {
			response.Grants = append(response.Grants, held.grant)
		}
	}
	response.Version = h.version
	h.send(worker, func() { h.workers[worker].Heard(report, response, h.now) })
}

func (h *history) lead() {
	for number, held := range h.held {
		if !h.faultsStopped && h.random.Intn(20) == 0 {
			h.wanted[number] = h.random.Intn(workers)
		}
		switch wanted := h.wanted[number]; {
		case held == nil && h.now < h.expires[wanted]:
			h.held[number] = &holding{wanted, Grant{Partition: fmt.Sprint(number), Epoch: h.version + 1}}
		case held != nil && h.now >= h.expires[held.worker]:
			h.held[number] = nil
		case held != nil && held.worker != wanted && !held.grant.Release:
			held.grant.Release = true
		default:
			continue
		}
		h.version++
	}
}

func (h *history) work(worker int) {
	w := h.workers[worker]
	stop, start := w.Advance(h.now)
	for _, grant := range stop {
		partition := grant.Partition
		h.within(stopTime, func() {
			delete(h.working[partition[0]-'0'], worker)
			w.Stopped(partition)
		})
	}
	for _, grant := range start {
		h.working[grant.Partition[0]-'0'][worker] = grant.Epoch
	}
	if w.HasUnsentChanges() || h.random.Intn(6) == 0 || h.faultsStopped {
		report := w.Request(h.now)
		h.send(worker, func() { h.serve(worker, report) })
	}
	if h.random.Intn(150) == 0 {
		h.cutOff[worker] = h.now + 2*ttl
	}
}

func play(seed int64) error {
	h := &history{random: rand.New(rand.NewSource(seed)), later: map[time.Duration][]func(){}}
	for worker := range h.workers {
		h.workers[worker] = NewWorker(stopTime)
	}
	for number := range h.working {
		h.working[number] = map[int]uint64{}
	}
	for ; h.now < 15*ttl; h.now += tick {
		h.faultsStopped = h.now > 12*ttl
		for _, action := range h.later[h.now] {
			action()
		}
		h.lead()
		for worker := range h.workers {
			h.work(worker)
		}
		for number, working := range h.working {
			if len(working) > 1 {
				return fmt.Errorf("at %v partition %d has these workers and epochs: %v", h.now, number, working)
			}
		}
	}
	for number, working := range h.working {
		if working[h.wanted[number]] == 0 {
			return fmt.Errorf("partition %d never gets to worker %d", number, h.wanted[number])
		}
	}
	return nil
}

func TestNoPartitionHasTwoWorkersAndEachGetsOneInRandomHistories(t *testing.T) {
	for seed := int64(1); seed <= 300; seed++ {
		if err := play(seed); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}
