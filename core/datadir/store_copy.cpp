#include "datadir/store_copy.hpp"

#include <clusterkit/checksum.hpp>
#include <utility>

namespace clusterkit {
namespace {

constexpr std::chrono::seconds kProgressInterval{2};

void addSized(Crc64& sum, std::string_view bytes) {
  sum.add(std::uint64_t{bytes.size()});
  sum.add(bytes);
}

void append(BlockingStore& to, const std::vector<StoredEntry>& entries) {
  std::vector<ck_log_entry> records;
  records.reserve(entries.size());
  for (const StoredEntry& entry : entries)
    records.push_back({entry.index.value, entry.term, entry.type, entry.flags, span(entry.bytes)});
  ck_store_batch batch{};
  batch.entries = records.data();
  batch.entry_count = records.size();
  to.write(batch);
}

// Names what differs between the images, or returns null.
const char* differenceOf(const StoreImage& copy, const StoreImage& original) {
  if (copy.term != original.term || copy.votedFor != original.votedFor || copy.commit != original.commit)
    return "term, vote or commit index";
  if (copy.first != original.first || copy.last != original.last ||
      (original.last && copy.lastTerm != original.lastTerm))
    return "the bounds of the log";
  const SnapshotMeta &a = copy.snapshot, &b = original.snapshot;
  if (a.index != b.index || (b.index && (a.term != b.term || a.config != b.config))) return "the snapshot";
  return copy.repairing() ? "all that it had called durable" : nullptr;
}

}  // namespace

StoreCopy::StoreCopy(BlockingStore& from, std::vector<std::string> names, Log& log)
    : from_(from), names_(std::move(names)), log_(log), progressLoggedAt_(std::chrono::steady_clock::now()) {}

void StoreCopy::writeTo(BlockingStore& to) {
  const StoreImage& image = from_.image();
  const ck_hard_state hard{image.term, image.votedFor, image.commit};
  ck_store_batch batch{};
  batch.hard = &hard;
  to.write(batch);
  written_.values = passValues(from_, &to);
  // A log that overlaps the snapshot must be written before it. A log that begins after the snapshot must be
  // written after it.
  const bool logFirst = image.first <= image.snapshot.index;
  if (logFirst) written_.log = passLog(from_, &to);
  written_.snapshot = passSnapshot(from_, &to);
  if (!logFirst) written_.log = passLog(from_, &to);
}

void StoreCopy::verify(BlockingStore& to) {
  const char* lost = differenceOf(to.image(), from_.image());
  if (lost == nullptr && passValues(to, nullptr) != written_.values) lost = "the named values";
  if (lost == nullptr && passLog(to, nullptr) != written_.log) lost = "the entries of the log";
  if (lost == nullptr && passSnapshot(to, nullptr) != written_.snapshot) lost = "the bytes of the snapshot";
  if (lost != nullptr)
    throw StoreFailure(to.id(), Status::Corrupt,
                       std::string("it does not give back ") + lost + " when it is opened again");
}

std::uint64_t StoreCopy::passValues(BlockingStore& store, BlockingStore* to) {
  Crc64 sum;
  std::uint64_t done = 0;
  for (const std::string& name : names_) {
    if (const std::optional<std::string> value = store.value(name)) {
      addSized(sum, name);
      addSized(sum, *value);
      const ck_named_value named{name.c_str(), span(*value)};
      ck_store_batch batch{};
      batch.meta = &named;
      batch.meta_count = 1;
      if (to != nullptr) to->write(batch);
    }
    progress("values", to != nullptr, ++done, names_.size());
  }
  return sum.value();
}

std::uint64_t StoreCopy::passLog(BlockingStore& store, BlockingStore* to) {
  const StoreImage& image = store.image();
  Crc64 sum;
  LogIndex next = image.first;
  for (auto some = store.entries(next); !some.empty(); some = store.entries(next)) {
    for (const StoredEntry& entry : some) {
      for (const std::uint64_t number : {entry.term, std::uint64_t{entry.type}, std::uint64_t{entry.flags}})
        sum.add(number);
      addSized(sum, entry.bytes);
    }
    if (to != nullptr)
      append(*to, some);
    else if (!store.knowsTermsOf(some))
      throw StoreFailure(store.id(), Status::Corrupt, "it tells other terms than its entries have");
    next = LogIndex(some.back().index.value + 1);
    progress("log", to != nullptr, next.value - image.first.value, image.last.value + 1 - image.first.value);
  }
  return sum.value();
}

std::uint64_t StoreCopy::passSnapshot(BlockingStore& store, BlockingStore* to) {
  const SnapshotMeta& meta = store.image().snapshot;
  Crc64 sum;
  if (!meta.index) return sum.value();
  std::uint64_t done = 0;
  SnapshotSource counted = [&, pieces = store.snapshot()]() mutable {
    std::optional<std::string> piece = pieces();
    if (piece) {
      sum.add(*piece);
      progress("snapshot", to != nullptr, done += piece->size(), meta.totalSize);
    }
    return piece;
  };
  if (to != nullptr)
    to->write(meta, std::move(counted));
  else
    while (counted()) continue;
  return sum.value();
}

void StoreCopy::progress(const char* part, bool copies, std::uint64_t done, std::uint64_t total) {
  const auto now = std::chrono::steady_clock::now();
  if (done != total && now - progressLoggedAt_ < kProgressInterval) return;
  progressLoggedAt_ = now;
  log_.info("store_change_progress",
            {{"step", copies ? "copy" : "verify"}, {"part", part}, {"done", done}, {"total", total}});
}

}  // namespace clusterkit
