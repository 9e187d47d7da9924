//go:build linux

package stories

import (
	"fmt"
	"sort"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"clusterkit"
	"clusterkit/clusterkittest"
	"clusterkit/internal/expect"
)

// A hookLog has a line for each call of a hook.
type hookLog struct{ lines sync.Map }

func (d *hookLog) write(at time.Time, words ...any) {
	if !at.IsZero() {
		d.lines.Store(fmt.Sprintln(words...), true)
	}
}

func (d *hookLog) await(t *testing.T, lines ...string) {
	t.Helper()
	for _, line := range lines {
		expect.Eventually(t, line, func() bool { _, found := d.lines.Load(line + "\n"); return found })
	}
}

func (d *hookLog) keep(ck *clusterkit.ClusterKit) {
	ck.OnPartitionChange(func(e *clusterkit.PartitionChangeEvent) {
		var from []string
		for _, node := range e.CopyFromNodes {
			from = append(from, node.Services["kv"])
		}
		d.write(e.Timestamp, e.ChangeReason, e.CopyToNode.ID, from)
	})
	ck.OnNodeJoin(func(e *clusterkit.NodeJoinEvent) {
		d.write(e.Timestamp, "join", e.Node.ID, e.ClusterSize, e.IsBootstrap)
	})
	ck.OnNodeRejoin(func(e *clusterkit.NodeRejoinEvent) {
		d.write(e.LastSeenAt, "rejoin", e.Node.ID, e.OfflineDuration > 0, len(e.PartitionsBeforeLeave))
	})
	ck.OnNodeLeave(func(e *clusterkit.NodeLeaveEvent) {
		d.write(e.Timestamp, "leave", e.Node.ID, e.Reason, len(e.PartitionsOwned), len(e.PartitionsReplica))
	})
	ck.OnRebalanceStart(func(e *clusterkit.RebalanceEvent) {
		d.write(e.Timestamp, "start", e.Trigger, e.TriggerNodeID, e.PartitionsToMove, len(e.NodesAffected) > 0)
	})
	ck.OnRebalanceComplete(func(e *clusterkit.RebalanceEvent, took time.Duration) {
		d.write(e.Timestamp, "complete", e.Trigger, took >= 0)
	})
	ck.OnClusterHealthChange(func(e *clusterkit.ClusterHealthEvent) {
		d.write(e.Timestamp, "health", e.Status, e.HealthyNodes, e.UnhealthyNodes, e.TotalNodes, e.UnhealthyNodeIDs)
	})
}

// addMachine starts a node and a program with a data hook, without which the node would get no copies.
func addMachine(t *testing.T, cluster *clusterkittest.Cluster) {
	ck := expect.Must(clusterkit.New(clusterkit.Options{HTTPAddr: cluster.Add().Address}))
	t.Cleanup(func() { ck.Stop() })
	ck.OnPartitionChange(func(*clusterkit.PartitionChangeEvent) {})
	expect.NoError(t, ck.Start())
}

func TestTheSevenHooksAndMethodsFollowAJoinAFailureAndARejoin(t *testing.T) {
	t.Parallel()
	cluster := clusterkittest.Start(t, 1, "cluster.partition_count=3", "rebalance.grace=1h", "http.ip_format=port")
	ck := expect.Must(clusterkit.New(clusterkit.Options{HTTPAddr: cluster.Nodes[0].Address}))
	defer ck.Stop()
	var hookLog hookLog
	hookLog.keep(ck)
	expect.NoError(t, ck.Start())
	expect.Equal(t, ck.GetMyNodeID(), "node-1")
	hookLog.await(t, "start node-1 []")
	expect.NoError(t, ck.RebalancePartitions())
	expect.Equal(t, len(ck.GetPartitionsForNode("node-1")), 3)
	expect.Equal(t, len(ck.GetPartitionsForNode("node-2")), 0)
	expect.NoError(t, ck.SetCustomData("flag", []byte("on")))
	expect.Equal(t, expect.Must(ck.GetCustomData("flag")), []byte("on"))
	expect.Equal(t, ck.ListCustomDataKeys(), []string{"flag"})
	expect.NoError(t, ck.DeleteCustomData("flag"))
	expect.Error(t, expect.ErrorOf(ck.GetCustomData("flag")), clusterkit.ErrNotFound)

	addMachine(t, cluster)
	hookLog.await(t, "join node-2 2 false", "start node_join node-2 3 true", "complete node_join true",
		"rebalance node-2 ["+cluster.Nodes[0].ServiceAddress+"]")
	addMachine(t, cluster)
	hookLog.await(t, "health healthy 3 0 3 []")
	cluster.WaitAtRest()
	expect.Eventually(t, "each node is a primary", func() bool {
		primaries := map[string]bool{}
		for _, partition := range ck.GetCluster().PartitionMap.Partitions {
			primaries[partition.PrimaryNode] = true
		}
		return len(primaries) == 3
	})

	partition := expect.Must(ck.GetPartition("user:123"))
	owners := ck.GetNodes(partition)
	expect.Equal(t, append([]clusterkit.Node{*ck.GetPrimary(partition)}, ck.GetReplicas(partition)...), owners)
	expect.Equal(t, ck.IsPrimary(partition), owners[0].ID == "node-1")
	expect.Equal(t, ck.IsReplica(partition), owners[0].ID != "node-1")
	sort.Slice(owners, func(a, b int) bool { return owners[a].ID < owners[b].ID })
	expect.Equal(t, []string{owners[0].IP, owners[1].IP, owners[2].IP}, cluster.Nodes[0].Config().Addresses)
	expect.Equal(t, ck.GetMetrics().NodeCount, 3)
	expect.Equal(t, ck.HealthCheck().NodeID, "node-1")

	cluster.Nodes[2].Kill()
	hookLog.await(t, "leave node-3 health_check_failure 1 2", "health degraded 2 1 3 [node-3]")
	expect.Equal(t, ck.GetCluster().NodeMap["node-3"].Alive(), false)
	cluster.Nodes[2].Start()
	hookLog.await(t, "rejoin node-3 true 3")

	var status atomic.Value
	ck.OnClusterHealthChange(func(e *clusterkit.ClusterHealthEvent) { status.Store(e.Status) })
	cluster.Nodes[1].Kill()
	cluster.Nodes[2].Kill()
	expect.Eventually(t, "the quorum is lost", func() bool { return status.Load() == "critical" })
	cluster.Nodes[1].Start()
	expect.Eventually(t, "the quorum is back", func() bool { return status.Load() == "degraded" })

	cluster.Nodes[0].Kill()
	expect.Error(t, ck.HealthCheck().Err, clusterkit.ErrUnreachable)
	expect.Must(ck.GetPartition("user:123"))
}
