// What the files of the sections are written with: a table of keys, in which a row names the member that gets its value.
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

// The part of the node that has this key takes a change while it runs, in its reconfigure().
constexpr ck_option reloadable(ck_option row) {
  row.flags |= CK_OPTION_RELOADABLE;
  return row;
}

template <class Section>
struct SectionKey {
  using Read = void (*)(Section&, const CheckedOptions&, const char* name);
  // Without `reader`, the function that reads the section sees to the key itself.
  constexpr SectionKey(ck_option option, Read reader = nullptr) : row(option), read(reader) {}

  ck_option row;
  Read read;
};

template <class Value>
void readValue(Value& value, const CheckedOptions& options, const char* name) {
  if constexpr (std::is_same_v<Value, bool>)
    value = options.flag(name);
  else if constexpr (std::is_integral_v<Value>)
    value = static_cast<Value>(options.number(name));  // the row's range fits
  else if constexpr (std::is_same_v<Value, Duration>)
    value = options.duration(name);
  else if constexpr (std::is_same_v<Value, std::vector<std::string>>)
    value = options.list(name);
  else if (options.has(name))
    value = options.text(name);
}

template <class Section, class Value>
Section sectionOf(Value Section::*);

// A key whose value goes to `member`, or with `inner` to a member of that.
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

template <class Section, std::size_t count>
Section readKeys(const SectionKey<Section> (&keys)[count], const CheckedOptions& options) {
  Section section;
  for (const auto& key : keys)
    if (key.read != nullptr) key.read(section, options, key.row.name);
  return section;
}

// Checks that several sections have. Those that take options throw ConfigError.
inline constexpr std::size_t kMaxName = 128;
bool isInstanceName(std::string_view name);
void checkName(const CheckedOptions& options, const char* key);
Address readAddress(const CheckedOptions& options, const char* key);
Address readReachable(const CheckedOptions& options, const char* key);  // an address that others connect to

}  // namespace clusterkit
