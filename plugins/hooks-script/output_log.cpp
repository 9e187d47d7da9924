#include "output_log.hpp"

#include <utility>

#include "os/secret_mask.hpp"

namespace clusterkit::script {

OutputLog::OutputLog(Host host, std::string script, std::uint64_t limit, LogDamper* damper)
    : host_(host), script_(std::move(script)), limit_(limit), damper_(damper) {}

void OutputLog::begin(std::uint64_t seq) {
  reportDropped();
  seq_ = seq;
  bytes_ = lines_ = 0;
}

void OutputLog::add(Stream stream, std::string_view bytes) {
  LineSplitter& splitter = stream == Stream::output ? output_ : errors_;
  splitter.feed(bytes, [&](const LineSplitter::Piece& piece) { write(stream, piece); });
}

void OutputLog::finish() {
  output_.finish([&](const LineSplitter::Piece& piece) { write(Stream::output, piece); });
  errors_.finish([&](const LineSplitter::Piece& piece) { write(Stream::errors, piece); });
  reportDropped();
}

std::string OutputLog::lastLine(const std::vector<std::string>& secrets) const {
  return maskSecrets(lastError_.empty() ? lastOutput_ : lastError_, secrets);
}

void OutputLog::write(Stream stream, const LineSplitter::Piece& piece) {
  const std::string_view line = piece.text;
  if (piece.startsLine && !line.empty()) (stream == Stream::output ? lastOutput_ : lastError_) = line;
  if (dropped_ > 0 || bytes_ + line.size() > limit_ || lines_ == kMostLines) {
    dropped_ += line.size() + 1;
    return;
  }
  bytes_ += line.size() + 1;
  ++lines_;
  if (!admits(line)) return;
  const auto level = stream == Stream::output ? CK_LOG_INFO : CK_LOG_WARN;
  host_.log(level, "script_output", {{"script", script_}, {"seq", seq_}, {"line", line}});
}

void OutputLog::reportDropped() {
  const std::uint64_t bytes = std::exchange(dropped_, 0);
  if (bytes == 0 || !admits("script_output_dropped")) return;
  host_.log(CK_LOG_WARN, "script_output_dropped", {{"script", script_}, {"seq", seq_}, {"bytes", bytes}});
}

}  // namespace clusterkit::script
