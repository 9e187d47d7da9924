// The records of a gathering. When the cluster does not know which store has all writes of a partition, the
// stores offer their data, and one of them merges it into an in-sync copy. Gatherings exist from feature
// level 2 on. apply_gathering.hpp has the rules.
#pragma once

#include <string>
#include <vector>

#include "cluster/fields/big_endian_key.hpp"
#include "cluster/model/partition_copies.hpp"
#include "cluster/model/stores.hpp"
#include "placement/partition_map.hpp"

namespace clusterkit {

// An Offer stands for an owner whose store has data of the partition.
struct Offer {
  enum class MergeRole : std::uint8_t {
    Unjudged = 1,
    Base = 2,   // The store has every write that the cluster can vouch for.
    Extra = 3,  // The store may have acknowledged writes beyond those.
    Spare = 4,  // The data is used only if the operator gives up waiting.
  };
  MemberId member;
  MergeRole role = MergeRole::Unjudged;
  // `cluster` and `epoch` come from the store's mark. If `cluster` is 0, the store keeps no marks, and may
  // have any data.
  ClusterId cluster = {};
  Epoch epoch = {};
  // `complete` is true if the store still has every write that it has accepted.
  bool complete = false;

  friend bool operator==(const Offer&, const Offer&) = default;
};
std::string_view toString(Offer::MergeRole role);

struct GatheringRecord {
  enum class Phase : std::uint8_t {
    Settled = 1,
    Open = 2,     // The stores are reporting what they have.
    Merging = 3,  // One owner is copying from the others.
  };
  // `newest` is the newest known mark. In the phase Settled, the in-sync owners have everything that any
  // store had up to this mark.
  PartitionMark newest;
  Phase phase = Phase::Settled;
  std::vector<Offer> offers = {};
  bool givenUp = false;  // The operator gave up waiting, so the merge may lack writes.
  // With copy hooks, the servers in these lists may have data that the in-sync owners lack. A `deferred`
  // owner has missed a merge, which is repeated when it responds. A `kept` server must not drop the
  // partition.
  Owners deferred = {}, kept = {};
  // The partition has continued without the data of these servers, which stays until a merge reads it.
  Owners leftBehind = {};

  friend bool operator==(const GatheringRecord&, const GatheringRecord&) = default;
};
std::string_view toString(GatheringRecord::Phase phase);

inline std::string keyOf(const GatheringRecord& gathering) {
  return std::string(BigEndianKey(gathering.newest.partition));
}

// Returns the owners whose data goes into the merge, including the one that merges. The list is empty unless
// the phase is Merging.
Owners mergeSources(const GatheringRecord& gathering);
Owners mergeSources(const ClusterState& state, PartitionId partition);
// Returns the servers that a copy hook must read, given the partition's `copies`. These are the source and
// the in-sync owners with unknown data that a handoff will release or, without an in-sync owner, those of the
// merge.
Owners hookSources(const ClusterState& state, PartitionId partition, const PartitionCopies& copies);
// Returns the servers with copy hooks on which data of the partition was left behind.
Owners leftBehindOn(const ClusterState& state, PartitionId partition);
// Returns whether the member is marked as such a server, even if its hooks have not started.
bool hasLeftBehind(const ClusterState& state, MemberId member, PartitionId partition);
// Returns whether the member must not drop the partition, although it may have been released.
bool keepsData(const ClusterState& state, MemberId member, PartitionId partition);

// Returns the nodes that a partition without a primary waits for. The list is empty if it waits for the
// operator, or for a running merge.
std::vector<NodeId> waitsFor(const ClusterState& state, PartitionId partition);
// Returns the owners that a client must write to, in that order: the primary, the other in-sync owners, and
// those that are catching up. The list is empty while nobody may serve the partition.
Owners writeOrder(const ClusterState& state, PartitionId partition);
// Returns the owners that are up, but do not receive the writes of the partition's primary.
Owners outOfSync(const ClusterState& state, PartitionId partition);

namespace fields {

auto tableOf(Type<Offer>)
    -> Table<Fixed64<1, &Offer::member>, Word<2, &Offer::role>, Fixed64<3, &Offer::cluster>,
             Varint<4, &Offer::epoch>, Varint<5, &Offer::complete>>;
auto tableOf(Type<GatheringRecord>)
    -> Table<Message<1, &GatheringRecord::newest>, Word<2, &GatheringRecord::phase>,
             Message<3, &GatheringRecord::offers>, Varint<4, &GatheringRecord::givenUp>,
             Since<5, Fixed64s<5, &GatheringRecord::deferred>>, Since<5, Fixed64s<6, &GatheringRecord::kept>>,
             Since<6, Fixed64s<7, &GatheringRecord::leftBehind>>>;

}  // namespace fields
}  // namespace clusterkit
