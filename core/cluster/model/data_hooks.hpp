// The data hooks of the nodes, and the commands by which their copies advance unless `handoff = safe`.
//
// A data hook is a receiver of partition_change that moves the application's data: the hook of an embedded
// node, a program that reports its progress, or a sink that names the event. The cluster tracks copies
// (StateHeader::tracksCopies) from when most owners have a data hook, or one has callbacks, until none has.
// upgraded_cluster.hpp narrows that. tracked_copies.hpp has the rules that apply then, and
// core/moves/README.md has the whole protocol.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/fields/record_fields.hpp"
#include "cluster/model/node.hpp"
#include "placement/partition_map.hpp"

namespace clusterkit {

struct ApplyStep;
struct ClusterState;
struct CopiesRecord;
struct Outcome;

// From this level on, the state records data hooks, and tracks their copies.
inline constexpr FeatureLevel kDataHookLevel = 8;
inline constexpr std::size_t kMaxHookRuns =
    512;  // This limits the hooks of a node, and the sum of their runs.
inline constexpr std::size_t kMaxHookNameBytes = 128;
inline constexpr std::size_t kMaxCopyErrorBytes = 256;
// A command of each kind that names this many partitions, 64 of them with an error, fits the smallest entry.
inline constexpr std::size_t kMaxCopiesPerCommand = 1024;

// This is the name of the hooks of an embedding program. No section can have it.
inline constexpr const char* kCallbacks = "(callbacks)";

// SetDataHooks replaces the data hooks of a node, which proposes it. A run that is new means that the
// application has started, and may have lost its data.
struct SetDataHooks {
  static constexpr std::string_view name = "set_data_hooks";
  static constexpr std::uint32_t since = 8;
  MemberId member;
  std::uint64_t boot = 0;
  LogIndex after;  // It must equal NodeRecord::hooksVersion, so that a delayed command undoes no later one.
  std::vector<HookRecord> hooks;
  std::vector<std::uint64_t> adopted = {};  // These runs are new to the cluster, but have not just started.
};

// RetireHook forgets a data hook on all nodes where it is down. Outcome::version is the number of those.
struct RetireHook {
  static constexpr std::string_view name = "retire_hook";
  static constexpr std::uint32_t since = 8;
  std::string hook;
};

struct OrderedCopy {
  PartitionId partition;
  LogIndex order;  // It is 0 for a call that has failed without an order, as at the start of a program.
  std::string error = {};
};

// ReportCopies says what has become of the orders to a node. An entry whose order is outdated has no effect.
// The leader proposes it for a node that cannot follow the log, with entries in `missed` that have no order.
struct ReportCopies {
  static constexpr std::string_view name = "report_copies";
  static constexpr std::uint32_t since = 8;
  MemberId member;
  std::uint64_t boot = 0;
  std::vector<OrderedCopy> copied = {};
  std::vector<OrderedCopy> failed = {};  // These are ordered again, and so are the next.
  std::vector<OrderedCopy> missed = {};  // Some hook may never have seen these.
  LogIndex verified = {};                // The node's hooks were running after it had applied this index.
};

// SettleCopies says that every primary knows these partitions as they were at `upTo`, and has finished the
// writes that it began earlier. The leader proposes it.
struct SettleCopies {
  static constexpr std::string_view name = "settle_copies";
  static constexpr std::uint32_t since = 8;
  LogIndex upTo;
  std::vector<PartitionId> partitions;
};

Outcome applyBody(ApplyStep& step, const SetDataHooks& command);
Outcome applyBody(ApplyStep& step, const RetireHook& command);
Outcome applyBody(ApplyStep& step, const ReportCopies& command);
Outcome applyBody(ApplyStep& step, const SettleCopies& command);

// --- Queries of the state ---

// Returns whether nodes should record their data hooks, which is so unless `handoff = safe`.
bool recordsHooks(const ClusterState& state);
// Returns whether a plan may be added to the running rebalance. Tracked copies can take any time, and must
// not hold up a repair or the next join.
bool takesFurtherMoves(const ClusterState& state);
// Returns whether the node is up and its application runs.
bool ownerWorks(const ClusterState& state, MemberId member);
// Returns whether a new copy on the node would be of no use: it has no data hook while the cluster tracks
// copies, or it has never had the followed service, which other nodes have.
bool lacksApplication(const ClusterState& state, const NodeRecord& node);
// Returns whether the node keeps its copies, because it has a data hook while most owners have none yet.
bool keepsCopies(const ClusterState& state, const NodeRecord& node);
// Returns the owners that the partition has once its copies are finished. That is what placement works with.
// It is the same as the listed owners unless the cluster tracks copies. The primary comes first.
Owners assignedOwners(const ClusterState& state, PartitionId partition);
// Returns the nodes that own the partition or are about to, but are not listed, because they lack its data.
// A former owner counts too until the primary has merged its data, because it must keep that.
Owners unlistedOwners(const ClusterState& state, PartitionId partition);
// Returns those of the unlistedOwners() that have owned the partition before a running move.
Owners returningOwners(const ClusterState& state, PartitionId partition);
// Returns whether the member is a listed or an unlisted owner of the partition.
bool needsData(const ClusterState& state, MemberId member, PartitionId partition);
// Returns the entry that has given the member its present order for the partition, or 0.
LogIndex orderTo(const CopiesRecord& record, MemberId member);
// Returns whether writers skip the node, because the cluster tracks copies and the node has no data hook.
bool lacksDataHook(const NodeRecord& node);
// Returns the partitions that the member owns or is about to, listed or not, and those whose primary has yet
// to merge its data. They are in ascending order.
std::vector<PartitionId> partitionsInvolving(const ClusterState& state, MemberId member);
bool isInvolved(const ClusterState& state, MemberId member);

namespace fields {
auto tableOf(Type<HookRecord>) -> Table<Data<1, &HookRecord::name>, Fixed64s<2, &HookRecord::runs>,
                                        Varint<3, &HookRecord::counts>, Varint<4, &HookRecord::hasCallbacks>>;
auto tableOf(Type<SetDataHooks>) -> Table<Fixed64<1, &SetDataHooks::member>, Fixed64<2, &SetDataHooks::boot>,
                                          Varint<3, &SetDataHooks::after>, Message<4, &SetDataHooks::hooks>,
                                          Fixed64s<5, &SetDataHooks::adopted>>;
auto tableOf(Type<RetireHook>) -> Table<Data<1, &RetireHook::hook>>;
auto tableOf(Type<OrderedCopy>) -> Table<Varint<1, &OrderedCopy::partition>, Varint<2, &OrderedCopy::order>,
                                         Data<3, &OrderedCopy::error>>;
auto tableOf(Type<ReportCopies>)
    -> Table<Fixed64<1, &ReportCopies::member>, Fixed64<2, &ReportCopies::boot>,
             Message<3, &ReportCopies::copied>, Message<4, &ReportCopies::failed>,
             Message<5, &ReportCopies::missed>, Varint<6, &ReportCopies::verified>>;
auto tableOf(Type<SettleCopies>)
    -> Table<Varint<1, &SettleCopies::upTo>, Varints<2, &SettleCopies::partitions>>;
}  // namespace fields

}  // namespace clusterkit
