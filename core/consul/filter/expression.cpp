#include "consul/filter/expression.hpp"

#include <algorithm>
#include <utility>

#include "consul/filter/filter_error.hpp"
#include "consul/filter/tokens.hpp"

namespace clusterkit::consul::filter {
namespace {

class Parser {
 public:
  explicit Parser(std::string_view text) : tokens_(tokensOf(text)) {}

  Expression parse() && {
    Formula formula = anyOf(0);
    if (peek().kind != Token::Kind::End) refuseSyntax(peek().at, "and, or, or the end");
    return {std::move(formula), std::move(conditions_)};
  }

 private:
  const Token& peek(std::size_t ahead = 0) const {
    return tokens_[std::min(next_ + ahead, tokens_.size() - 1)];
  }

  bool take(std::string_view word) {
    const bool found = peek().is(word);
    if (found) ++next_;
    return found;
  }

  Formula anyOf(std::size_t depth) {
    Formula any{Formula::Kind::Or};
    do {
      any.operands.push_back(allOf(depth));
    } while (take("or"));
    return any.operands.size() == 1 ? std::move(any.operands.front()) : std::move(any);
  }

  Formula allOf(std::size_t depth) {
    Formula all{Formula::Kind::And};
    do {
      all.operands.push_back(operand(depth));
    } while (take("and"));
    return all.operands.size() == 1 ? std::move(all.operands.front()) : std::move(all);
  }

  Formula operand(std::size_t depth) {
    if (depth > kMaxDepth)
      throw FilterError("parentheses and not may be nested " + std::to_string(kMaxDepth) + " deep");
    if (!valueComesFirst() && take("not")) {
      Formula negation{Formula::Kind::Not};
      negation.operands.push_back(operand(depth + 1));
      return negation;
    }
    if (take("(")) {
      Formula group = anyOf(depth + 1);
      if (!take(")")) refuseSyntax(peek().at, "and, or, or )");
      return group;
    }
    conditions_.push_back(valueComesFirst() ? membership() : comparison());
    return {Formula::Kind::Leaf, conditions_.size() - 1};
  }

  // Keywords are values, too: `not in Tags` looks for the tag "not".
  bool valueComesFirst() const {
    if (peek().kind != Token::Kind::Name) return peek().kind == Token::Kind::Literal;
    const std::size_t in = peek(1).is("not") ? 2 : 1;
    return peek(in).is("in") && !peek(in + 1).is("in") && !peek(in + 1).is("not");
  }

  Condition membership() {
    std::string member = value();
    const bool negated = take("not");
    if (!take("in")) refuseSyntax(peek().at, "in or not in");
    return {selector(), Operator::Contains, negated, std::move(member)};
  }

  Condition comparison() {
    std::vector<std::string> left = selector();
    if (take("==")) return {std::move(left), Operator::Equal, false, value()};
    if (take("!=")) return {std::move(left), Operator::Equal, true, value()};
    const bool is = take("is"), negated = take("not");
    if (is && take("empty")) return {std::move(left), Operator::IsEmpty, negated};
    if (is) refuseSyntax(peek().at, "empty");
    if (take("contains")) return {std::move(left), Operator::Contains, negated, value()};
    if (take("matches")) return {std::move(left), Operator::Matches, negated, value()};
    refuseSyntax(peek().at, "==, !=, in, contains, matches or is empty");
  }

  std::vector<std::string> selector() {
    if (peek().kind != Token::Kind::Name) refuseSyntax(peek().at, "a selector");
    return tokens_[next_++].parts;
  }

  std::string value() {
    if (peek().kind != Token::Kind::Name && peek().kind != Token::Kind::Literal)
      refuseSyntax(peek().at, "a value");
    return tokens_[next_++].text;
  }

  const std::vector<Token> tokens_;
  std::size_t next_ = 0;
  std::vector<Condition> conditions_;
};

}  // namespace

Expression parseExpression(std::string_view text) {
  if (text.size() > kMaxExpressionBytes)
    throw FilterError("a filter may have " + std::to_string(kMaxExpressionBytes) + " bytes");
  return Parser(text).parse();
}

}  // namespace clusterkit::consul::filter
