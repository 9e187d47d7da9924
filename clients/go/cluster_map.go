package clusterkit

// Who owns which key, computed from responses to GET /v1/map. Pure.

import (
	"crypto/md5"
	"encoding/binary"
	"strconv"
	"strings"
)

// A Node is a member of the cluster.
type Node struct {
	ID string `json:"id"`
	// IP is the host:port of the node's HTTP API.
	IP   string `json:"ip"`
	Name string `json:"name"`
	// Status is "joining", "active", "suspect", "draining", "left" or "down".
	Status string `json:"status"`
	// Zone is the node's failure domain, or empty if it has none.
	Zone string `json:"zone"`
	// Services has the addresses of the services in the node's configuration, and of the followed one, by name.
	Services map[string]string `json:"services,omitempty"`
	// NoDataHook is true if the application has not started on this node, although it has on others. Writes skip it.
	NoDataHook bool `json:"no_data_hook,omitempty"`
}

// Alive reports whether the cluster expects the node to respond, which means that it is not down and has not
// left.
func (n Node) Alive() bool { return n.Status != "down" && n.Status != "left" }

func (n Node) clone() *Node {
	services := make(map[string]string, len(n.Services))
	for name, address := range n.Services {
		services[name] = address
	}
	n.Services = services
	return &n
}

// A Partition is a share of the key space, with the IDs of the nodes that own it.
type Partition struct {
	// ID is a name such as "partition-7".
	ID string `json:"id"`
	// PrimaryNode is the ID of the primary, or empty if the partition has none.
	PrimaryNode string `json:"primary_node"`
	// ReplicaNodes has the IDs of the other owners.
	ReplicaNodes []string `json:"replica_nodes"`
	// Epoch rises with each change of the owners. To fence a former primary, make your application store
	// refuse a lower epoch than it has seen.
	Epoch uint64 `json:"epoch"`
	// State is "active", "moving", "under_replicated", "offline" or "unassigned".
	State string `json:"state"`
	// UnlistedNodes are copying the partition after a restart or for a move. They get no writes and serve nothing
	// yet, but must keep their data.
	UnlistedNodes []string `json:"unlisted,omitempty"`
}

func (p Partition) clone() *Partition {
	p.ReplicaNodes = append([]string{}, p.ReplicaNodes...)
	p.UnlistedNodes = append([]string(nil), p.UnlistedNodes...)
	return &p
}

// involves reports whether the node needs the partition's data.
func (p Partition) involves(nodeID string) bool {
	return nodeID != "" && (contains(p.ownerIDs(), nodeID) || contains(p.UnlistedNodes, nodeID))
}

func (p Partition) ownerIDs() []string { return append([]string{p.PrimaryNode}, p.ReplicaNodes...) }

// A Cluster is a snapshot of the cluster's nodes and partitions.
type Cluster struct {
	ID    string `json:"id"`
	Name  string `json:"name"`
	Nodes []Node `json:"nodes"`
	// NodeMap has the entries of Nodes by ID.
	NodeMap      map[string]*Node `json:"-"`
	PartitionMap *PartitionMap    `json:"partition_map"`
	Config       *ClusterConfig   `json:"config"`
}

// A PartitionMap has all partitions by ID.
type PartitionMap struct {
	Partitions map[string]*Partition `json:"partitions"`
}

// A ClusterConfig has the settings that all nodes share.
type ClusterConfig struct {
	ClusterName    string `json:"cluster_name"`
	PartitionCount int    `json:"partition_count"`
	// ReplicationFactor is the number of owners that each partition should have, including the primary.
	ReplicationFactor int `json:"replication_factor"`
}

// clone leaves out the partitions.
func (c Cluster) clone() *Cluster {
	other := &Cluster{ID: c.ID, Name: c.Name, Nodes: make([]Node, len(c.Nodes)), NodeMap: map[string]*Node{}}
	other.PartitionMap, other.Config = &PartitionMap{map[string]*Partition{}}, &ClusterConfig{}
	for i, node := range c.Nodes {
		other.Nodes[i] = *node.clone()
		other.NodeMap[node.ID] = &other.Nodes[i]
	}
	if c.Config != nil {
		*other.Config = *c.Config
	}
	return other
}

// Owners is the result of [Client.Owners]: a key's partition, and the nodes that own it.
type Owners struct {
	Partition *Partition
	// Primary is nil while the partition has no primary.
	Primary  *Node
	Replicas []Node
}

// PartitionOf returns the ID of a key's partition among count partitions, as nodes and groups compute it. It
// panics unless count is positive.
func PartitionOf(key string, count int) string {
	if count <= 0 {
		panic("clusterkit: PartitionOf needs a positive count")
	}
	return "partition-" + strconv.Itoa(partitionNumber(key, count))
}

func partitionNumber(key string, count int) int {
	digest := md5.Sum([]byte(key))
	return int(uint64(binary.BigEndian.Uint32(digest[:])) % uint64(count))
}

// A stamp orders the maps that nodes tell. A node may lag behind, or be left behind by a recovery of the cluster.
type stamp struct {
	cluster uint64 // the upper half names it, and the next 16 bits count its recoveries
	version uint64
}

func stampOf(clusterID string, version uint64) (stamp, bool) {
	cluster, err := strconv.ParseUint(clusterID, 16, 64)
	return stamp{cluster, version}, err == nil
}

func (s stamp) isNewerThan(known stamp) bool {
	if s.cluster == known.cluster {
		return s.version > known.version
	}
	return s.cluster>>32 != known.cluster>>32 || s.cluster>>16 >= known.cluster>>16
}

func (s stamp) mayReplace(known stamp) bool { return s == known || s.isNewerThan(known) }

const blockSize = 256 // This is the square root of the largest partition count.

type partitionBlock [blockSize]*Partition

// A clusterMap never changes. All that it returns is a copy. Its successor shares the unchanged blocks.
type clusterMap struct {
	stamp   // its version is an index of the log
	cursor  string
	cluster *Cluster // Its partitions are in blocks.
	blocks  []*partitionBlock
}

// A mapUpdate is a response with either the whole map or its changes.
type mapUpdate struct {
	Cluster Cluster
	Cursor  string
	Full    bool
}

// after returns the map after an update, or nil if the update is malformed. m is nil before the first update.
func (m *clusterMap) after(update mapUpdate, index uint64) *clusterMap {
	received, full := update.Cluster, update.Full
	stamp, ok := stampOf(received.ID, index)
	if !ok || update.Cursor == "" || received.Config == nil || received.PartitionMap == nil {
		return nil
	}
	changes, count := received.PartitionMap.Partitions, received.Config.PartitionCount
	next := &clusterMap{stamp: stamp, cursor: update.Cursor, cluster: received.clone()}
	switch {
	case full && count > 0 && count == len(changes):
		next.blocks = make([]*partitionBlock, (count+blockSize-1)/blockSize)
	case !full && m != nil && count == m.cluster.Config.PartitionCount:
		next.blocks = append(next.blocks, m.blocks...)
		if received.Nodes == nil {
			next.cluster.Nodes, next.cluster.NodeMap = m.cluster.Nodes, m.cluster.NodeMap
		}
		if index < m.version {
			next.version = m.version
		}
	default:
		return nil
	}
	for id, partition := range changes {
		number, _ := strconv.Atoi(strings.TrimPrefix(id, "partition-")) // The comparison below finds a failure.
		if id != "partition-"+strconv.Itoa(number) || number < 0 || number >= count || partition == nil {
			return nil
		}
		if at := number / blockSize; next.blocks[at] == nil {
			next.blocks[at] = new(partitionBlock)
		} else if !full && next.blocks[at] == m.blocks[at] {
			block := *m.blocks[at]
			next.blocks[at] = &block
		}
		next.blocks[number/blockSize][number%blockSize] = partition
	}
	return next
}

// shared returns the map's own record, which must not be changed or passed on.
func (m *clusterMap) shared(number int) *Partition {
	return m.blocks[number/blockSize][number%blockSize]
}

func (m *clusterMap) partition(number int) *Partition { return m.shared(number).clone() }

func (m *clusterMap) partitionOf(key string) *Partition {
	return m.partition(partitionNumber(key, m.cluster.Config.PartitionCount))
}

// partitionByID returns nil for an unknown id.
func (m *clusterMap) partitionByID(id string) *Partition {
	number, err := strconv.Atoi(strings.TrimPrefix(id, "partition-"))
	if err != nil || number < 0 || m.cluster.Config == nil || number >= m.cluster.Config.PartitionCount {
		return nil
	}
	return m.partition(number)
}

func (m *clusterMap) wholeCluster() *Cluster {
	whole := m.cluster.clone()
	for number := 0; number < whole.Config.PartitionCount; number++ {
		partition := m.partition(number)
		whole.PartitionMap.Partitions[partition.ID] = partition
	}
	return whole
}

// node is nil for an unknown id.
func (m *clusterMap) node(id string) *Node {
	if node := m.cluster.NodeMap[id]; node != nil {
		return node.clone()
	}
	return nil
}

// nodes leaves out unknown ids.
func (m *clusterMap) nodes(ids []string) []Node {
	nodes := make([]Node, 0, len(ids))
	for _, id := range ids {
		if node := m.node(id); node != nil {
			nodes = append(nodes, *node)
		}
	}
	return nodes
}
