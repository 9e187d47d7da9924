// Which results of transactions count against kMaxKeptResultBytes.
#pragma once

#include <cstdint>
#include <span>

#include "cluster/values/operation_result.hpp"

namespace clusterkit {

// Enough for a transaction that reads nothing. Such results are bounded by their number, and no client's large
// reads push them out.
inline constexpr std::uint64_t kSmallResultsBytes = 8192;

// 0: they are small.
inline std::uint64_t weightOfLargeResults(std::span<const OperationResult> results) {
  const std::uint64_t weight = weightOfResults(results);
  return weight > kSmallResultsBytes ? weight : 0;
}

}  // namespace clusterkit
