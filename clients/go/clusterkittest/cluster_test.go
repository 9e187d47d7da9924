//go:build linux

package clusterkittest

import (
	"context"
	"fmt"
	"net"
	"os"
	"runtime"
	"sort"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"clusterkit"
	"clusterkit/internal/expect"
)

var ctx = context.Background()

func connect(t *testing.T, node *Node) *clusterkit.Client {
	config := node.Config()
	config.Timeout = expect.Timeout
	client := expect.Must(clusterkit.NewClient(config))
	t.Cleanup(func() { expect.NoError(t, client.Close()) })
	return client
}

// primaries returns the IDs of the nodes that are the primary of any partition, as this node knows them now.
func primaries(t *testing.T, node *Node) string {
	var response struct{ Cluster view }
	expect.NoError(t, node.get("/v1/map", &response))
	var ids []string
	for _, partition := range response.Cluster.PartitionMap.Partitions {
		if !strings.Contains(strings.Join(ids, " "), partition.Primary) {
			ids = append(ids, partition.Primary)
		}
	}
	sort.Strings(ids)
	return strings.Join(ids, " ")
}

func TestANewClusterSurvivesTheLossOfItsLeaderAndComesToRestAfterEachChange(t *testing.T) {
	t.Parallel()
	cluster := Start(t, 3, "cluster.partition_count=16")
	first := cluster.Nodes[0]
	first.Kill()
	expect.Must(connect(t, first).Set(ctx, "key", []byte("value")))
	cluster.WaitAtRest()
	expect.Equal(t, primaries(t, cluster.Nodes[1]), "node-2 node-3")

	added := cluster.Add()
	cluster.WaitAtRest()
	expect.Equal(t, primaries(t, added), "node-2 node-3 node-4")
	expect.Equal(t, added.Config().Addresses[0], added.Address)

	first.Start()
	cluster.WaitAtRest()
	expect.Equal(t, primaries(t, first), "node-1 node-2 node-3 node-4")
	cluster.CLI("check")

	cluster.CLI("drain", "node-1")
	cluster.WaitAtRest()
	expect.Equal(t, primaries(t, added), "node-2 node-3 node-4")
}

func TestStoppedNodesStartOneByOneWithTheirData(t *testing.T) {
	t.Parallel()
	cluster := Start(t, 3)
	cluster.CLI("kv", "put", "key", "value")
	for _, node := range cluster.Nodes {
		node.Stop()
		expect.Equal(t, expect.ErrorOf(net.Dial("tcp", node.Address)) != nil, true)
	}
	for _, number := range []int{2, 0, 1} {
		cluster.Nodes[number].Start()
	}
	expect.Equal(t, string(expect.Must(connect(t, cluster.Nodes[1]).Get(ctx, "key")).Data), "value")
}

func TestAPausedNodeCountsAsDownAndCanBeStopped(t *testing.T) {
	t.Parallel()
	cluster := Start(t, 3)
	cluster.Nodes[0].Pause()
	cluster.WaitAtRest()
	expect.Equal(t, primaries(t, cluster.Nodes[1]), "node-2 node-3")
	cluster.Nodes[0].Stop()
	expect.Equal(t, len(cluster.running()), 2)
}

func TestIsNotAtRestUntilTheCopiesHaveFinished(t *testing.T) {
	t.Parallel()
	cluster := Start(t, 1, "cluster.partition_count=2")
	var copies atomic.Int32
	proceed := make(chan struct{})
	startProgram := func(node *Node, hook func(*clusterkit.PartitionChangeEvent)) {
		ck := expect.Must(clusterkit.New(clusterkit.Options{Config: node.Config()}))
		t.Cleanup(func() { expect.NoError(t, ck.Stop()) })
		ck.OnPartitionChange(hook)
		expect.NoError(t, ck.Start())
	}
	startProgram(cluster.Nodes[0], func(*clusterkit.PartitionChangeEvent) {})
	cluster.WaitAtRest()
	startProgram(cluster.Add(), func(*clusterkit.PartitionChangeEvent) { copies.Add(1); <-proceed })
	expect.Eventually(t, "a copy begins", func() bool { return copies.Load() > 0 })
	wasAtRest := cluster.checkAtRest() == nil
	close(proceed)
	expect.Equal(t, wasAtRest, false)
	cluster.WaitAtRest()
	expect.Equal(t, primaries(t, cluster.Nodes[0]), "node-1 node-2")
	expect.Equal(t, strings.Contains(cluster.CLI("--json", "partitions"), "in_sync"), false)
}

func TestStartsAlthoughMovesWaitForAProgram(t *testing.T) {
	t.Parallel()
	for _, handoff := range []string{"acknowledged", "safe"} {
		cluster := Start(t, 3, "rebalance.handoff="+handoff)
		cluster.Nodes[0].Kill()
		expect.Must(connect(t, cluster.Nodes[1]).Set(ctx, "key", nil))
	}
}

func TestDeclaresARenamedServiceAtAnAddressWhereTheProgramCanListen(t *testing.T) {
	t.Parallel()
	node := Start(t, 1, "service.kv.name=sessions", "health.threshold=9").Nodes[0]
	expect.Equal(t, expect.Must(connect(t, node).Nodes(ctx))[0].Services, map[string]string{"sessions": node.ServiceAddress})
	expect.NoError(t, expect.Must(net.Listen("tcp", node.ServiceAddress)).Close())
}

func TestKeepsThePortsOfAStoppedNodeFromOthers(t *testing.T) {
	t.Parallel()
	node := Start(t, 1).Nodes[0]
	node.Kill()
	for _, address := range []string{node.Address, node.ServiceAddress, node.transportAddress} {
		// Unlike a listener, a dialer binds without SO_REUSEADDR, so it notices the reservation.
		dialer := net.Dialer{LocalAddr: expect.Must(net.ResolveTCPAddr("tcp", address))}
		expect.Error(t, expect.ErrorOf(dialer.Dial("tcp", node.Address)), syscall.EADDRINUSE)
	}
}

func TestWorksAfterAuthenticationIsEnabled(t *testing.T) {
	t.Parallel()
	cluster := Start(t, 1)
	cluster.CLI("token", "new", "root", "admin=write")
	cluster.CLI("access", "close")
	cluster.Nodes[0].Stop()
	cluster.Nodes[0].Start()
	cluster.WaitAtRest()
	expect.Error(t, expect.ErrorOf(connect(t, cluster.Nodes[0]).Get(ctx, "key")), clusterkit.ErrUnauthorized)
}

func TestIgnoresTheVariablesAndLoginsOfTheUser(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("XDG_CONFIG_HOME", home)
	t.Setenv("CLUSTERKIT_CLUSTER_PARTITION_COUNT", "many")
	t.Setenv("CLUSTERKIT_CLUSTER_ID", "0123456789abcdef")
	t.Setenv("CLUSTERKIT_TOKEN", "wrong")
	cluster := Start(t, 1)
	login := cluster.Command("login")
	login.Stdin = strings.NewReader(cluster.CLI("token", "new", "root", "admin=write"))
	expect.NoError(t, login.Run())
	expect.Equal(t, len(expect.Must(os.ReadDir(home))), 0)
}

func TestANodeOutlivesTheThreadThatStartedIt(t *testing.T) {
	t.Parallel()
	cluster := Start(t, 1)
	thread := make(chan int, 1)
	go func() {
		runtime.LockOSThread() // The thread ends with this goroutine, unless it is the main thread.
		defer func() { thread <- syscall.Gettid() }()
		cluster.Nodes[0].Stop()
		cluster.Nodes[0].Start()
	}()
	if id := expect.Receive(t, thread); id != os.Getpid() {
		expect.Eventually(t, "the thread ends", func() bool { return !exists(fmt.Sprint("/proc/self/task/", id)) })
	}
	expect.Must(connect(t, cluster.Nodes[0]).Set(ctx, "key", nil))
}
