// A node as every other node knows it. Its id is stable, its addresses are data, its member id is its data
// folder.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/fields/feature_level.hpp"
#include "clusterkit/types.hpp"
#include "placement/fair_shares.hpp"
#include "placement/partition_id.hpp"
#include "services/spec/service.hpp"

namespace clusterkit {

using NodeId = std::string;  // "node-1", from the configuration

inline constexpr std::size_t kMaxNodeIdBytes = 128;
inline constexpr std::size_t kMaxAddressBytes = 256;
inline constexpr std::size_t kMaxTransportKeyBytes = 1024;
inline constexpr std::size_t kMaxNodeSpecBytes = 64 * 1024;  // encoded, services included
inline constexpr std::size_t kMaxNodes = 10'000;
// From this level on, the state records which nodes have node.voter = false.
inline constexpr FeatureLevel kNonVoterLevel = 7;

enum class NodeStatus : std::uint8_t {
  Joining = 1,   // in the cluster, its log still catching up; owns nothing yet
  Active = 2,    // may own partitions
  Suspect = 3,   // does not answer the leader, others not yet asked; keeps what it owns
  Down = 4,      // gone for everybody; keeps its copies until the rebalance, is primary of nothing that lives
                 // elsewhere
  Draining = 5,  // live, giving everything away
  Left = 6,      // stopped on purpose, expected back or removed later
};

std::string_view toString(NodeStatus status);
// Runs, as far as anybody knows: everything but Down and Left.
constexpr bool isLive(NodeStatus s) { return s != NodeStatus::Down && s != NodeStatus::Left; }
// May be given new partitions.
constexpr bool isPlaceable(NodeStatus s) { return s == NodeStatus::Active; }

// What a node says about itself when it joins, comes back or is reconfigured.
struct NodeSpec {
  NodeId id;
  MemberId member;
  // Rises with every start of its data folder: tells a repeated announcement from a new one, and what this run
  // proposed from what an earlier one did.
  std::uint64_t boot = 0;
  std::string name;
  std::string httpAddress;       // advertised "host:port"
  std::string transportAddress;  // opaque to all but the transport
  std::string transportKey;      // public key bytes, empty when none are used
  std::string zone;
  std::uint32_t weight = 1;  // 0: owns nothing
  std::string version;       // of the software, for people
  std::vector<ServiceSpec> services;
  // These are the ids of the services that have a check. A node announces them before it knows the feature
  // level, so apply ignores them below level 3, as older nodes do.
  std::vector<std::string> checkedServices = {};
  // The node has node.voter = false. It announces that before it knows the feature level, and older nodes skip
  // the field. It is always false in a stored record, which has NodeRecord::nonVoter instead.
  bool declinesVote = false;

  friend bool operator==(const NodeSpec&, const NodeSpec&) = default;
};

// One life of one data folder. The boots of two folders are equal soon.
struct NodeRun {
  MemberId member;
  std::uint64_t boot = 0;

  bool of(const NodeSpec& spec) const { return spec.member == member && spec.boot == boot; }
};

enum class LeaveReason : std::uint8_t { HealthCheckFailure = 1, GracefulShutdown = 2, RemovedByAdmin = 3 };
std::string_view toString(LeaveReason reason);  // "health_check_failure", ...

// ApplicationStatus is the state of the followed service on one node, whether or not the node is up.
enum class ApplicationStatus : std::uint8_t {
  None = 0,  // No service is followed, or the node has never had it.
  Passing = 1,
  Maintenance = 2,  // It is in maintenance, and its checks pass.
  Failed = 3,       // A check is critical, or the instance was deregistered.
};
std::string_view toString(ApplicationStatus status);
constexpr bool isOutOfService(ApplicationStatus s) {
  return s == ApplicationStatus::Maintenance || s == ApplicationStatus::Failed;
}

// ServerData says whether the followed service on a node may have data that no copy hook or client of this
// cluster has put there.
enum class ServerData : std::uint8_t {
  Unset = 0,    // The server has not started yet, or did so below feature level 5.
  Known = 1,    // Its first start was announced as empty, or all of its data has been merged.
  Unknown = 2,  // It drops only the partitions that were copied from it.
};
std::string_view toString(ServerData data);

// StartVerdict says whether an announced start with a marker counts as complete, or else why it does not.
enum class StartVerdict : std::uint8_t {
  Complete = 1,
  NoMarker = 2,     // The server's data has no marker.
  OtherMarker = 3,  // The marker is not the one that the previous start left.
  NoRecord = 4,     // The cluster knows of no previous start that left a marker.
};
std::string_view toString(StartVerdict verdict);

// A StartMarker is the random token that the latest announced start of a service has left among the server's
// data. It belongs to the node's id, and so outlives the registration and the node's data directory.
struct StartMarker {
  std::string service;
  std::uint64_t token = 0;
  StartVerdict verdict = StartVerdict::Complete;  // A repeated announcement gets this verdict again.

  friend bool operator==(const StartMarker&, const StartMarker&) = default;
};
inline constexpr std::size_t kMaxStartMarkers = 16;  // This limit applies to each node.

// A HookRecord describes one data hook of a node (data_hooks.hpp).
struct HookRecord {
  std::string name;
  // These numbers identify the processes that call the hook. A hook without a run is down.
  std::vector<std::uint64_t> runs;
  // It is false for a tool beside the application, whose starts and stops say nothing about the node's data.
  // Only apply sets it.
  bool counts = false;
  bool hasCallbacks = false;  // It is a program with merge and drop callbacks, and so never a tool.

  friend bool operator==(const HookRecord&, const HookRecord&) = default;
};

// OwnerCondition says what a node can do for its partitions while the cluster tracks copies.
enum class OwnerCondition : std::uint8_t {
  Untracked = 0,
  Works = 1,     // The node is up, its data hooks run, and the followed service passes.
  HeldBack = 2,  // It works, but has failed so often that it is told to copy nothing for now.
  NoHook = 3,    // It has no data hook, or has never had the followed service. Nothing relies on its data.
  Away = 4,      // It is down, or its service is in maintenance. Writers skip it.
  Failed = 5,    // It is up, but its program or its service is down. Writers would not skip it.
};
std::string_view toString(OwnerCondition condition);

// Not called Node: clusterkit::Node is the library's public class (include/clusterkit/node.hpp).
struct NodeRecord {
  NodeSpec spec;
  NodeStatus status = NodeStatus::Joining;
  bool drainRequested = false;    // it is to be empty; outlives a suspicion, and a restart unless
  bool leaving = false;           // this is so, because it asked for that itself when it was stopped
  std::uint64_t incarnation = 1;  // counts its lives in this cluster, from 1
  WallTime joinedAt{};            // of the first life
  WallTime lastSeenAt{};          // of the last sign of life the leader had when the status last changed
  WallTime absentSince{};         // Down or Left: the stamp of that change
  std::vector<PartitionId>
      partitionsBeforeLeave;  // owned when it was last declared Down, or drained; ascending
  std::vector<PartitionId> primariesBeforeDrain;  // of these, while it is drained or stops
  LogIndex storeStart;    // of the last StartStore; 0: its application has never started a store
  bool heldBack = false;  // since level 3; it came back while flapping, and has not been told to copy yet
  // The next three fields exist from feature level 4 on.
  ApplicationStatus application = ApplicationStatus::None;
  std::string announcedService = {};  // This service announces its starts on the node.
  bool stopping = false;              // This run has announced a clean stop.
  // This field exists from feature level 5 on.
  ServerData serverData = ServerData::Unset;
  // The next two fields exist from feature level 6 on. The state of an `unverified` node's application is
  // from before the last election or the node's last start, and so perhaps from before a power cut.
  bool unverified = false;
  NodeId sharesServerWith = {};  // The followed service has taken the address of this other node's server.
  // This field exists from kNonVoterLevel on. The node gets no vote, and gives up one that it still has when
  // the cluster can spare it.
  bool nonVoter = false;
  // This field exists from feature level 7 on. The service that has started most recently comes last.
  std::vector<StartMarker> startMarkers = {};
  // The remaining fields exist from feature level 8 on.
  std::vector<HookRecord> dataHooks = {};  // They are sorted by name.
  LogIndex hooksVersion = {};              // This entry has last set `dataHooks`.
  OwnerCondition condition = OwnerCondition::Untracked;
  std::uint32_t fruitlessStarts = 0;  // Its hooks have started this often since it last had all its copies.
  // This is the followed service with its address, if that was registered at run time.
  std::string registeredService = {}, registeredAddress = {};
  // The node has returned after a restore with data of these partitions, and its data hook has yet to start.
  // They are in ascending order.
  std::vector<PartitionId> unmerged = {};

  friend bool operator==(const NodeRecord&, const NodeRecord&) = default;
};

// What is remembered of a removed node, in case its id comes back with a new data folder.
struct DepartedNode {
  NodeId id;
  MemberId member;
  std::uint64_t incarnation = 1;
  WallTime joinedAt{};
  WallTime lastSeenAt{};
  std::vector<PartitionId> partitionsBeforeLeave;
  LogIndex removedAt;
  // The leader removed the node after `rebalance.remove_after`. This is recorded from feature level 5 on.
  bool automatic = false;
  std::vector<StartMarker> startMarkers = {};  // The node gets these back if it returns.
  // These two lists are in ascending order, and exist from feature level 8 on. A restore has removed the node
  // while its application had the data of `unmerged`. No node that has returned so far had `lastCopies`.
  std::vector<PartitionId> unmerged = {}, lastCopies = {};

  friend bool operator==(const DepartedNode&, const DepartedNode&) = default;
};

}  // namespace clusterkit
