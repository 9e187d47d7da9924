// Says what the copies of data hooks (data_hooks.hpp) are waiting for, and what an operator can do about it.
// `check`, `can-stop`, `drain --wait` and `explain` all use these sentences. The functions are pure, and take
// time in proportion to the nodes and the partitions that are not at rest.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/model/state.hpp"

namespace clusterkit {

inline constexpr std::uint32_t kStartsOfACrashLoop = 3;

// The kinds are sorted by urgency.
enum class CopyWaitKind : std::uint8_t {
  OwnersMissing,  // The only owners of a partition have not joined since a restore.
  HookDown,       // A program is down while its node is up.
  OwnerDown,      // The node is down, and has the last in-sync copy of a partition.
  Restarting,     // A program keeps starting again before it has finished its copies.
  Failing,        // A hook has failed, and is called again.
  NoHook,         // The node gets no copies, because it lacks the application.
  KeepsCopies,    // The node is being drained, but the other nodes have no data hook to take its data.
  Copying,        // The node is copying, and nothing is known to be wrong.
};
std::string_view toString(CopyWaitKind kind);

struct CopyWait {
  CopyWaitKind kind = CopyWaitKind::Copying;
  NodeId node;
  std::string reason;
  std::string remedy;  // It is a whole sentence without its capital and its period, or empty.

  bool isProblem = true;  // It is false for a copy that runs, and for a wait that puts no data at risk.

  std::string text() const { return remedy.empty() ? reason : reason + "; " + remedy; }
};

// Returns at most one wait for each node, the most urgent first. With `only`, it considers that partition.
std::vector<CopyWait> copyWaits(const ClusterState& state, std::optional<PartitionId> only = {});
// Returns why other nodes still need the member as a source, or an empty string.
std::string whyCopiesNeed(const ClusterState& state, MemberId member);
// Returns what the drain of the member waits for, or an empty string.
std::string whyDrainWaits(const ClusterState& state, MemberId member);
// Returns how the record of a program's hook is named, which no section of a sink can be.
std::string hookNameOfProgram(std::string_view program);
// Returns the name of the program, or nullopt for another kind of hook.
std::optional<std::string> programOfHook(std::string_view hook);
// Returns whether the hook is a sink of the configuration, and so neither a program nor an embedding one.
bool isSinkHook(std::string_view hook);

}  // namespace clusterkit
