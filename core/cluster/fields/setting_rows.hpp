// A replicated setting is declared in one row. The field tables, the feature level of a change, the
// configuration key and the text form are derived from the rows. Everything here is pure.
#pragma once

#include <clusterkit/plugin.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include "cluster/fields/record_fields.hpp"

namespace clusterkit::fields {

// Returns the position of the field that has `rank` fields with lower numbers.
template <class... Field>
constexpr std::size_t positionOfRank(std::size_t rank) {
  const std::array<std::uint64_t, sizeof...(Field)> tags{Field::tag...};
  std::size_t position = 0;
  while ((std::size_t{Field::tag < tags[position]} + ...) != rank) ++position;
  return position;
}
template <class... Field, std::size_t... rank>
auto sortedTable(std::tuple<Field...>*, std::index_sequence<rank...>) {
  using All = std::tuple<Field...>;
  return Table<std::tuple_element_t<positionOfRank<Field...>(rank), All>...>();
}
// SortedTable is a table of these fields in the order of their numbers, in which protobuf writes them.
template <class... Field>
using SortedTable =
    decltype(sortedTable(static_cast<std::tuple<Field...>*>(nullptr), std::index_sequence_for<Field...>()));

template <class Owner, class Value>
Value valueOfMember(Value Owner::*);

// SettingRow declares the setting that is stored in the member `pointer`, as field `number` of its record.
// `level` is the feature level that added it to the record. Below that level, the member is 0 or empty.
// Apply validates with the range, so changing a range needs a new feature level.
template <auto pointer, int number, FeatureLevel level = 0>
struct SettingRow {
  static constexpr auto member = pointer;
  static constexpr FeatureLevel since = level;

  using Value = decltype(valueOfMember(pointer));
  template <int at>
  using Plain = std::conditional_t<
      std::is_enum_v<Value>, Word<at, pointer>,
      std::conditional_t<std::is_same_v<Value, std::string>, Data<at, pointer>, Varint<at, pointer>>>;
  template <int at>
  using FieldAt = std::conditional_t<(level < kFirstLevel), Plain<at>, Since<level, Plain<at>>>;
  using Field = FieldAt<number>;

  constexpr SettingRow(const char* name, std::uint32_t type, const char* fallback, const char* help,
                       std::int64_t min = 0, std::int64_t max = 0)
      : option{name, type, 0, fallback, min, max, nullptr, help} {}
  constexpr SettingRow(const char* name, const char* fallback, const char* help, std::chrono::nanoseconds min,
                       std::chrono::nanoseconds max)
      : SettingRow(name, CK_TYPE_DURATION, fallback, help, min.count(), max.count()) {}
  constexpr SettingRow(const char* name, const char* choices, const char* fallback, const char* help)
      : option{name, CK_TYPE_ENUM, 0, fallback, 0, 0, choices, help} {}

  ck_option option;
};

// SettingRows lists the settings of one record. Commands name a setting by its option number, which is its
// position counted from 1. New rows therefore go at the end.
template <class... Row>
struct SettingRows {
  // This is the table of a record that has these settings, and the `Other` fields.
  template <class... Other>
  using TableWith = SortedTable<typename Row::Field..., Other...>;

  explicit constexpr SettingRows(Row... rows) : options{rows.option...} {}

  // An unknown name does not compile in a constant expression.
  constexpr std::uint32_t optionNumber(std::string_view name) const {
    std::uint32_t position = 0;
    while (options.at(position).name != name) ++position;
    return position + 1;
  }
  // Returns the feature level that has all these options. Unknown numbers are ignored.
  FeatureLevel levelOfOptions(const std::vector<std::uint32_t>& numbers) const {
    constexpr std::array<FeatureLevel, sizeof...(Row)> kLevels{Row::since...};
    FeatureLevel level = 0;
    for (const std::uint32_t number : numbers)
      if (number >= 1 && number <= options.size()) level = std::max(level, kLevels[number - 1]);
    return level;
  }
  // Clears the settings that `level` does not have.
  void limitToLevel(auto& record, FeatureLevel level) const {
    ((level < Row::since ? void(record.*Row::member = typename Row::Value()) : void()), ...);
  }

  std::array<ck_option, sizeof...(Row)> options;
};

// The result is the table of a record whose field numbers are the option numbers.
template <class... Row, std::size_t... position>
auto tableByOptionNumber(const SettingRows<Row...>&, std::index_sequence<position...>) {
  return Table<typename Row::template FieldAt<static_cast<int>(position) + 1>...>();
}

}  // namespace clusterkit::fields
