// Reads and verifies all records at startup, and decides whether acknowledged writes are missing. These
// functions write nothing. They throw Error with CK_CORRUPT if data is lost that no other member can restore.
#pragma once

#include <algorithm>
#include <clusterkit/key_value/high_water.hpp>
#include <clusterkit/key_value/overlay.hpp>
#include <clusterkit/key_value/records.hpp>
#include <clusterkit/log_shape.hpp>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace clusterkit::key_value {

using ValueChecksums = std::map<std::string, std::uint64_t>;  // by name

// The intact contents of a database.
struct Recovered {
  Control control;  // has the step, hard state and repair index to continue with
  LogShape shape;
  SnapshotHeader snapshot;
  ValueChecksums values;
  std::string missing;        // why the store is repairing; empty: it is not
  bool dropsRecords = false;  // true if damaged records must be dropped
};

// Returns the control record, or nullopt for a new database. Throws Error with CK_INVALID for another format.
inline std::optional<Control> readControl(const Overlay& records) {
  const auto record = records.get(controlKey());
  if (!record) {
    bool empty = true;
    records.scan({controlKey(), allSnapshots().to}, [&](auto, auto) { return empty = false; });
    if (empty) return std::nullopt;
  }
  std::string_view bytes = record ? std::string_view(record->bytes) : std::string_view();
  std::uint64_t format = 0;
  if (decode(bytes, {&format}) && format != recordFormat) {
    throw Error(CK_INVALID, "the data has format " + std::to_string(format) + "; this version reads format " +
                                std::to_string(recordFormat) + ". Use the newer version that wrote it");
  }
  Control control;
  if (!control.decodeFrom(bytes))
    throw Error(CK_CORRUPT,
                "term and vote cannot be read, and without them this node could vote twice in one term");
  return control;
}

inline ValueChecksums readValues(const Overlay& records, const Control& control) {
  ValueChecksums values;
  std::uint64_t sum = 0;
  records.scan(allValues(), [&](std::string_view key, std::string_view value) {
    const auto record = unseal(key, value);
    if (!record) throw Error(CK_CORRUPT, "a named value is damaged");
    values.emplace(key.substr(1), record->checksum);
    sum += record->checksum;
    return true;
  });
  if (sum != control.valueSum) throw Error(CK_CORRUPT, "a named value is missing or out of date");
  return values;
}

// Returns the snapshot's header, or an empty header if the snapshot is missing or damaged.
inline SnapshotHeader readSnapshot(const Overlay& records, const Control& control) {
  SnapshotHeader snapshot;
  snapshot.serial = control.snapshotSerial;
  const auto header = records.get(headerKey(snapshot.serial));
  if (!header || !snapshot.decodeFrom(header->bytes) || snapshot.index != control.snapshotIndex) return {};
  Crc64 crc;
  for (std::uint64_t offset = 0; offset < snapshot.size; offset += chunkBytes) {
    const auto chunk = records.chunk(snapshot, offset);
    if (!chunk) return {};
    crc.add(*chunk);
  }
  return crc.value() == snapshot.checksum ? snapshot : SnapshotHeader{};
}

// Returns the log up to the first entry that is damaged, missing, or does not follow its predecessor.
inline LogShape readLog(const Overlay& records, const Control& control, const SnapshotHeader& snapshot) {
  LogShape shape;
  std::uint64_t next = control.first;
  if (next != 0) {
    records.scan(entriesOf(control.first, control.last), [&](std::string_view key, std::string_view value) {
      const auto found = decodeEntry(next, key, value);
      if (!found) return false;
      if (!shape.empty() && found->termBefore != shape.end().term) return false;
      if (next - 1 == snapshot.index && found->termBefore != snapshot.term) return false;
      shape.append(next++, found->entry.term);
      return true;
    });
  }
  const LogShape::Position below{snapshot.index, snapshot.term};
  const bool joins = control.snapshotIndex == 0 || shape.first() == below.index + 1 || shape.contains(below);
  shape.install(below, joins ? LogShape::LogAfterSnapshot::kept : LogShape::LogAfterSnapshot::dropped);
  return shape;
}

// Describes how the records differ from their control record. Returns an empty string if they match.
inline std::string damageIn(const Recovered& found) {
  const Control& control = found.control;
  if (found.snapshot.index != control.snapshotIndex) return "the newest snapshot is damaged or missing";
  if (found.shape.last() != control.last) {
    const std::uint64_t index = found.shape.empty() ? control.first : found.shape.last() + 1;
    return "log entry " + std::to_string(index) + " is damaged or missing";
  }
  if (found.shape.end().term != control.lastTerm) return "the log ends with entries that were replaced";
  return "";
}

inline std::string whatIsMissing(const Recovered& found, const std::optional<Mark>& mark) {
  const Control& control = found.control;
  if (std::string damage = damageIn(found); !damage.empty()) return damage;
  if (!mark) return "the high-water mark is damaged or missing, so nobody knows what was acknowledged";
  if (control.step < mark->step) {
    return "the database ends at transaction " + std::to_string(control.step) + ", acknowledged was " +
           std::to_string(mark->step);
  }
  if (control.repairIndex != 0)
    return "the repair up to index " + std::to_string(control.repairIndex) + " has not finished";
  return "";
}

// Sets the hard state to continue with, and the index at which the repair is complete.
inline void planRepair(Recovered& found, const std::optional<Mark>& mark) {
  Control& control = found.control;
  const std::uint64_t end = found.shape.end().index;
  // The index is past the current end, because only a new entry from a leader proves that the logs match.
  control.repairIndex = std::max({end + 1, control.last, control.snapshotIndex, control.repairIndex});
  // After damage, entries that look intact may have been replaced. The leader supplies the commit index.
  control.hard.commit = std::min(control.hard.commit, found.dropsRecords ? found.snapshot.index : end);
  if (!mark || mark->step <= control.step) return;
  if (mark->valueSum != control.valueSum)
    throw Error(CK_CORRUPT,
                "named values that were acknowledged are missing, and no other member holds them");
  control.step = mark->step;
  control.hard = {mark->hard.term, mark->hard.voted_for, std::min(mark->hard.commit, control.hard.commit)};
  control.repairIndex = std::max(control.repairIndex, mark->index);
}

inline Recovered recover(const Overlay& records, const std::optional<Mark>& mark) {
  Recovered found;
  const std::optional<Control> control = readControl(records);
  if (!control && !mark) throw Error(CK_CORRUPT, "the database is empty, and the high-water mark is gone");
  if (!control && mark->step != 0)
    throw Error(CK_CORRUPT, "the database is empty, but the high-water mark says that it was not");
  if (!control) return found;
  found.control = *control;
  found.values = readValues(records, *control);
  found.snapshot = readSnapshot(records, *control);
  found.shape = readLog(records, *control, found.snapshot);
  found.dropsRecords = !damageIn(found).empty();
  found.missing = whatIsMissing(found, mark);
  if (!found.missing.empty()) planRepair(found, mark);
  return found;
}

}  // namespace clusterkit::key_value
