#include "consul/filter/filter.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "consul/filter/filter_error.hpp"
#include "consul/filter/literals.hpp"

namespace clusterkit::consul::filter {
namespace {

using Type = Field::Type;

constexpr JsonIndex::Value kNotWritten{};

std::string citedSelector(const Condition& condition, std::size_t parts = std::string::npos) {
  std::string dotted = condition.selector.front();
  for (std::size_t i = 1; i < std::min(parts, condition.selector.size()); ++i)
    dotted.append(".").append(condition.selector[i]);
  return cited(dotted);
}

// Returns the field that this part of the selector names.
const Field& partOf(const Field& parent, const Condition& condition, std::size_t part) {
  if (parent.type == Type::Map) return parent.parts.front();
  for (const Field& field : parent.parts)
    if (field.name == condition.selector[part]) return field;
  std::vector<std::string> names;
  for (const Field& field : parent.parts) names.emplace_back(field.name);
  throw FilterError("Selector " + citedSelector(condition, part + 1) +
                    " is not valid; fields there: " + joined(names));
}

bool allows(const Field& field, Operator op) {
  switch (field.type) {
    case Type::Text: return op != Operator::IsEmpty;
    case Type::Integer:
    case Type::Boolean: return op == Operator::Equal;
    case Type::Map: return op == Operator::IsEmpty || op == Operator::Contains;
    case Type::List:
      return op == Operator::IsEmpty || (op == Operator::Contains && field.parts.front().type == Type::Text);
    case Type::Record: break;
  }
  return false;
}

// Consul's name of an operator, that of its negation, and how it is written.
struct OperatorWords {
  Operator op;
  const char *name, *negation, *written;
};
constexpr OperatorWords kOperators[] = {{Operator::Equal, "Equal", "Not Equal", "=="},
                                        {Operator::Contains, "In", "Not In", "in, contains"},
                                        {Operator::IsEmpty, "Is Empty", "Is Not Empty", "is empty"},
                                        {Operator::Matches, "Matches", "Not Matches", "matches"}};

[[noreturn]] void refuseOperator(const Condition& condition, const Field& field) {
  std::string name;
  std::vector<std::string> allowed;
  for (const OperatorWords& words : kOperators) {
    if (words.op == condition.op) name = condition.negated ? words.negation : words.name;
    if (allows(field, words.op)) allowed.emplace_back(words.written);
  }
  throw FilterError("Invalid match operator " + cited(name) + " for selector " + citedSelector(condition) +
                    "; allowed: " + joined(allowed));
}

std::string_view zeroAsEmpty(std::string_view text, Type type) {
  return type != Type::Text && (text == "0" || text == "false") ? std::string_view() : text;
}

std::string valueFor(const Condition& condition, Type type) {
  if (type != Type::Integer && type != Type::Boolean) return condition.value;
  if (const auto number = integerOf(condition.value); number && type == Type::Integer)
    return *number == 0 ? "" : std::to_string(*number);
  if (const auto flag = booleanOf(condition.value); flag && type == Type::Boolean) return *flag ? "true" : "";
  throw FilterError("Failed to coerce value " + cited(condition.value) + " for selector " +
                    citedSelector(condition) +
                    (type == Type::Integer ? "; allowed: an integer" : "; allowed: true, false"));
}

Pattern patternOf(const std::string& expression) {
  try {
    return Pattern(expression);
  } catch (const std::invalid_argument& error) {
    throw FilterError("Failed to compile regular expression " + cited(expression) + ": " +
                      cutUtf8(error.what(), 200));
  }
}

}  // namespace

Filter::Filter(std::string_view expression, const Field& entry) {
  Expression parsed = parseExpression(expression);
  std::size_t patterns = 0;
  for (const Condition& condition : parsed.conditions) {
    if (condition.op == Operator::Matches && ++patterns > kMaxPatterns)
      throw FilterError("a filter may have " + std::to_string(kMaxPatterns) + " regular expressions");
    tests_.push_back(testOf(condition, entry));
  }
  formula_ = std::move(parsed.formula);
}

Filter::Test Filter::testOf(const Condition& condition, const Field& entry) {
  std::vector<Step> path;
  const Field* field = &entry;
  for (std::size_t part = 0; part < condition.selector.size(); ++part) {
    if (field->type == Type::List) {
      path.push_back({Type::List, {}});
      field = &field->parts.front();
    }
    path.push_back({field->type, condition.selector[part]});
    field = &partOf(*field, condition, part);
  }
  if (!allows(*field, condition.op)) refuseOperator(condition, *field);
  Test test{std::move(path), field->type, condition.op, condition.negated, valueFor(condition, field->type)};
  if (condition.op == Operator::Matches) test.pattern = patternOf(condition.value);
  return test;
}

bool Filter::accepts(std::string_view json) {
  stepsLeft_ += kStepsPerByte * json.size();
  return holds(formula_, index_.read(json));
}

bool Filter::holds(const Formula& formula, const Value& entry) {
  spend(1);
  const auto isTrue = [&](const Formula& operand) { return holds(operand, entry); };
  const std::vector<Formula>& operands = formula.operands;
  switch (formula.kind) {
    case Formula::Kind::Not: return !isTrue(operands.front());
    case Formula::Kind::And: return std::all_of(operands.begin(), operands.end(), isTrue);
    case Formula::Kind::Or: return std::any_of(operands.begin(), operands.end(), isTrue);
    case Formula::Kind::Leaf: break;
  }
  return holds(tests_[formula.condition], 0, entry);
}

bool Filter::holds(const Test& test, std::size_t step, const Value& value) {
  if (step == test.path.size()) return compares(test, value) != test.negated;
  const Step& next = test.path[step];
  if (next.from == Type::List) {
    for (const Value* element = value.begin(); element != value.end(); element = element->end())
      if (holds(test, step + 1, *element)) return true;
    return false;
  }
  if (const Value* found = find(value, &Value::key, next.name)) return holds(test, step + 1, *found);
  // A key that a map lacks equals nothing and contains nothing.
  return next.from == Type::Map ? test.negated : holds(test, step + 1, kNotWritten);
}

bool Filter::compares(const Test& test, const Value& value) {
  if (test.pattern) {
    spend((value.text.size() + 1) * test.pattern->instructions());
    return test.pattern->foundIn(value.text);
  }
  if (test.op == Operator::IsEmpty) return value.begin() == value.end();
  if (test.op == Operator::Equal) return zeroAsEmpty(value.text, test.type) == test.value;
  if (test.type != Type::Text)
    return find(value, test.type == Type::Map ? &Value::key : &Value::text, test.value) != nullptr;
  constexpr std::size_t kComparedAtOnce = 32;
  spend(value.text.size() * (1 + test.value.size() / kComparedAtOnce));
  return value.text.find(test.value) != std::string_view::npos;
}

const Filter::Value* Filter::find(const Value& parent, std::string_view Value::*part,
                                  std::string_view wanted) {
  for (const Value* child = parent.begin(); child != parent.end(); child = child->end()) {
    spend(1);
    if (child->*part == wanted) return child;
  }
  return nullptr;
}

void Filter::spend(std::uint64_t steps) {
  if (steps > stepsLeft_)
    throw FilterError("the filter takes too much work for this list; use fewer or simpler conditions");
  stepsLeft_ -= steps;
}

}  // namespace clusterkit::consul::filter
