// What the nodes of a cluster tell about themselves -> what an operator should know and do. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "diagnosis/evenness.hpp"

namespace clusterkit::diagnosis {

struct DiskAnswer {
  std::uint64_t free = 0, size = 0;  // bytes
  bool full = false;                 // writes wait for room
};
struct SinkAnswer {
  std::string name, state, lastError;
  std::uint64_t lag = 0;        // events
  std::uint64_t restarts = 0;   // of its process
  std::uint64_t crashedAt = 0;  // the event at which it has crashed its node; 0: none
  std::uint64_t delivered = 0;  // all events up to this one are done with
  std::uint64_t attempts = 0;   // at the next event
};

struct ExpiryAnswer {
  std::string what, port, name;  // "certificate", "authority" or "admin_token"; "http" or "transport"
  std::uint64_t secondsLeft = 0;
  bool soon = false;
};

// The outside engine of the consensus, as one node sees it.
struct EngineAnswer {
  std::string name;
  bool quorumOutside = true;
  bool up = true;                          // false: the problem stops this node's writes
  std::string problem = {}, message = {};  // the stable word, and the line with the remedy; empty: none
  std::uint64_t disksPerWrite = 0, usedBytes = 0, quotaBytes = 0;  // 0: not known
};

// Whether the requests of a node complete, as it reports itself. Older versions do not report it.
struct ServingAnswer {
  bool stalled = false;
  std::string cause = {}, message = {};   // the first thing that requests wait for, and the whole sentence
  std::chrono::milliseconds diskDelay{};  // zero unless its disk is slow or hangs
};

// One node: as the cluster lists it, and what it says itself.
struct NodeAnswer {
  std::string id, address;
  std::string status;   // "active", "down", ...; empty: it belongs to no cluster yet
  std::string silence;  // why it gave no answer; the rest is empty then
  std::string problem;  // what the node says is wrong with it
  std::vector<std::string> warnings;
  std::uint64_t appliedIndex = 0;
  std::optional<DiskAnswer> disk;                  // older versions tell neither
  std::optional<std::chrono::milliseconds> clock;  // how far it is ahead of the asker's
  std::chrono::milliseconds answerTime{};          // the clock is known no better than this
  std::vector<SinkAnswer> sinks;
  bool sinksKnown = true;  // an older version does not tell them to another node
  std::optional<EngineAnswer> engine;
  std::string clusterId;
  std::map<std::uint64_t, std::string> stateHashes;  // by log index
  std::vector<ExpiryAnswer> expiries = {};
  ServingAnswer serving = {};
};

struct QuotaAnswer {
  std::string of, setting;  // "services", and what raises it; empty: nothing does
  std::uint64_t usedBytes = 0, quotaBytes = 0;
};

struct ClusterAnswer {
  std::string leader;  // empty: none is known
  std::uint64_t term = 0;
  std::uint64_t commitIndex = 0;  // the leader's, before the nodes were asked
  std::vector<std::string> voters;
  std::optional<EngineAnswer> engine;
  std::vector<NodeAnswer> nodes;
  std::size_t partitions = 0, offline = 0, withFewCopies = 0;
  std::set<std::set<std::string>> owners;  // each distinct set of nodes that owns a partition
  std::set<std::string> awaited;           // nodes without which some partitions have no primary
  std::vector<std::string> storeProblems;  // of the applications' stores, each with what helps
  std::size_t withoutWhole = 0;            // offline partitions that these problems explain
  std::uint64_t replicationFactor = 0;     // 0: not known
  std::string rebalance;                   // "idle", "running", "paused"
  EvennessAnswer evenness;
  std::string followed;             // the service of rebalance.follow
  std::set<std::string> failingAt;  // nodes at which it is critical
  std::uint64_t level = 0, newestLevel = 0;
  std::vector<std::string> notUpgraded;  // nodes that do not know the newest level
  std::vector<QuotaAnswer> quotas;
};

struct Subject {
  std::string name, summary;
  std::vector<std::string> findings;  // each one sentence: what is wrong, and which command or page helps
};

// Always the same subjects in the same order. "engine" is there for a consensus that has one, "voters" where nodes vote,
// "quotas" while one is almost used up, "expiry" where something ends.
std::vector<Subject> diagnose(const ClusterAnswer& cluster);

}  // namespace clusterkit::diagnosis
