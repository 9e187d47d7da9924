// What a script prints becomes lines of the log, up to a limit per event; the rest is counted.
#pragma once

#include <clusterkit/sink.hpp>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "line_splitter.hpp"
#include "log_damper.hpp"

namespace clusterkit::script {

enum class Stream { output, errors };

// Not thread-safe: belongs to whoever runs the script. The host's log escapes control characters and bytes
// that are no UTF-8.
class OutputLog {
 public:
  static constexpr std::size_t kLongestLine = 4096;  // a longer one becomes several
  static constexpr std::uint64_t kMostLines = 1000;

  // `script` names it in the log. At most `limit` bytes and kMostLines lines are written per event.
  // `damper` may be null, and must outlive the object. The `secrets` are masked in all output.
  OutputLog(Host host, std::string script, std::uint64_t limit, LogDamper* damper = nullptr,
            std::vector<std::string> secrets = {});

  void begin(std::uint64_t seq);  // the event that output belongs to from now on
  void add(Stream stream, std::string_view bytes);
  void finish();  // lines without an end, and how much was dropped
  // Returns the last line that was not empty, from standard error if that had one. Of a long line it returns
  // the first piece.
  std::string lastLine() const;

 private:
  struct Source {
    LineSplitter splitter{kLongestLine};
    std::string recent;              // This is the end of the output so far, where a secret may have begun.
    std::string last, recentAtLast;  // These are the last line, and the value of `recent` before it.
  };

  Source& sourceOf(Stream stream) { return stream == Stream::output ? output_ : errors_; }
  std::string masked(std::string_view before, std::string_view line) const;
  void take(Stream stream, const LineSplitter::Piece& piece);
  void write(Stream stream, std::string_view line);
  void reportDropped();
  bool admits(std::string_view line) { return damper_ == nullptr || damper_->admits(line, host_.now()); }

  Host host_;
  std::string script_;
  std::uint64_t limit_;
  LogDamper* damper_;
  std::vector<std::string> secrets_;
  std::size_t recentBytes_ = 0;  // This limits Source::recent.
  std::uint64_t seq_ = 0;
  std::uint64_t bytes_ = 0, lines_ = 0, dropped_ = 0;
  Source output_, errors_;
};

}  // namespace clusterkit::script
