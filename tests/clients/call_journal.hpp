// Reads the file in which all drivers of a story record the calls of their callbacks.
#pragma once

#include <cstddef>
#include <filesystem>
#include <limits>
#include <set>
#include <string>
#include <vector>

namespace clusterkit::test {

// The times are line numbers, so they order the calls of different programs.
struct RecordedCall {
  static constexpr std::size_t kNever = std::numeric_limits<std::size_t>::max();

  std::string node, callback, partition, source;
  std::size_t beganAt = kNever, canceledAt = kNever, endedAt = kNever;
  bool hasFailed = false;

  bool isRunning() const { return endedAt == kNever; }
  bool isCanceled() const { return canceledAt != kNever; }
  bool hasSucceeded() const { return !isRunning() && !hasFailed; }
};

using RecordedCalls = std::vector<RecordedCall>;

// An empty member matches every call.
struct CallFilter {
  std::string node = {}, callback = {}, partition = {};
};

// Returns the calls in the order in which they began.
RecordedCalls readCalls(const std::filesystem::path& journal, const CallFilter& filter = {});

std::set<std::string> partitionsOf(const RecordedCalls& calls);

// Fails the test if a program has ever run more than 8 calls, or two for one partition.
void expectCallsWithinLimits(const RecordedCalls& calls);

}  // namespace clusterkit::test
