// What the cluster tells applications. Events come out of apply, so every node has the same ones in the order
// of the log. Names and fields are a promise (semantics.md, events); event_json.hpp is the one place that
// writes them down.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/term.hpp"
#include "cluster/fields/feature_level.hpp"
#include "cluster/groups/group_change.hpp"
#include "cluster/model/health.hpp"
#include "cluster/model/lock.hpp"
#include "cluster/model/node.hpp"
#include "cluster/model/rebalance.hpp"
#include "clusterkit/compiled_once.hpp"
#include "clusterkit/types.hpp"
#include "placement/partition_id.hpp"
#include "services/spec/service_check.hpp"

namespace clusterkit {

struct NodeJoin {
  std::shared_ptr<const NodeRecord> node;
  std::uint32_t clusterSize = 0;  // live nodes, this one included
  enum class Kind : std::uint8_t { Join = 1, Bootstrap = 2 } kind = Kind::Join;
};

std::string_view toString(NodeJoin::Kind kind);

struct NodeRejoin {
  std::shared_ptr<const NodeRecord> node;
  std::chrono::milliseconds offlineDuration{};
  WallTime lastSeenAt{};
  std::vector<PartitionId> partitionsBeforeLeave;
  bool cleanStop = false;  // The previous run announced its stop. The field exists from feature level 4 on.
};

struct NodeLeave {
  std::shared_ptr<const NodeRecord> node;
  LeaveReason reason = LeaveReason::HealthCheckFailure;
  std::vector<PartitionId> partitionsOwned;  // as primary
  std::vector<PartitionId> partitionsReplica;
};

struct RebalanceStart {
  LogIndex plan;
  RebalanceTrigger trigger = RebalanceTrigger::Manual;
  NodeId triggerNode;
  std::uint32_t partitionsToMove = 0;
  std::vector<NodeId> nodesAffected;
};

struct RebalanceComplete {
  RebalanceStart start;
  std::chrono::milliseconds duration{};
  RebalanceOutcome outcome = RebalanceOutcome::Completed;
};

enum class ChangeReason : std::uint8_t {
  InitialAssignment = 1,
  Rebalance = 2,         // a move of a plan: new owner from now on, or, acknowledged, it should copy now
  HandoffCompleted = 3,  // acknowledged: the new primary counts from now on
  Failover = 4,          // a replica became primary; it holds the data already
  NodeRemoved = 5,
  // Since feature level 1:
  Rejoin = 6,       // a node is back, and may have missed something
  StoreStart = 7,   // a store has started
  HandoffMode = 8,  // the cluster has `handoff = safe` from now on
  // Since feature level 2:
  StoreFailure = 9,  // a store does not take writes, which go on without it
  StoreReturn = 10,  // it answers its primary again
  Gathering = 11,    // the partition waits for what stores offer
};
std::string_view toString(ChangeReason reason);  // "rebalance", ...

// Where a node and its services were reached when the event happened.
struct NodeAddress {
  NodeId id;
  std::string ip;                               // host:port of its HTTP API
  std::map<std::string, std::string> services;  // name -> address

  friend bool operator==(const NodeAddress&, const NodeAddress&) = default;
};

// One per partition and node that newly owns it or newly is its primary.
struct PartitionChange {
  PartitionId partition;
  std::vector<NodeId>
      copyFromNodes;  // live holders, the best source first; without copyToNode unless only it is left
  NodeId copyToNode;  // empty: only the owners have changed, and nobody has anything to copy
  ChangeReason reason = ChangeReason::Rebalance;
  NodeId oldPrimary;  // empty: there was none
  NodeId newPrimary;
  Epoch partitionEpoch;
  std::vector<NodeAddress> addresses = {};  // of copyFromNodes, then copyToNode; since feature level 1
};

// `node` no longer owns the partition and may delete its copy.
struct PartitionReleased {
  PartitionId partition;
  NodeId node;
  Epoch partitionEpoch;
};

// `node` has reported that it holds the data.
struct PartitionReady {
  PartitionId partition;
  NodeId node;
  Epoch partitionEpoch;
};

struct ClusterHealthChange : ClusterHealth {};

struct ServiceChange : ServiceInstance {
  enum class Kind : std::uint8_t {
    Registered = 1,
    Updated = 2,
    Deregistered = 3,
    Passing = 4,
    Failing = 5,
    Warning = 6,  // since feature level 1
  };
  Kind kind = Kind::Registered;
  bool warning = false;  // neither passing nor critical; since feature level 1
  // The instance has moved away from this node. It is set only with Updated, from feature level 7 on.
  NodeId previousNode = {};

  CheckStatus status() const {
    if (passing == Passing::Yes) return CheckStatus::Passing;
    return warning ? CheckStatus::Warning : CheckStatus::Critical;
  }
};
std::string_view toString(ServiceChange::Kind kind);
constexpr FeatureLevel sinceLevel(ServiceChange::Kind kind) {
  return kind == ServiceChange::Kind::Warning ? 1 : 0;
}

struct ValueChange {
  enum class Kind : std::uint8_t { Set = 1, Deleted = 2 };
  std::string key;
  std::uint64_t version = 0;
  std::uint64_t size = 0;  // of the value; 0 when deleted
  Kind kind = Kind::Set;
  bool expired = false;  // deleted because its ttl was over; since feature level 2
  // What was set, in the event that comes out of apply. It is not in the event's record.
  std::shared_ptr<const std::string> bytes = {};
};
std::string_view toString(ValueChange::Kind kind);

struct LeaderChange {
  NodeId leader;
  NodeId previousLeader;  // empty: none known
  Term term;
};

// An operator has changed something. Other events tell what followed from it.
struct AdminAction {
  struct Change {
    std::string what, from, to;  // empty: there was none, there is none any more
    friend bool operator==(const Change&, const Change&) = default;
  };
  std::string action;   // the command's name
  std::string subject;  // a node, a partition, a sink, ...; empty: the cluster
  std::vector<Change> changed;
};

// Since feature level 1.
struct SessionChange {
  enum class Kind : std::uint8_t { Created = 1, Acquired = 2, Released = 3, Ended = 4 };
  Kind kind = Kind::Created;
  std::string session, name;
  // Acquired and Released:
  LockSpace space = LockSpace::Values;
  std::string key = {};
  LogIndex lock = {};       // the fencing number
  Duration lockDelay = {};  // Released: nobody else gets it for so long
  std::string reason = {};  // Ended: a word of SessionEnd
};
std::string_view toString(SessionChange::Kind kind);

// Not from apply: a reader of events fell behind what is kept. The events from..to are lost to it.
struct Gap {
  EventSeq from, to;
};

using EventKinds =
    std::variant<NodeJoin, NodeRejoin, NodeLeave, RebalanceStart, PartitionChange, RebalanceComplete,
                 ClusterHealthChange, PartitionReleased, PartitionReady, ServiceChange, ValueChange,
                 LeaderChange, AdminAction, SessionChange, GroupChange, Gap>;
extern template struct CompiledOnce<EventKinds>;
using EventBody = CompiledOnce<EventKinds>;

using EventId = std::array<std::uint8_t, 16>;
// The same on every node and in every delivery: cluster id and number, each eight bytes, highest first.
EventId eventId(ClusterId cluster, EventSeq seq);

struct EventHead {
  EventSeq seq;         // dense
  LogIndex index;       // of the command that caused it
  Epoch epoch;          // of the partition map once the command was applied
  WallTime stamp{};     // the leader's
  std::string by = {};  // who asked for the command (Command::by)
};

struct ClusterEvent : EventHead {
  EventId id{};
  EventBody body;
};

std::string_view eventType(const EventBody& body);  // "node_join", ...
// All types, each at its EventBody's index; the last one, "gap", never comes out of apply.
std::span<const std::string_view> eventTypes();
// What it is about: a node id, "partition-7", a key; empty for the cluster as a whole.
std::string eventSubject(const EventBody& body);

}  // namespace clusterkit
