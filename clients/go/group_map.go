package clusterkit

import (
	"strings"
	"sync"
)

// A wireGroup is a response with either a group's whole map or its changes.
type wireGroup struct {
	Kind, Cursor      string
	ClusterID         string `json:"cluster_id"`
	Full              bool
	Version           uint64
	PartitionCount    int `json:"partition_count"`
	Workers           []Holder
	Partitions        []wireGrant
	RemovedWorkers    []string `json:"removed_workers"`
	RemovedPartitions []string `json:"removed_partitions"`
}

type wireGrant struct {
	Partition, State, Worker string
	Epoch                    uint64
	Removed                  bool
}

// A groupMap has the owners of a group's partitions. One goroutine updates it in place, and any may look up owners.
type groupMap struct {
	stamp
	cursor, etag string // A map from an older node has an ETag and no cursor.

	mutex    sync.RWMutex // It guards the fields below.
	numbered int          // This is the partition count, or 0 in a group of tasks.
	workers  map[string]Holder
	grants   map[string]wireGrant
}

// groupStamp returns false for a malformed response. An older node names its cluster only in the ETag.
func groupStamp(told wireGroup, etag string) (stamp, bool) {
	cluster, _, _ := strings.Cut(or(told.ClusterID, strings.Trim(strings.TrimPrefix(etag, "W/"), `"`)), "-")
	return stampOf(cluster, told.Version)
}

func (m *groupMap) apply(told wireGroup, at stamp, etag string) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.stamp, m.cursor, m.etag, m.numbered = at, told.Cursor, etag, told.PartitionCount
	if told.Kind == "tasks" {
		m.numbered = 0
	}
	if told.Full || told.Cursor == "" || m.grants == nil {
		m.workers, m.grants = map[string]Holder{}, make(map[string]wireGrant, len(told.Partitions))
	}
	for _, id := range told.RemovedWorkers {
		delete(m.workers, id)
	}
	for _, name := range told.RemovedPartitions {
		delete(m.grants, name)
	}
	for _, worker := range told.Workers {
		m.workers[worker.ID] = worker
	}
	for _, grant := range told.Partitions {
		if grant.Removed {
			delete(m.grants, grant.Partition)
		} else {
			m.grants[grant.Partition] = grant
		}
	}
}

// owner returns false for an unknown task.
func (m *groupMap) owner(key string) (Owner, bool) {
	m.mutex.RLock()
	defer m.mutex.RUnlock()
	if m.numbered > 0 {
		key = PartitionOf(key, m.numbered)
	}
	grant, ok := m.grants[key]
	return m.ownerOf(grant), ok
}

func (m *groupMap) owners() map[string]Owner {
	m.mutex.RLock()
	defer m.mutex.RUnlock()
	owners := make(map[string]Owner, len(m.grants))
	for name, grant := range m.grants {
		owners[name] = m.ownerOf(grant)
	}
	return owners
}

func (m *groupMap) ownerOf(grant wireGrant) Owner {
	owner := Owner{Partition: grant.Partition, Epoch: grant.Epoch, State: grant.State}
	if worker, ok := m.workers[grant.Worker]; ok && (grant.State == "held" || grant.State == "releasing") {
		owner.Worker = &worker
	}
	return owner
}
