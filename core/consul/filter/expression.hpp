// The grammar of filters:
//
//   or        = and {"or" and}
//   and       = operand {"and" operand}
//   operand   = "not" operand | "(" or ")" | condition
//   condition = selector ("==" | "!=") value | selector "is" ["not"] "empty"
//             | selector ["not"] ("contains" | "matches") value | value ["not"] "in" selector
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit::consul::filter {

inline constexpr std::size_t kMaxExpressionBytes = 8 * 1024;
inline constexpr std::size_t kMaxDepth = 32;  // the nesting of parentheses and `not`

enum class Operator : std::uint8_t { Equal, Contains, IsEmpty, Matches };  // `in` is Contains

struct Condition {
  std::vector<std::string> selector;
  Operator op = Operator::Equal;
  // This differs from a leading `not`: a selector that passes through a list tests whether any element meets
  // the condition.
  bool negated = false;
  std::string value = {};
};

struct Formula {
  enum class Kind : std::uint8_t { Leaf, Not, And, Or };
  Kind kind = Kind::Leaf;
  std::size_t condition = 0;  // a leaf's index in Expression::conditions
  std::vector<Formula> operands = {};
};

struct Expression {
  Formula formula;
  std::vector<Condition> conditions;
};

// Throws FilterError if the text is malformed or exceeds a limit.
Expression parseExpression(std::string_view text);

}  // namespace clusterkit::consul::filter
