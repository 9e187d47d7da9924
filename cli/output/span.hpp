// A piece of a line, or a cell of a table. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "cli/output/terminal.hpp"

namespace clusterkit::cli {

enum class Tone : std::uint8_t { Plain, Strong, Faint, Good, Warning, Bad };

struct Span {
  Span(const char* words = "") : text(words) {}
  Span(std::string words, Tone color = Tone::Plain, std::string atTerminal = {})
      : text(std::move(words)), tone(color), forPeople(std::move(atTerminal)) {}

  std::string text;  // any bytes
  Tone tone = Tone::Plain;
  std::string forPeople;  // what a terminal gets in place of `text`; empty: the same
};

using Spans = std::vector<Span>;

// The printable text that this output gets.
std::string wordsOf(const Span& span, const Terminal& terminal);
// With the escape sequences of the tone, if the terminal has colors.
std::string painted(std::string words, Tone tone, const Terminal& terminal);

}  // namespace clusterkit::cli
