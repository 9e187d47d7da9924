// The result of one operation of a transaction.
#pragma once

#include <cstdint>
#include <span>

#include "base/shared_text.hpp"
#include "cluster/fields/record_fields.hpp"

namespace clusterkit {

struct OperationResult {
  std::uint64_t version = 0;  // A put or a get sets the version. It is 0 if the key does not exist.
  std::uint64_t deleted = 0;  // A delete sets the number of deleted keys.
  SharedText bytes = {};      // A get sets the value.

  friend bool operator==(const OperationResult& a, const OperationResult& b) {
    return a.version == b.version && a.deleted == b.deleted && *a.bytes == *b.bytes;
  }
};

// Returns the memory in bytes that is charged for keeping `results`.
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
