// What stores offer of a partition when the cluster does not know who has all its writes, and who merges their data
// into one whole copy. Since feature level 2; apply_gathering.hpp has the rules.
#pragma once

#include <string>
#include <vector>

#include "cluster/fields/big_endian_key.hpp"
#include "cluster/model/stores.hpp"
#include "placement/partition_map.hpp"

namespace clusterkit {

// An owner whose store has data of the partition.
struct Offer {
  enum class Worth : std::uint8_t {
    Unjudged = 1,
    Base = 2,   // it has every write that the cluster can vouch for
    Extra = 3,  // it may have answered writes beyond those
    Spare = 4,  // it is of use only when the operator gives up waiting
  };
  MemberId member;
  Worth worth = Worth::Unjudged;
  ClusterId cluster = {};  // of its mark; 0: the store has no marks, and may have anything
  Epoch epoch = {};
  bool complete = false;

  friend bool operator==(const Offer&, const Offer&) = default;
};
std::string_view toString(Offer::Worth worth);

struct GatheringRecord {
  enum class Phase : std::uint8_t {
    Settled = 1,
    Open = 2,     // stores report what they have
    Merging = 3,  // one owner copies from the others
  };
  // The newest mark that is known. Once it is settled: the whole owners have all that stores had up to this mark.
  PartitionMark newest;
  Phase phase = Phase::Settled;
  std::vector<Offer> offers = {};
  bool givenUp = false;  // the merge may lack writes

  friend bool operator==(const GatheringRecord&, const GatheringRecord&) = default;
};
std::string_view toString(GatheringRecord::Phase phase);

inline std::string keyOf(const GatheringRecord& gathering) {
  return std::string(BigEndianKey(gathering.newest.partition));
}

// The owners whose data goes into the merge, the merging one among them; empty outside of that phase.
Owners mergeSources(const GatheringRecord& gathering);
Owners mergeSources(const ClusterState& state, PartitionId partition);

// Whom a partition without a primary waits for. Empty: for the operator, or for a merge that is under way.
std::vector<NodeId> waitsFor(const ClusterState& state, PartitionId partition);
// Owners that live, and do not take the writes of the partition's primary.
Owners outOfSync(const ClusterState& state, PartitionId partition);

namespace fields {

auto tableOf(Type<Offer>)
    -> Table<Fixed64<1, &Offer::member>, Word<2, &Offer::worth>, Fixed64<3, &Offer::cluster>,
             Varint<4, &Offer::epoch>, Varint<5, &Offer::complete>>;
auto tableOf(Type<GatheringRecord>)
    -> Table<Message<1, &GatheringRecord::newest>, Word<2, &GatheringRecord::phase>,
             Message<3, &GatheringRecord::offers>, Varint<4, &GatheringRecord::givenUp>>;

}  // namespace fields
}  // namespace clusterkit
