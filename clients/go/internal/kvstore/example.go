package main

import (
	"errors"
	"fmt"
	"log"
	"net/http"
	"strconv"
	"time"

	"clusterkit"
)

// A write bounces between nodes while their maps differ. From the fourth hop on, each one pauses, so a write that
// reaches maxHops has circulated for 8 s. A map lags until its node is marked down, which takes up to 7 s with the
// tests' health.timeout of 2 s.
const (
	promptHops = 3
	hopPause   = 100 * time.Millisecond
	maxHops    = promptHops + 80
)

// setLikeTheExample serves PUT /set/KEY as the Go library's server-side example does. Clients, forwarding nodes and
// the primary all use this route. The primary sends each write to all its replicas, and does not wait for them.
//
// The example counts no hops, and would loop forever. This function logs such a write, and drops it.
func (s *store) setLikeTheExample(key, hopsText string) (string, error) {
	hops, _ := strconv.Atoi(hopsText) // A client sends none.
	if hops >= maxHops {
		log.Printf("the write of %s circulates", key)
		return "", errors.New("the write circulates")
	}
	// Two replicas that both return a write would double its copies in each round.
	if _, isKnown := s.forwarded.LoadOrStore(fmt.Sprint(key, "/", hops), true); isKnown {
		return "", errors.New("the write is already under way")
	}
	if hops >= promptHops {
		time.Sleep(hopPause)
	}
	forward := func(to *clusterkit.Node) (string, error) {
		return call(to, http.MethodPut, fmt.Sprintf("/set/%s?hops=%d", key, hops+1), requestTimeout)
	}
	partition, err := s.ck.GetPartition(key)
	if err != nil {
		return "", err
	}
	if s.ck.IsPrimary(partition) {
		s.partitionOf.Store(key, partition.ID)
		replicas := s.ck.GetReplicas(partition)
		for i := range replicas {
			go forward(&replicas[i])
		}
		return partition.ID, nil
	}
	if s.ck.IsReplica(partition) {
		s.partitionOf.Store(key, partition.ID)
		return partition.ID, nil
	}
	if primary := s.ck.GetPrimary(partition); primary != nil {
		return forward(primary)
	}
	return "", errNoPrimary
}
