// The node that a front end runs in: its status, and the reports that it receives from others.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/cluster_types.hpp"
#include "base/term.hpp"
#include "cluster/model/node.hpp"
#include "cluster/replication/node_conditions.hpp"
#include "cluster/serving/serving_status.hpp"
#include "clusterkit/types.hpp"
#include "host/ports/engine_status.hpp"
#include "runtime/metrics.hpp"

namespace clusterkit {
struct ClusterState;
}

namespace clusterkit::facade {

enum class ConsensusRole : std::uint8_t { Follower, Candidate, Leader, Learner, Removed, NotStarted };

// NodeView is a copy of this node's status at one moment.
struct NodeView {
  NodeId id;
  std::string name;
  MemberId member;
  std::string httpAddress;  // This is the advertised address.
  ConsensusRole role = ConsensusRole::NotStarted;
  Term term;
  Term lastTerm;  // This is the term of the last log entry.
  LogIndex firstIndex, lastIndex, durableIndex, commitIndex, appliedIndex, snapshotIndex;
  std::chrono::milliseconds uptime{};
  // `caughtUp` is true if the node's state has reached the leader's since the node last lost its leader.
  bool caughtUp = false;
  // `storeFull` is true while the disk is full. Writes then wait for space, and reads continue.
  bool storeFull = false;
  // `stall` is set while writes or linearizable reads do not complete.
  std::optional<Stall> stall;
  Duration diskDelay{};  // See ServingStatus::diskDelay.
  // `problem` says why clients should not use this node, and how to fix that. It is empty if nothing is
  // wrong.
  std::string problem;
  // `warnings` describe lesser problems, such as nodes that this node has met and that should not exist.
  std::vector<std::string> warnings;
  // `staleSeeds` is true if none of the node's seeds leads to a live member.
  bool staleSeeds = false;
  // `doubtsSeeds` is true until the node has asked its seeds, and while one of them is in another cluster.
  bool doubtsSeeds = false;
  // `declinesVote` is true if the node's configuration has node.voter = false, whatever its role is.
  bool declinesVote = false;
  // `addressWarnings` name addresses that clients cannot use. They do not fail `clusterkit check`.
  std::vector<std::string> addressWarnings;
  // `exposure` says what unauthenticated clients on the network can do with this node, and which settings
  // prevent it. It is empty if they can do nothing.
  std::string exposure;
  // Other nodes reach this node with this transport address and key.
  std::string transportAddress, transportKey;
  // `boot` and `previousBoot` identify this run of the data directory and the run before it.
  std::uint64_t boot = 0, previousBoot = 0;
  // While the node has neither a cluster nor data, `founder` names the seed that is to bootstrap the cluster,
  // and `waitsFor` says what the node waits for.
  std::optional<std::string> founder;
  std::string waitsFor;
  // `lastSync` is when this node last heard from the leader or, as the leader, from a majority. Its applied
  // state may be older. Until the first contact of this run, it is the time of the last change in the state.
  // It is unset if the node has no state of any cluster.
  std::optional<WallTime> lastSync;
  WallTime wallTime{};  // This is the time by this node's clock.
  // `clockAhead` is how far this node's clock is ahead of the median of all members. Negative means behind.
  Duration clockAhead{};
  // `news` holds the conditions of all nodes, as the leader last reported them.
  NodeConditions news;
  // `engine` is the status of an outside consensus engine. A problem of the engine that does not stop writes
  // is also listed in `warnings`.
  SharedEngineStatus engine;
  // `applicationRun` identifies the start of the application store that last sent this process a heartbeat,
  // or is 0.
  std::uint64_t applicationRun = 0;

  bool isStalled() const { return stall && stall->stopsServing(); }
  bool engineStopsWrites() const { return engine && engine->stopsWrites(); }
  // Returns how old this node's view of the other nodes may be, or nullopt if `lastSync` is unset.
  std::optional<std::chrono::milliseconds> age() const {
    if (!lastSync) return std::nullopt;
    return std::chrono::duration_cast<std::chrono::milliseconds>(std::max(Duration(), wallTime - *lastSync));
  }
};

// DiskRoom describes the file system that holds the node's data directory.
struct DiskRoom {
  std::uint64_t free = 0, size = 0;  // Both are in bytes.
};

struct PluginView {
  std::string kind;      // The kind is "consensus", "transport", "store" or "sink".
  std::string instance;  // For a sink, this is the name of its section. Otherwise it is empty.
  std::string id;        // An example is "raft".
  std::string version;
  std::string file;     // The plugin was loaded from this file.
  std::string state;    // The state is "running", "paused" or "failed".
  std::string message;  // The message explains a failure. It is empty for a healthy plugin.
};

// LoadSample describes what this node did since the previous sample.
struct LoadSample {
  struct Calls {
    std::uint64_t count = 0;
    Duration time{};  // This is the total time of all calls.
  };
  WallTime at{};
  Duration length{};
  // `entries` counts the log entries that the node applied, which are the writes of the whole cluster.
  std::uint64_t entries = 0;
  // `writes` and `reads` are the requests that the node responded to. Only linearizable reads count.
  Calls writes = {}, reads = {};
  // `commits` are the commits that the node made as the leader.
  Calls commits = {};
  // `applyLag` counts the entries in the log that were not yet applied at the end of the sample.
  std::uint64_t applyLag = 0;
  // `sinkLag` counts the events that the slowest sink was behind at the end of the sample.
  std::uint64_t sinkLag = 0;
};

// CertificateEnd gives the validity period of a certificate that this node uses. Among several CA
// certificates, it describes the one that expires first.
struct CertificateEnd {
  std::string port;  // The port is "http" or "transport".
  std::string kind;  // The kind is "certificate" or "authority".
  std::string name;  // This is the name in the certificate, and may be empty.
  std::chrono::sys_seconds begins, ends;
  bool renewalRefused = false;  // The files have changed, but the node cannot use them.
};

// LoopPulse shows whether the node loop is responsive.
struct LoopPulse {
  Duration silence{};     // The node loop has been late for a turn for this long.
  bool computes = false;  // The loop has used the CPU for most of that time.
};

// Lineage says whether this node's data is the continuation of what its clients have seen.
struct Lineage {
  // The node is a cluster of its own, beside the one that it belonged to or that its seeds belong to.
  bool secondCluster = false;
  // The node no longer takes part in its cluster.
  bool superseded = false;
  // This is 0 unless the node runs on an old copy of its data. The number differs for each such finding.
  std::uint64_t oldCopy = 0;
  bool doubtsSeeds = false;  // See NodeView.
};

inline constexpr const char* kDoubtsSeeds = "this node is asking its seeds whether they run another cluster";

inline constexpr const char* kOldCopyAdvice =
    "this node runs on an old copy of its data directory, because a client has seen later writes; it grants "
    "no "
    "locks or partitions: stop it, and run 'clusterkit recover DIR --old-copy --as-sole-voter' "
    "(docs/operate/recovery.md)";

// LocalNode reports the status of this node. Any thread may call it.
class LocalNode {
 public:
  virtual ~LocalNode() = default;

  virtual NodeView node() const = 0;
  // Returns node().isStalled(), but is cheap enough to call for every watcher at every change.
  virtual bool isStalled() const { return node().isStalled(); }
  // Returns node().age(), but is cheap enough to call for every request.
  virtual std::optional<std::chrono::milliseconds> contactAge() const { return node().age(); }
  // Returns how far the state may lag behind the cluster, or nullopt if that is unknown; see StateAge::age().
  // This is cheap enough to call for every request, and makes the node confirm its state more often.
  virtual std::optional<Duration> stateAge(std::optional<Epoch> /*shown*/) const { return node().age(); }
  // Returns whether this node has its primary lease. Call it before reading the state. This function and the
  // next cost as much as stateAge(), and have its effect.
  virtual bool holdsLease() const = 0;
  // Returns the time that is left of the leases in the state at this index; see LeaseClock::endFor().
  virtual Duration leaseLeft(LogIndex shown) const = 0;
  // Returns false while the state has a sink of this node as a data hook, but only from before the node's
  // start. The node's roles in that state may be for data that its application has lost.
  virtual bool isStartRecorded(const ClusterState&) const { return true; }
  // Returns node().id and node().member without the cost of the rest.
  virtual std::pair<std::string_view, MemberId> identity() const = 0;
  // Returns nullopt if the size of the disk is not known.
  virtual std::optional<DiskRoom> disk() const = 0;
  virtual std::vector<PluginView> plugins() const = 0;
  virtual std::vector<MetricFamily> metrics() const = 0;
  // Returns the samples of the last minutes, oldest first.
  virtual std::vector<LoadSample> recentLoad() const = 0;
  virtual std::vector<CertificateEnd> certificates() const { return {}; }
  virtual LoopPulse pulse() const { return {}; }
  // This is cheap enough to call for every request.
  virtual Lineage lineage() const { return {}; }
  // Records that a client has seen writes which this node's log lacks. lineage() shows that at once, and
  // until the node is recovered.
  virtual void reportOldCopy() {}

  // Records that another node has requested this node's status. `asker` is its header kAskerHeader.
  virtual void seenBy(const std::string& asker) = 0;
  // Records a heartbeat of the application store that runs next to this node. `run` identifies the store's
  // start. A `run` of 0 says that the followed service has passed its checks.
  virtual void storeHeartbeat(std::uint64_t run) = 0;
};

}  // namespace clusterkit::facade
