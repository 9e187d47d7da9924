package known

import (
	"container/list"
	"sync"
)

// A RecentMap is a map of limited size. When it is full, it forgets the key that was used least recently.
type RecentMap struct {
	limit int

	mutex  sync.Mutex
	order  list.List // The most recently used entry comes first.
	places map[string]*list.Element
}

type recentEntry struct{ key, value string }

// NewRecentMap returns an empty map for at most limit keys.
func NewRecentMap(limit int) *RecentMap {
	return &RecentMap{limit: limit, places: map[string]*list.Element{}}
}

// Set gives a key its value, and marks it as used.
func (m *RecentMap) Set(key, value string) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.remove(key)
	m.places[key] = m.order.PushFront(recentEntry{key, value})
	if m.order.Len() > m.limit {
		m.remove(m.order.Back().Value.(recentEntry).key)
	}
}

// Get returns the value of a key, and marks it as used.
func (m *RecentMap) Get(key string) (value string, found bool) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	place, found := m.places[key]
	if !found {
		return "", false
	}
	m.order.MoveToFront(place)
	return place.Value.(recentEntry).value, true
}

// Remove forgets a key.
func (m *RecentMap) Remove(key string) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.remove(key)
}

func (m *RecentMap) remove(key string) {
	if place, found := m.places[key]; found {
		m.order.Remove(place)
		delete(m.places, key)
	}
}
