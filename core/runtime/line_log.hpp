// The Log that writes: one line per event, with one write(2) each, so that lines of several threads or
// processes do not mix. It never blocks on its output: see log_writer.hpp.
#pragma once

#include <atomic>
#include <functional>
#include <string>

#include "runtime/log_writer.hpp"

namespace clusterkit {

// The line without its newline. Text: `2026-01-31T12:00:00.123456Z info leader_elected member=7 why="no
// contact"`. Text values are quoted when they hold anything but plain printable characters; control bytes and
// invalid UTF-8 are escaped in both formats, so that no value can forge a line.
std::string formatLogLine(LogFormat format, WallTime at, LogLevel level, std::string_view event,
                          Log::Fields fields);

class LineLog final : public Log {
 public:
  struct Options {
    LogFormat format = LogFormat::Text;
    LogLevel level = LogLevel::Info;
    std::string file;                  // empty: stderr
    std::function<WallTime()> wall{};  // empty: the system's clock
  };
  // Throws std::system_error when the file cannot be opened for appending.
  explicit LineLog(Options options);
  LineLog(LogLevel level, LogOutput output);

  bool enabled(LogLevel level) const override;
  void write(LogLevel level, std::string_view event, Fields fields) override;

  void change(LogLevel level, LogOutput output);  // [any]
  // Opens the file again by name, after a rotation; keeps the old one and throws std::system_error if that
  // fails. [any]
  void reopen();
  void flush() { writer_.flush(); }  // [any] waits for a bounded time until all lines are written
  std::uint64_t lost() const;        // [any] lines that could not be written (disk full, output blocked)

 private:
  WallTime now() const;
  LogWriter::FormatDropped formatDropped() const;

  const std::function<WallTime()> wall_;
  std::atomic<LogLevel> level_;
  LogWriter writer_;  // last, because its thread uses wall_
};

// For tests and tools.
class NoLog final : public Log {
 public:
  bool enabled(LogLevel) const override { return false; }
  void write(LogLevel, std::string_view, Fields) override {}
};

}  // namespace clusterkit
