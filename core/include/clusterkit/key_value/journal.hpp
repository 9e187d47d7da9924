// Stores the log, the hard state, the named values and the reference to the newest snapshot as records.
// Changes accumulate in the overlay, and commit() writes them as one transaction. Only the store's thread may
// use it.
#pragma once

#include <algorithm>
#include <clusterkit/key_value/batch.hpp>
#include <clusterkit/key_value/overlay.hpp>
#include <clusterkit/key_value/records.hpp>
#include <clusterkit/key_value/recovery.hpp>
#include <clusterkit/key_value/store_folder.hpp>
#include <clusterkit/log_shape.hpp>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace clusterkit::key_value {

class Journal {
 public:
  struct Slice {
    std::vector<ck_log_entry> entries;  // point into `data`
    std::deque<std::string> data;
  };

  explicit Journal(StoreFolder& folder) : folder_(folder), records_(folder.database()) {}

  // Opens the store, verifies all records, and drops damaged ones. Afterwards the store is consistent, and
  // records the index up to which it needs repair. On failure, closes the directory and throws Error.
  Recovered open() {
    try {
      return openAndRepair();
    } catch (...) {
      const ck_error why = currentError();
      folder_.close();
      const std::string where = folder_.path().string() + ": ";
      if (why.code == CK_INVALID) throw Error(CK_INVALID, where + why.msg);
      if (why.code != CK_CORRUPT) throw Error(why.code, why.msg, why.os_errno);
      throw Error(CK_CORRUPT,
                  where + std::string(why.msg).substr(0, 100) +
                      ". Move it aside and join as a new member, or restore a copy made after its last stop");
    }
  }

  Overlay& records() { return records_; }

  void apply(Batch& batch) {
    if (batch.hard) {
      control_.hard = *batch.hard;
      controlChanged_ = true;
    }
    ck_store_batch cut{};
    cut.truncate_from = batch.truncateFrom;
    if (batch.truncateFrom != 0) eraseEntries(batch.truncateFrom, shape_.last());
    shape_.apply(cut);
    for (Batch::Entry& entry : batch.entries) {
      records_.put(entryKey(entry.index), std::move(entry.record));
      shape_.append(entry.index, entry.term);
    }
    cut.truncate_from = 0;
    cut.compact_to = batch.compactTo;
    eraseEntries(shape_.first(), batch.compactTo);
    shape_.apply(cut);
    for (Batch::NamedValue& named : batch.values) setValue(named);
  }

  // Makes the snapshot the newest one with the next commit. Its chunks must already be in the database.
  void install(const SnapshotHeader& snapshot, LogShape::LogAfterSnapshot log) {
    records_.put(headerKey(snapshot.serial), snapshot.encoded());
    if (log == LogShape::LogAfterSnapshot::dropped) eraseEntries(shape_.first(), shape_.last());
    shape_.install({snapshot.index, snapshot.term}, log);
    control_.snapshotSerial = snapshot.serial;
  }

  bool hasChanges() const { return isOpen_ && (controlChanged_ || records_.hasChanges()); }
  // Makes all changes durable, so that they may be acknowledged. It may be retried after CK_NO_SPACE.
  void commit() {
    controlChanged_ = true;
    writeRecords();
    folder_.highWater().write(mark());
    controlChanged_ = false;
  }

  // Returns the entries in [lo, hi) that fit into `maxBytes`, and at least one. Throws Error with
  // CK_NOT_FOUND if `lo` is not in the log, or with CK_CORRUPT if an entry is damaged or missing.
  std::unique_ptr<Slice> read(std::uint64_t lo, std::uint64_t hi, std::uint64_t maxBytes) const {
    if (lo < shape_.first() || lo > shape_.last())
      throw Error(CK_NOT_FOUND, "the entries are compacted or beyond the end of the log");
    const std::uint64_t last = std::min(hi - 1, shape_.last());
    auto slice = std::make_unique<Slice>();
    std::uint64_t next = lo, bytes = 0;
    bool enough = false;
    records_.scan(entriesOf(lo, last), [&](std::string_view key, std::string_view value) {
      auto found = decodeEntry(next, key, value);
      if (!found || found->entry.term != shape_.termAt(next)) return false;
      bytes += found->entry.data.size;
      enough = next != lo && bytes > maxBytes;
      if (enough) return false;
      found->entry.data = span(slice->data.emplace_back(view(found->entry.data)));
      slice->entries.push_back(found->entry);
      enough = next++ == last;
      return !enough;
    });
    if (!enough) throw Error(CK_CORRUPT, "log entry " + std::to_string(next) + " is damaged or missing");
    return slice;
  }

  // Returns a named value. Throws Error with CK_NOT_FOUND or CK_CORRUPT.
  std::string value(const std::string& name) const {
    const auto known = values_.find(name);
    if (known == values_.end()) throw Error(CK_NOT_FOUND, "no value of that name");
    auto record = records_.get(valueKey(name));
    if (!record || record->checksum != known->second)
      throw Error(CK_CORRUPT, "the named value '" + name + "' is damaged or missing");
    return std::move(record->bytes);
  }

  // Returns the names of all named values, each terminated by a zero byte.
  std::string names() const {
    std::string all;
    for (const auto& value : values_) all.append(value.first).push_back('\0');
    return all;
  }

 private:
  // This always writes, because after a crash a database may return data that it has not synced, and
  // everything that open() reports must be durable.
  Recovered openAndRepair() {
    Recovered found = recover(records_, folder_.open());
    if (found.dropsRecords) folder_.copyDamaged();
    control_ = found.control;
    control_.snapshotSerial = found.snapshot.serial;
    shape_ = found.shape;
    values_ = std::exchange(found.values, {});
    if (shape_.empty())
      records_.erase(allEntries());
    else
      keepOnly(entriesOf(shape_.first(), shape_.last()), allEntries());
    keepOnly(recordsOfSnapshot(found.snapshot.serial), allSnapshots());
    writeRecords();
    folder_.highWater().create(mark());
    isOpen_ = true;
    return found;
  }
  void keepOnly(const Range& kept, const Range& all) {
    records_.erase({all.from, kept.from});
    records_.erase({kept.to, all.to});
  }

  // Erases those entries of [first, last] that are in the log.
  void eraseEntries(std::uint64_t first, std::uint64_t last) {
    first = std::max(first, shape_.first());
    last = std::min(last, shape_.last());
    if (!shape_.empty() && first <= last) records_.erase(entriesOf(first, last));
  }

  void setValue(Batch::NamedValue& named) {
    if (const auto old = values_.find(named.name); old != values_.end()) {
      control_.valueSum -= old->second;
      values_.erase(old);
      if (!named.value) records_.erase(onlyKey(valueKey(named.name)));
    }
    if (!named.value) return;
    const std::uint64_t checksum = records_.put(valueKey(named.name), std::move(*named.value));
    values_.emplace(named.name, checksum);
    control_.valueSum += checksum;
  }

  void writeRecords() {
    ++control_.step;
    control_.first = shape_.first();
    control_.last = shape_.last();
    control_.lastTerm = shape_.end().term;
    control_.snapshotIndex = shape_.snapshot().index;
    if (shape_.end().index >= control_.repairIndex) control_.repairIndex = 0;
    records_.put(controlKey(), control_.encoded());
    records_.write();
  }
  Mark mark() const {
    return {control_.step, std::max(shape_.end().index, control_.repairIndex), control_.hard,
            control_.valueSum};
  }

  StoreFolder& folder_;
  Overlay records_;
  Control control_;
  LogShape shape_;
  ValueChecksums values_;
  bool isOpen_ = false, controlChanged_ = false;
};

}  // namespace clusterkit::key_value
