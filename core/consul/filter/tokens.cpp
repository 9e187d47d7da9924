#include "consul/filter/tokens.hpp"

#include <utility>

#include "consul/filter/filter_error.hpp"
#include "consul/filter/literals.hpp"

namespace clusterkit::consul::filter {
namespace {

bool isDigit(char c) { return c >= '0' && c <= '9'; }
bool isLetter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }
bool isInName(char c) { return isLetter(c) || isDigit(c) || c == '_'; }
bool isBlank(char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; }
bool isQuote(char c) { return c == '"' || c == '`'; }

class Scanner {
 public:
  explicit Scanner(std::string_view text) : text_(text) {}

  Token next() {
    takeWhile(isBlank);
    const std::size_t from = at_;
    if (at_ == text_.size()) return {Token::Kind::End, from};
    if (isLetter(peek())) return name();
    if (isQuote(peek())) return {Token::Kind::Literal, from, quoted()};
    if (isDigit(peek()) || peek() == '-') return {Token::Kind::Literal, from, number()};
    for (const std::string_view sign : {"(", ")", "==", "!="})
      if (take(sign)) return {Token::Kind::Sign, from, std::string(sign)};
    refuseSyntax(from, "a name, a number, a string in \" or `, a parenthesis, == or !=");
  }

 private:
  char peek() const { return at_ < text_.size() ? text_[at_] : '\0'; }

  bool take(std::string_view word) {
    const bool found = text_.substr(at_).starts_with(word);
    if (found) at_ += word.size();
    return found;
  }

  std::string_view takeWhile(bool (*belongs)(char)) {
    const std::size_t from = at_;
    while (belongs(peek())) ++at_;
    return text_.substr(from, at_ - from);
  }

  Token name() {
    Token token{Token::Kind::Name, at_};
    token.text = token.parts.emplace_back(takeWhile(isInName));
    while (peek() == '.' || peek() == '[')
      token.text += '.' + token.parts.emplace_back(peek() == '.' ? afterDot() : inBrackets());
    return token;
  }

  std::string afterDot() {
    take(".");
    if (!isLetter(peek())) refuseSyntax(at_, "a letter; other keys are written as [\"key\"]");
    return std::string(takeWhile(isInName));
  }

  std::string inBrackets() {
    take("[");
    takeWhile(isBlank);
    if (!isQuote(peek())) refuseSyntax(at_, "a key in quotes");
    std::string key = quoted();
    takeWhile(isBlank);
    if (!take("]")) refuseSyntax(at_, "]");
    return key;
  }

  std::string quoted() { return peek() == '`' ? inBackquotes() : inDoubleQuotes(); }

  std::string inBackquotes() {
    const std::size_t from = at_ + 1, end = text_.find('`', from);
    if (end == std::string_view::npos) refuseSyntax(text_.size(), "the end of the string");
    at_ = end + 1;
    std::string value(text_.substr(from, end - from));
    std::erase(value, '\r');  // as Go does
    return value;
  }

  std::string inDoubleQuotes() {
    const auto length = quotedLength(text_.substr(at_));
    if (!length) refuseSyntax(text_.size(), "the end of the string");
    auto value = unescaped(text_.substr(at_ + 1, *length - 2));
    if (!value) refuseSyntax(at_, "one line with Go's escapes, or a string in `");
    at_ += *length;
    return *std::move(value);
  }

  std::string number() {
    const std::size_t from = at_;
    take("-");
    const std::string_view whole = takeWhile(isDigit);
    const bool hasWhole = whole.size() == 1 || (!whole.empty() && whole.front() != '0');
    const bool lacksFraction = take(".") && takeWhile(isDigit).empty();
    if (!hasWhole || lacksFraction || isInName(peek()) || peek() == '.')
      refuseSyntax(from, "a decimal number; other values need quotes");
    return std::string(text_.substr(from, at_ - from));
  }

  const std::string_view text_;
  std::size_t at_ = 0;
};

}  // namespace

std::vector<Token> tokensOf(std::string_view expression) {
  Scanner scanner(expression);
  std::vector<Token> tokens;
  do {
    tokens.push_back(scanner.next());
  } while (tokens.back().kind != Token::Kind::End);
  return tokens;
}

void refuseSyntax(std::size_t at, std::string_view expected) {
  throw FilterError("at byte " + std::to_string(at + 1) + ": expected " + std::string(expected));
}

}  // namespace clusterkit::consul::filter
