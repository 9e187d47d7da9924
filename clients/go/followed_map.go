package clusterkit

import (
	"context"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	longestSilence = 10 * time.Second // some changes have no event, such as the start of a drain
	pauseAfterFail = time.Second
)

var ownersChange = []string{
	"partition_change", "partition_released", "partition_ready",
	"node_join", "node_rejoin", "node_leave", "service_change",
}

// Owners returns the nodes that have a key. Only the first call costs a request: from then on a goroutine follows
// the events. While no node responds, Owners goes by the last map.
func (c *Client) Owners(ctx context.Context, key string) (Owners, error) {
	known, err := c.owners.get(ctx)
	if err != nil {
		return Owners{}, err
	}
	partition := known.partitionOf(key)
	return Owners{partition, known.node(partition.PrimaryNode), known.nodes(partition.ReplicaNodes)}, nil
}

// Nodes returns all nodes, as the responding node knows them.
func (c *Client) Nodes(ctx context.Context) ([]Node, error) {
	var nodes []Node
	for {
		var page struct {
			Nodes   []Node
			HasMore bool `json:"has_more"`
		}
		if _, err := c.calls.get(ctx, "/nodes?limit=1000&offset="+strconv.Itoa(len(nodes)), &page); err != nil {
			return nil, err
		}
		if nodes = append(nodes, page.Nodes...); !page.HasMore {
			return nodes, nil
		}
	}
}

// A followedMap is the partition map, kept fresh from its first use on.
type followedMap struct {
	client *Client
	known  atomic.Pointer[clusterMap]
	follow sync.Once
}

func (f *followedMap) get(ctx context.Context) (*clusterMap, error) {
	if f.client.calls.life.hasEnded() {
		return nil, closedError(NoChange)
	}
	known, err := f.atLeast(ctx, 0)
	if err == nil {
		f.follow.Do(func() { f.client.calls.life.spawn(context.Background(), f.keepUp) })
	}
	return known, err
}

// atLeast returns a map that has the log up to index in it.
func (f *followedMap) atLeast(ctx context.Context, index uint64) (*clusterMap, error) {
	if known := f.known.Load(); known != nil && known.version >= index {
		return known, nil
	}
	err := f.refresh(ctx, index)
	return f.known.Load(), err
}

func (f *followedMap) refresh(ctx context.Context, atLeast uint64) error {
	var body struct{ Cluster Cluster }
	r := request{method: http.MethodGet, target: "/cluster", atLeast: atLeast, into: &body}
	known := f.known.Load()
	if known != nil {
		r.header = map[string]string{"If-None-Match": known.etag}
	}
	in, err := f.client.calls.send(ctx, r)
	if err != nil {
		return err
	}
	if in.status == http.StatusNotModified && known != nil {
		f.offer(&clusterMap{stamp{known.stamp.cluster, in.index()}, known.etag, known.cluster})
		return nil
	}
	if nodes := body.Cluster.Nodes; len(nodes) > 0 && strings.HasPrefix(nodes[0].IP, ":") { // http.ip_format = port
		if body.Cluster.Nodes, err = f.client.Nodes(ctx); err != nil {
			return err
		}
	}
	told := newClusterMap(body.Cluster, in.index(), in.header.Get("ETag"))
	if told == nil {
		return notFromANode(in, r)
	}
	f.offer(told)
	return nil
}

// offer never goes back to an older map.
func (f *followedMap) offer(told *clusterMap) {
	for {
		known := f.known.Load()
		if known != nil && !told.isNewerThan(known.stamp) || f.known.CompareAndSwap(known, told) {
			return
		}
	}
}

func (f *followedMap) keepUp(ctx context.Context) {
	trouble := complaint{log: f.client.log, what: "the partition map is not up to date"}
	for ctx.Err() == nil {
		err := f.followEvents(ctx, &trouble)
		if trouble.note(err); err != nil && sleep(ctx, pauseAfterFail) {
			_ = f.refresh(ctx, 0) // a token may lack the rule for events; the failure above is logged
		}
	}
}

// followEvents returns nil when another cluster has responded, which has other events.
func (f *followedMap) followEvents(ctx context.Context, trouble *complaint) error {
	cluster := f.known.Load().stamp.cluster
	events, start, err := f.client.eventsFromNow(ctx, ownersChange)
	if err != nil {
		return err
	}
	defer events.Close()
	silence := time.NewTicker(longestSilence)
	defer silence.Stop()
	for err = f.refresh(ctx, start); err == nil && f.known.Load().stamp.cluster == cluster; {
		trouble.note(nil)
		select {
		case event, ok := <-events.C:
			if !ok {
				return events.Err()
			}
			_, err = f.atLeast(ctx, event.Index)
		case <-silence.C:
			err = f.refresh(ctx, 0)
		}
	}
	return err
}
