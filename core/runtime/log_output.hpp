// Where log lines go and how they are written: the open file, or standard error. One thread at a time.
#pragma once

#include <string>
#include <string_view>

#include "runtime/log.hpp"

namespace clusterkit {

enum class LogFormat { Text, Json };

class LogOutput {
 public:
  // `file`: opened for appending; empty: standard error. Throws std::system_error.
  LogOutput(LogFormat format, std::string file);
  ~LogOutput();
  LogOutput(LogOutput&& other) noexcept;
  LogOutput& operator=(LogOutput&& other) noexcept;

  LogFormat format() const { return format_; }
  const std::string& file() const { return file_; }
  // One write(2), so that lines of several processes do not mix. False: it could not be written whole.
  bool write(LogLevel level, std::string_view line) const;

 private:
  LogFormat format_;
  std::string file_;
  int descriptor_;
  bool toJournal_;
};

// Like the constructor, but throws std::system_error after 2 s if the file system hangs, or a FIFO has no reader.
LogOutput openLogInTime(LogFormat format, const std::string& file);

}  // namespace clusterkit
