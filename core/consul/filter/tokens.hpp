// Splits a filter expression into tokens.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit::consul::filter {

struct Token {
  // Name: a keyword, a selector, or a value without quotes. Literal: a string or a number. Sign: ( ) == !=
  enum class Kind : std::uint8_t { Name, Literal, Sign, End };
  Kind kind = Kind::End;
  std::size_t at = 0;                   // the byte offset in the expression
  std::string text = {};                // a string without quotes and escapes, or a dotted name
  std::vector<std::string> parts = {};  // a name's parts; Meta["a-b"] and Meta.ab have two

  bool is(std::string_view word) const { return kind != Kind::Literal && text == word; }
};

// Returns the tokens, of which the last is End. Throws FilterError for malformed text.
std::vector<Token> tokensOf(std::string_view expression);

// Throws FilterError, which names the offset and what was expected there.
[[noreturn]] void refuseSyntax(std::size_t at, std::string_view expected);

}  // namespace clusterkit::consul::filter
