// What one operation of a transaction returns.
#pragma once

#include <cstdint>
#include <span>

#include "base/shared_text.hpp"
#include "cluster/fields/record_fields.hpp"

namespace clusterkit {

struct OperationResult {
  std::uint64_t version = 0;  // put, get; 0: there is no such value
  std::uint64_t deleted = 0;  // number of values
  SharedText bytes = {};      // get

  friend bool operator==(const OperationResult& a, const OperationResult& b) {
    return a.version == b.version && a.deleted == b.deleted && *a.bytes == *b.bytes;
  }
};

// What it costs to keep them.
inline std::uint64_t weightOfResults(std::span<const OperationResult> results) {
  constexpr std::uint64_t kOverheadBytes = 64;
  std::uint64_t weight = 0;
  for (const OperationResult& result : results) weight += kOverheadBytes + result.bytes.size();
  return weight;
}

auto tableOf(fields::Type<OperationResult>)
    -> fields::Table<fields::Varint<1, &OperationResult::version>,
                     fields::Varint<2, &OperationResult::deleted>, fields::Data<3, &OperationResult::bytes>>;

}  // namespace clusterkit
