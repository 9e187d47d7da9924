// Judges the entries of one list by an expression. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "consul/filter/expression.hpp"
#include "consul/filter/json_index.hpp"
#include "consul/filter/selectors.hpp"
#include "pattern/pattern.hpp"

namespace clusterkit::consul::filter {

inline constexpr std::size_t kMaxPatterns = 16;
// The work that a list may take, so that no filter costs more than a small multiple of writing the list. A step is a
// value that is passed, or a byte of a text for each instruction of a regular expression.
inline constexpr std::uint64_t kFreeSteps = 4'000'000, kStepsPerByte = 8;

class Filter {
 public:
  // Throws FilterError.
  Filter(std::string_view expression, const Field& entry);

  // `json` is one entry as JsonText writes it. Throws FilterError when the entries so far have taken too much work.
  bool accepts(std::string_view json);

 private:
  using Value = JsonIndex::Value;
  // From a record or a map to its value of this name, or from a list to each element.
  struct Step {
    Field::Type from;
    std::string name;
  };
  // A condition that fits the fields.
  struct Test {
    std::vector<Step> path;
    Field::Type type;  // at the end of the path
    Operator op;
    bool negated;
    std::string value;  // as JSON writes it; the zero value is empty
    std::optional<Pattern> pattern = {};
  };

  static Test testOf(const Condition& condition, const Field& entry);
  bool holds(const Formula& formula, const Value& entry);
  bool holds(const Test& test, std::size_t step, const Value& value);
  bool compares(const Test& test, const Value& value);
  const Value* find(const Value& parent, std::string_view Value::*part, std::string_view wanted);
  void spend(std::uint64_t steps);

  Formula formula_;
  std::vector<Test> tests_;
  JsonIndex index_;
  std::uint64_t stepsLeft_ = kFreeSteps;
};

}  // namespace clusterkit::consul::filter
