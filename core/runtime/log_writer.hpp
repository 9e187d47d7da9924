// Writes log lines on a thread of its own, so that an output that blocks (an unread pipe or socket, a hanging
// file system) blocks nothing else. All functions may be called from any thread.
//
// Lines are written in order. While the output keeps up, write() returns after its line was written, so a
// crash loses no line. That wait has a budget of 2 % of the time. A line that does not fit into the queue, or
// whose write fails, is dropped and counted.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "runtime/log_output.hpp"

namespace clusterkit {

class LogWriter {
 public:
  static constexpr std::size_t kQueueBytes = 4 * 1024 * 1024;  // Errors may use a sixteenth more.

  // Returns a line without its newline. It is called under the writer's lock, and must not log.
  using Format = std::function<std::string(LogFormat)>;
  // Formats the line that reports dropped lines once the output works again, under the same rules as Format.
  // It is never called after the destructor.
  using FormatDropped = std::function<std::string(LogFormat, std::uint64_t lines)>;

  // Throws std::system_error if the thread cannot be started.
  LogWriter(LogOutput output, FormatDropped formatDropped);
  ~LogWriter();  // Flushes. A thread that is still blocked afterwards is left behind.
  LogWriter(const LogWriter&) = delete;
  LogWriter& operator=(const LogWriter&) = delete;

  void write(LogLevel level, const Format& format);
  // Later lines go to `output`. If the present output is a different one and is blocked, its queued lines are
  // dropped.
  void redirect(LogOutput output);
  // Waits until the queue is empty. Gives up after 3 s, or when one write has been blocked for 1 s.
  void flush();

  std::shared_ptr<const LogOutput> output() const;
  // Returns how many lines have been dropped in total.
  std::uint64_t dropped() const;

 private:
  class Queue;
  const std::shared_ptr<Queue> queue_;  // shared with the thread
};

}  // namespace clusterkit
