// The database with the changes that are not yet written laid over it. So a read sees every submit before it,
// also while the disk is full. The store's thread only.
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

// The database has failed to write, and not for a full disk. That is final.
struct WriteFailed : Error {
  using Error::Error;
};

class Overlay {
 public:
  explicit Overlay(KeyValueDatabase& database) : database_(database) {}

  bool hasChanges() const { return !changes_.puts.empty() || !changes_.erased.empty(); }
  // Seals the record, and returns its checksum.
  std::uint64_t put(std::string key, std::string bytes) {
    const std::uint64_t checksum = seal(key, bytes);
    changes_.puts.insert_or_assign(std::move(key), std::move(bytes));
    return checksum;
  }
  void erase(Range range) {
    changes_.puts.erase(changes_.puts.lower_bound(range.from), changes_.puts.lower_bound(range.to));
    changes_.erased.push_back(std::move(range));
  }

  // Throws Error with CK_NO_SPACE, or WriteFailed. The changes stay then; to write them twice does no harm.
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

  // `each` may throw.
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
  // Nothing when it is missing or damaged.
  std::optional<Record> get(const std::string& key) const {
    std::optional<Record> found;
    scan(onlyKey(key), [&](std::string_view, std::string_view value) {
      if (const auto record = unseal(key, value))
        found = Record{std::string(record->bytes), record->checksum};
      return false;
    });
    return found;
  }
  // The chunk that begins at this offset. Nothing when it is missing or damaged.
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
