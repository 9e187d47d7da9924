// Commands: the only way to change the replicated state. They carry decisions, not wishes: new owners and
// statuses were computed by the leader with pure functions, so that apply is simple and strategies may differ
// between versions. What a decision was based on travels with it as a guard, and a command whose ground has
// moved is refused on every node.
//
// Each has a name, for logs and metrics. One that older versions do not know also has `since`, the feature
// level that it needs: CONTRIBUTING.md, "To replicate something new". RaiseLevel and MigrateCluster have
// none, because they come before their level.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/shared_text.hpp"
#include "cluster/consul/consul_value.hpp"
#include "cluster/consul/prepared_query.hpp"
#include "cluster/consul/user_event.hpp"
#include "cluster/fields/feature_level.hpp"
#include "cluster/groups/fence.hpp"
#include "cluster/groups/group_commands.hpp"
#include "cluster/model/access.hpp"
#include "cluster/model/cluster_facts.hpp"
#include "cluster/model/cluster_settings.hpp"
#include "cluster/model/data_hooks.hpp"
#include "cluster/model/lock.hpp"
#include "cluster/model/node.hpp"
#include "cluster/model/partition_copies.hpp"
#include "cluster/model/primary_pin.hpp"
#include "cluster/model/rebalance.hpp"
#include "cluster/model/rebalance_policy.hpp"
#include "cluster/model/service_registry.hpp"
#include "cluster/model/session.hpp"
#include "cluster/model/sink_cursor.hpp"
#include "cluster/model/source_addresses.hpp"
#include "cluster/model/stores.hpp"
#include "cluster/swap/swap_commands.hpp"
#include "cluster/values/transaction.hpp"
#include "cluster/values/value_ttl.hpp"
#include "clusterkit/compiled_once.hpp"
#include "clusterkit/types.hpp"
#include "placement/partition_map.hpp"

namespace clusterkit {

// --- Cluster and members ---

// The first entry of every cluster. All partitions belong to the first node, which is active at once.
struct CreateCluster {
  static constexpr std::string_view name = "create_cluster";
  ClusterFacts facts;  // createdAt is taken from the command's stamp
  NodeSpec firstNode;
  FeatureLevel level = 0;
  std::optional<RebalancePolicy> policy = {};  // since level 1
  // Since level 8, these set the fields of StateHeader.
  bool accessProtected = false;
  bool checksHost = false;
};

// All members know this level: from now on apply does what belongs to it, and no older node is taken in.
// Refused while a member, running or not, has a lower one.
struct RaiseLevel {
  static constexpr std::string_view name = "raise_level";
  FeatureLevel level = 0;
};

// Raises the cluster to kOldestLiveLevel although some members last ran an older version. The leader proposes
// it only if it cannot reach them. It is valid at every level, and no older version can decode it.
struct MigrateCluster {
  static constexpr std::string_view name = "migrate_cluster";
};

// A new node, a node that comes back with a new data folder, or, with a member id that is known, the same as
// RejoinNode. The node is Joining until SetNodeStatus says Active. A repeated announcement of one run changes
// nothing.
struct AddNode {
  static constexpr std::string_view name = "add_node";
  NodeSpec node;
  WallTime lastSeenAt{};  // the leader's last sign of life from an earlier life; epoch start: unknown
  bool heldBack = false;  // since level 3; as in RejoinNode, for a member that is known
};

// A node that comes back with its data folder, after a restart or after it was declared Down. Addresses may
// be new.
struct RejoinNode {
  static constexpr std::string_view name = "rejoin_node";
  NodeSpec node;
  WallTime lastSeenAt{};
  bool heldBack =
      false;  // since level 3; the node is flapping, and is told to copy nothing until ReadmitNode
};

// A node that was held back has stayed up long enough. It is told to copy what it has missed.
struct ReadmitNode {
  static constexpr std::string_view name = "readmit_node";
  static constexpr std::uint32_t since = 3;
  MemberId member;
  std::uint64_t incarnation = 0;  // guard
};

// A running node's new addresses, name, zone, weight or services.
struct UpdateNode {
  static constexpr std::string_view name = "update_node";
  NodeSpec node;
};

// Sets NodeRecord::nonVoter for a running node that announced itself below kNonVoterLevel.
struct SetNonVoter {
  static constexpr std::string_view name = "set_non_voter";
  static constexpr std::uint32_t since = kNonVoterLevel;
  MemberId member;
  std::uint64_t boot = 0;  // The command is refused unless the state knows this run of the node.
  bool nonVoter = false;
};

// What the failure detector or the learner's progress says. Active: from Joining (caught up) or Suspect
// (answers again; a node with drainRequested becomes Draining). Suspect: from Active or Draining. Down: from
// any live status. Left: from any live status, refused when it takes the last live copy of a partition.
struct SetNodeStatus {
  static constexpr std::string_view name = "set_node_status";
  MemberId member;
  std::uint64_t incarnation = 0;  // guard; 0: any
  NodeStatus status = NodeStatus::Active;
  WallTime lastSeenAt{};
  // With Down or Left: new owner orders for the partitions the node was primary of (placement's
  // promoteReplicas), in the same step. Each a permutation of the present owners, its first live. Guarded by
  // mapEpoch when not empty.
  std::vector<OwnerChange> promotions;
  Epoch mapEpoch;
  // Since level 2: a map that has changed refuses nothing. A promotion that still fits counts, and every other partition
  // of this primary goes to its first live owner.
  bool onAnyMap = false;
};

// An operator wants the node empty, or no longer so. Once it owns nothing and has no vote, the leader lets it
// leave (SetNodeStatus Left). Undrain then makes it Down: expected back, and brought back at once if it runs.
struct DrainNode {
  static constexpr std::string_view name = "drain_node";
  MemberId member;
  bool leaving = false;  // the node stops and asks for it itself: over when it is started again
};
struct UndrainNode {
  static constexpr std::string_view name = "undrain_node";
  MemberId member;
};

// Takes the node out for good: its member id is tombstoned, what it owned loses that owner. LastCopy unless
// `consent`.
struct RemoveNode {
  static constexpr std::string_view name = "remove_node";
  enum class Consent : std::uint8_t { KeepLastCopies = 1, LoseLastCopies = 2 };
  MemberId member;
  LeaveReason reason = LeaveReason::RemovedByAdmin;
  Consent consent = Consent::KeepLastCopies;
  // Unless this is 0, the command is refused if the node has returned since this incarnation (level 4).
  std::uint64_t ifAbsentIn = 0;
};

std::string_view toString(RemoveNode::Consent consent);

// The survivor alone is the cluster from now on, in a new generation: everybody else is taken out for good.
// Applied by restoredState() when a new life begins; it stands in no log.
struct RecoverCluster {
  static constexpr std::string_view name = "recover_cluster";
  ClusterId from;  // guard
  ClusterId to;    // supersedes `from` (cluster_generation.hpp)
  MemberId survivor;
  std::uint64_t missed = 0;  // possiblyMissed(): epochs rise by so much, so that none is given out twice
  Duration lockWait{};       // nobody gets a lock for so long; since level 2
  bool keepsNodes =
      false;  // the others stay, with their partitions, and join with an empty log; since level 2
};

// A new leader names itself. Its epoch is that of the entry.
struct AnnounceLeader {
  static constexpr std::string_view name = "announce_leader";
  MemberId leader;
};

// --- Partitions ---

// Commits a plan; nothing moves yet. Outcome.index is the plan's name. A target must be placeable or an owner
// already. A plan without moves is refused as InvalidArgument.
struct StartRebalance {
  static constexpr std::string_view name = "start_rebalance";
  Epoch mapEpoch;  // guard
  RebalanceTrigger trigger = RebalanceTrigger::Manual;
  NodeId triggerNode;
  HandoffMode handoff = HandoffMode::Immediate;
  std::vector<OwnerChange> moves;
  std::uint32_t deferred = 0;  // See Rebalance::partitionsDeferred.
};

// Runs these pending moves of the plan. Immediate mode: done with this entry. Acknowledged: hand-overs begin.
// When nothing is left pending or in hand-over, the rebalance completes by itself in the same entry.
struct BeginMoves {
  // The orders of this partition's move name `owner` first, unless it has stopped being a source meanwhile.
  struct FirstSource {
    PartitionId partition;
    MemberId owner;
  };
  static constexpr std::string_view name = "begin_moves";
  LogIndex plan;
  std::vector<PartitionId> partitions;
  std::vector<FirstSource> firstSources = {};  // It is empty below kSourceOrderLevel.
};

// The time for these hand-overs is up: the new owners count although some have not reported.
struct FinishHandoffs {
  static constexpr std::string_view name = "finish_handoffs";
  LogIndex plan;
  std::vector<PartitionId> partitions;
};

// A new owner holds the data. The last one waited for ends the hand-over.
struct ReportPartitionReady {
  static constexpr std::string_view name = "partition_ready";
  PartitionId partition;
  MemberId member;
  LogIndex handoff;  // guard: Handoff::id; 0: whichever runs
};

struct ReadyCopy {
  PartitionId partition;
  LogIndex handoff;
};
inline constexpr std::size_t kMaxReadyCopies = 1024;  // This many fit the smallest `max_entry`.

// ReportPartitionsReady is a batch of ReportPartitionReady. It skips the copies that nobody waits for.
// Outcome::version is the number of the others.
struct ReportPartitionsReady {
  static constexpr std::string_view name = "partitions_ready";
  static constexpr std::uint32_t since = 3;
  MemberId member;
  std::vector<ReadyCopy> copies;
};

struct ControlRebalance {
  static constexpr std::string_view name = "control_rebalance";
  enum class Action : std::uint8_t { Pause = 1, Resume = 2, Cancel = 3 };
  LogIndex plan;  // guard; 0: whichever runs
  Action action = Action::Pause;
  // The leader cancels in order to plan again, so running copy hooks continue. From kReplacedPlanLevel on, it
  // may also name the last finished plan, whose deferred moves are then not needed any more.
  bool replans = false;
};

std::string_view toString(ControlRebalance::Action action);

// Other owner orders without moving data. Each a permutation of the present owners, its first live.
struct PromoteReplicas {
  static constexpr std::string_view name = "promote_replicas";
  Epoch mapEpoch;  // guard
  std::vector<OwnerChange> changes;
};

// The application's store beside this node has started; it does nothing before this is applied. Only with
// handoff = safe.
struct StartStore {
  static constexpr std::string_view name = "start_store";
  static constexpr std::uint32_t since = 1;
  MemberId member;
  StoredData data = StoredData::Incomplete;  // has it every write that it ever took?
  // Since level 2, and only of a store that sends heartbeats, marks its partitions and can merge:
  std::uint64_t run = 0;
  ClusterId cluster = {};  // guard; 0: any
  std::optional<std::uint64_t> after =
      {};  // guard: NodeRecord::storeStart, so that a late start does not count
  std::optional<MarkList> marks = {};
  bool byHooks = false;  // See StoreRecord::byHooks.
};

// AnnounceStart says that a service is about to start, which a check may be too slow to see. The checks of the
// instance are critical until they have a new result. The instance need not be registered yet.
struct AnnounceStart {
  static constexpr std::string_view name = "announce_start";
  static constexpr std::uint32_t since = 4;
  NodeId node;
  std::string service, id;
  StoredData data = StoredData::Incomplete;
  // The next two fields exist from feature level 7 on, and 0 means none. If `marker` is the `nextMarker` of
  // the service's previous start on this node, the start is complete whatever `data` says.
  std::uint64_t marker = 0;      // This token was found among the server's data.
  std::uint64_t nextMarker = 0;  // This token replaces it. Outcome::version is then a StartVerdict.
};

// AnnounceStop says that this run of a node is about to stop cleanly.
struct AnnounceStop {
  static constexpr std::string_view name = "announce_stop";
  static constexpr std::uint32_t since = 4;
  MemberId member;
  std::uint64_t boot = 0;
};

// All whole owners of the partition are down: another one takes over, and the writes that only they have are lost.
struct GiveUpWaiting {
  static constexpr std::string_view name = "give_up_waiting";
  static constexpr std::uint32_t since = 1;
  PartitionId partition;
  bool all = false;  // every partition that waits; since level 2
};

// --- Values ---

struct SetValue {
  static constexpr std::string_view name = "set_value";
  std::string key;
  SharedText bytes;                              // kept as it is by the state
  std::optional<std::uint64_t> expectedVersion;  // compare-and-set; 0: must not exist
  std::optional<Fence> fence = {};               // since level 2
  Duration ttl = {};                             // since level 2; 0: none
};

struct DeleteValue {
  static constexpr std::string_view name = "delete_value";
  std::string key;
  std::optional<std::uint64_t> expectedVersion;
  std::optional<Fence> fence = {};  // since level 2
};

// --- Leadership ---

// An operator has had it handed over. Changes nothing: the event is all.
struct TransferLeadership {
  static constexpr std::string_view name = "transfer_leadership";
  static constexpr std::uint32_t since = 1;
  MemberId to;
};

// --- Time ---

// The clocks of the cluster were stepped. After a step back, timestamps continue from this command's own, and dates that
// the old clocks wrote are corrected. A step forward undoes that correction for tokens, because then the step back was
// the mistake.
struct AdjustClock {
  static constexpr std::string_view name = "adjust_clock";
  static constexpr std::uint32_t since = 3;
  WallTime from{}, to{};   // one moment, by the old clocks and by the new ones
  WallTime steadySince{};  // the old clocks are known to have run without a step from here to `from`
};

// --- Hook sinks of the leader ---

struct NamedCursor {
  std::string sink;  // 1 to 32 bytes
  SinkCursor cursor;
};

// How far a sink that only the leader serves has come. Progress is of the present generation and never goes
// back, a control begins the next one. Anything else was decided on a cursor that is out of date, and is
// refused.
struct SetSinkCursor {
  static constexpr std::string_view name = "set_sink_cursor";
  NamedCursor to;
  CursorChange change = CursorChange::Progress;
};

using CommandKinds = std::variant<
    CreateCluster, AddNode, RejoinNode, UpdateNode, SetNodeStatus, DrainNode, UndrainNode, RemoveNode,
    AnnounceLeader, StartRebalance, BeginMoves, FinishHandoffs, ReportPartitionReady, ControlRebalance,
    PromoteReplicas, SetValue, DeleteValue, SetSinkCursor, RecoverCluster, RaiseLevel, SetRebalancePolicy,
    StartStore, GiveUpWaiting, SetClusterSettings, CreateToken, RevokeToken, SetAccess, TransferLeadership,
    RegisterService, DeregisterService, SetCheckStatuses, CreateSession, EndSession, AcquireLock, ReleaseLock,
    ChangeConsulValues, ReportStoreFailure, ReportOwnerSync, AdoptStores, ResumeLocks, SetGroup, DeleteGroup,
    ControlWorker, PinPartition, ResumeGrants, ReportWorker, EndWorker, AssignPartitions, PinPrimary,
    SetQuery, DeleteQuery, FireUserEvent, ChangeValues, ExpireValues, ReadmitNode, AdjustClock,
    ReportPartitionsReady, SealLog, SwitchTransport, ExtendGrace, AnnounceStart, AnnounceStop, VerifyStore,
    SetNonVoter, SetDataHooks, RetireHook, ReportCopies, SettleCopies, MigrateCluster, SetSourceAddresses>;
extern template struct CompiledOnce<CommandKinds>;
using CommandBody = CompiledOnce<CommandKinds>;

// Who proposed it: lets that node find the ticket when the command comes back through the log.
struct CommandOrigin {
  MemberId member;
  std::uint64_t boot = 0;      // of the proposer's run (NodeSpec::boot)
  std::uint64_t sequence = 0;  // rises within one run of the proposer

  friend bool operator==(const CommandOrigin&, const CommandOrigin&) = default;
};

// A request with this key is applied once; repeated, it gets the first outcome.
struct Idempotency {
  std::string key;      // 1 to 255 bytes
  LogIndex knownIndex;  // applied index the client had seen when it first sent the request; 0: unknown. With
                        // it, a forgotten key is never mistaken for a new one.
  std::string request = {};  // what was asked for, where the leader makes the command of it and would make
                             // another one the next time; empty: the command itself says it

  friend bool operator==(const Idempotency&, const Idempotency&) = default;
};

// What a client's request adds to the command that carries it out.
struct CommandRequest {
  std::optional<Idempotency> idempotency = {};
  std::string by = {};  // see Command
};

struct Command {
  CommandOrigin origin;
  WallTime stamp{};  // the leader's clock; only AdjustClock lets the time of the state go back
  std::optional<Idempotency> idempotency;
  CommandBody body;
  // Who asked for it, for the events: "token deploy". Empty: nobody who is known, or the cluster itself. Since feature
  // level 1.
  std::string by = {};
};
inline constexpr std::size_t kMaxByBytes = 256;

std::string_view commandName(const CommandBody& body);  // "set_value", for logs and metrics

}  // namespace clusterkit
