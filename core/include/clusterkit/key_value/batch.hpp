// A submitted batch. It owns copies of all its data, so it can be passed to the store's thread.
#pragma once

#include <clusterkit/key_value/records.hpp>
#include <clusterkit/log_shape.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace clusterkit::key_value {

struct Batch {
  struct Entry {
    std::uint64_t index, term;
    std::string record;  // encoded, but still without its checksum
  };
  struct NamedValue {
    std::string name;
    std::optional<std::string> value;  // nullopt deletes the value
  };

  // `log` is the log before the batch.
  Batch(const ck_store_batch& batch, std::uint64_t seqOfBatch, const LogShape& log)
      : seq(seqOfBatch),
        sync((batch.flags & CK_BATCH_SYNC) != 0),
        truncateFrom(batch.truncate_from),
        compactTo(batch.compact_to) {
    if (batch.hard != nullptr) hard = *batch.hard;
    entries.reserve(batch.entry_count);
    for (std::uint64_t i = 0; i < batch.entry_count; ++i) {
      const ck_log_entry& entry = batch.entries[i];
      const std::uint64_t termBefore = i == 0 ? log.termAt(entry.index - 1).value_or(0) : entries.back().term;
      entries.push_back({entry.index, entry.term, encodeEntry(entry, termBefore)});
      size += sizeof(Entry) + entries.back().record.size();
    }
    for (std::uint64_t i = 0; i < batch.meta_count; ++i) {
      const ck_named_value& named = batch.meta[i];
      values.push_back({named.name, std::nullopt});
      if (named.value.data != nullptr) values.back().value = encode({}, view(named.value));
      size += sizeof(NamedValue) + values.back().name.size() + named.value.size;
    }
  }

  std::uint64_t seq;
  bool sync;
  std::optional<ck_hard_state> hard;
  std::uint64_t truncateFrom, compactTo;
  std::vector<Entry> entries;
  std::vector<NamedValue> values;
  std::uint64_t size = sizeof(Batch);  // bytes of memory, counted against queue_limit
};

}  // namespace clusterkit::key_value
