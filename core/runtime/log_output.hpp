// The destination of log lines.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "runtime/log.hpp"

namespace clusterkit {

enum class LogFormat { Text, Json };

// LogOutput is an open log file, standard error or a function, with its format. Only one thread may use it at
// a time.
class LogOutput {
 public:
  // Opens `file` for appending; an empty name means standard error. Throws std::system_error.
  LogOutput(LogFormat format, std::string file);
  // A Receiver gets each line without a newline, and returns false if the line is lost. It must not throw.
  using Receiver = std::function<bool(LogLevel, std::string_view line)>;
  LogOutput(LogFormat format, Receiver receiver);
  ~LogOutput();
  LogOutput(LogOutput&& other) noexcept;
  LogOutput& operator=(LogOutput&& other) noexcept;

  LogFormat format() const { return format_; }
  const std::string& file() const { return file_; }
  // Writes the line and a newline with one write(2), so that lines of several processes do not mix. It may
  // block. Returns false if the line could not be written completely.
  bool write(LogLevel level, std::string_view line) const;

 private:
  LogFormat format_;
  std::string file_;
  int descriptor_;
  bool toJournal_;
  Receiver receiver_;
};

// Works like the constructor, but throws std::system_error after 2 s if the file system hangs or a FIFO has
// no reader.
LogOutput openLogInTime(LogFormat format, const std::string& file);

}  // namespace clusterkit
