#include "services/checks/http_answer.hpp"

#include <algorithm>
#include <charconv>
#include <optional>

#include "services/spec/service_check.hpp"

namespace clusterkit {
namespace {

constexpr std::size_t kLongestHead = 64 * 1024;
constexpr std::size_t kLongestChunkLine = 1024;

std::string lower(std::string_view text) {
  std::string out(text);
  for (char& c : out)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  return out;
}

std::string_view trimmed(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t\r");
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(" \t\r") - first + 1);
}

std::optional<std::uint64_t> numberIn(std::string_view text, int base) {
  std::uint64_t number = 0;
  const auto [rest, fault] = std::from_chars(text.data(), text.data() + text.size(), number, base);
  const bool whole = fault == std::errc() && rest == text.data() + text.size() && !text.empty();
  return whole ? std::optional(number) : std::nullopt;
}

}  // namespace

HttpAnswer::Progress HttpAnswer::take(std::string_view bytes) {
  input_ += bytes;
  return inBody_ ? takeBody() : takeHead();
}

HttpAnswer::Progress HttpAnswer::end() {
  const bool open =
      inBody_ && !hasLength_ && !chunked_;  // then the end of the connection is that of the body
  return open ? Progress::Whole : Progress::Broken;
}

HttpAnswer::Progress HttpAnswer::takeHead() {
  for (;;) {
    const std::size_t end = input_.find('\n');
    if (std::min(end, input_.size()) > kLongestHead) return Progress::Broken;
    if (end == std::string::npos) return Progress::Incomplete;
    const std::string line(trimmed(std::string_view(input_).substr(0, end)));
    input_.erase(0, end + 1);
    if (!line.empty()) {
      if (!takeLine(line)) return Progress::Broken;
      continue;
    }
    if (status_ == 0) return Progress::Broken;
    if (status_ / 100 != 1) break;
    status_ = 0;  // an interim answer: the real one follows
  }
  inBody_ = true;
  if (!hasBody_ || status_ == 204 || status_ == 304) return Progress::Whole;
  return takeBody();
}

// The status line or a header.
bool HttpAnswer::takeLine(std::string_view line) {
  if (status_ == 0) {
    if (!line.starts_with("HTTP/1.") || line.size() < 12 || line[8] != ' ') return false;
    const auto status = numberIn(line.substr(9, 3), 10);
    if (!status || *status < 100) return false;
    status_ = static_cast<int>(*status);
    reason_ = trimmed(line.substr(12));
    return true;
  }
  const std::size_t colon = line.find(':');
  if (colon == std::string_view::npos) return false;
  const std::string name = lower(line.substr(0, colon));
  const std::string_view value = trimmed(line.substr(colon + 1));
  if (name == "location") location_ = value;
  if (name == "transfer-encoding") chunked_ = lower(value).ends_with("chunked");
  if (name != "content-length") return true;
  const auto length = numberIn(value, 10);
  hasLength_ = length.has_value();
  left_ = length.value_or(0);
  return hasLength_;
}

HttpAnswer::Progress HttpAnswer::takeBody() {
  if (chunked_) return takeChunks();
  const std::size_t size =
      hasLength_ ? static_cast<std::size_t>(std::min<std::uint64_t>(left_, input_.size())) : input_.size();
  if (takeSome(size) == Progress::Whole) return Progress::Whole;
  if (hasLength_) left_ -= size;
  return hasLength_ && left_ == 0 ? Progress::Whole : Progress::Incomplete;
}

HttpAnswer::Progress HttpAnswer::takeChunks() {
  for (;;) {
    if (left_ == 0) {
      const std::size_t end = input_.find('\n');
      if (std::min(end, input_.size()) > kLongestChunkLine) return Progress::Broken;
      if (end == std::string::npos) return Progress::Incomplete;
      const std::string_view line = std::string_view(input_).substr(0, end);
      const auto size = numberIn(trimmed(line.substr(0, line.find(';'))), 16);
      if (!size || *size > UINT32_MAX) return Progress::Broken;
      if (*size == 0) return Progress::Whole;
      left_ = *size + 2;
      input_.erase(0, end + 1);
    }
    if (input_.empty()) return Progress::Incomplete;
    const auto size = static_cast<std::size_t>(std::min<std::uint64_t>(left_, input_.size()));
    // The last two bytes end the line.
    const std::uint64_t rest = left_ - size;
    const std::size_t ending = std::min<std::size_t>(size, rest < 2 ? static_cast<std::size_t>(2 - rest) : 0);
    input_.erase(size - ending, ending);
    if (takeSome(size - ending) == Progress::Whole) return Progress::Whole;
    left_ -= size;
  }
}

// Whole once a check has seen enough, whatever follows.
HttpAnswer::Progress HttpAnswer::takeSome(std::size_t size) {
  body_.append(input_, 0, std::min(size, kMaxCheckOutput - body_.size()));
  input_.erase(0, size);
  return body_.size() == kMaxCheckOutput ? Progress::Whole : Progress::Incomplete;
}

}  // namespace clusterkit
