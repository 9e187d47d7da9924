package clusterkit

import (
	"errors"
	"net/http"
	"testing"
	"time"

	"clusterkit/internal/expect"
)

func TestCountsTheAgeFromTheStartOfTheRequest(t *testing.T) {
	age := mapAge{limit: 2 * time.Second}
	confirm := func(sentAt time.Duration, text string) bool {
		header := http.Header{}
		header.Set(ageHeader, text)
		return age.confirm(sentAt, &response{header: header})
	}
	expect.Equal(t, confirm(10*time.Second, "300"), true)
	expect.Equal(t, confirm(11*time.Second, "1500"), false)
	expect.Equal(t, confirm(11*time.Second, "unknown"), false)
	expect.Equal(t, confirm(20*time.Second, ""), false)
	expect.Equal(t, age.staleAt.Load(), 11700*time.Millisecond)
}

func TestGivesUpItsRolesAfterASuspendUntilTheMapIsConfirmed(t *testing.T) {
	mapOf := func(primary string) string {
		return `{"cursor":"c","full":true,"cluster":{"id":"c1","config":{"partition_count":1},"partition_map":
			{"partitions":{"partition-0":{"id":"partition-0","primary_node":"` + primary + `","replica_nodes":["a"]}}}}}`
	}
	address, calls := scriptedNode(t)
	client, staleReports, me := newTestClient(t, time.Minute, address), make(chan bool, 10), "a"
	client.owners.age.limit, client.owners.age.onStale = time.Minute, func(stale bool) { staleReports <- stale }
	lookUp := func() error { _, err := client.Owners(background, "k"); return err }
	first := inBackground(lookUp)
	(<-calls).respond(200, mapOf("a"), ageHeader, "0")
	expect.Equal(t, <-first == nil, true)
	ck := &ClusterKit{client: client.Client}
	ck.nodeID.Store(&me)
	ck.isStarted.Store(true)
	partition := expect.Must(ck.GetPartition("k"))
	expect.Equal(t, ck.IsPrimary(partition) && ck.IsReplica(partition), true)

	delayed := <-calls
	client.pass(time.Hour)
	delayed.respond(200, mapOf("a"), ageHeader, "0")
	next := <-calls
	expect.Equal(t, ck.IsPrimary(partition) || ck.IsReplica(partition), false)
	expect.Equal(t, errors.Is(lookUp(), ErrStaleMap), true)
	expect.Equal(t, <-staleReports, true)

	next.respond(200, mapOf("b"), ageHeader, "0")
	expect.Equal(t, <-staleReports, false)
	expect.Equal(t, ck.IsPrimary(partition), false)
	expect.Equal(t, ck.IsReplica(partition), true)
}
