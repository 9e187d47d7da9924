// The CLI of version 0.5.0 discards a backup unless its header has at most level 4, and its trailer has the
// hash of the records as that version reads them, which is without newer fields. A backup therefore states
// that level and that hash, and has the differences to the real ones in fields that the old CLI skips.
//
// This allows new fields directly in the records of a collection, in the events that noteEvent() handles,
// and in the header if they are hashed only above level 4. A state with a newer collection or setting in use
// states its real level, and needs the CLI of 0.6.0 or later.
// tests/formats/backup_test.cpp checks that nothing else is new.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "cluster/codec/collections.hpp"

namespace clusterkit {

inline constexpr FeatureLevel kBackupLevel = 4;
inline constexpr int kLastBackupCollection = 35;  // This is the highest field in Collections at that level.

// Returns whether the state uses no setting above `level`, and no collection after `lastCollection`.
bool fitsOlderReader(const ClusterState& state, FeatureLevel level = kBackupLevel,
                     int lastCollection = kLastBackupCollection);

// BackupHash computes the hash that a reader of kBackupLevel gets for a state. It takes the records one by
// one, so that the work is spread over the pieces of a backup. It is pure, and not thread-safe.
class BackupHash {
 public:
  explicit BackupHash(ClusterState state) : older_(std::move(state)) { older_.level = kBackupLevel; }

  // Call these once for each entry of each collection, and for each event.
  template <class V, class State>
  void noteEntry(PersistentMap<V> State::*collection, const EntryOf<V>& entry) {
    if constexpr (hasNewerFields(fields::Type<V>()))
      if (fields::levelOfFields(entry.value) > kBackupLevel)
        put(older_.*collection, older_.facts->seed, entry.key, withoutNewerFields(entry.value));
  }
  void noteEvent(EventSeq seq);

  std::uint64_t value() const;

 private:
  template <FeatureLevel since, class Field>
  static constexpr bool isNewer(fields::Type<fields::Since<since, Field>>) {
    return since > kBackupLevel;
  }
  static constexpr bool isNewer(auto) { return false; }

  template <class... Field>
  static constexpr bool hasNewerFields(fields::Type<fields::Table<Field...>>) {
    return (isNewer(fields::Type<Field>()) || ...);
  }
  template <class T>
  static constexpr bool hasNewerFields(fields::Type<fields::Shared<T>>) {
    return hasNewerFields(fields::Type<T>());
  }
  template <class T>
  static constexpr bool hasNewerFields(fields::Type<T>) {
    if constexpr (fields::HasTable<T>) return hasNewerFields(fields::Type<fields::TableOf<T>>());
    return false;
  }
  static constexpr bool hasNewerFields(fields::Type<ParkedService>) { return true; }

  template <class... Field>
  static std::string encodeOlderFields(fields::Table<Field...> table, const auto& record) {
    std::string bytes(table.size(record), '\0');
    auto* const begin = reinterpret_cast<std::uint8_t*>(bytes.data());
    std::uint8_t* end = begin;
    ((end = isNewer(fields::Type<Field>()) ? end : Field::write(record, end)), ...);
    bytes.resize(static_cast<std::size_t>(end - begin));
    return bytes;
  }
  template <class T>
  static T withoutNewerFields(const T& record) {
    T older;
    fields::decode(encodeOlderFields(fields::tableFor(record), record), older);
    return older;
  }
  template <class T>
  static std::shared_ptr<const T> withoutNewerFields(const std::shared_ptr<const T>& record) {
    return std::make_shared<const T>(withoutNewerFields(*record));
  }
  static ParkedService withoutNewerFields(const ParkedService& parked) {
    return {withoutNewerFields(parked.service)};
  }

  ClusterState older_;
  std::uint64_t eventsHash_ = older_.events.hash();
};

}  // namespace clusterkit
