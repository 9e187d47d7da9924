// Remembers what recent log entries have changed, so that a client can ask for the changes since an index.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/persistent_map.hpp"
#include "cluster/fields/big_endian_key.hpp"

namespace clusterkit {

// A ChangeLog is a value whose copies share their parts. It lives in the state, but is in neither snapshots
// nor the state hash. Nodes may therefore remember different spans, and apply must decide nothing by it.
template <class Item>
class ChangeLog {
 public:
  // Creates a log that knows nothing about the entries up to and including `horizon`.
  explicit ChangeLog(LogIndex horizon = {}) : horizon_(horizon), newest_(horizon) {}

  // Nothing has been recorded after this index.
  LogIndex newest() const { return newest_; }
  // Returns whether all changes after `index` are remembered.
  bool reaches(LogIndex index) const { return index >= horizon_; }

  // Records changes at `index`, which must not be below newest(). Forgets the oldest ones beyond about
  // `capacity` items.
  void add(LogIndex index, std::vector<Item> items, std::size_t capacity) {
    if (items.empty()) return;
    newest_ = index;
    const std::uint64_t weight = items.size() + kBatchWeight;
    batches_.set(std::string(BigEndianKey(index)).append(BigEndianKey(++added_)), {index, std::move(items)},
                 0, weight);
    while (batches_.weight() > capacity) {
      horizon_ = batches_.first()->value.index;
      batches_.erase(std::string(batches_.first()->key));
    }
  }

  // Returns whether more than `limit` changes were recorded after `index`. It takes at most `limit` steps.
  bool hasMoreThan(std::size_t limit, LogIndex index) const {
    std::size_t count = 0;
    for (auto at = after(index); at && count <= limit; ++at) count += at->value.items.size();
    return count > limit;
  }

  // Returns the items that changed after `index`, sorted and each once. It requires reaches(index).
  std::vector<Item> since(LogIndex index) const {
    std::vector<Item> all;
    for (auto at = after(index); at; ++at)
      all.insert(all.end(), at->value.items.begin(), at->value.items.end());
    std::sort(all.begin(), all.end());
    all.erase(std::unique(all.begin(), all.end()), all.end());
    return all;
  }

 private:
  // A batch needs memory of its own, and counts as this many further items.
  static constexpr std::uint64_t kBatchWeight = 3;
  struct Batch {
    LogIndex index;
    std::vector<Item> items;
  };

  auto after(LogIndex index) const { return batches_.from(BigEndianKey(std::min(index, newest_).value + 1)); }

  PersistentMap<Batch> batches_;
  LogIndex horizon_, newest_;
  std::uint64_t added_ = 0;
};

}  // namespace clusterkit
