// What a store holds, and what a batch or a snapshot does to it, as store.h says. Pure.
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

struct Entry {
  std::uint64_t index = 0, term = 0;
  std::string data = {};
  std::uint32_t type = 0, flags = 0;

  ck_log_entry abi() const;
  static Entry of(const ck_log_entry& entry);
  friend bool operator==(const Entry&, const Entry&) = default;
};

struct Snapshot {
  std::uint64_t index = 0, term = 0;  // index 0: there is none
  std::string config = {}, data = {};

  ck_snap_meta abi() const;  // without size and checksum
};

struct Batch {
  std::optional<ck_hard_state> hard = {};
  std::uint64_t truncateFrom = 0;
  std::vector<Entry> entries = {};
  std::uint64_t compactTo = 0;
  std::vector<std::pair<std::string, std::optional<std::string>>> values = {};  // no value: delete
  bool sync = true;

  static Batch of(const ck_store_batch& batch);
};

struct Contents {
  ck_hard_state hard{};
  std::deque<Entry> entries;
  std::map<std::string, std::string> values;
  Snapshot snapshot;

  std::uint64_t first() const { return entries.empty() ? 0 : entries.front().index; }
  std::uint64_t last() const { return entries.empty() ? 0 : entries.back().index; }
  std::uint64_t next() const { return (entries.empty() ? snapshot.index : last()) + 1; }
  const Entry* find(std::uint64_t index) const;
  std::optional<std::uint64_t> termAt(std::uint64_t index) const;

  void apply(const Batch& batch);  // one that fits
  void install(Snapshot newer);
};

// The first thing in which `found` is not as expected, as a sentence; empty if there is none.
std::string difference(const Entry& found, const Entry& expected);
std::string difference(const Contents& found, const Contents& expected);

}  // namespace clusterkit::kit
