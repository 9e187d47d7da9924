package clusterkit

import (
	"context"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"clusterkit/internal/groupmap"
)

const (
	groupWait  = 5 * time.Second // a node that freezes or is cut off goes unnoticed for so long
	groupGrace = 2 * time.Second // for the response after the wait
)

// A Group looks up the workers of a group, and changes its settings. To become a worker, use [Client.Join].
type Group struct {
	client *Client
	name   string

	known     atomic.Pointer[groupMap]
	follow    sync.Once
	isDeleted atomic.Bool
	problem   atomic.Pointer[Error]
}

// An Owner says which worker holds a partition of a group.
type Owner struct {
	Partition string
	// Epoch is the fencing number of the grant, as in Grant.Epoch.
	Epoch uint64
	// State is "free", "held", "releasing" or "reserved".
	State string
	// Worker is nil while nobody holds the partition.
	Worker *Holder
}

// A Holder is the worker that holds a partition, with the ID, Address and Zone of its [WorkerOptions].
type Holder struct{ ID, Address, Zone string }

// GroupSettings are the changes that [Group.Set] makes. A zero or nil field keeps its current value.
// docs/develop/workers.md has the details and the defaults.
type GroupSettings struct {
	// Partitions is the number of partitions. Leave it 0 for a group of tasks.
	Partitions int
	// Tasks replaces all tasks, unless it is nil. AddTasks and RemoveTasks change single tasks.
	Tasks       []string
	AddTasks    []string
	RemoveTasks []string

	// Grace is how long partitions stay reserved for an absent worker. Joins that are less than Delay apart
	// are planned together.
	Grace, Delay *time.Duration
	// MaxTTL is the longest lease that a worker may have. A worker that takes longer than ReleaseTimeout to
	// release a partition is evicted.
	MaxTTL, ReleaseTimeout time.Duration
	// Tolerance is the load imbalance that causes no move, in percent.
	Tolerance *int
}

// Group returns the group with this name, which need not exist. It sends no request, and returns the same
// Group for the same name.
func (c *Client) Group(name string) *Group {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.groups[name] == nil {
		c.groups[name] = &Group{client: c, name: name}
	}
	return c.groups[name]
}

// Owner returns the partition of a key and the worker that holds it. In a group of tasks, the key is a task's
// name. Owner fails with [ErrNotFound] if the group or the task does not exist.
//
// Only the first call sends a request. From then on, a goroutine keeps the group's map up to date. The map
// can lag briefly, and while no node responds, Owner uses the last one.
func (g *Group) Owner(ctx context.Context, key string) (Owner, error) {
	known, err := g.get(ctx)
	if err != nil {
		return Owner{}, err
	}
	owner, ok := known.Owner(key, PartitionOf)
	if !ok {
		return Owner{}, newError(ErrNotFound, NoChange, "group %q has no task %q", g.name, key)
	}
	return publicOwner(owner), nil
}

// Owners returns the owners of all partitions or tasks, by name. It uses the same map as [Group.Owner], and
// fails with [ErrNotFound] if the group does not exist.
func (g *Group) Owners(ctx context.Context) (map[string]Owner, error) {
	known, err := g.get(ctx)
	if err != nil {
		return nil, err
	}
	all := known.Owners()
	owners := make(map[string]Owner, len(all))
	for _, owner := range all {
		owners[owner.Partition] = publicOwner(owner)
	}
	return owners, nil
}

// Problem returns why the last update of the group's map has failed, or nil if it has succeeded.
func (g *Group) Problem() error { return loadError(&g.problem) }

// Set creates the group or changes its settings, and reports whether the group is new. It fails with
// [ErrInvalid] or the code "invalid_argument" for an invalid name or setting.
func (g *Group) Set(ctx context.Context, settings GroupSettings) (bool, error) {
	for _, names := range [][]string{settings.Tasks, settings.AddTasks, settings.RemoveTasks} {
		if err := checkUTF8("task", names...); err != nil {
			return false, err
		}
	}
	body := struct {
		Partitions     int           `json:"partitions,omitempty"`
		Tasks          *[]string     `json:"tasks,omitempty"`
		AddTasks       []string      `json:"add_tasks,omitempty"`
		RemoveTasks    []string      `json:"remove_tasks,omitempty"`
		Grace          *wireDuration `json:"grace,omitempty"`
		Delay          *wireDuration `json:"delay,omitempty"`
		MaxTTL         wireDuration  `json:"max_ttl,omitempty"`
		ReleaseTimeout wireDuration  `json:"release_timeout,omitempty"`
		Tolerance      *int          `json:"tolerance,omitempty"`
	}{
		settings.Partitions, nil, settings.AddTasks, settings.RemoveTasks,
		(*wireDuration)(settings.Grace), (*wireDuration)(settings.Delay),
		wireDuration(settings.MaxTTL), wireDuration(settings.ReleaseTimeout), settings.Tolerance,
	}
	if settings.Tasks != nil {
		body.Tasks = &settings.Tasks
	}
	var result struct{ Created bool }
	_, err := g.send(ctx, request{method: http.MethodPut, json: body, into: &result})
	return result.Created, err
}

// Delete removes the group, and reports whether it existed. While the group has workers, Delete fails with
// the code "group_in_use", unless force is true, which evicts them.
func (g *Group) Delete(ctx context.Context, force bool) (bool, error) {
	_, err := g.send(ctx, request{method: http.MethodDelete, target: "?force=" + strconv.FormatBool(force)})
	return wasThere(err)
}

func groupPath(name string) string { return "/v1/groups/" + segment(name) }

// send puts the path of the group before the request's target.
func (g *Group) send(ctx context.Context, r request) (*response, error) {
	if g.name == "" {
		return nil, newError(ErrInvalid, r.outcome(false), "a group needs a name")
	}
	r.target = groupPath(g.name) + r.target
	return g.client.calls.send(ctx, r)
}

func (g *Group) get(ctx context.Context) (*groupMap, error) {
	lifetime := g.client.calls.lifetime
	if lifetime.HasEnded() {
		return nil, closedError(NoChange)
	}
	if g.known.Load() == nil {
		var update groupmap.Update
		r := request{method: http.MethodGet, target: "/map", into: &update}
		in, err := g.send(ctx, r)
		if err != nil {
			return nil, err
		}
		at, ok := groupStamp(update)
		if !ok {
			return nil, notFromANode(in, r)
		}
		g.follow.Do(func() {
			first := new(groupMap)
			first.advance(update, at)
			g.known.Store(first)
			lifetime.Spawn(context.Background(), g.keepUp)
		})
	}
	if g.isDeleted.Load() {
		return nil, newError(ErrNotFound, NoChange, "there is no group %q any more", g.name)
	}
	return g.known.Load(), nil
}

func (g *Group) keepUp(ctx context.Context) {
	problems := problemLogger{log: g.client.log, what: "the map of group " + g.name + " is not up to date"}
	for turn := g.client.calls.rotation(); ; {
		isFresh, failure := g.poll(ctx, turn.place)
		switch {
		case ctx.Err() != nil:
			return
		case isFresh:
			turn.failures = 0
			g.problem.Store(nil)
			g.isDeleted.Store(false)
			problems.note(nil)
		case failure == nil:
			turn.failed(ctx, 0)
		default:
			g.problem.Store(failure)
			if failure.Code == ErrNotFound {
				g.isDeleted.Store(true)
			} else if !failure.passing {
				problems.note(failure)
			}
			turn.failed(ctx, failure.retryAfter)
		}
	}
}

// poll returns false without a failure if the node has an older map.
func (g *Group) poll(ctx context.Context, place int) (bool, *Error) {
	var body groupmap.Update
	known := g.known.Load()
	query := "?wait=" + durationText(groupWait) + "&since=" + known.cursor
	r := request{method: http.MethodGet, target: groupPath(g.name) + "/map" + query, into: &body}
	in, failure := g.client.calls.ask(ctx, place, r, groupWait+groupGrace)
	if failure != nil {
		return false, failure
	}
	at, ok := groupStamp(body)
	if !ok {
		return false, notFromANode(in, r)
	}
	if !at.mayReplace(known.stamp) {
		return false, nil
	}
	known.advance(body, at)
	return true, nil
}

// A groupMap is a group's map with its position. Only one goroutine updates it and uses the position.
type groupMap struct {
	groupmap.Map
	stamp
	cursor string
}

// groupStamp returns false for a malformed response.
func groupStamp(update groupmap.Update) (stamp, bool) {
	at, ok := stampOf(update.ClusterID, update.Version)
	return at, ok && update.Cursor != ""
}

func (m *groupMap) advance(update groupmap.Update, at stamp) {
	m.stamp, m.cursor = at, update.Cursor
	m.Apply(update)
}

func publicOwner(owner groupmap.Owner) Owner {
	return Owner{Partition: owner.Partition, Epoch: owner.Epoch, State: owner.State, Worker: (*Holder)(owner.Holder)}
}
