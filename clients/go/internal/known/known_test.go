package known

import (
	"testing"
	"time"

	"clusterkit/internal/expect"
)

func TestFollowsRestoresButNoOtherCluster(t *testing.T) {
	identity := expect.Must(NewIdentity(""))
	for _, step := range []struct {
		id        string
		index     uint64
		isAdopted bool
	}{
		{"aaaaaaaa00010001", 9, true},
		{"bbbbbbbb00050001", 99, false},
		{"aaaaaaaa00030001", 600, true},
		{"aaaaaaaa00010001", 10, false}, // This response is late.
		{"aaaaaaaa00020002", 900, true}, // An older backup was restored.
		{"aaaaaaaa00020002", 800, true},
		{"aaaaaaaa00020003", 700, false}, // Another survivor was recovered, too.
	} {
		expect.Equal(t, identity.Adopt(step.id, step.index), step.isAdopted)
	}
	id, highest := identity.Get()
	expect.Equal(t, id, "aaaaaaaa00020002")
	expect.Equal(t, highest, uint64(900))
}

func TestReturnsToAFailedNodeOnlyWhenTheOthersHaveFailed(t *testing.T) {
	e, now := NewEndpoints([]string{"a", "b", "c"}), time.Now()
	expect.Equal(t, e.Failed(0, now), 1)
	e.Responded(2)
	expect.Equal(t, e.Choose(0), 1)
	expect.Equal(t, e.Failed(2, now.Add(1)), 1)
	expect.Equal(t, e.Failed(1, now.Add(2)), 0)
}

func TestReplacesFormerMembersButNoGivenAddress(t *testing.T) {
	e := NewEndpoints([]string{"a"})
	e.Learn([]string{"a", "b", "c"})
	e.Learn([]string{"c", "d", "e"})
	expect.Equal(t, e.all, []endpoint{{base: "a"}, {base: "d"}, {base: "c"}, {base: "e"}})
}

func TestRetriesOnlyAGatewayBetweenFailedNodes(t *testing.T) {
	attempts := func(given string, refuses bool) (bases string) {
		e, now := NewEndpoints([]string{given}), time.Now()
		e.Learn([]string{"a", "b", "c", "d", "e"})
		e.SetRefuses(0, refuses)
		for place := 0; len(bases) < 7; now = now.Add(time.Second) {
			bases += e.Base(place)
			place = e.Failed(place, now)
		}
		return bases
	}
	expect.Equal(t, attempts("G", true), "GaGbGcG")
	expect.Equal(t, attempts("G", false), "GabGcdG")
	expect.Equal(t, attempts("a", true), "abcdeab")
}

func TestARecentMapForgetsTheKeyThatWasUsedLeastRecently(t *testing.T) {
	recent := NewRecentMap(2)
	get := func(key string) string {
		value, _ := recent.Get(key)
		return value
	}
	recent.Set("a", "1")
	recent.Set("b", "2")
	get("a")
	recent.Set("c", "3")
	recent.Set("c", "4")
	expect.Equal(t, []string{get("a"), get("b"), get("c")}, []string{"1", "", "4"})
}
