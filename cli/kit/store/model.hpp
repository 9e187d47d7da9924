// A model of a store: what it holds, and how batches and snapshots change that according to store.h. Pure.
#pragma once

#include <clusterkit/store.h>

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace clusterkit::kit {

// An owning copy of ck_log_entry. The result of abi() points into it.
struct Entry {
  std::uint64_t index = 0, term = 0;
  std::string data = {};
  std::uint32_t type = 0, flags = 0;

  ck_log_entry abi() const;
  static Entry of(const ck_log_entry& entry);
  friend bool operator==(const Entry&, const Entry&) = default;
};

struct Snapshot {
  std::uint64_t index = 0, term = 0;  // Index 0 means that there is no snapshot.
  std::string config = {}, data = {};

  ck_snap_meta abi() const;  // The result points into `config`, and has no size and no checksum.
};

// An owning copy of ck_store_batch.
struct Batch {
  std::optional<ck_hard_state> hard = {};
  std::uint64_t truncateFrom = 0;
  std::vector<Entry> entries = {};
  std::uint64_t compactTo = 0;
  // A name without a value deletes that value.
  std::vector<std::pair<std::string, std::optional<std::string>>> values = {};
  bool sync = true;

  static Batch of(const ck_store_batch& batch);
};

// Everything that a store holds.
struct Contents {
  ck_hard_state hard{};
  std::deque<Entry> entries;
  std::map<std::string, std::string> values;
  Snapshot snapshot;

  // first() and last() are 0 for an empty log. next() is the index of the next entry to append.
  std::uint64_t first() const { return entries.empty() ? 0 : entries.front().index; }
  std::uint64_t last() const { return entries.empty() ? 0 : entries.back().index; }
  std::uint64_t next() const { return (entries.empty() ? snapshot.index : last()) + 1; }
  // Returns null if the log lacks the entry.
  const Entry* find(std::uint64_t index) const;
  std::optional<std::uint64_t> termAt(std::uint64_t index) const;

  void apply(const Batch& batch);  // The batch must be valid for these contents.
  // Replaces the snapshot, and drops the log unless it has the snapshot's entry with the same term.
  void install(Snapshot newer);
};

// Describes the first difference in a sentence. Returns an empty string if there is none.
std::string difference(const Entry& found, const Entry& expected);
std::string difference(const Contents& found, const Contents& expected);

}  // namespace clusterkit::kit
