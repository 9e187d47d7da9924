// Released nodes report these errors without a code of their own, and released nodes and CLIs recognize them
// by their wording. The texts must therefore never change, and only this file compares them. A new error that
// a program must recognize gets a code instead. Everything here is pure.
#pragma once

#include <cstdint>
#include <string_view>

namespace clusterkit::released_messages {

// A message starts with one of these.
inline constexpr const char* kUnknownPath = "there is no such path";
inline constexpr const char* kUnknownNode = "there is no node";
inline constexpr const char* kBadPartitionName = "a partition is named like partition-7";
inline constexpr const char* kNotInCluster = "this node is not yet part of a cluster";
inline constexpr const char* kCopiesRestart = "copies start over";
// The refusal of a worker whose group does not exist ends with this.
inline constexpr std::string_view kGroupCreationHint = "a worker that names partitions makes it";
// Released Raft plugins name this invariant in their fatal error when a leader contradicts a committed entry.
inline constexpr std::string_view kDivergedLog = "CommittedEntriesNeverChange";

constexpr bool namesDivergedLog(std::string_view failure) {
  return failure.find(kDivergedLog) != std::string_view::npos;
}

enum class Kind : std::uint8_t {
  Other,
  UnknownPath,
  UnknownNode,
  BadPartitionName,
  NotInCluster,
  CopiesRestart,
  GroupNotCreated,
};

constexpr Kind kindOf(std::string_view message) {
  if (message.starts_with(kUnknownPath)) return Kind::UnknownPath;
  if (message.starts_with(kUnknownNode)) return Kind::UnknownNode;
  if (message.starts_with(kBadPartitionName)) return Kind::BadPartitionName;
  if (message.starts_with(kNotInCluster)) return Kind::NotInCluster;
  if (message.starts_with(kCopiesRestart)) return Kind::CopiesRestart;
  if (message.ends_with(kGroupCreationHint)) return Kind::GroupNotCreated;
  return Kind::Other;
}

}  // namespace clusterkit::released_messages
