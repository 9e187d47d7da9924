// Helpers for declaring a section as a table of keys, in which each row names the member that receives its
// value.
#pragma once

#include <clusterkit/plugin.hpp>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "net/address.hpp"
#include "options/options.hpp"
#include "options/written_value.hpp"

namespace clusterkit {

inline constexpr std::int64_t kMillisecond = 1'000'000;
inline constexpr std::int64_t kSecond = 1000 * kMillisecond;
inline constexpr std::int64_t kHour = 3600 * kSecond;
inline constexpr std::int64_t kKiB = 1024;
inline constexpr std::int64_t kMiB = 1024 * kKiB;
inline constexpr std::int64_t kGiB = 1024 * kMiB;

// Marks a key that a reload can change. The part of the node that uses the key must apply the new value in
// its reconfigure().
constexpr ck_option reloadable(ck_option row) {
  row.flags |= CK_OPTION_RELOADABLE;
  return row;
}

// SectionKey is one row of a section's table.
template <class Section>
struct SectionKey {
  using Read = void (*)(Section&, const CheckedOptions&, const char* name);
  // If `reader` is null, the function that reads the section must read the key itself.
  constexpr SectionKey(ck_option option, Read reader = nullptr) : row(option), read(reader) {}

  ck_option row;
  Read read;
};

template <class Value>
void readValue(Value& value, const CheckedOptions& options, const char* name) {
  if constexpr (std::is_same_v<Value, bool>)
    value = options.flag(name);
  else if constexpr (std::is_integral_v<Value>)
    value = static_cast<Value>(options.number(name));  // The row's range fits the type.
  else if constexpr (std::is_same_v<Value, Duration>)
    value = options.duration(name);
  else if constexpr (std::is_same_v<Value, std::vector<std::string>>)
    value = options.list(name);
  else if (options.has(name))
    value = options.text(name);
}

template <class Section, class Value>
Section sectionOf(Value Section::*);

// Returns a key whose value is stored in `member`. With `inner`, it is stored in that member of `member`.
template <auto member, auto... inner>
constexpr auto into(ck_option row) {
  using Section = decltype(sectionOf(member));
  return SectionKey<Section>(row, [](Section& section, const CheckedOptions& options, const char* name) {
    readValue(((section.*member).*....*inner), options, name);
  });
}

template <class Section, std::size_t count>
OptionRows rowsOf(const SectionKey<Section> (&keys)[count]) {
  OptionRows rows;
  for (const auto& key : keys) rows.push_back(key.row);
  rows.push_back(endOfOptions);
  return optionRows(rows.data(), sizeof(ck_option));
}

// Returns a Section with the values of all keys that have a reader.
template <class Section, std::size_t count>
Section readKeys(const SectionKey<Section> (&keys)[count], const CheckedOptions& options) {
  Section section;
  for (const auto& key : keys)
    if (key.read != nullptr) key.read(section, options, key.row.name);
  return section;
}

// Several sections share the following checks. Those that take options throw ConfigError.
inline constexpr std::size_t kMaxName = 128;
// Returns true if `name` has 1 to 32 lower-case letters, digits or hyphens.
bool isInstanceName(std::string_view name);
// Rejects a value that is longer than kMaxName bytes.
void checkName(const CheckedOptions& options, const char* key);
Address readAddress(const CheckedOptions& options, const char* key);
// Works like readAddress(), but rejects a wildcard host and port 0, to which others cannot connect.
Address readReachable(const CheckedOptions& options, const char* key);

}  // namespace clusterkit
