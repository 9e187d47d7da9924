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

  std::string text;  // It may contain any bytes.
  Tone tone = Tone::Plain;
  std::string forPeople;  // If it is not empty, a terminal gets it in place of `text`.
};

using Spans = std::vector<Span>;

// Returns the escaped text that this kind of output gets.
std::string wordsOf(const Span& span, const Terminal& terminal);
// Adds the tone's escape sequences, if the terminal has colors.
std::string painted(std::string words, Tone tone, const Terminal& terminal);

}  // namespace clusterkit::cli
