// Conversion between the members of a record and their text in a configuration file.
#pragma once

#include <clusterkit/plugin.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <type_traits>
#include <vector>

#include "base/units.hpp"
#include "cluster/fields/setting_rows.hpp"
#include "clusterkit/types.hpp"
#include "options/option_value.hpp"
#include "services/spec/service.hpp"

namespace clusterkit {

// OptionMembers pairs each of `members` with its option (clusterkit/plugin.h). The options must outlive it.
// `option` is a position from 0, and a command that names the options it changes uses that position plus 1.
// All functions are pure.
template <auto... members>
class OptionMembers {
 public:
  static constexpr std::size_t kCount = sizeof...(members);

  explicit constexpr OptionMembers(std::span<const ck_option, kCount> options) : options_(options) {}

  std::string text(const auto& record, std::size_t option) const {
    std::string text;
    with(option, [&](auto member) { text = textOf(options_[option], record.*member); });
    return text;
  }
  // Parses `text` into a member. Throws std::invalid_argument, such as "is out of range; allowed: a duration
  // ...".
  void setText(auto& record, std::size_t option, const std::string& text) const {
    const OptionValue given = parseOption(options_[option], text, {});
    with(option, [&](auto member) { assign(record.*member, given); });
  }
  // Returns a message for the first number in `only` that names no option, or an empty string.
  static std::string checkFields(const std::vector<std::uint32_t>& only) {
    for (const std::uint32_t field : only)
      if (field < 1 || field > kCount) return "no field " + std::to_string(field);
    return {};
  }
  // Returns `record` with the members that `only` names copied from `to`.
  template <class Record>
  static Record changed(Record record, const Record& to, const std::vector<std::uint32_t>& only) {
    for (const std::uint32_t field : only) with(field - 1, [&](auto member) { record.*member = to.*member; });
    return record;
  }
  // Returns whether a member's value is valid for its option.
  bool allows(const auto& record, std::size_t option) const {
    bool allowed = false;
    with(option, [&](auto member) { allowed = isAllowed(options_[option], record.*member); });
    return allowed;
  }

 private:
  // Calls use(member) with the member at this position.
  template <class Use>
  static void with(std::size_t option, const Use& use) {
    std::size_t next = 0;
    ((next++ == option ? use(members) : void()), ...);
  }

  template <class Value>
  static std::string textOf(const ck_option& option, Value value) {
    if constexpr (std::is_same_v<Value, Duration>)
      return formatDuration(value);
    else if constexpr (std::is_same_v<Value, std::string>)
      return value;
    else if constexpr (std::is_same_v<Value, bool>)
      return value ? "true" : "false";
    else if constexpr (std::is_enum_v<Value>)
      return std::string(toString(value));
    else
      return option.type == CK_TYPE_SIZE ? formatSize(static_cast<std::int64_t>(value))
                                         : std::to_string(value);
  }
  template <class Value>
  static void assign(Value& value, const OptionValue& given) {
    if constexpr (std::is_enum_v<Value>) {
      for (std::uint8_t word = 1; !toString(static_cast<Value>(word)).empty(); ++word)
        if (toString(static_cast<Value>(word)) == given.text) value = static_cast<Value>(word);
    } else if constexpr (std::is_same_v<Value, std::string>) {
      value = given.text;
    } else {
      value = static_cast<Value>(given.number);
    }
  }
  template <class Value>
  static bool isAllowed(const ck_option& option, Value value) {
    if constexpr (std::is_enum_v<Value>) {
      return !toString(value).empty();
    } else if constexpr (std::is_same_v<Value, std::string>) {
      return isServiceText(value);
    } else if constexpr (std::is_same_v<Value, bool>) {
      return true;
    } else {
      std::int64_t number = 0;
      if constexpr (std::is_same_v<Value, Duration>)
        number = value.count();
      else
        number = static_cast<std::int64_t>(value);
      return number >= option.min && number <= option.max;
    }
  }

  std::span<const ck_option, kCount> options_;
};

template <class... Row>
constexpr auto optionMembersOf(const fields::SettingRows<Row...>& rows) {
  return OptionMembers<Row::member...>(rows.options);
}

}  // namespace clusterkit
