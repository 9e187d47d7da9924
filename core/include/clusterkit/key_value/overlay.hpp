// A view of the database that includes the changes not yet written. A read therefore sees every earlier
// submit, even while the disk is full. Only the store's thread may use it.
#pragma once

#include <algorithm>
#include <clusterkit/key_value/database.hpp>
#include <clusterkit/key_value/files.hpp>
#include <clusterkit/key_value/records.hpp>
#include <cstdint>
#include <exception>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace clusterkit::key_value {

// A database write failed for a reason other than a full disk. The store cannot continue.
struct WriteFailed : Error {
  using Error::Error;
};

class Overlay {
 public:
  explicit Overlay(KeyValueDatabase& database) : database_(database) {}

  bool hasChanges() const { return !changes_.puts.empty() || !changes_.erased.empty(); }
  // Appends the checksum to the record, and adds the record to the pending changes. Returns the checksum.
  std::uint64_t put(std::string key, std::string bytes) {
    const std::uint64_t checksum = seal(key, bytes);
    changes_.puts.insert_or_assign(std::move(key), std::move(bytes));
    return checksum;
  }
  void erase(Range range) {
    changes_.puts.erase(changes_.puts.lower_bound(range.from), changes_.puts.lower_bound(range.to));
    changes_.erased.push_back(std::move(range));
  }

  // Writes the pending changes as one transaction. Throws Error with CK_NO_SPACE, or WriteFailed. After a
  // failure the changes stay pending; writing them twice is harmless.
  void write() {
    try {
      database_.write(changes_);
    } catch (...) {
      const ck_error why = currentError();
      if (why.code == CK_NO_SPACE || meansNoSpace(why.os_errno))
        throw Error(CK_NO_SPACE, why.msg, why.os_errno);
      throw WriteFailed(why.code, why.msg, why.os_errno);
    }
    changes_ = {};
  }

  // Visits the range in key order, including pending changes. An exception from `each` reaches the caller.
  void scan(const Range& range, const KeyValueDatabase::Visitor& each) const {
    auto put = changes_.puts.lower_bound(range.from);
    const auto end = changes_.puts.lower_bound(range.to);
    bool more = true;
    const auto visitPutsBelow = [&](std::string_view key) {
      for (; more && put != end && put->first < key; ++put) more = each(put->first, put->second);
    };
    std::exception_ptr thrown;
    database_.scan(range.from, range.to, [&](std::string_view key, std::string_view value) {
      try {
        visitPutsBelow(key);
        if (more && !hides(key)) more = each(key, value);
      } catch (...) {
        thrown = std::current_exception();
        more = false;
      }
      return more;
    });
    if (thrown) std::rethrow_exception(thrown);
    visitPutsBelow(range.to);
  }

  struct Record {
    std::string bytes;
    std::uint64_t checksum = 0;
  };
  // Returns the record, or nullopt if it is missing or damaged.
  std::optional<Record> get(const std::string& key) const {
    std::optional<Record> found;
    scan(onlyKey(key), [&](std::string_view, std::string_view value) {
      if (const auto record = unseal(key, value))
        found = Record{std::string(record->bytes), record->checksum};
      return false;
    });
    return found;
  }
  // Returns the snapshot's chunk that begins at `offset`, or nullopt if it is missing or damaged.
  std::optional<std::string> chunk(const SnapshotHeader& snapshot, std::uint64_t offset) const {
    auto record = get(chunkKey(snapshot.serial, offset));
    if (!record || record->bytes.size() != std::min(chunkBytes, snapshot.size - offset)) return std::nullopt;
    return std::move(record->bytes);
  }

 private:
  bool hides(std::string_view key) const {
    return changes_.puts.contains(key) ||
           std::any_of(changes_.erased.begin(), changes_.erased.end(),
                       [&](const Range& range) { return range.from <= key && key < range.to; });
  }

  KeyValueDatabase& database_;
  KeyValueDatabase::Changes changes_;
};

}  // namespace clusterkit::key_value
