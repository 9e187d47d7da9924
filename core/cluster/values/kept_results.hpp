// Decides which transaction results count against kMaxKeptResultBytes.
#pragma once

#include <cstdint>
#include <span>

#include "cluster/values/operation_result.hpp"

namespace clusterkit {

// This is enough for any transaction that reads nothing. Only their number limits such small results, so no
// client's large reads can evict them.
inline constexpr std::uint64_t kSmallResultsBytes = 8192;

// Returns the weight of `results`, or 0 if it is at most kSmallResultsBytes.
inline std::uint64_t weightOfLargeResults(std::span<const OperationResult> results) {
  const std::uint64_t weight = weightOfResults(results);
  return weight > kSmallResultsBytes ? weight : 0;
}

}  // namespace clusterkit
