#include "cli/kit/store/model.hpp"

#include <clusterkit/plugin.hpp>

#include "base/text.hpp"

namespace clusterkit::kit {
namespace {

std::string differs(const std::string& what, std::uint64_t found, std::uint64_t expected) {
  return what + " is " + std::to_string(found) + ", expected " + std::to_string(expected);
}

std::string otherBytes(const std::string& what, const std::string& found, const std::string& expected) {
  if (found.size() != expected.size()) return differs("the size of " + what, found.size(), expected.size());
  return what + " has other bytes than the store was given";
}

std::string rangeOf(const Contents& contents) {
  if (contents.entries.empty()) return "no entry";
  return "the entries " + std::to_string(contents.first()) + " to " + std::to_string(contents.last());
}

std::string snapshotDifference(const Snapshot& found, const Snapshot& expected) {
  if (found.index != expected.index) return differs("the snapshot's index", found.index, expected.index);
  if (found.term != expected.term) return differs("the snapshot's term", found.term, expected.term);
  if (found.config != expected.config)
    return otherBytes("the snapshot's config", found.config, expected.config);
  return found.data != expected.data ? otherBytes("the snapshot", found.data, expected.data) : "";
}

std::string valuesDifference(const Contents& found, const Contents& expected) {
  for (const auto& [name, value] : expected.values) {
    const auto there = found.values.find(name);
    if (there == found.values.end()) return "the value " + inQuotes(name) + " is missing";
    if (there->second != value) return otherBytes("the value " + inQuotes(name), there->second, value);
  }
  for (const auto& [name, value] : found.values)
    if (!expected.values.contains(name)) return "the value " + inQuotes(name) + " is there, expected none";
  return "";
}

}  // namespace

ck_log_entry Entry::abi() const { return {index, term, type, flags, span(data)}; }

Entry Entry::of(const ck_log_entry& entry) {
  return {entry.index, entry.term, std::string(view(entry.data)), entry.type, entry.flags};
}

ck_snap_meta Snapshot::abi() const { return {sizeof(ck_snap_meta), 0, index, term, span(config), 0, 0}; }

Batch Batch::of(const ck_store_batch& batch) {
  Batch copy{.truncateFrom = batch.truncate_from, .compactTo = batch.compact_to};
  copy.sync = (batch.flags & CK_BATCH_SYNC) != 0;
  if (batch.hard != nullptr) copy.hard = *batch.hard;
  for (std::uint64_t i = 0; i < batch.entry_count; ++i) copy.entries.push_back(Entry::of(batch.entries[i]));
  for (std::uint64_t i = 0; i < batch.meta_count; ++i) {
    auto& value = copy.values.emplace_back(batch.meta[i].name, std::nullopt).second;
    if (batch.meta[i].value.data != nullptr) value = view(batch.meta[i].value);
  }
  return copy;
}

const Entry* Contents::find(std::uint64_t index) const {
  return entries.empty() || index < first() || index > last() ? nullptr : &entries[index - first()];
}

std::optional<std::uint64_t> Contents::termAt(std::uint64_t index) const {
  if (index != 0 && index == snapshot.index) return snapshot.term;
  const Entry* entry = find(index);
  return entry != nullptr ? std::optional(entry->term) : std::nullopt;
}

void Contents::apply(const Batch& batch) {
  if (batch.hard) hard = *batch.hard;
  while (batch.truncateFrom != 0 && last() >= batch.truncateFrom) entries.pop_back();
  entries.insert(entries.end(), batch.entries.begin(), batch.entries.end());
  while (!entries.empty() && first() <= batch.compactTo) entries.pop_front();
  for (const auto& [name, value] : batch.values) {
    if (value)
      values[name] = *value;
    else
      values.erase(name);
  }
}

void Contents::install(Snapshot newer) {
  const Entry* entry = find(newer.index);
  if (entry == nullptr || entry->term != newer.term) entries.clear();
  snapshot = std::move(newer);
}

std::string difference(const Entry& found, const Entry& expected) {
  if (found == expected) return "";
  const std::string name = "entry " + std::to_string(expected.index);
  if (found.index != expected.index) return differs("the index of " + name, found.index, expected.index);
  if (found.term != expected.term) return differs("the term of " + name, found.term, expected.term);
  if (found.type != expected.type) return differs("the type of " + name, found.type, expected.type);
  if (found.flags != expected.flags)
    return differs("the field flags of " + name, found.flags, expected.flags);
  return otherBytes(name, found.data, expected.data);
}

std::string difference(const Contents& found, const Contents& expected) {
  const ck_hard_state &is = found.hard, &should = expected.hard;
  if (is.term != should.term) return differs("the hard state's term", is.term, should.term);
  if (is.voted_for != should.voted_for)
    return differs("the hard state's vote", is.voted_for, should.voted_for);
  if (is.commit != should.commit) return differs("the hard state's commit", is.commit, should.commit);
  if (found.first() != expected.first() || found.last() != expected.last())
    return "the log has " + rangeOf(found) + ", expected " + rangeOf(expected);
  for (std::size_t i = 0; i < found.entries.size() && i < expected.entries.size(); ++i)
    if (found.entries[i] != expected.entries[i]) return difference(found.entries[i], expected.entries[i]);
  const std::string snapshot = snapshotDifference(found.snapshot, expected.snapshot);
  return snapshot.empty() ? valuesDifference(found, expected) : snapshot;
}

}  // namespace clusterkit::kit
