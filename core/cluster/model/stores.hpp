// The applications' stores beside the nodes, with `handoff = safe`: what the cluster knows of each, and what they tell
// it. Since feature level 2. clients/cpp/sharding/protocol.md has the rules.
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

inline constexpr FeatureLevel kStoreLevel = 2;
// A store sends a heartbeat each tick. It counts as failed after so many ticks without a sign of life.
inline constexpr Duration kStoreTick = std::chrono::milliseconds(500);
inline constexpr int kStoreTimeoutTicks = 6;
inline constexpr std::size_t kMaxStoreProblemBytes = 512;
inline constexpr std::size_t kMaxAdoptedClusters = 64;
// Epochs stay exact in programs that read JSON numbers as doubles.
inline constexpr std::uint64_t kMaxStoredEpoch = std::uint64_t{1} << 52;

// How much of a partition a store has.
enum class Holding : std::uint8_t {
  Complete = 1,  // every write that it has taken
  Partial = 2,
  Dropped = 3,
};
std::string_view toString(Holding holding);
std::optional<Holding> parseHolding(std::string_view word);

// What a store has written beside the data of a partition before it last acted on it. Marks outlive the cluster's own
// memory, so they say who has the data after a restore.
struct PartitionMark {
  PartitionId partition;
  ClusterId cluster;
  Epoch epoch;
  std::vector<NodeId> whole = {};  // the whole owners in that epoch
  Holding holding = Holding::Complete;
  std::vector<NodeId> filling =
      {};  // in that epoch: they may have become whole without this store hearing of it

  std::vector<NodeId> witnesses() const;  // whole and filling
  bool hasData() const { return holding != Holding::Dropped; }
  friend bool operator==(const PartitionMark&, const PartitionMark&) = default;
};

// All marks of a store. Each node id stands in it once, so that thousands of marks fit into one command.
struct MarkList {
  struct Entry {
    PartitionId partition;
    ClusterId cluster;
    Epoch epoch;
    std::vector<std::uint32_t> whole;  // places in `nodes`
    Holding holding = Holding::Complete;
    std::vector<std::uint32_t> filling = {};  // likewise
  };
  std::uint32_t partitionCount = 0;  // of the cluster that they were written in
  std::vector<NodeId> nodes = {};
  std::vector<Entry> entries = {};  // by partition, ascending

  void add(const PartitionMark& mark);
  PartitionMark markOf(const Entry& entry) const;  // its places are valid
};

enum class StoreState : std::uint8_t {
  Running = 1,
  Awaited = 2,  // it may have data, and has not started since the cluster or its node forgot which
  Silent = 3,   // its node gets no heartbeats
  Failing = 4,  // it says that it cannot write
  Foreign = 5,  // its data is of another cluster
  Removed = 6,  // its node was removed with last copies
};
std::string_view toString(StoreState state);
std::optional<StoreState> parseStoreState(std::string_view word);

struct ForeignData {
  ClusterId cluster;
  Epoch epoch;  // the highest
  std::uint32_t partitionCount = 0;

  friend bool operator==(const ForeignData&, const ForeignData&) = default;
};

// Kept by node id, because a store outlives the data folder of its node. None: no store has started there.
struct StoreRecord {
  NodeId node;
  StoreState state = StoreState::Running;
  std::uint64_t run = 0;  // of its start; 0: it sends no heartbeats, has no marks and cannot merge
  std::string problem = {};
  ForeignData foreign = {};
  std::vector<PartitionId> lastCopies = {};  // that were given up with its node

  friend bool operator==(const StoreRecord&, const StoreRecord&) = default;
};
inline std::string keyOf(const StoreRecord& store) { return store.node; }

// The store is Silent, says its node, or Failing, says the store. Its next start ends that.
struct ReportStoreFailure {
  static constexpr std::string_view name = "report_store_failure";
  static constexpr std::uint32_t since = 2;
  MemberId member;
  std::uint64_t run = 0;  // guard
  StoreState state = StoreState::Silent;
  std::string problem = {};
};

// For all partitions of this primary: the owner does not take its writes, or answers again.
struct ReportOwnerSync {
  static constexpr std::string_view name = "report_owner_sync";
  static constexpr std::uint32_t since = 2;
  MemberId primary, owner;
  bool inSync = false;
};

// The data of all Foreign stores is this cluster's from now on. Epochs rise above theirs, and above `above`.
struct AdoptStores {
  static constexpr std::string_view name = "adopt_stores";
  static constexpr std::uint32_t since = 2;
  Epoch above;
};

Outcome applyBody(ApplyStep& step, const ReportStoreFailure& command);
Outcome applyBody(ApplyStep& step, const ReportOwnerSync& command);
Outcome applyBody(ApplyStep& step, const AdoptStores& command);

// --- Questions to the state ---

bool tracksStores(const ClusterState& state);  // handoff = safe, at a feature level that has all this
// Its node lives, and nothing is known against the store. It may not have started.
bool storeWorks(const ClusterState& state, MemberId member);
// Its node lives, and the store has started and can be read from.
bool storeAnswers(const ClusterState& state, MemberId member);
// The cluster knows what the store has.
bool hasReported(const ClusterState& state, std::string_view node);
// The stores that are Awaited.
std::vector<NodeId> awaitedStores(const ClusterState& state);
// Whether data with this mark is the cluster's own, of whatever generation, or adopted.
bool isOwnData(const ClusterState& state, ClusterId cluster);
// What is wrong with a store that is Silent, Failing or Foreign, and what helps; otherwise empty.
std::string problemOf(const ClusterState& state, const StoreRecord& store);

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
auto tableOf(Type<StoreRecord>)
    -> Table<Data<1, &StoreRecord::node>, Word<2, &StoreRecord::state>, Fixed64<3, &StoreRecord::run>,
             Data<4, &StoreRecord::problem>, Message<5, &StoreRecord::foreign>,
             Varints<6, &StoreRecord::lastCopies>>;
auto tableOf(Type<ReportStoreFailure>)
    -> Table<Fixed64<1, &ReportStoreFailure::member>, Fixed64<2, &ReportStoreFailure::run>,
             Word<3, &ReportStoreFailure::state>, Data<4, &ReportStoreFailure::problem>>;
auto tableOf(Type<ReportOwnerSync>)
    -> Table<Fixed64<1, &ReportOwnerSync::primary>, Fixed64<2, &ReportOwnerSync::owner>,
             Varint<3, &ReportOwnerSync::inSync>>;
auto tableOf(Type<AdoptStores>) -> Table<Varint<1, &AdoptStores::above>>;

}  // namespace fields
}  // namespace clusterkit
