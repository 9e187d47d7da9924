// Turns what the nodes report about themselves into findings and advice for an operator. The code is pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/api_states.hpp"
#include "base/hook_reports.hpp"
#include "base/missing_sink.hpp"
#include "base/reported_state.hpp"
#include "cluster/model/node.hpp"
#include "cluster/serving/serving_status.hpp"
#include "diagnosis/evenness.hpp"

namespace clusterkit::diagnosis {

struct DiskResponse {
  std::uint64_t free = 0, size = 0;  // bytes
  bool full = false;                 // writes wait for free space
};
struct SinkAnswer {
  std::string name;
  ReportedState<SinkState> state;
  std::string lastError;
  std::uint64_t lag = 0;        // events
  std::uint64_t restarts = 0;   // restarts of its process
  std::uint64_t crashedAt = 0;  // the event at which it crashed its node; 0 if it has not
  std::uint64_t delivered = 0;  // all events up to this one are finished
  std::uint64_t attempts = 0;   // attempts to deliver the next event
  std::uint64_t recentRestarts = 0, recentDeadLetters = 0;
  std::uint64_t recentGaps = 0, recentGapEvents = 0;
  std::string backlogError = {};
  bool cannotStart = false;
  std::uint64_t kept = 0;    // partitions that a copy hook does not drop, because nobody has copied them
  bool hasDelivered = true;  // at least one event since the sink started
  FailedPartitions failed = {};
  std::string retriedType = {};
  bool movesData = false;
  std::optional<std::uint64_t> storedLetters = {};  // It is unset if the node does not report the number.
  bool retrying = false, failing = false;
};
// A program that calls its hooks itself, and reports them to its node.
struct ProgramResponse {
  std::string name;
  ReportedState<ProgramState> state;
  FailedPartitions failed = {};
};

struct ExpiryResponse {
  ReportedState<ExpiryKind> what;
  std::string port, name;  // The port is "http" or "transport".
  std::uint64_t secondsLeft = 0;
  bool soon = false;
  bool renewalRefused = false;
};

// A token that clients have recently shown to a node, and that expires soon.
struct TokenExpiryResponse {
  std::string name;
  bool isFormerSecret = false;
  std::uint64_t secondsLeft = 0;
};

// The external consensus engine, as one node sees it.
struct EngineResponse {
  std::string name;
  bool quorumOutside = true;
  bool up = true;  // false if the problem stops this node's writes
  // A stable code, and a message with the remedy. Both are empty if there is no problem.
  std::string problem = {}, message = {};
  std::uint64_t disksPerWrite = 0, usedBytes = 0, quotaBytes = 0;  // 0 if unknown
};

// Whether the requests of a node complete, as it reports itself.
struct ServingResponse {
  bool stalled = false;
  ReportedState<WaitCause> cause = {};    // the first thing that requests wait for
  std::string message = {};               // the whole sentence
  std::chrono::milliseconds diskDelay{};  // zero unless its disk is slow or hangs
};

struct PluginResponse {
  std::string kind, id;
  ReportedState<PluginState> state;
  std::string message;
};

// One node, as the cluster lists it and as it reports itself.
struct NodeResponse {
  std::string id, address;
  ReportedState<NodeStatus> status;  // empty if it is not in a cluster yet
  std::string silence;               // why it did not respond; the fields below are then empty
  std::string problem;               // the problem that the node reports; empty if none
  std::vector<std::string> warnings;
  std::uint64_t appliedIndex = 0;
  std::optional<DiskResponse> disk;
  std::optional<std::chrono::milliseconds> clock;  // its offset ahead of the caller's clock
  std::chrono::milliseconds responseTime{};        // the round trip, which limits the precision of `clock`
  std::vector<SinkAnswer> sinks;
  bool sinksKnown = true;  // false if the node has not listed them
  std::optional<EngineResponse> engine;
  std::string clusterId;
  std::map<std::uint64_t, std::string> stateHashes;  // by log index
  std::vector<ExpiryResponse> expiries = {};
  ServingResponse serving = {};
  std::string zone = {};  // this and the weight are known even if the node does not respond
  std::uint64_t weight = 1;
  std::vector<PluginResponse> plugins = {};
  // These are the status of the followed service, and the service that announces its starts.
  ReportedState<ApplicationStatus> application = {};
  std::string announcedService = {};
  std::optional<SinkAnswer> copyHook = {};  // It is not among `sinks`.
  bool staleSeeds = false;                  // None of its seeds leads to a live member.
  bool unknownData = false;                 // Its server may have had data before it joined.
  std::vector<ProgramResponse> programs = {};
  bool declinesVote = false;  // The cluster or the node itself reports node.voter = false.
  std::vector<std::string> addressWarnings = {};
  bool markerMissing = false;  // Its server's latest start did not find the marker of the previous one.
  std::vector<MissingSink> missingSinks = {};
  std::string access = {}, exposure = {};  // These are the cluster's access mode, and the node's advice.
  // This is set if the node accepts every host name, and lists those that a check would have refused.
  std::optional<std::vector<std::string>> uncheckedHosts = {};
  std::vector<TokenExpiryResponse> expiringTokens = {};
  std::string waitsFor = {};  // This says why a new node has not joined a cluster yet.
};

struct QuotaResponse {
  // The resource, such as "services", and the setting that raises its quota. `setting` is empty if there is
  // none.
  std::string of, setting;
  std::uint64_t usedBytes = 0, quotaBytes = 0;
};

// The cluster has `count` records of a kind such as "sessions", and may have `limit`.
struct CountResponse {
  std::string of;
  std::uint64_t count = 0, limit = 0;
};

// CopyWaitResponse is an entry of `copy_waits` in GET /v1/rebalance.
struct CopyWaitResponse {
  std::string node, message;
  bool isCopying = false, isProblem = false;
};

struct ClusterResponse {
  std::string leader;  // empty if none is known
  std::uint64_t term = 0;
  std::uint64_t commitIndex = 0;  // the leader's, read before the nodes were queried
  std::vector<std::string> voters;
  std::optional<EngineResponse> engine;
  std::vector<NodeResponse> nodes;
  std::size_t partitions = 0, offline = 0, withFewCopies = 0;
  std::set<std::set<std::string>> owners;        // each distinct set of nodes that owns a partition
  std::set<std::string> awaited;                 // nodes without which some partitions have no primary
  std::vector<std::string> applicationProblems;  // problems of application stores, each with its remedy
  std::vector<std::string> rolledBack;           // partitions that were recently rolled back
  std::string lastRollback;                      // the time of the last of these rollbacks
  std::size_t withoutWhole = 0;                  // offline partitions that these problems explain
  std::uint64_t replicationFactor = 0;           // 0 if unknown
  ReportedState<RebalanceStatus> rebalance;
  std::vector<CopyWaitResponse> copyWaits;
  std::string massFailure, awaitedSink;  // why copying waits, in words; empty if it does not
  std::map<std::string, std::vector<std::string>> inOneZone;  // by zone: partitions with no copy elsewhere
  bool strictZones = false, hasPins = false;
  EvennessResponse evenness;
  std::string followed;             // the service of rebalance.follow
  std::set<std::string> failingAt;  // the nodes on which that service is critical
  // These nodes have the followed service, and these have it without a check.
  std::set<std::string> registeredAt, uncheckedAt;
  std::set<std::string> warningAt;
  // The next fields are set only with handoff = safe.
  bool safe = false;
  std::set<std::set<std::string>> inSync;  // each distinct set of in-sync owners
  std::set<std::string> catchingUp;
  std::map<std::string, std::vector<std::string>> leftBehind;  // by node: partitions that lack its data
  // The cluster knows some application stores. Some have started through copy hooks, or by themselves.
  bool hasApplications = false, hasHookApplications = false, hasOwnApplications = false;
  std::uint64_t level = 0, newestLevel = 0;
  bool migrating = false;  // The node that was asked serves neither its members nor its partitions yet.
  std::vector<std::string> notUpgraded;  // nodes that do not know the newest level
  std::vector<QuotaResponse> quotas;
  std::vector<CountResponse> counts;
};

// One line of `clusterkit check`. It is healthy if there are no findings.
struct Subject {
  std::string name, summary;
  // Each finding is one sentence: what is wrong, and which command or page helps.
  std::vector<std::string> findings;
  // These are standing risks. They do not fail the check.
  std::vector<std::string> warnings = {};
  // This is false if a silent node or a missing leader may hide a problem. The summary then says which.
  bool isKnown = true;

  // Adds a warning, unless it is empty.
  void addWarning(const std::string& warning) {
    if (!warning.empty()) warnings.push_back(warning);
  }
};

// Returns the subjects in a fixed order. "engine" appears only if the consensus has one, "voters" if nodes
// vote, "quotas" while a quota is almost used up, "access" if it has warnings, and "expiry" if something
// expires. A "service" with findings moves ahead of "sinks" and "partitions", which show its consequences.
// Without a leader, "nodes" follows the subjects about the quorum.
std::vector<Subject> diagnose(const ClusterResponse& cluster);

}  // namespace clusterkit::diagnosis
