// What a node knows about one process that calls a data hook (cluster/model/data_hooks.hpp).
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "cluster/model/state.hpp"

namespace clusterkit {

inline constexpr Duration kMinCopyBackoff = std::chrono::seconds(1),
                          kMaxCopyBackoff = std::chrono::seconds(30);

// An OrderResult says how the merge callback has ended for one order.
struct OrderResult {
  LogIndex order;
  std::optional<std::string> error;
};
using OrderResults = std::map<PartitionId, OrderResult>;

// FailedCalls has the partitions for which a hook has failed, and has not succeeded since.
struct FailedCalls {
  std::map<PartitionId, std::string> errors;  // An error is empty if it is not known.
  bool hasMore = false;                       // Further partitions have failed, and any may be among them.
};

// A HookRun is valid only during the turn of the loop in which it was made.
struct HookRun {
  std::string hook;
  std::string run;   // It tells the processes of one hook apart.
  EventSeq handled;  // The hook has returned from every partition_change up to this event.
  EventSeq missed;   // It may never have been called for the events up to this one.
  // It is still making calls without an event, as after its start, so `handled` says nothing yet.
  bool isBusy = false;
  const FailedCalls* failed = nullptr;    // It is never null.
  MonotonicTime seenAt{};                 // The process was alive at this time.
  const OrderResults* results = nullptr;  // It is null unless the program has callbacks.
};

// Returns the number that stands for a run in HookRecord::runs.
inline std::uint64_t runNumber(const ClusterState& state, const std::string& hook, const std::string& run) {
  return sipHash(state.facts->seed, hook + "\n" + run);
}

// Returns HookRun::run for the sinks of a node, which start with it.
inline std::string runOfSinks(NodeRun node) {
  return std::to_string(node.member.value) + "." + std::to_string(node.boot);
}

}  // namespace clusterkit
