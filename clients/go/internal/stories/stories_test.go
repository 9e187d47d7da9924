//go:build linux

// Package stories has what the table of tests/clients does not tell, against real nodes.
package stories

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"testing"
	"time"

	"clusterkit"
	"clusterkit/clusterkittest"
	"clusterkit/internal/expect"
)

var ctx = context.Background()

func connect(t *testing.T, node *clusterkittest.Node) *clusterkit.Client {
	config := node.Config()
	config.Timeout = expect.Timeout
	return connectWith(t, config)
}

func connectWith(t *testing.T, config clusterkit.Config) *clusterkit.Client {
	client := expect.Must(clusterkit.NewClient(config))
	t.Cleanup(func() { expect.NoError(t, client.Close()) })
	return client
}

// Not parallel, because it looks for goroutines that are left.
func TestThreeNodes(t *testing.T) {
	cluster := clusterkittest.Start(t, 3)
	for _, scenario := range []struct {
		name string
		run  func(*testing.T, *clusterkit.Client)
	}{
		{"KeepBytesAsTheyAre", keepBytesAsTheyAre},
		{"CountEveryTransactionOfManyGoroutines", countEveryTransactionOfManyGoroutines},
		{"FenceWritesWhileALockIsHeld", fenceWritesWhileALockIsHeld},
		{"TakeEveryFieldOfACheck", takeEveryFieldOfACheck},
		{"ShareByWeightAndHandOverWithACheckpoint", shareByWeightAndHandOverWithACheckpoint},
		{"LetTasksComeAndGo", letTasksComeAndGo},
	} {
		t.Run(scenario.name, func(t *testing.T) { scenario.run(t, connect(t, cluster.Nodes[0])) })
		expect.NoGoroutinesLeft(t)
	}
	t.Run("KeepGrantsWhenTheLeaderDies", func(t *testing.T) { keepGrantsWhenTheLeaderDies(t, cluster) })
}

func keepBytesAsTheyAre(t *testing.T, client *clusterkit.Client) {
	data := []byte{0, 0xff, '"', 0xc3}
	for _, key := range []string{".", "..", "a//b/"} {
		version := expect.Must(client.Set(ctx, key, data, clusterkit.WithTTL(48*time.Hour)))
		wanted := clusterkit.Value{Key: key, Data: data, Version: version, TTL: 48 * time.Hour}
		expect.Equal(t, expect.Must(client.Get(ctx, key)), wanted)
		expect.Equal(t, expect.Must(client.Values(ctx, key, clusterkit.Local()))[0], wanted)
	}
	watch := expect.Must(client.WatchKey(ctx, "bytes"))
	expect.Equal(t, expect.Receive(t, watch.C).Kind, clusterkit.Reset)
	expect.Equal(t, expect.Receive(t, watch.C).Kind, clusterkit.Synced)
	for _, data := range [][]byte{data, {}} {
		then := []clusterkit.Op{clusterkit.OpSet("bytes", data), clusterkit.OpGet("bytes")}
		expect.Equal(t, expect.Must(client.Transact(ctx, clusterkit.Transaction{Then: then})).Results[1].Data, data)
		expect.Equal(t, expect.Receive(t, watch.C).Data, data)
	}
	large := make([]byte, 1<<20)
	expect.Must(client.Transact(ctx, clusterkit.Transaction{Then: []clusterkit.Op{clusterkit.OpSet("large", large)}}))
	expect.Error(t, expect.ErrorOf(client.Set(ctx, "k", nil, clusterkit.WithTTL(0))), clusterkit.ErrInvalid)
	expect.Error(t, expect.ErrorOf(client.Set(ctx, "k", nil, clusterkit.FencedBy(clusterkit.Fence{}))), clusterkit.ErrInvalid)
}

func countEveryTransactionOfManyGoroutines(t *testing.T, client *clusterkit.Client) {
	expect.Must(client.Set(ctx, "count", []byte("0")))
	var all sync.WaitGroup
	for goroutine := 0; goroutine < 4; goroutine++ {
		all.Add(1)
		go func() {
			defer all.Done()
			for counted := 0; counted < 5; {
				value := expect.Must(client.Get(ctx, "count"))
				next := strconv.Itoa(expect.Must(strconv.Atoi(string(value.Data))) + 1)
				if _, err := client.Transact(ctx, clusterkit.Transaction{
					If:   []clusterkit.Condition{clusterkit.VersionIs("count", value.Version)},
					Then: []clusterkit.Op{clusterkit.OpSet("count", []byte(next))},
				}); err == nil {
					counted++
				} else if !errors.Is(err, clusterkit.ErrVersionConflict) {
					t.Error(err)
					return
				}
			}
		}()
	}
	all.Wait()
	expect.Equal(t, string(expect.Must(client.Get(ctx, "count")).Data), "20")
}

func fenceWritesWhileALockIsHeld(t *testing.T, client *clusterkit.Client) {
	options := clusterkit.LockOptions{TTL: time.Hour}
	lock := expect.Must(client.Lock(ctx, "job", options))
	expect.Must(client.Set(lock.Context(), "state", nil, clusterkit.FencedBy(lock.Fence())))
	expect.Error(t, expect.ErrorOf(client.TryLock(ctx, "job", options)), clusterkit.ErrLocked)
	short, cancel := context.WithTimeout(ctx, 200*time.Millisecond)
	defer cancel()
	expect.Error(t, expect.ErrorOf(client.Lock(short, "job", options)), context.DeadlineExceeded)

	expect.NoError(t, lock.Unlock(ctx))
	expect.Error(t, lock.Context().Err(), context.Canceled)
	expect.Error(t, expect.ErrorOf(client.Delete(ctx, "state", clusterkit.FencedBy(lock.Fence()))), clusterkit.ErrFenced)
	next := expect.Must(client.TryLock(ctx, "job", options))
	expect.Equal(t, next.Index() > lock.Index(), true)
	expect.Must(client.Delete(ctx, "job"))
	expect.Error(t, next.Unlock(ctx), clusterkit.ErrLockLost)
}

func takeEveryFieldOfACheck(t *testing.T, client *clusterkit.Client) {
	node := expect.Must(client.Nodes(ctx))[0].IP
	expect.NoError(t, client.Register(ctx, clusterkit.Service{
		Name: "web", ID: "web 1", Address: "127.0.0.1", Port: 80, Meta: map[string]string{"a": "b"},
		Checks: []clusterkit.Check{{TTL: time.Hour, ID: "alive", Name: "n", Notes: "n", Status: clusterkit.Warning}, {
			HTTP: "http://" + node + "/health", Method: "GET", Headers: map[string]string{"A": "b"}, NoRedirects: true,
			Interval: time.Hour, Timeout: time.Minute, DeregisterAfter: time.Hour, Status: clusterkit.Passing,
			SuccessesBeforePassing: 1, FailuresBeforeWarning: 2, FailuresBeforeCritical: 3, OutputBytes: 9,
		}, {
			TCP: node, TLS: true, ServerName: "n", AnyCertificate: true, Status: clusterkit.Passing,
			Interval: time.Hour, FailuresBeforeCritical: 3,
		}},
	}))
	expect.Equal(t, len(expect.Must(client.Find(ctx, "web"))), 0)
	found := expect.Must(client.FindAll(ctx, "web"))[0]
	expect.Equal(t, []any{found.ID, found.Port, found.Meta["a"], found.Problem != ""}, []any{"web 1", 80, "b", true})
	expect.Equal(t, expect.Must(client.Deregister(ctx, "web", "web 1")), true)
}

// A ledger fails the test when two workers have one partition.
type ledger struct {
	t       *testing.T
	client  *clusterkit.Client
	holders sync.Map
}

func (l *ledger) join(group, id string, weight int) *clusterkit.Worker {
	return expect.Must(l.client.Join(ctx, group, clusterkit.WorkerOptions{
		ID: id, Partitions: 6, Weight: weight, TTL: time.Minute, Address: id + ":1",
		OnError: func(err error) { l.t.Error(err) },
		Gained: func(_ context.Context, grant *clusterkit.Grant) error {
			if other, isHeld := l.holders.LoadOrStore(grant.Partition, id); isHeld {
				return fmt.Errorf("%s has it, too", other)
			}
			return nil
		},
		Lost: func(ctx context.Context, grant *clusterkit.Grant) error {
			defer l.holders.Delete(grant.Partition)
			return expect.ErrorOf(l.client.Set(ctx, group+"/"+grant.Partition, []byte(id), clusterkit.FencedBy(grant.Fence())))
		},
	}))
}

func awaitGrants(t *testing.T, worker *clusterkit.Worker, count int) []*clusterkit.Grant {
	t.Helper()
	expect.Eventually(t, fmt.Sprint(worker.ID(), " holds ", count), func() bool { return len(worker.Grants()) == count })
	return worker.Grants()
}

func shareByWeightAndHandOverWithACheckpoint(t *testing.T, client *clusterkit.Client) {
	ledger := &ledger{t: t, client: client}
	ann := ledger.join("mail", "ann", 1)
	first := awaitGrants(t, ann, 6)[0]
	bob := ledger.join("mail", "bob", 2)
	awaitGrants(t, bob, 4)
	awaitGrants(t, ann, 2)
	expect.Equal(t, len(expect.Must(client.Keys(ctx, "mail/"))), 4)

	expect.NoError(t, ann.Leave(ctx))
	awaitGrants(t, bob, 6)
	expect.Error(t, expect.ErrorOf(client.Set(ctx, "late", nil, clusterkit.FencedBy(first.Fence()))), clusterkit.ErrFenced)
	grant := bob.Grant(clusterkit.PartitionOf("user:123", 6))
	expect.Equal(t, expect.Must(client.Group("mail").Owner(ctx, "user:123")), clusterkit.Owner{
		Partition: grant.Partition, Epoch: grant.Epoch, State: "held", Worker: &clusterkit.Holder{ID: "bob", Address: "bob:1"},
	})
	err := expect.ErrorOf(client.Join(ctx, "mail", clusterkit.WorkerOptions{Partitions: 7}))
	expect.Error(t, err, clusterkit.Code("partitions_differ"))
}

func letTasksComeAndGo(t *testing.T, client *clusterkit.Client) {
	group, none, tolerance := client.Group("tenants"), time.Duration(0), 20
	expect.Error(t, expect.ErrorOf(client.Join(ctx, "tenants", clusterkit.WorkerOptions{})), clusterkit.ErrNotFound)
	expect.Equal(t, expect.Must(group.Set(ctx, clusterkit.GroupSettings{
		Tasks: []string{"acme"}, Grace: &none, Delay: &none, MaxTTL: time.Hour, ReleaseTimeout: time.Hour, Tolerance: &tolerance,
	})), true)
	worker := expect.Must(client.Join(ctx, "tenants", clusterkit.WorkerOptions{TTL: time.Minute}))
	acme := awaitGrants(t, worker, 1)[0]
	expect.Equal(t, expect.Must(group.Owner(ctx, "acme")).Worker.ID, worker.ID())

	expect.Must(group.Set(ctx, clusterkit.GroupSettings{AddTasks: []string{"a/ü"}, RemoveTasks: []string{"acme"}}))
	expect.Receive(t, acme.Context().Done())
	expect.Eventually(t, "the router follows", func() bool {
		owners := expect.Must(group.Owners(ctx))
		return len(owners) == 1 && owners["a/ü"].Worker != nil
	})
	expect.Error(t, expect.ErrorOf(group.Delete(ctx, false)), clusterkit.Code("group_in_use"))
	expect.NoError(t, worker.Leave(ctx))
	expect.Equal(t, expect.Must(group.Delete(ctx, false)), true)
	expect.Eventually(t, "the router knows", func() bool {
		return errors.Is(expect.ErrorOf(group.Owners(ctx)), clusterkit.ErrNotFound)
	})
}

func leaderOf(t *testing.T, cluster *clusterkittest.Cluster) (leader *clusterkittest.Node) {
	expect.Eventually(t, "there is a leader", func() bool {
		var status struct{ Leader struct{ ID string } }
		expect.NoError(t, json.Unmarshal([]byte(cluster.CLI("--json", "status")), &status))
		for _, node := range cluster.Nodes {
			if node.ID == status.Leader.ID {
				leader = node
			}
		}
		return leader != nil
	})
	return leader
}

func keepGrantsWhenTheLeaderDies(t *testing.T, cluster *clusterkittest.Cluster) {
	leader := leaderOf(t, cluster)
	client := connect(t, leader)
	ledger := &ledger{t: t, client: client}
	ann := ledger.join("jobs", "ann", 1)
	before := awaitGrants(t, ann, 6)
	leader.Kill()
	awaitGrants(t, ledger.join("jobs", "bob", 1), 3)
	kept := 0
	for _, grant := range before {
		if grant.Held() {
			kept++
		}
	}
	expect.Equal(t, kept, 3)
}

func TestALockAndAGrantEndWhenTheNodeFreezesAndTheWorkerJoinsAgain(t *testing.T) {
	t.Parallel()
	cluster := clusterkittest.Start(t, 1)
	client := connect(t, cluster.Nodes[0])
	grants := make(chan *clusterkit.Grant, 100)
	expect.Must(client.Join(ctx, "g", clusterkit.WorkerOptions{
		Partitions: 1, TTL: 2 * time.Second, OnError: func(err error) { t.Log(err) },
		Gained: func(_ context.Context, grant *clusterkit.Grant) error { grants <- grant; return nil },
	}))
	grant := expect.Receive(t, grants)
	lock := expect.Must(client.Lock(ctx, "job", clusterkit.LockOptions{TTL: 2 * time.Second}))
	cluster.Nodes[0].Pause()
	expect.Receive(t, lock.Context().Done())
	expect.Receive(t, grant.Context().Done())
	cluster.Nodes[0].Resume()
	expect.Error(t, lock.Unlock(ctx), clusterkit.ErrLockLost)
	expect.Equal(t, expect.Receive(t, grants).Epoch >= grant.Epoch, true)
	expect.Equal(t, expect.Must(client.Lock(ctx, "job", clusterkit.LockOptions{})).Index() > lock.Index(), true)
}
