package clusterkit

// This file has the list of a watched service, and makes the copies that a program gets. It does no I/O.

import (
	"sort"
	"strings"
)

// An instanceKey identifies an instance of a service.
type instanceKey struct{ Node, ID string }

func (i *Instance) key() instanceKey { return instanceKey{i.Node, i.ID} }

func (k instanceKey) compare(other instanceKey) int {
	if k.Node != other.Node {
		return strings.Compare(k.Node, other.Node)
	}
	return strings.Compare(k.ID, other.ID)
}

// A listedInstance never changes, and no program gets its Tags.
type listedInstance struct {
	Instance // Its Meta is nil, because comparing with pairs is much cheaper than iterating over a map.
	meta     []metaPair
}

type metaPair struct{ name, value string }

func newListedInstance(from *Instance) *listedInstance {
	listed := &listedInstance{*from, make([]metaPair, 0, len(from.Meta))}
	for name, value := range from.Meta {
		listed.meta = append(listed.meta, metaPair{name, value})
	}
	listed.Meta = nil
	return listed
}

func (l *listedInstance) clone() Instance {
	copied := l.Instance
	copied.Tags, copied.Meta = append([]string{}, l.Tags...), make(map[string]string, len(l.meta))
	for _, pair := range l.meta {
		copied.Meta[pair.name] = pair.value
	}
	return copied
}

// equals ignores the difference between nil and empty.
func (l *listedInstance) equals(other *Instance) bool {
	if l.ID != other.ID || l.Node != other.Node || l.Name != other.Name || l.Address != other.Address ||
		l.Port != other.Port || l.Status != other.Status || l.Problem != other.Problem ||
		len(l.Tags) != len(other.Tags) || len(l.meta) != len(other.Meta) {
		return false
	}
	for i, tag := range l.Tags {
		if tag != other.Tags[i] {
			return false
		}
	}
	for _, pair := range l.meta {
		if value, found := other.Meta[pair.name]; !found || value != pair.value {
			return false
		}
	}
	return true
}

// An instanceList is ordered by key, and never changes. Its successor shares the unchanged instances.
type instanceList []*listedInstance

// search returns the place that the key has, or would have.
func (l instanceList) search(key instanceKey) (place int, found bool) {
	place = sort.Search(len(l), func(i int) bool { return l[i].key().compare(key) >= 0 })
	return place, place < len(l) && l[place].key() == key
}

func (l instanceList) equals(other instanceList) bool {
	if len(l) != len(other) {
		return false
	}
	for place, instance := range l {
		if instance == other[place] {
			continue
		}
		if copied := other[place].clone(); !instance.equals(&copied) {
			return false
		}
	}
	return true
}

// A ServiceList is the list of a [ServiceWatch] at one moment, ordered by node and then by ID. It never
// changes, so goroutines may share it, and getting it copies nothing. The zero value is an empty list.
type ServiceList struct{ instances instanceList }

// Len returns the number of instances.
func (l ServiceList) Len() int { return len(l.instances) }

// At returns a copy of an instance. It panics unless index is from 0 to Len()-1.
func (l ServiceList) At(index int) Instance { return l.instances[index].clone() }

// A serviceUpdate is the response to a request for changes.
type serviceUpdate struct {
	Cursor    string
	Full      bool // Instances is the whole list.
	Instances []Instance
	Removed   []instanceKey
}

// after returns the updated list, and whether it differs. It takes over the instances of the update.
func (l instanceList) after(update serviceUpdate) (_ instanceList, differs bool) {
	type edit struct {
		key      instanceKey
		instance *Instance // It is nil for a removal.
	}
	edits := make([]edit, 0, len(update.Removed)+len(update.Instances))
	for _, key := range update.Removed {
		edits = append(edits, edit{key, nil})
	}
	for i := range update.Instances {
		edits = append(edits, edit{update.Instances[i].key(), &update.Instances[i]})
	}
	if len(edits) == 0 && !update.Full {
		return l, false
	}
	sort.SliceStable(edits, func(a, b int) bool { return edits[a].key.compare(edits[b].key) < 0 })

	next, rest := make(instanceList, 0, len(l)+len(update.Instances)), l
	for _, one := range edits {
		place, found := rest.search(one.key)
		if !update.Full {
			next = append(next, rest[:place]...)
		}
		if one.instance != nil && found && rest[place].equals(one.instance) {
			next = append(next, rest[place])
		} else if one.instance != nil {
			next, differs = append(next, newListedInstance(one.instance)), true
		}
		if found {
			place++
		}
		rest = rest[place:]
	}
	if !update.Full {
		next = append(next, rest...)
	}
	return next, differs || len(next) != len(l)
}

// A listMatch says which instances of a list a program already has. It saves most of the work of a copy.
type listMatch struct {
	list    instanceList
	known   []Instance
	places  []int32 // For each instance of the list, this is 1 + the index of an equal one in known, or 0.
	matched int     // This many places are not 0.
}

// match takes known in any order, but is fastest with that of the list.
func (l instanceList) match(known []Instance) listMatch {
	m := listMatch{list: l, known: known, places: make([]int32, len(l))}
	next := 0
	for i := range known {
		place := next
		if place == len(l) || !l[place].equals(&known[i]) {
			if place, _ = l.search(known[i].key()); place == len(l) || !l[place].equals(&known[i]) {
				continue
			}
		}
		if m.places[place] == 0 {
			m.matched++
		}
		m.places[place], next = int32(i+1), place+1
	}
	return m
}

// follow is like match for a later list, but compares only the instances that have changed. All of known must
// have been in the earlier list.
func (m listMatch) follow(later instanceList) listMatch {
	next := listMatch{list: later, known: m.known, places: make([]int32, len(later))}
	before := 0
	for place, instance := range later {
		if before == len(m.list) || m.list[before] != instance {
			var found bool
			if before, found = m.list.search(instance.key()); !found || !instance.equals(&m.known[m.places[before]-1]) {
				continue
			}
		}
		next.places[place] = m.places[before]
		next.matched++
		before++
	}
	return next
}

func (m listMatch) isSame() bool { return m.matched == len(m.list) && m.matched == len(m.known) }

// copyList returns a new slice. Its instances share Tags and Meta with the equal ones in known, and nothing
// else.
func (m listMatch) copyList() []Instance {
	copies := make([]Instance, len(m.list))
	for place := 0; place < len(copies); {
		first, count := int(m.places[place]), 1
		if first == 0 {
			copies[place] = m.list[place].clone()
		} else {
			for place+count < len(copies) && int(m.places[place+count]) == first+count {
				count++
			}
			copy(copies[place:place+count], m.known[first-1:])
		}
		place += count
	}
	return copies
}
