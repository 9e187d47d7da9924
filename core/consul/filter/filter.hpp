// Evaluates a filter expression on the entries of one list.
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
// The work budget of one list, so that no filter costs more than a small multiple of writing the list. A step
// is one visited value, or one byte of text for each instruction of a regular expression.
inline constexpr std::uint64_t kFreeSteps = 4'000'000, kStepsPerByte = 8;

// One object serves one pass over a list. It is not thread-safe.
class Filter {
 public:
  // Compiles `expression` for entries with the fields of `entry`. Throws FilterError if it is malformed, does
  // not fit those fields, or exceeds a limit.
  Filter(std::string_view expression, const Field& entry);

  // Tells whether an entry matches. `json` is the entry as JsonText writes it. Throws FilterError when the
  // entries so far have used up the work budget.
  bool accepts(std::string_view json);

 private:
  using Value = JsonIndex::Value;
  // One step of a selector: from a record or a map to its value with this name, or from a list to each
  // element.
  struct Step {
    Field::Type from;
    std::string name;
  };
  // A condition that has been checked against the fields.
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
