// The words of an expression.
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
  std::size_t at = 0;                   // in bytes
  std::string text = {};                // a string without quotes and escapes; the parts of a name with dots
  std::vector<std::string> parts = {};  // Meta["a-b"] and Meta.ab have two

  bool is(std::string_view word) const { return kind != Kind::Literal && text == word; }
};

// The last token is End. Throws FilterError.
std::vector<Token> tokensOf(std::string_view expression);

[[noreturn]] void refuseSyntax(std::size_t at, std::string_view expected);

}  // namespace clusterkit::consul::filter
