// How the entries of the replicated collections (state.hpp) get their key, record, hash and weight, and which
// entries a snapshot may hold. A new collection declares keyOf(), contentHash(), weightOf() and fits() next
// to its record, if the defaults here do not suit it.
#pragma once

#include "base/utf8.hpp"
#include "cluster/codec/record_tables.hpp"
#include "cluster/fields/big_endian_key.hpp"
#include "cluster/model/state.hpp"
#include "cluster/quota/weights.hpp"

namespace clusterkit {

template <class V>
using EntryOf = typename PersistentMap<V>::Entry;

// keyOf() returns the key of a record that contains its own key.
inline std::string keyOf(const std::shared_ptr<const NodeRecord>& node) { return node->spec.id; }
inline std::string keyOf(const DepartedNode& node) { return node.id; }
inline std::string keyOf(const Tombstone& tombstone) { return std::string(BigEndianKey(tombstone.member)); }
inline std::string keyOf(const OwnerChange& change) { return std::string(BigEndianKey(change.partition)); }
inline std::string keyOf(const Handoff& handoff) { return std::string(BigEndianKey(handoff.partition)); }
inline std::string keyOf(const RetiredKey& key) { return std::string(BigEndianKey(key.fingerprint)); }

// Every other record is encoded with its key in front, as field 1.
template <class AnyEntry>
requires requires { typename AnyEntry::Value; }
auto tableOf(fields::Type<AnyEntry>) -> fields::Named<&AnyEntry::key, &AnyEntry::value>;

// Returns the part of an entry that is encoded: the value if it contains its key, and otherwise the whole
// entry.
auto& recordOf(auto& entry) {
  if constexpr (requires { keyOf(entry.value); })
    return entry.value;
  else
    return entry;
}

// By default the state's hash covers the encoded record, and an entry weighs 0. The overloads are the
// exceptions.
std::uint64_t contentHash(HashSeed seed, const auto& entry) {
  return sipHash(seed, fields::encode(recordOf(entry)));
}
inline std::uint64_t contentHash(HashSeed, const EntryOf<Tombstone>& entry) {
  return entry.value.removedAt.value;
}
inline std::uint64_t contentHash(HashSeed, const EntryOf<RetiredKey>& entry) { return entry.value.sequence; }
inline std::uint64_t contentHash(HashSeed seed, const EntryOf<StoredValue>& entry) {
  return mixBits(sipHash(seed, entry.value.bytes) + mixBits(entry.value.version));
}
inline std::uint64_t contentHash(HashSeed seed, const EntryOf<ConsulValue>& entry) {
  const ConsulValue& value = entry.value;
  std::uint64_t hash = sipHash(seed, value.bytes);
  for (const std::uint64_t number :
       {value.flags, value.timesLocked, value.createdAt.value, value.changedAt.value})
    hash = mixBits(hash + number);
  return hash;
}
std::uint64_t contentHash(HashSeed seed, const EntryOf<IdempotencyRecord>& entry);

std::uint64_t weightOf(const auto&) { return 0; }
inline std::uint64_t weightOf(const EntryOf<StoredValue>& entry) {
  return valueWeight(entry.key, entry.value.bytes);
}
inline std::uint64_t weightOf(const EntryOf<ConsulValue>& entry) {
  return valueWeight(entry.key, entry.value.bytes);
}

// fits() checks the invariants of an entry that apply has made. A snapshot with an entry that fails it is
// refused.
bool fits(const auto&) { return true; }
inline bool fits(const EntryOf<ConsulValue>& value) {
  return !value.key.empty() && value.key.size() <= kMaxKeyBytes && isUtf8(value.key) &&
         value.value.bytes.size() <= kMaxConsulValueBytes;
}
inline bool fits(const EntryOf<StoredValue>& value) {
  return !value.key.empty() && value.key.size() <= kMaxKeyBytes && isUtf8(value.key) &&
         value.value.bytes.size() <= kMaxValueBytes;
}

// Adds or replaces an entry, and computes its hash and weight. The last overload takes a record that contains
// its key. Returns true if the key is new.
template <class V>
bool put(PersistentMap<V>& collection, HashSeed seed, EntryOf<V> entry) {
  entry.hash = contentHash(seed, entry);
  entry.weight = weightOf(entry);
  return collection.set(std::move(entry));
}
template <class V>
bool put(PersistentMap<V>& collection, HashSeed seed, std::string_view key, std::type_identity_t<V> value) {
  return put(collection, seed, EntryOf<V>{std::string(key), std::move(value)});
}
template <class V>
bool put(PersistentMap<V>& collection, HashSeed seed, const std::type_identity_t<V>& record) {
  return put(collection, seed, EntryOf<V>{keyOf(record), record});
}

}  // namespace clusterkit
