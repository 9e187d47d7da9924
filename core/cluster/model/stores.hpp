// The application stores that run next to the nodes with `handoff = safe`: what the cluster knows about each,
// and the commands by which they report. They are tracked from feature level 2 on.
// clients/cpp/sharding/protocol.md has the rules.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/fields/record_fields.hpp"
#include "cluster/model/node.hpp"

namespace clusterkit {

struct ApplyStep;
struct ClusterState;
struct Outcome;

// From this level on, the state tracks each node's application store, and detects its failure.
inline constexpr FeatureLevel kStoreLevel = 2;
// From this level on, the state tracks the followed service of each node.
inline constexpr FeatureLevel kApplicationLevel = 4;
// From this level on, the rules in cluster/apply/copy_hooks apply.
inline constexpr FeatureLevel kHookRulesLevel = 5;
// From this level on, a primary that reaches none of its replicas is replaced.
inline constexpr FeatureLevel kIsolatedPrimaryLevel = 6;
// From this level on, the in-sync set shrinks only in favor of an owner that is known to work.
inline constexpr FeatureLevel kVerifiedApplicationsLevel = 6;
// From this level on, the state records data that was left behind, and servers that two nodes publish.
inline constexpr FeatureLevel kServerGuardsLevel = 6;
// From this level on, a store that is being closed can hand its primaries over and stay in sync.
inline constexpr FeatureLevel kClosingStoreLevel = 7;
// From this level on, a partition waits if the store of its last in-sync owner starts without its data.
inline constexpr FeatureLevel kAwaitedDataLevel = 8;
// A store sends a heartbeat every tick. It is considered failed after kStoreTimeoutTicks ticks without one.
inline constexpr Duration kStoreTick = std::chrono::milliseconds(500);
inline constexpr int kStoreTimeoutTicks = 6;
inline constexpr std::size_t kMaxApplicationProblemBytes = 512;
inline constexpr std::size_t kMaxAdoptedClusters = 64;
// This limit keeps epochs exact in programs that read JSON numbers as doubles.
inline constexpr std::uint64_t kMaxStoredEpoch = std::uint64_t{1} << 52;

// Holding says how much of a partition a store has.
enum class Holding : std::uint8_t {
  Complete = 1,  // The store has every write that it has accepted.
  Partial = 2,
  Dropped = 3,
};
std::string_view toString(Holding holding);
std::optional<Holding> parseHolding(std::string_view word);

// A PartitionMark is what a store wrote next to a partition's data before it last acted on the partition.
// Marks survive the loss of the cluster's state, so they show which store has the data after a restore.
struct PartitionMark {
  PartitionId partition;
  ClusterId cluster;
  Epoch epoch;
  std::vector<NodeId> whole = {};  // These owners were in sync in that epoch.
  Holding holding = Holding::Complete;
  // These owners were catching up in that epoch. They may have become in sync without this store learning of
  // it.
  std::vector<NodeId> filling = {};

  // Returns the owners in `whole` and in `filling`.
  std::vector<NodeId> witnesses() const;
  bool hasData() const { return holding != Holding::Dropped; }
  friend bool operator==(const PartitionMark&, const PartitionMark&) = default;
};

// MarkList holds all marks of a store. It lists each node id only once, so that thousands of marks fit into
// one command.
struct MarkList {
  struct Entry {
    PartitionId partition;
    ClusterId cluster;
    Epoch epoch;
    std::vector<std::uint32_t> whole;  // These are indexes into `nodes`.
    Holding holding = Holding::Complete;
    std::vector<std::uint32_t> filling = {};  // So are these.
  };
  std::uint32_t partitionCount = 0;  // This is the count of the cluster in which the marks were written.
  std::vector<NodeId> nodes = {};
  std::vector<Entry> entries = {};  // They are sorted by partition.

  void add(const PartitionMark& mark);
  // Expands an entry into a mark. The entry's indexes into `nodes` must be valid.
  PartitionMark markOf(const Entry& entry) const;
};

enum class StoreState : std::uint8_t {
  Running = 1,
  // The store may have data, and has not started since the cluster or its node forgot which data that is.
  Awaited = 2,
  Silent = 3,   // Its node receives no heartbeats.
  Failing = 4,  // The store reports that it cannot write.
  Foreign = 5,  // Its data belongs to another cluster.
  Removed = 6,  // Its node was removed although it had the last copy of some partitions.
};
std::string_view toString(StoreState state);
std::optional<StoreState> parseStoreState(std::string_view word);

// ForeignData describes the data of another cluster that a store has.
struct ForeignData {
  ClusterId cluster;
  Epoch epoch;  // This is the highest epoch among the store's marks.
  std::uint32_t partitionCount = 0;

  friend bool operator==(const ForeignData&, const ForeignData&) = default;
};

// A LostEpoch says that a store has started without a partition's data in `epoch`, and earlier in `before`.
struct LostEpoch {
  PartitionId partition = {};
  Epoch epoch = {}, before = {};

  friend bool operator==(const LostEpoch&, const LostEpoch&) = default;
};

// A StoreRecord is keyed by node id, because a store outlives the data directory of its node. A node on which
// no store has started has no record.
struct StoreRecord {
  NodeId node;
  StoreState state = StoreState::Running;
  // `run` identifies the store's start. 0 means that the store sends no heartbeats, keeps no marks and cannot
  // merge.
  std::uint64_t run = 0;
  std::string problem = {};
  ForeignData foreign = {};
  std::vector<PartitionId> lastCopies = {};  // The last copies of these were given up with the node.
  // `byHooks` is true if the store is the followed service, for which its node reports and calls hooks. Its
  // health check replaces the heartbeats. Such a store has no `run`, but can merge.
  bool byHooks = false;
  // This list is sorted by partition, and exists from kAwaitedDataLevel on (cluster/apply/store_volumes.hpp).
  std::vector<LostEpoch> lostEpochs = {};

  friend bool operator==(const StoreRecord&, const StoreRecord&) = default;
};
inline std::string keyOf(const StoreRecord& application) { return application.node; }

// ReportStoreFailure marks a store as Silent, which its node reports, or as Failing, which the store reports
// itself. The store's next start clears that. From kClosingStoreLevel on, the state Running reports a store
// that still works, but is being closed. It becomes Failing too, but stays in sync for now.
struct ReportStoreFailure {
  static constexpr std::string_view name = "report_store_failure";
  static constexpr std::uint32_t since = 2;
  MemberId member;
  std::uint64_t run = 0;  // The command is refused unless this equals StoreRecord::run.
  StoreState state = StoreState::Silent;
  std::string problem = {};
};

// ReportOwnerSync says, for all partitions of `primary`, that `owner` does not receive the primary's writes,
// or that it responds again.
struct ReportOwnerSync {
  static constexpr std::string_view name = "report_owner_sync";
  static constexpr std::uint32_t since = 2;
  MemberId primary, owner;
  bool inSync = false;
};

// AdoptStores makes the data of all Foreign stores this cluster's own. Epochs rise above those of the stores,
// and above `above`. With copy hooks, it merges the data of all servers. Without `handoff = safe`, it needs
// `above`, and only raises the epochs.
struct AdoptStores {
  static constexpr std::string_view name = "adopt_stores";
  static constexpr std::uint32_t since = 2;
  Epoch above;
};

// VerifyStore says that this run of a node has seen its application work. It clears NodeRecord::unverified.
struct VerifyStore {
  static constexpr std::string_view name = "verify_store";
  static constexpr std::uint32_t since = 6;
  MemberId member;
  std::uint64_t boot = 0;
};

Outcome applyBody(ApplyStep& step, const VerifyStore& command);
Outcome applyBody(ApplyStep& step, const ReportStoreFailure& command);
Outcome applyBody(ApplyStep& step, const ReportOwnerSync& command);
Outcome applyBody(ApplyStep& step, const AdoptStores& command);

// --- Queries of the state ---

// Returns whether the cluster has `handoff = safe` and at least kStoreLevel.
bool tracksStores(const ClusterState& state);
// Returns whether any store uses copy hooks, and the cluster has at least kHookRulesLevel. It looks at all
// stores.
bool usesHooks(const ClusterState& state);
bool hasUnknownData(const ClusterState& state, MemberId member);
// Returns whether a store has started and reports its own state, which then counts instead of the followed
// service. `application` may be null.
bool reportsForItself(const StoreRecord* application);
// Returns whether the node is up and its store is not known to have failed. The store need not have started.
bool storeWorks(const ClusterState& state, MemberId member);
// Returns whether the store can accept writes, and its node has verified that under the present leader and
// is not suspect. A server in maintenance counts, because it serves its last copies.
bool isKnownToWork(const ClusterState& state, MemberId member);
// Returns whether the node is up and its store has started and is readable.
bool applicationResponds(const ClusterState& state, MemberId member);
// Returns whether the store has reported which data it has.
bool hasReported(const ClusterState& state, std::string_view node);
// Returns the nodes whose stores are Awaited.
std::vector<NodeId> awaitedApplications(const ClusterState& state);
// Returns whether data that is marked with `cluster` belongs to any generation of this cluster, or was
// adopted.
bool isOwnData(const ClusterState& state, ClusterId cluster);
// Describes the problem of a store that is Silent, Failing or Foreign, and how to fix it. Returns an empty
// string for other states.
std::string problemOf(const ClusterState& state, const StoreRecord& application);

namespace fields {

auto tableOf(Type<PartitionMark>)
    -> Table<Varint<1, &PartitionMark::partition>, Fixed64<2, &PartitionMark::cluster>,
             Varint<3, &PartitionMark::epoch>, Message<4, &PartitionMark::whole>,
             Word<5, &PartitionMark::holding>, Message<6, &PartitionMark::filling>>;
auto tableOf(Type<MarkList::Entry>)
    -> Table<Varint<1, &MarkList::Entry::partition>, Fixed64<2, &MarkList::Entry::cluster>,
             Varint<3, &MarkList::Entry::epoch>, Varints<4, &MarkList::Entry::whole>,
             Word<5, &MarkList::Entry::holding>, Varints<6, &MarkList::Entry::filling>>;
auto tableOf(Type<MarkList>) -> Table<Varint<1, &MarkList::partitionCount>, Message<2, &MarkList::nodes>,
                                      Message<3, &MarkList::entries>>;
auto tableOf(Type<ForeignData>) -> Table<Fixed64<1, &ForeignData::cluster>, Varint<2, &ForeignData::epoch>,
                                         Varint<3, &ForeignData::partitionCount>>;
auto tableOf(Type<LostEpoch>)
    -> Table<Varint<1, &LostEpoch::partition>, Varint<2, &LostEpoch::epoch>, Varint<3, &LostEpoch::before>>;
auto tableOf(Type<StoreRecord>)
    -> Table<Data<1, &StoreRecord::node>, Word<2, &StoreRecord::state>, Fixed64<3, &StoreRecord::run>,
             Data<4, &StoreRecord::problem>, Message<5, &StoreRecord::foreign>,
             Varints<6, &StoreRecord::lastCopies>, Since<4, Varint<7, &StoreRecord::byHooks>>,
             Since<8, Message<8, &StoreRecord::lostEpochs>>>;
auto tableOf(Type<ReportStoreFailure>)
    -> Table<Fixed64<1, &ReportStoreFailure::member>, Fixed64<2, &ReportStoreFailure::run>,
             Word<3, &ReportStoreFailure::state>, Data<4, &ReportStoreFailure::problem>>;
auto tableOf(Type<ReportOwnerSync>)
    -> Table<Fixed64<1, &ReportOwnerSync::primary>, Fixed64<2, &ReportOwnerSync::owner>,
             Varint<3, &ReportOwnerSync::inSync>>;
auto tableOf(Type<AdoptStores>) -> Table<Varint<1, &AdoptStores::above>>;
auto tableOf(Type<VerifyStore>) -> Table<Fixed64<1, &VerifyStore::member>, Varint<2, &VerifyStore::boot>>;

}  // namespace fields
}  // namespace clusterkit
