#include "output_log.hpp"

#include <algorithm>
#include <utility>

#include "os/secret_mask.hpp"

namespace clusterkit::script {

OutputLog::OutputLog(Host host, std::string script, std::uint64_t limit, LogDamper* damper,
                     std::vector<std::string> secrets)
    : host_(host), script_(std::move(script)), limit_(limit), damper_(damper), secrets_(std::move(secrets)) {
  // Escapes can make a secret longer.
  for (const std::string& secret : secrets_) recentBytes_ = std::max(recentBytes_, 2 * secret.size());
}

void OutputLog::begin(std::uint64_t seq) {
  reportDropped();
  seq_ = seq;
  bytes_ = lines_ = 0;
}

void OutputLog::add(Stream stream, std::string_view bytes) {
  sourceOf(stream).splitter.feed(bytes, [&](const LineSplitter::Piece& piece) { take(stream, piece); });
}

void OutputLog::finish() {
  output_.splitter.finish([&](const LineSplitter::Piece& piece) { take(Stream::output, piece); });
  errors_.splitter.finish([&](const LineSplitter::Piece& piece) { take(Stream::errors, piece); });
  reportDropped();
}

std::string OutputLog::lastLine() const {
  const Source& source = errors_.last.empty() ? output_ : errors_;
  return masked(source.recentAtLast, source.last);
}

std::string OutputLog::masked(std::string_view before, std::string_view line) const {
  return maskExcerpt({before, line, line.size() == kLongestLine}, secrets_);
}

// Only what is shown gets masked, so that a flood of output stays cheap.
void OutputLog::take(Stream stream, const LineSplitter::Piece& piece) {
  Source& source = sourceOf(stream);
  if (piece.startsLine && !piece.text.empty()) {
    source.last = piece.text;
    source.recentAtLast = source.recent;
  }
  write(stream, piece.text);
  source.recent += piece.text;
  source.recent.erase(0, source.recent.size() - std::min(source.recent.size(), recentBytes_));
}

void OutputLog::write(Stream stream, std::string_view line) {
  if (dropped_ > 0 || bytes_ + line.size() > limit_ || lines_ == kMostLines) {
    dropped_ += line.size() + 1;
    return;
  }
  bytes_ += line.size() + 1;
  ++lines_;
  if (!admits(line)) return;
  const auto level = stream == Stream::output ? CK_LOG_INFO : CK_LOG_WARN;
  const std::string shown = masked(sourceOf(stream).recent, line);
  host_.log(level, "script_output", {{"script", script_}, {"seq", seq_}, {"line", shown}});
}

void OutputLog::reportDropped() {
  const std::uint64_t bytes = std::exchange(dropped_, 0);
  if (bytes == 0 || !admits("script_output_dropped")) return;
  host_.log(CK_LOG_WARN, "script_output_dropped", {{"script", script_}, {"seq", seq_}, {"bytes", bytes}});
}

}  // namespace clusterkit::script
