package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/url"
	"strings"
	"time"
	"unicode/utf8"

	"clusterkit"
	"clusterkit/examples/handler"
)

const (
	service      = "kv"
	maxValueSize = 1 << 20
	keepReleased = 5 * time.Minute // new owners copy from former ones
)

// A store writes to all owners of a key, and reads from the first owner that has it. So a key stays readable while
// a new owner is still copying. An owner that misses a write and stays in the cluster keeps its old value;
// docs/develop/sharded-store.md shows a store that loses no write.
type store struct {
	*http.ServeMux
	ctx   context.Context
	ck    *clusterkit.ClusterKit
	table table
	peers http.Client
}

func newStore(ctx context.Context, ck *clusterkit.ClusterKit) *store {
	s := &store{http.NewServeMux(), ctx, ck, table{partitions: map[string]entries{}}, http.Client{Timeout: 5 * time.Second}}
	s.HandleFunc("/kv/", s.serveClient)
	s.HandleFunc("/entries", s.servePeer)

	ck.OnPartitionChange(s.copyPartition)
	ck.OnNodeLeave(func(event *clusterkit.NodeLeaveEvent) {
		log.Printf("%s has left (%s) with %d primaries", event.Node.ID, event.Reason, len(event.PartitionsOwned))
	})
	cleanUp := time.AfterFunc(keepReleased, s.dropReleased)
	ck.OnRebalanceStart(func(*clusterkit.RebalanceEvent) { cleanUp.Stop() })
	ck.OnRebalanceComplete(func(*clusterkit.RebalanceEvent, time.Duration) { cleanUp.Reset(keepReleased) })
	return s
}

func (s *store) copyPartition(event *clusterkit.PartitionChangeEvent) {
	handler.CopyPartition(s.ck.GetMyNodeID(), event, func(source *clusterkit.Node) error {
		copied, err := s.ask(*source, event.PartitionID, "", nil)
		s.table.merge(event.PartitionID, copied)
		return err
	})
}

// dropReleased does not use IsPrimary and IsReplica, which are false for all partitions while the map is stale.
func (s *store) dropReleased() {
	owned := map[string]bool{}
	for _, partition := range s.ck.GetPartitionsForNode(s.ck.GetMyNodeID()) {
		owned[partition.ID] = true
	}
	s.table.keepOnly(func(id string) bool { return owned[id] })
}

func (s *store) serveClient(w http.ResponseWriter, r *http.Request) {
	key := strings.TrimPrefix(r.URL.Path, "/kv/")
	stale := s.ck.IsStale()
	partition, err := s.ck.GetPartition(key)
	switch {
	case key == "" || !utf8.ValidString(key):
		http.Error(w, "the path needs a key in UTF-8", http.StatusBadRequest)
	case err != nil:
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	case stale:
		http.Error(w, "this store is cut off from the cluster", http.StatusServiceUnavailable)
	case partition.PrimaryNode == "":
		http.Error(w, "this store knows no owner of the key now", http.StatusServiceUnavailable)
	case r.Method == http.MethodGet:
		s.get(w, partition, key)
	case r.Method == http.MethodPut:
		s.put(w, r, partition, key)
	default:
		http.Error(w, "expected GET or PUT", http.StatusMethodNotAllowed)
	}
}

func (s *store) get(w http.ResponseWriter, partition *clusterkit.Partition, key string) {
	status := http.StatusNotFound
	for _, owner := range s.ck.GetNodes(partition) {
		found, err := s.ask(owner, partition.ID, key, nil)
		if one, ok := found[key]; ok {
			w.Write(one.Data)
			return
		} else if err != nil {
			status = http.StatusServiceUnavailable // this owner may have it
		}
	}
	http.Error(w, http.StatusText(status), status)
}

func (s *store) put(w http.ResponseWriter, r *http.Request, partition *clusterkit.Partition, key string) {
	data, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxValueSize))
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	written, copies := entries{key: {data, time.Now().UnixNano()}}, 0
	for _, owner := range s.ck.GetNodes(partition) {
		if _, err := s.ask(owner, partition.ID, key, written); err == nil {
			copies++
		} else if owner.Alive() {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
	}
	if copies == 0 {
		http.Error(w, "no owner lives", http.StatusServiceUnavailable)
	}
}

// ask gives a store these entries, and returns what it has of a key, or of the whole partition.
func (s *store) ask(node clusterkit.Node, partition, key string, given entries) (found entries, err error) {
	if node.ID == s.ck.GetMyNodeID() {
		s.table.merge(partition, given)
		return s.table.read(partition, key), nil
	}
	if node.Status == "down" {
		return nil, fmt.Errorf("%s is down", node.ID)
	}
	body, err := json.Marshal(given)
	if err != nil {
		return nil, err
	}
	target := "http://" + node.Services[service] + "/entries?" + url.Values{"partition": {partition}, "key": {key}}.Encode()
	request, err := http.NewRequestWithContext(s.ctx, http.MethodPost, target, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	response, err := s.peers.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	err = json.NewDecoder(response.Body).Decode(&found)
	return found, err
}

func (s *store) servePeer(w http.ResponseWriter, r *http.Request) {
	var given entries
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, 2*maxValueSize)).Decode(&given); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	partition := r.URL.Query().Get("partition")
	s.table.merge(partition, given)
	json.NewEncoder(w).Encode(s.table.read(partition, r.URL.Query().Get("key")))
}
