#include "cli/output/span.hpp"

#include "cli/output/printable.hpp"

namespace clusterkit::cli {
namespace {

const char* sequenceOf(Tone tone) {
  switch (tone) {
    case Tone::Strong: return "\x1b[1m";
    case Tone::Faint: return "\x1b[2m";
    case Tone::Good: return "\x1b[32m";
    case Tone::Warning: return "\x1b[33m";
    case Tone::Bad: return "\x1b[31m";
    case Tone::Plain: break;
  }
  return "";
}

}  // namespace

std::string wordsOf(const Span& span, const Terminal& terminal) {
  return printable(terminal.present && !span.forPeople.empty() ? span.forPeople : span.text);
}

std::string painted(std::string words, Tone tone, const Terminal& terminal) {
  if (!terminal.colors || tone == Tone::Plain || words.empty()) return words;
  return sequenceOf(tone) + words + "\x1b[0m";
}

}  // namespace clusterkit::cli
