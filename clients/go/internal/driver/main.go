// The driver for the stories of tests/clients: it reads a request a line, and answers with a line, as JSON.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"sort"
	"sync"
	"time"

	"clusterkit"
)

type words = map[string]any

type request struct {
	Do                                   string
	Addresses                            []string
	TimeoutMs                            int `json:"timeout_ms"`
	Token, Authorities, Certificate, Key string
	TokenFile                            string `json:"token_file"`
	ClusterID                            string `json:"cluster_id"`
	FollowMembers                        bool   `json:"follow_members"`
	MaxAgeMs                             int    `json:"max_age_ms"`
	AllowStalePrimary                    bool   `json:"allow_stale_primary"`

	Value    string
	Prefix   *string
	Cursor   string
	Cas      *uint64
	Local    bool
	TTLMs    int `json:"ttl_ms"`
	If, Then []part

	Since  *uint64
	Types  []string
	WaitMs int `json:"wait_ms"`

	Service string
	Port    int
	Tags    []string
	TTLs    int `json:"ttl_s"`
	Well    bool

	Address           string
	ClusterWide       bool `json:"cluster_wide"`
	DeregisterAfterMs int  `json:"deregister_after_ms"`

	Group, ID string

	Journal, Rules string
	Keep           bool
}

type driver struct {
	client  *clusterkit.Client
	events  *clusterkit.Stream[clusterkit.Event]
	changes *clusterkit.Stream[clusterkit.Change]
	held    *clusterkit.Lock
	worker  *clusterkit.Worker
	session *clusterkit.EphemeralSession
	last    clusterkit.Change

	discovery
	elections
	instance

	mutex      sync.Mutex // It guards staleCalls.
	staleCalls []bool
}

var (
	ctx = context.Background()
	ok  = words{"ok": true}
)

func main() {
	var d driver
	actions := map[string]func(request) (words, error){
		"connect": d.connect, "quit": d.quit, "owners": d.owners, "lookup": d.lookup, "nodes": d.nodes,
		"set": d.set, "get": d.get, "delete": d.delete, "list": d.list, "values": d.values,
		"delete_prefix": d.deletePrefix, "transact": d.transact, "watch": d.watch, "change": d.change,
		"follow": d.follow, "next": d.next, "lock": d.lock, "release": d.release,
		"offer": d.offer, "report": d.report, "find": d.find, "withdraw": d.withdraw,
		"work": d.work, "grants": d.grants, "route": d.route,
		"cursor": d.cursor, "keep": d.keep, "end_session": d.endSession, "stale": d.stale,
		"register": d.register, "health": d.health, "deregister": d.deregister, "track": d.track, "tracked": d.tracked,
		"held": d.isHeld, "campaign": d.campaign, "leads": d.leads, "resign": d.resign, "fenced": d.fenced,
		"leader": d.leader, "observe": d.observe, "observed": d.observed,
		"shard": d.shard, "shard_route": d.shardRoute, "confirm": d.confirm, "close_shard": d.closeShard,
	}
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	in.DisallowUnknownFields()
	for asked := (request{}); asked.Do != "quit"; {
		asked = request{}
		if err := in.Decode(&asked); err == io.EOF {
			return
		} else if err != nil || actions[asked.Do] == nil {
			log.Fatalf("the request %q is not understood: %v", asked.Do, err)
		}
		answer, err := actions[asked.Do](asked)
		if err != nil {
			answer = failure(err)
		}
		if err := out.Encode(answer); err != nil {
			log.Fatal(err)
		}
	}
}

func failure(err error) words {
	var failed *clusterkit.Error
	if !errors.As(err, &failed) {
		log.Fatalf("%T is no error of the client: %v", err, err)
	}
	answer := words{"error": string(failed.Code), "outcome": failed.Outcome, "message": failed.Message}
	if failed.Condition >= 0 {
		answer["condition"] = failed.Condition
	}
	return answer
}

func milliseconds(count int) time.Duration { return time.Duration(count) * time.Millisecond }

// receive returns nil if nothing came in time.
func receive[Item any](stream *clusterkit.Stream[Item], waitMs int) (*Item, error) {
	select {
	case item, open := <-stream.C:
		if !open {
			return nil, stream.Err()
		}
		return &item, nil
	case <-time.After(milliseconds(waitMs)):
		return nil, nil
	}
}

func (d *driver) connect(r request) (_ words, err error) {
	var onStale func(bool)
	if r.MaxAgeMs != 0 {
		onStale = func(stale bool) {
			d.mutex.Lock()
			defer d.mutex.Unlock()
			d.staleCalls = append(d.staleCalls, stale)
		}
	}
	d.client, err = clusterkit.NewClient(clusterkit.Config{
		Addresses: r.Addresses, Timeout: milliseconds(r.TimeoutMs), Token: r.Token, TokenFile: r.TokenFile,
		Authorities: r.Authorities, Certificate: r.Certificate, Key: r.Key,
		ClusterID: r.ClusterID, FollowMembers: r.FollowMembers, MaxAge: milliseconds(r.MaxAgeMs), OnStale: onStale,
		AllowStalePrimary: r.AllowStalePrimary,
	})
	return ok, err
}

func (d *driver) stale(request) (words, error) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	return words{"calls": append([]bool{}, d.staleCalls...)}, nil
}

func (d *driver) quit(request) (words, error) {
	if d.client == nil {
		return ok, nil
	}
	return ok, d.client.Close()
}

func (d *driver) work(r request) (_ words, err error) {
	d.worker, err = d.client.Join(ctx, r.Group, clusterkit.WorkerOptions{ID: r.ID})
	return ok, err
}

func (d *driver) grants(request) (words, error) {
	held := []string{}
	for _, grant := range d.worker.Grants() {
		held = append(held, fmt.Sprint(grant.Partition, "/", grant.PartitionCount))
	}
	return words{"grants": held}, nil
}

func (d *driver) route(r request) (words, error) {
	owner, err := d.client.Group(r.Group).Owner(ctx, r.Key)
	if owner.Worker == nil {
		return words{"owner": ""}, err
	}
	return words{"owner": owner.Partition + " " + owner.Worker.ID}, nil
}

func (d *driver) lookup(r request) (words, error) {
	found, err := d.client.Lookup(ctx, r.Key)
	return words{"partition": found.Partition, "epoch": found.Epoch, "map_epoch": found.MapEpoch,
		"cluster_id": found.ClusterID, "owners": found.Owners}, err
}

func (d *driver) owners(r request) (words, error) {
	owners, err := d.client.Owners(ctx, r.Key)
	if err != nil {
		return nil, err
	}
	answer := words{"partition": owners.Partition.ID, "epoch": owners.Partition.Epoch, "replicas": ids(owners.Replicas)}
	answer["primary"], answer["primary_address"] = nil, nil
	if owners.Primary != nil {
		answer["primary"], answer["primary_address"] = owners.Primary.ID, owners.Primary.IP
	}
	return answer, nil
}

func (d *driver) nodes(request) (words, error) {
	nodes, err := d.client.Nodes(ctx)
	sort.Slice(nodes, func(a, b int) bool { return nodes[a].ID < nodes[b].ID })
	return words{"nodes": ids(nodes)}, err
}

func ids(nodes []clusterkit.Node) []string {
	all := []string{}
	for _, node := range nodes {
		all = append(all, node.ID)
	}
	return all
}

func (d *driver) follow(r request) (_ words, err error) {
	if r.Since == nil {
		d.events, err = d.client.Events(ctx, r.Types...)
	} else {
		d.events, err = d.client.EventsSince(ctx, *r.Since, r.Types...)
	}
	return ok, err
}

func (d *driver) next(r request) (words, error) {
	event, err := receive(d.events, r.WaitMs)
	if event == nil {
		return words{"type": nil}, err
	}
	return words{"type": event.Type, "seq": event.Seq, "data": json.RawMessage(event.JSON)}, nil
}

func (d *driver) lock(r request) (_ words, err error) {
	options := clusterkit.LockOptions{TTL: milliseconds(r.TTLMs)}
	if r.WaitMs == 0 {
		d.held, err = d.client.TryLock(ctx, r.Key, options)
	} else {
		limited, cancel := context.WithTimeout(ctx, milliseconds(r.WaitMs))
		defer cancel()
		d.held, err = d.client.Lock(limited, r.Key, options)
	}
	if errors.Is(err, clusterkit.ErrLocked) {
		return words{"lock": nil}, nil
	} else if err != nil {
		return nil, err
	}
	return words{"lock": d.held.Index()}, nil
}

func (d *driver) release(request) (words, error) { return ok, d.held.Unlock(ctx) }

func (d *driver) isHeld(request) (words, error) {
	return words{"held": d.held != nil && d.held.Err() == nil}, nil
}
