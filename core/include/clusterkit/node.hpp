// The library: one ClusterKit node inside your process, of which the daemon is a thin main.
//
//   clusterkit::Node node({.nodeId = "node-1", .httpListen = "127.0.0.1:8080"});
//   node.start();
//   if (!node.waitReady(std::chrono::seconds(30))) ...
//   const clusterkit::Partition partition = node.getPartition("user:123");
//   if (node.isPrimary(partition)) ...
//
// Thread-safe after start(). Lookups are answered from this node's own published state: no lock, no disk, no
// network. Failures throw NodeError; what could not be done says whether it is definitely not done.
//
// Before start() and after stop(), health() says "not ready" with the reason; lookups answer from the last
// state known (before start(): an empty one, so getPartition throws); everything else throws NodeError.
// The same holds after a failure, and in the child of a fork, where stop() and the destructor do nothing.
#pragma once

#include <clusterkit/answers.hpp>
#include <clusterkit/cluster_node.hpp>
#include <clusterkit/hooks.hpp>
#include <clusterkit/shard.hpp>
#include <clusterkit/types.hpp>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

namespace clusterkit {

class NodeError;
class RunningNode;

// Only the first two are required. Everything else of the configuration file is reachable through `settings`,
// under the names of config/clusterkit.ini: {{"cluster.seeds", "10.0.0.1:8080"}, {"health.interval", "1s"}}.
struct NodeOptions {
  std::string nodeId;
  std::string httpListen;  // "127.0.0.1:8080"; ":8080" means loopback; port 0 picks a free port
  std::map<std::string, std::string> settings{};
  // Searched before ../lib/clusterkit/plugins beside the program. Whoever links ClusterKit::node of an installed
  // package gives {CLUSTERKIT_PLUGINS}, the folder of that package.
  std::vector<std::string> pluginPath{};
  Hooks hooks{};  // what the program is told
  // The maximum age of the map, from 1 s to 24 h; zero sets no limit. While the map may lag behind the cluster
  // by more, isPrimary and isReplica return false. Use it to bound how stale a replica's reads can be.
  Duration maxAge{};
  // Is called with true when the map exceeds maxAge, and with false when it is current again. It runs on a
  // thread of its own, for which stop() waits. It must not throw or destroy the Node.
  std::function<void(bool stale)> onStale{};
  // Is called once if a started node cannot continue, where the daemon would exit. The node stops itself
  // first, so /livez fails. The exit code is 0 after a removal from the cluster. The function runs on a
  // thread of its own, for which the destructor waits. It may call std::_Exit(), and must not throw.
  std::function<void(const NodeError& error)> onFailure{};
  // Receives the log in place of standard error; log.level and log.format apply. `level` is "debug", "info",
  // "warn" or "error", and `line` has no newline. The function runs on a thread of its own, for which the
  // destructor waits, and must not use the Node. If it throws or falls 4 MiB behind, lines are dropped.
  std::function<void(std::string_view level, std::string_view line)> log{};
  // Lets a node that is cut off, or has no quorum, remain the primary although another node may have taken
  // over. That suits a cache, which prefers a stale response to none.
  bool allowStalePrimary = false;
};

class NodeError : public std::runtime_error {
 public:
  // The exit code is what the daemon ends with: 2 bad configuration, 3 plugin, 4 store, 5 broken invariant, 6
  // address in use.
  NodeError(const std::string& text, int exitCode, Applied applied = Applied::No)
      : std::runtime_error(text), exitCode_(exitCode), applied_(applied) {}
  int exitCode() const { return exitCode_; }
  Applied applied() const { return applied_; }

 private:
  int exitCode_;
  Applied applied_;
};

struct ClusterSummary {
  std::string id, name;
  std::vector<ClusterNode> nodes;
  std::vector<Partition> partitions;
  std::uint32_t partitionCount = 0, replicationFactor = 0;
  Epoch epoch;     // of the partition map
  LogIndex index;  // applied
};

struct NodeMetrics {
  std::uint64_t nodeCount = 0, partitionCount = 0, requestCount = 0, errorCount = 0;
  bool isLeader = false;
  std::string raftState;
  Duration uptime{};
};

struct NodeHealth {
  bool ready = false;         // knows a leader, and every partition has a live primary
  std::string clusterHealth;  // healthy, degraded, critical
  std::vector<std::string> reasons;
};

class Node {
 public:
  // WaitLimit converts from any duration, including those that overflow a Duration, such as
  // std::chrono::hours::max(). Overloads instead would make &Node::waitReady ambiguous.
  struct WaitLimit {
    template <class Rep, class Period>
    WaitLimit(std::chrono::duration<Rep, Period> limit) {
      const std::chrono::duration<double> seconds = limit;
      if (seconds > Duration::max() / 2)
        value = Duration::max();
      else if (seconds.count() > 0)
        value = std::chrono::ceil<Duration>(seconds);
    }
    template <class T, class = std::enable_if_t<std::is_convertible_v<T, Duration>>>
    WaitLimit(const T& limit) : value(limit) {}
    WaitLimit() = default;

    Duration value{};
  };

  // Checks the options and finds the plugins; starts nothing. Throws NodeError (exit codes 2 and 3).
  explicit Node(const NodeOptions& options);
  // Stops, and waits up to 5 s more for a hook that still runs. After that, the hook's calls of this node throw
  // NodeError. It waits for the callbacks of shard() without a limit, so those must not destroy the Node.
  ~Node();
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  // Calls `hook` for every change of a replicated value, on the thread of NodeOptions::hooks and by their
  // rules. Any number of hooks, each given before start(). Throws NodeError.
  void onDataChange(DataHook hook);
  // Lets the cluster move the program's data with two callbacks. Call it once, before start(). Throws NodeError.
  void shard(ShardOptions options);

  // Returns once the HTTP API answers; the cluster may take longer, see waitReady. Once in a Node's life.
  // Throws NodeError.
  void start();
  // Stops within 5 s and joins every thread. Harmless when repeated. It then cancels the callbacks of shard(),
  // and waits for them without a limit, unless the caller is one of them.
  void stop();
  // Returns true once health().ready and not isStale(). It then waits up to 5 s, within `limit`, until the
  // nodes that have joined have their votes and replicas. Returns false after `limit`, or when the node stops
  // or fails. Throws NodeError if the cluster cannot use the callbacks of shard().
  bool waitReady(WaitLimit limit);

  std::string myNodeId() const;
  // Returns the "host:port" that the node advertises, for clients and for cluster.seeds. With port 0, it has
  // the port that the constructor has picked.
  std::string httpAddress() const;
  // Returns where a request for the key is served. It needs shard(). Throws NodeError if no instance can serve
  // the key now.
  KeyRoute route(std::string_view key) const;
  // Call it when all owners have stored a write, and acknowledge that only if it returns. Throws NodeError if
  // a new owner may lack the write: the route is more than half a second old, and has changed.
  void confirm(const KeyRoute& route) const;
  // The result has no owners if it would give this node a role in which it may not act now.
  Partition getPartition(std::string_view key) const;
  std::optional<ClusterNode> getPrimary(const Partition& partition) const;
  std::vector<ClusterNode> getReplicas(const Partition& partition) const;
  std::vector<ClusterNode> getNodes() const;
  std::vector<ClusterNode> getNodes(const Partition& partition) const;  // its owners, the primary first
  // These two also require that the present map agrees, and that the node may act in that role. A primary may
  // not while it is cut off, and neither role may until the cluster knows that the data hook has started. A
  // false result is therefore no reason to delete data.
  bool isPrimary(const Partition& partition) const;
  bool isReplica(const Partition& partition) const;
  // Returns true if NodeOptions::maxAge is set, and the map is older or has not been confirmed yet.
  bool isStale() const;
  ClusterSummary cluster() const;
  NodeMetrics metrics() const;
  NodeHealth health() const;

  // Plans and starts a rebalance now. Returns the number of partitions that will move. Throws NodeError when
  // there is nothing to move, or one is under way.
  std::uint32_t rebalance();

  // Replicated values. set and remove return once the change is durable on a majority and applied; get and
  // list are linearizable. Before start() and after stop(), listData works like listLocalData.
  std::uint64_t setData(const std::string& key, const std::string& bytes);
  std::optional<DataValue> getData(const std::string& key) const;
  bool deleteData(const std::string& key);  // false: it was not there
  std::vector<DataEntry> listData(const std::string& prefix) const;

  // Compare-and-set: changes the value only while it has `expectedVersion`; 0: only while there is none. A call
  // that failed with Applied::Unknown can be repeated: a version never comes back, so at most one of the two is
  // applied. Only 0 comes back, when somebody deletes the value.
  DataChange setDataIf(const std::string& key, const std::string& bytes, std::uint64_t expectedVersion);
  DataChange deleteDataIf(const std::string& key, std::uint64_t expectedVersion);
  // From this node's own state, as lookups: no network. It may lag behind getData, but never behind a change
  // that a hook was told of, or that this node's own call has made.
  std::optional<DataValue> getLocalData(const std::string& key) const;
  std::vector<DataEntry> listLocalData(const std::string& prefix) const;

 private:
  friend class ShardedStore;
  struct Parts;
  RunningNode& running() const;
  std::unique_ptr<Parts> parts_;
};

}  // namespace clusterkit
