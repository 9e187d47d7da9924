package known

import (
	"container/list"
	"sync"
)

// A RecentSet is a set of limited size. When it is full, it forgets the key that was used least recently.
type RecentSet struct {
	limit int

	mutex  sync.Mutex
	order  list.List // The most recently used key comes first.
	places map[string]*list.Element
}

// NewRecentSet returns an empty set for at most limit keys.
func NewRecentSet(limit int) *RecentSet {
	return &RecentSet{limit: limit, places: map[string]*list.Element{}}
}

// Add inserts a key, or marks it as used.
func (s *RecentSet) Add(key string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.remove(key)
	s.places[key] = s.order.PushFront(key)
	if s.order.Len() > s.limit {
		s.remove(s.order.Back().Value.(string))
	}
}

// Has reports whether the set has a key, and marks it as used.
func (s *RecentSet) Has(key string) bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	place, found := s.places[key]
	if found {
		s.order.MoveToFront(place)
	}
	return found
}

// Remove forgets a key.
func (s *RecentSet) Remove(key string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.remove(key)
}

func (s *RecentSet) remove(key string) {
	if place, found := s.places[key]; found {
		s.order.Remove(place)
		delete(s.places, key)
	}
}
