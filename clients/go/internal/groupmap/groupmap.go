// Package groupmap keeps the owners of a group's partitions, and applies the changes that nodes send. It sends
// no request, and nothing in it fails.
package groupmap

import "sync"

// An Update is a response with either a group's whole map or its changes.
type Update struct {
	Kind, Cursor      string
	ClusterID         string `json:"cluster_id"`
	Full              bool
	Version           uint64
	PartitionCount    int `json:"partition_count"`
	Workers           []Worker
	Partitions        []Grant
	RemovedWorkers    []string `json:"removed_workers"`
	RemovedPartitions []string `json:"removed_partitions"`
}

// A Worker is a member of the group.
type Worker struct{ ID, Address, Zone string }

// A Grant is the state of a partition or a task, with the ID of its worker.
type Grant struct {
	Partition, State, Worker string
	Epoch                    uint64
	Removed                  bool
}

// An Owner is a grant with a copy of the worker that holds it, or with nil if nobody does.
type Owner struct {
	Grant
	Holder *Worker
}

// A Map has the owners of a group's partitions. It is safe for concurrent use, and its zero value is empty.
type Map struct {
	mutex    sync.RWMutex // It guards the fields below.
	numbered int          // This is the partition count, or 0 in a group of tasks.
	workers  map[string]Worker
	grants   map[string]Grant
}

// Apply changes the map in place. The caller decides whether the update is newer than the map.
func (m *Map) Apply(update Update) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.numbered = update.PartitionCount
	if update.Kind == "tasks" {
		m.numbered = 0
	}
	if update.Full || m.grants == nil {
		m.workers, m.grants = map[string]Worker{}, make(map[string]Grant, len(update.Partitions))
	}
	for _, id := range update.RemovedWorkers {
		delete(m.workers, id)
	}
	for _, name := range update.RemovedPartitions {
		delete(m.grants, name)
	}
	for _, worker := range update.Workers {
		m.workers[worker.ID] = worker
	}
	for _, grant := range update.Partitions {
		if grant.Removed {
			delete(m.grants, grant.Partition)
		} else {
			m.grants[grant.Partition] = grant
		}
	}
}

// Owner returns the owner of a key's partition, or of the task with that name. It returns false for an unknown
// task.
func (m *Map) Owner(key string, partitionOf func(key string, count int) string) (Owner, bool) {
	m.mutex.RLock()
	defer m.mutex.RUnlock()
	if m.numbered > 0 {
		key = partitionOf(key, m.numbered)
	}
	grant, ok := m.grants[key]
	return m.ownerOf(grant), ok
}

// Owners returns the owners of all partitions or tasks, in no order.
func (m *Map) Owners() []Owner {
	m.mutex.RLock()
	defer m.mutex.RUnlock()
	owners := make([]Owner, 0, len(m.grants))
	for _, grant := range m.grants {
		owners = append(owners, m.ownerOf(grant))
	}
	return owners
}

func (m *Map) ownerOf(grant Grant) Owner {
	if worker, ok := m.workers[grant.Worker]; ok && (grant.State == "held" || grant.State == "releasing") {
		return Owner{grant, &worker}
	}
	return Owner{Grant: grant}
}
