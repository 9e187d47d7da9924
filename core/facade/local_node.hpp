// The node that is asked: what it says of itself, and what others tell it. [any]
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

namespace clusterkit::facade {

enum class ConsensusRole : std::uint8_t { Follower, Candidate, Leader, Learner, Removed, NotStarted };

struct NodeView {
  NodeId id;
  std::string name;
  MemberId member;
  std::string httpAddress;  // advertised
  ConsensusRole role = ConsensusRole::NotStarted;
  Term term;
  Term lastTerm;  // of the last log entry
  LogIndex firstIndex, lastIndex, durableIndex, commitIndex, appliedIndex, snapshotIndex;
  std::chrono::milliseconds uptime{};
  bool caughtUp = false;       // since it last lost the leader, its state has been as new as that one's
  bool storeFull = false;      // the disk has no room: writes wait for some, reads go on
  std::optional<Stall> stall;  // its writes or linearizable reads do not complete
  Duration diskDelay{};        // see ServingStatus
  std::string problem;         // why nobody should ask it and what to do about it; empty: nothing is wrong
  std::vector<std::string> warnings;  // of others that it has met and that should not be there
  std::string exposure;  // what strangers on the network can do with it, and what to set; empty: nothing
  // Where other nodes find it, and which run of its data folder this is.
  std::string transportAddress, transportKey;
  std::uint64_t boot = 0, previousBoot = 0;
  // Without a cluster and without data: which seed is to found one, and what it waits for.
  std::optional<std::string> founder;
  std::string waitsFor;
  // When this node last heard the leader, or as the leader a majority; what it has applied may lag behind. Before that
  // in this run, the time of the last change that it has. None: it has nothing of any cluster.
  std::optional<WallTime> lastSync;
  WallTime wallTime{};    // by this node's clock
  Duration clockAhead{};  // of the middle of the members' clocks; negative: behind
  NodeConditions news;
  SharedEngineStatus engine;  // a problem that lets writes go on is among the warnings, too

  bool isStalled() const { return stall && stall->stopsServing(); }
  bool engineStopsWrites() const { return engine && engine->stopsWrites(); }
  // Of what this node shows of the others.
  std::optional<std::chrono::milliseconds> age() const {
    if (!lastSync) return std::nullopt;
    return std::chrono::duration_cast<std::chrono::milliseconds>(std::max(Duration(), wallTime - *lastSync));
  }
};

// Of the file system that has the node's data.
struct DiskRoom {
  std::uint64_t free = 0, size = 0;  // bytes
};

struct PluginView {
  std::string kind;      // "consensus", "transport", "store", "sink"
  std::string instance;  // of a sink: the section's name; otherwise empty
  std::string id;        // "raft"
  std::string version;
  std::string file;     // where it was loaded from
  std::string state;    // "running", "paused", "failed"
  std::string message;  // the reason of a failure; empty when all is well
};

// What happened at this node since the sample before.
struct LoadSample {
  struct Calls {
    std::uint64_t count = 0;
    Duration time{};  // of all together
  };
  WallTime at{};
  Duration length{};
  std::uint64_t entries = 0;      // of the log that it has applied: the writes of the whole cluster
  Calls writes = {}, reads = {};  // that it has answered; linearizable reads only
  Calls commits = {};             // as the leader
  std::uint64_t applyLag = 0;     // entries in its log that it has not applied, at the end
  std::uint64_t sinkLag = 0;      // events that its slowest sink is behind, at the end
};

// When a certificate that this node uses ends; of several authorities, the first to end.
struct CertificateEnd {
  std::string port;  // "http", "transport"
  std::string kind;  // "certificate", "authority"
  std::string name;  // in the certificate; may be empty
  std::chrono::sys_seconds begins, ends;
};

struct LoopPulse {
  Duration silence{};     // how long the node loop has not taken a turn that was due
  bool computes = false;  // it has used the processor for most of that time
};

class LocalNode {
 public:
  virtual ~LocalNode() = default;

  virtual NodeView node() const = 0;
  // The same as node().isStalled(), but cheap enough for every watcher at every change.
  virtual bool isStalled() const { return node().isStalled(); }
  virtual std::optional<DiskRoom> disk() const = 0;  // none: not known
  virtual std::vector<PluginView> plugins() const = 0;
  virtual std::vector<MetricFamily> metrics() const = 0;
  virtual std::vector<LoadSample> recentLoad() const = 0;  // of the last minutes, the oldest first
  virtual std::vector<CertificateEnd> certificates() const { return {}; }
  virtual LoopPulse pulse() const { return {}; }

  // Another node has asked for this one's status, and says who it is (kAskerHeader).
  virtual void seenBy(const std::string& asker) = 0;
  // The application's store beside this node lives.
  virtual void storeHeartbeat(std::uint64_t run) = 0;
};

}  // namespace clusterkit::facade
