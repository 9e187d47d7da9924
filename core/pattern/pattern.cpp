#include "pattern/pattern.hpp"

#include <re2/re2.h>

#include <stdexcept>

#include "base/text.hpp"

namespace clusterkit {
namespace {

constexpr std::int64_t kMaxCompiledBytes = 128 * 1024;

re2::StringPiece pieceOf(std::string_view text) { return {text.data(), text.size()}; }

}  // namespace

Pattern::Pattern(std::string_view expression, Case letters) {
  if (expression.size() > kMaxBytes) throw std::invalid_argument("a regular expression may have 1024 bytes");
  RE2::Options options;
  options.set_log_errors(false);
  options.set_case_sensitive(letters == Case::Exact);
  options.set_max_mem(kMaxCompiledBytes);
  compiled_ = std::make_shared<const RE2>(pieceOf(expression), options);
  if (!compiled_->ok()) throw std::invalid_argument(oneLine(compiled_->error()));
}

bool Pattern::foundIn(std::string_view text) const { return RE2::PartialMatch(pieceOf(text), *compiled_); }

std::vector<std::string> Pattern::partsIn(std::string_view text) const {
  const int count = compiled_->NumberOfCapturingGroups() + 1;
  std::vector<re2::StringPiece> pieces(static_cast<std::size_t>(count));
  std::vector<std::string> parts;
  if (compiled_->Match(pieceOf(text), 0, text.size(), RE2::UNANCHORED, pieces.data(), count))
    for (const re2::StringPiece piece : pieces) parts.emplace_back(piece.begin(), piece.end());
  return parts;
}

std::size_t Pattern::instructions() const { return static_cast<std::size_t>(compiled_->ProgramSize()); }

}  // namespace clusterkit
