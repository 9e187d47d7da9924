package main

import "sync"

// An entry is a value with the time of its write. The later one wins, so copies may arrive in any order.
type entry struct {
	Data    []byte
	Written int64
}

type entries = map[string]entry

// A table has the entries of one store, by partition.
type table struct {
	mutex      sync.RWMutex
	partitions map[string]entries
}

func (t *table) merge(partition string, more entries) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if t.partitions[partition] == nil {
		t.partitions[partition] = entries{}
	}
	for key, one := range more {
		if one.Written > t.partitions[partition][key].Written {
			t.partitions[partition][key] = one
		}
	}
}

// read returns the entry of a key, or all entries for the empty key.
func (t *table) read(partition, key string) entries {
	t.mutex.RLock()
	defer t.mutex.RUnlock()
	found := entries{}
	if one, ok := t.partitions[partition][key]; ok {
		found[key] = one
	} else if key == "" {
		for key, one := range t.partitions[partition] {
			found[key] = one
		}
	}
	return found
}

func (t *table) keepOnly(wanted func(partition string) bool) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	for partition := range t.partitions {
		if !wanted(partition) {
			delete(t.partitions, partition)
		}
	}
}
