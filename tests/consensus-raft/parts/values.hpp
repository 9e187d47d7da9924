// Builds the values that the parts of Raft take, and reads what they put into a Ready.
#pragma once

#include <utility>

#include "support/builders.hpp"

namespace clusterkit::raft::test::parts {

inline constexpr MonotonicTime t0{1h};

// Returns a log whose entries, from index 1, have these terms.
inline Log logWith(std::initializer_list<std::uint64_t> terms) {
  Log log;
  for (const Entry& each : entries(1, terms)) log.append(each);
  return log;
}

// Returns B and C, both last heard at t0.
inline Followers followersAt(std::uint64_t match) {
  Progress progress;
  progress.matchIndex = at(match);
  progress.lastContact = t0;
  return {{B, progress}, {C, progress}};
}

// Returns a snapshot of four bytes.
inline SnapshotMeta metaAt(std::uint64_t index) { return {at(index), term(1), shared(abc), at(1), 4, 0}; }

inline PendingRead localRead(std::uint64_t handle, MonotonicTime deadline = t0 + 1s) {
  return {Handle{handle}, {}, {}, deadline};
}

using Results = std::vector<std::pair<std::uint64_t, OutcomeCode>>;

// Removes the outcomes, and returns their handles and codes.
inline Results takeResults(Ready& ready) {
  Results results;
  for (const Outcome& each : std::exchange(ready.outcomes, {}))
    results.emplace_back(each.handle.value, each.code);
  return results;
}

}  // namespace clusterkit::raft::test::parts
