// What snapshot writer and reader agree on: "CKSTATE1", then records, each behind its length and as the field of
// its kind (proto/replicated.proto, SnapshotRecord): the header, the collections in their order, the trailer.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/codec/collections.hpp"

namespace clusterkit {

inline constexpr std::string_view kSnapshotMagic = "CKSTATE1";
inline constexpr std::size_t kSnapshotLengthBytes = 4;  // before each record, lowest byte first
inline constexpr std::size_t kMaxSnapshotRecordBytes = 5 * 1024 * 1024;  // above kMaxReadBytes

inline constexpr int kHeaderField = 1;
inline constexpr int kTrailerField = 15;

struct ConsulDeletion {
  std::string key;
  LogIndex index;
};
struct SnapshotHeader : StateHeader {
  std::uint32_t format = 1;
  std::optional<ClusterFacts> founded;  // the facts, once there is a cluster
  Epoch mapEpoch;
  // This is only read. Backups of 0.6 to 0.8 may state level 4, and their real level is the sum.
  FeatureLevel furtherLevels = 0;
  // These hold the ConsulIndex from kConsulIndexLevel on.
  LogIndex consulChangedAt, consulForgottenAt;
  std::vector<ConsulDeletion> consulDeletions;
};
struct SnapshotTrailer {
  std::uint64_t records = 0;  // before this one
  std::uint64_t stateHash = 0;
  std::uint64_t furtherHash = 0;  // This is only read, like `furtherLevels`. The real hash is the sum.
};
struct PartitionRecord {
  PartitionId partition;
  Owners owners;
  Epoch epoch;
};

namespace fields {

auto tableOf(Type<ConsulDeletion>) -> Table<Data<1, &ConsulDeletion::key>, Varint<2, &ConsulDeletion::index>>;
auto tableOf(Type<SnapshotHeader>)
    -> Table<Varint<1, &SnapshotHeader::format>, Varint<2, &StateHeader::appliedIndex>,
             Varint<3, &StateHeader::appliedTerm>, Varint<4, &StateHeader::lastStamp>,
             Message<5, &SnapshotHeader::founded>, Message<6, &StateHeader::leader>,
             Varint<7, &SnapshotHeader::mapEpoch>, Message<8, &StateHeader::rebalance>,
             Message<9, &StateHeader::lastRebalance>, Varint<10, &StateHeader::topologyIndex>,
             Varint<11, &StateHeader::nextIdempotencySequence>, Varint<12, &StateHeader::idempotencyHorizon>,
             Varint<13, &StateHeader::nextEvent>, Varint<14, &StateHeader::level>,
             Message<15, &StateHeader::rebalancePolicy>, Varint<16, &StateHeader::accessClosed>,
             Varint<17, &StateHeader::longestLease>, Varint<18, &StateHeader::lockWait>,
             Varint<19, &StateHeader::restoredAt>, Varint<20, &SnapshotHeader::furtherLevels>,
             Varint<21, &SnapshotHeader::consulChangedAt>, Varint<22, &SnapshotHeader::consulForgottenAt>,
             Message<23, &SnapshotHeader::consulDeletions>, Varint<24, &StateHeader::tracksCopies>,
             Varint<25, &StateHeader::trackedSince>, Varint<26, &StateHeader::accessProtected>,
             Varint<27, &StateHeader::checksHost>>;
auto tableOf(Type<SnapshotTrailer>)
    -> Table<Varint<1, &SnapshotTrailer::records>, Fixed64<2, &SnapshotTrailer::stateHash>,
             Fixed64<3, &SnapshotTrailer::furtherHash>>;
auto tableOf(Type<PartitionRecord>)
    -> Table<Varint<1, &PartitionRecord::partition>, Fixed64s<2, &PartitionRecord::owners>,
             Varint<3, &PartitionRecord::epoch>>;

}  // namespace fields
}  // namespace clusterkit
