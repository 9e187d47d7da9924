// The records that a store keeps in its database. Every value ends with a CRC-64 of its key and its bytes.
// Numbers have 8 bytes. They are big-endian in keys, so that they sort, and little-endian in values. All
// functions are pure.
//
//   "c"                  Control
//   "l" index            term, term of the entry before, type and flags, data
//   "n" name             a named value
//   "s" serial 0         SnapshotHeader
//   "s" serial 1, 2 ...  the bytes of that snapshot, in chunks
#pragma once

#include <clusterkit/store.h>

#include <clusterkit/checksum.hpp>
#include <clusterkit/key_value/database.hpp>
#include <cstdint>
#include <cstring>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

namespace clusterkit::key_value {

using Range = KeyValueDatabase::Range;

// Every later format must keep the key and the checksum of Control, and this number as its first field.
inline constexpr std::uint64_t recordFormat = 1;
inline constexpr std::uint64_t chunkBytes = 256 * 1024;
inline constexpr std::size_t numberBytes = sizeof(std::uint64_t);

inline std::string numberedKey(char kind, std::initializer_list<std::uint64_t> numbers) {
  std::string key(1, kind);
  for (const std::uint64_t number : numbers)
    for (int shift = 56; shift >= 0; shift -= 8) key.push_back(static_cast<char>(number >> shift));
  return key;
}
inline std::string controlKey() { return "c"; }
inline std::string entryKey(std::uint64_t index) { return numberedKey('l', {index}); }
inline std::string valueKey(std::string_view name) { return std::string(1, 'n').append(name); }
inline std::string headerKey(std::uint64_t serial) { return numberedKey('s', {serial, 0}); }
inline std::string chunkKey(std::uint64_t serial, std::uint64_t offset) {
  return numberedKey('s', {serial, 1 + offset / chunkBytes});
}

// Returns the smallest key that is greater than `key`.
inline std::string keyAfter(std::string key) {
  key.push_back('\0');
  return key;
}
inline Range onlyKey(const std::string& key) { return {key, keyAfter(key)}; }
inline Range allEntries() { return {"l", "m"}; }
inline Range allValues() { return {"n", "o"}; }
inline Range allSnapshots() { return {"s", "t"}; }
inline Range entriesOf(std::uint64_t first, std::uint64_t last) {
  return {entryKey(first), keyAfter(entryKey(last))};
}
inline Range recordsOfSnapshot(std::uint64_t serial) { return {headerKey(serial), headerKey(serial + 1)}; }

// Concatenates the numbers and `rest`, and reserves capacity for the checksum.
inline std::string encode(std::initializer_list<std::uint64_t> numbers, std::string_view rest = {}) {
  std::string bytes;
  bytes.reserve((numbers.size() + 1) * numberBytes + rest.size());
  for (const std::uint64_t& number : numbers)
    bytes.append(reinterpret_cast<const char*>(&number), numberBytes);
  bytes.append(rest);
  return bytes;
}
// Consumes the numbers from the start of `bytes`. Returns false if `bytes` is too short.
inline bool decode(std::string_view& bytes, std::initializer_list<std::uint64_t*> numbers) {
  if (bytes.size() < numbers.size() * numberBytes) return false;
  for (std::uint64_t* number : numbers) {
    std::memcpy(number, bytes.data(), numberBytes);
    bytes.remove_prefix(numberBytes);
  }
  return true;
}

// Appends the checksum, and returns it.
inline std::uint64_t seal(std::string_view key, std::string& bytes) {
  Crc64 crc(crc64(key));
  crc.add(bytes);
  const std::uint64_t checksum = crc.value();
  bytes.append(reinterpret_cast<const char*>(&checksum), numberBytes);
  return checksum;
}
struct Unsealed {
  std::string_view bytes;
  std::uint64_t checksum = 0;
};
// Verifies and strips the checksum. Returns nullopt if the value is damaged or belongs to another key.
inline std::optional<Unsealed> unseal(std::string_view key, std::string_view value) {
  if (value.size() < numberBytes) return std::nullopt;
  Unsealed record{value.substr(0, value.size() - numberBytes)};
  std::memcpy(&record.checksum, value.data() + record.bytes.size(), numberBytes);
  Crc64 crc(crc64(key));
  crc.add(record.bytes);
  if (crc.value() != record.checksum) return std::nullopt;
  return record;
}

// The record that every transaction writes. It describes what else the database must contain.
struct Control {
  std::uint64_t step = 0;  // the number of the transaction
  ck_hard_state hard{};
  // The bounds of the log, and its last term. `first` and `last` are 0 if the log is empty.
  std::uint64_t first = 0, last = 0, lastTerm = 0;
  std::uint64_t snapshotSerial = 0, snapshotIndex = 0;  // 0 = none
  std::uint64_t valueSum = 0;                           // the sum of all named values' checksums
  std::uint64_t repairIndex = 0;                        // the store is repairing until it reaches this index

  std::string encoded() const {
    return encode({recordFormat, step, hard.term, hard.voted_for, hard.commit, first, last, lastTerm,
                   snapshotSerial, snapshotIndex, valueSum, repairIndex});
  }
  // Decodes the fields after the format number. Returns false if `bytes` is too short.
  bool decodeFrom(std::string_view bytes) {
    return decode(bytes, {&step, &hard.term, &hard.voted_for, &hard.commit, &first, &last, &lastTerm,
                          &snapshotSerial, &snapshotIndex, &valueSum, &repairIndex});
  }
};

// Encodes an entry with its predecessor's term, so that a replaced entry cannot reappear undetected.
inline std::string encodeEntry(const ck_log_entry& entry, std::uint64_t termBefore) {
  return encode({entry.term, termBefore, std::uint64_t{entry.type} << 32 | entry.flags}, view(entry.data));
}
struct DecodedEntry {
  ck_log_entry entry{};  // points into the value
  std::uint64_t termBefore = 0;
};
// Returns nullopt unless `key` and `value` are the intact record of the entry at `index`.
inline std::optional<DecodedEntry> decodeEntry(std::uint64_t index, std::string_view key,
                                               std::string_view value) {
  auto record = unseal(key, value);
  std::uint64_t term = 0, termBefore = 0, kind = 0;
  if (!record || key != entryKey(index) || !decode(record->bytes, {&term, &termBefore, &kind}))
    return std::nullopt;
  const auto type = static_cast<std::uint32_t>(kind >> 32), flags = static_cast<std::uint32_t>(kind);
  return DecodedEntry{{index, term, type, flags, span(record->bytes)}, termBefore};
}

struct SnapshotHeader {
  std::uint64_t serial = 0;  // part of the snapshot's keys; 0 if there is no snapshot
  std::uint64_t index = 0, term = 0, size = 0, checksum = 0;
  std::string config;

  std::string encoded() const { return encode({index, term, size, checksum}, config); }
  bool decodeFrom(std::string_view bytes) {
    if (!decode(bytes, {&index, &term, &size, &checksum})) return false;
    config = bytes;
    return true;
  }
  // Returns metadata whose `config` points into this header.
  ck_snap_meta meta() const { return {sizeof(ck_snap_meta), 0, index, term, span(config), size, checksum}; }
};

}  // namespace clusterkit::key_value
