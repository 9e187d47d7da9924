// The kinds of fields that the core's records need in addition to those of clusterkit/fields.hpp: enums,
// strings, nested records, and fields that exist only from some feature level on.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "cluster/fields/feature_level.hpp"
#include "clusterkit/fields.hpp"

namespace clusterkit::fields {

// TableOf<T> is the table of T's fields. Declare it with `auto tableOf(Type<T>) -> Table<...>;`.
template <class T>
struct Type {};
template <class T>
using TableOf = decltype(tableOf(Type<T>()));
template <class T>
concept HasTable = requires {
  typename TableOf<T>;
};
template <class T>
constexpr TableOf<T> tableFor(const T&) {
  return {};
}

// Returns the feature level that the content of a field or a record requires.
template <class Part>
FeatureLevel levelIn(const auto& of) {
  if constexpr (requires { Part::level(of); }) return Part::level(of);
  return 0;
}

// Resets a field to 0 or empty. Fields of the other kinds are already empty in a new struct.
void clear(const void*, auto&) {}
template <class As, int number, auto member>
void clear(const NumberField<As, number, member>*, auto& of) {
  of.*member = {};
}
template <int number, auto member>
void clear(const Data<number, member>*, auto& of) {
  if (!(of.*member).empty()) of.*member = {};
}

template <class... Field>
struct Table : Record<Field...> {
  // Returns false for malformed bytes. A field that the bytes omit becomes 0 or empty, whatever its default
  // in the struct is.
  static bool read(std::string_view bytes, auto& of) {
    (clear(static_cast<const Field*>(nullptr), of), ...);
    return Record<Field...>::read(bytes, of);
  }
  static FeatureLevel level(const auto& of) { return std::max({FeatureLevel{0}, levelIn<Field>(of)...}); }
};

// --- A whole record ---

// Returns the lowest feature level at which every field of `record` is understood.
template <class T>
FeatureLevel levelOfFields(const T& record) {
  return levelIn<TableOf<T>>(record);
}
std::string encode(const auto& record) {
  std::string bytes(tableFor(record).size(record), '\0');
  tableFor(record).write(record, reinterpret_cast<std::uint8_t*>(bytes.data()));
  return bytes;
}
// Returns false for bytes that encode() of this version cannot have written.
bool decode(std::string_view bytes, auto& out) {
  return tableFor(out).read(bytes, out) && levelOfFields(out) <= kNewestLevel;
}

// --- Fields ---

// Since marks a field that exists only from feature level `since` on. Older versions would silently skip it.
template <FeatureLevel since, class Field>
struct Since : Field {
  static FeatureLevel level(const auto& of) {
    return Field::size(of) > 0 ? std::max(since, levelIn<Field>(of)) : 0;
  }
};

// Word is a field for an enum whose values have names. toString() must return an empty string for every other
// number, including 0 and 255. If some values are newer than others, sinceLevel() gives the feature level of
// each.
template <int number, auto member>
struct Word : Varint<number, member> {
  static bool read(Input& in, auto& of, Tag) {
    std::uint64_t value = 0;
    if (!in.readVarint(value)) return false;
    of.*member = static_cast<std::decay_t<decltype(of.*member)>>(std::min<std::uint64_t>(value, 255));
    return true;
  }
  static FeatureLevel level(const auto& of) {
    if (toString(of.*member).empty()) return kNewestLevel + 1;
    if constexpr (requires { sinceLevel(of.*member); }) return sinceLevel(of.*member);
    return 0;
  }
};

// Message is a field for nested records. The member holds exactly one record, which is always written, or a
// std::optional, or a container. The records of a map are written in key order, because protobuf's own maps
// have no defined order.
template <int number, auto member>
struct Message : OneTag<number, WireType::Bytes> {
  static std::size_t size(const auto& of) {
    std::size_t size = 0;
    for (const auto& one : recordsIn(of.*member))
      size += sizeWithLength(Message::tag, tableFor(one).size(one));
    return size;
  }
  static std::uint8_t* write(const auto& of, std::uint8_t* at) {
    for (const auto& one : recordsIn(of.*member))
      at = tableFor(one).write(one, writeLength(Message::tag, tableFor(one).size(one), at));
    return at;
  }
  static bool read(Input& in, auto& of, Tag) {
    std::string_view bytes;
    return in.readBytes(bytes) && readInto(of.*member, bytes);
  }
  static FeatureLevel level(const auto& of) {
    FeatureLevel level = 0;
    for (const auto& one : recordsIn(of.*member)) level = std::max(level, levelOfFields(one));
    return level;
  }

 private:
  template <class Member>
  static decltype(auto) recordsIn(const Member& records) {
    if constexpr (HasTable<Member>)
      return std::span(&records, 1);
    else if constexpr (requires { records.has_value(); })
      return std::span(records ? &*records : nullptr, records ? 1 : 0);
    else
      return (records);
  }
  // Also returns false if a map already has the key.
  template <class Member>
  static bool readInto(Member& records, std::string_view bytes) {
    if constexpr (HasTable<Member>) {
      return TableOf<Member>::read(bytes, records);
    } else if constexpr (requires { typename Member::mapped_type; }) {
      std::pair<typename Member::key_type, typename Member::mapped_type> one;
      return readInto(one, bytes) && records.insert(std::move(one)).second;
    } else if constexpr (requires { records.has_value(); }) {
      return readInto(records.emplace(), bytes);
    } else {
      return readInto(records.emplace_back(), bytes);
    }
  }
};

template <int number, auto member>
void clear(const Message<number, member>*, auto& of) {
  if constexpr (HasTable<std::decay_t<decltype(of.*member)>>) tableFor(of.*member).read({}, of.*member);
}

// --- Tables of types that are not the core's ---

struct Text {
  static std::size_t size(std::string_view text) { return text.size(); }
  static std::uint8_t* write(std::string_view text, std::uint8_t* at) {
    return at + text.copy(reinterpret_cast<char*>(at), text.size());
  }
  static bool read(std::string_view bytes, std::string& out) {
    out = bytes;
    return true;
  }
};
auto tableOf(Type<std::string>) -> Text;
auto tableOf(Type<std::string_view>) -> Text;

template <class Key, class T>
auto tableOf(Type<std::pair<Key, T>>)
    -> Table<Data<1, &std::pair<Key, T>::first>, Data<2, &std::pair<Key, T>::second>>;

// Shared is the table of a record that is held by a pointer. The pointer may be null only before the record
// is read.
template <class T>
struct Shared {
  static std::size_t size(const auto& one) { return TableOf<T>::size(*one); }
  static std::uint8_t* write(const auto& one, std::uint8_t* at) { return TableOf<T>::write(*one, at); }
  static FeatureLevel level(const auto& one) { return levelOfFields(*one); }
  static bool read(std::string_view bytes, auto& out) {
    auto made = std::make_shared<T>();
    out = made;
    return TableOf<T>::read(bytes, *made);
  }
};
template <class T>
auto tableOf(Type<std::shared_ptr<const T>>) -> Shared<T>;

// Named is the table of a name in field 1, followed by the fields of the named value. When they are read,
// each of the two skips the fields of the other.
template <auto name, auto value>
struct Named {
  using Name = Table<Data<1, name>>;
  static std::size_t size(const auto& of) { return Name::size(of) + tableFor(of.*value).size(of.*value); }
  static std::uint8_t* write(const auto& of, std::uint8_t* at) {
    return tableFor(of.*value).write(of.*value, Name::write(of, at));
  }
  static FeatureLevel level(const auto& of) { return levelOfFields(of.*value); }
  static bool read(std::string_view bytes, auto& of) {
    return Name::read(bytes, of) && tableFor(of.*value).read(bytes, of.*value);
  }
};

}  // namespace clusterkit::fields
