// Estimates whether a list is too large to write on the HTTP loop. Large lists go to the render thread
// (Responder::offload), and small ones do not wait behind them. An estimate looks at a bounded number of
// entries. The functions are pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "cluster/model/state.hpp"

namespace clusterkit::http {

// Writing a list up to these sizes takes about a millisecond.
inline constexpr std::size_t kMaxInlineEntries = 256, kMaxInlineBytes = 256 * 1024;

// Looks at up to `limit` entries from `at` on whose keys start with `prefix`. `bytesOf` returns the size of
// an entry.
template <class Cursor, class BytesOf>
bool isLargeRange(Cursor at, std::string_view prefix, std::uint64_t limit, BytesOf bytesOf) {
  std::size_t entries = 0, bytes = 0;
  for (; entries < limit && at && at->key.starts_with(prefix); ++at) {
    bytes += bytesOf(*at);
    if (++entries > kMaxInlineEntries || bytes > kMaxInlineBytes) return true;
  }
  return false;
}

// Judges an entry by the bytes that it counts against its quota.
template <class Value>
bool isLargeRange(const PersistentMap<Value>& map, std::string_view prefix) {
  return isLargeRange(map.from(prefix), prefix, UINT64_MAX, [](const auto& entry) { return entry.weight; });
}

template <class Value>
bool isLargeMap(const PersistentMap<Value>& map) {
  return map.size() > kMaxInlineEntries || map.weight() > kMaxInlineBytes;
}

// Judges a list that looks at all partitions.
inline bool hasManyPartitions(const ClusterState& state) {
  return state.partitions->partitionCount() > kMaxInlineEntries;
}
// Judges a list that looks at all nodes or all services.
bool isLargeCatalog(const ClusterState& state);
// Judges the list of one service's instances, under any spelling of its name.
bool isLargeService(const ClusterState& state, std::string_view name);

}  // namespace clusterkit::http
