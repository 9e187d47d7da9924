// The whole state as bytes and back: a header, then records, each with its length before it
// (proto/replicated.proto), and a trailer with their number and the state hash. Written and read piece by
// piece, so that nobody holds it all twice.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "cluster/model/state.hpp"

namespace clusterkit {

// Gives out the bytes of one state. Keeps that state (which shares its parts with later ones) for as long as
// it lives.
class SnapshotWriter {
 public:
  explicit SnapshotWriter(ClusterState state);

  // The next piece: at least one byte, at most about `targetBytes` plus one record (1 MiB); empty at the end.
  std::string next(std::size_t targetBytes);

 private:
  std::shared_ptr<const ClusterState> state_;
  std::vector<std::function<bool(std::string&)>> sections_;  // each appends the next record of one collection
  std::size_t section_ = 0;                                  // the present one
  std::uint64_t records_ = 0;                                // written so far
};

// SnapshotSummary is what can be read from a snapshot of any level.
struct SnapshotSummary {
  FeatureLevel level = 0;
  ClusterId cluster;
  LogIndex index;
  WallTime written{};
  std::uint64_t hash = 0;
  std::vector<NodeId> nodes = {};
  std::uint64_t values = 0;
};

struct SnapshotError {
  std::string message;
  // This is set if the snapshot has all its records, but a level that this version does not know.
  std::optional<SnapshotSummary> newer = {};
};

// Takes the bytes in pieces of any size and rebuilds the state. Any input gives a state or an error, never a
// crash, and memory stays in proportion to the bytes fed.
class SnapshotReader {
 public:
  SnapshotReader();
  ~SnapshotReader();
  SnapshotReader(SnapshotReader&&) noexcept;
  SnapshotReader& operator=(SnapshotReader&&) noexcept;

  // False after the first error; more input is then ignored.
  bool feed(std::string_view bytes);
  // The state whose hash is the one in the trailer, or what was wrong. Call once.
  std::variant<ClusterState, SnapshotError> finish();

 private:
  class Parser;
  std::unique_ptr<Parser> parser_;
};

// In one piece, for tests and tools.
std::string writeSnapshot(const ClusterState& state);
std::variant<ClusterState, SnapshotError> readSnapshot(std::string_view bytes);

}  // namespace clusterkit
