#include "clients/cpp/embedded/program_log.hpp"

#include <atomic>
#include <mutex>

#include "base/exit_code.hpp"
#include "base/text.hpp"

namespace clusterkit {

struct ProgramLog::Receiver {
  bool receive(LogLevel level, std::string_view line) {
    const std::lock_guard lock(mutex);
    if (closed) return false;
    try {
      function(name(level), line);
      return true;
    } catch (...) {
      return false;  // The log counts the line as dropped, and reports that.
    }
  }

  std::atomic<bool> closed = false;
  std::mutex mutex;  // It is held during each call.
  decltype(NodeOptions::log) function;
};

ProgramLog::ProgramLog(const LogSettings& settings, const NodeOptions& options)
    : receiver_(std::make_shared<Receiver>()), lines_(settings.level, outputFor(settings, options)) {}

ProgramLog::~ProgramLog() {
  lines_.flush();
  receiver_->closed = true;
  const std::lock_guard lock(receiver_->mutex);
  receiver_->function = nullptr;
}

LogOutput ProgramLog::outputFor(const LogSettings& settings, const NodeOptions& options) const {
  if (!options.log) return {settings.format, settings.file ? settings.file->string() : ""};
  if (settings.file)
    throw NodeError("log.file = " + inQuotes(settings.file->string()) +
                        ": NodeOptions::log is also set; allowed: one of the two",
                    kExitConfiguration);
  receiver_->function = options.log;
  return {settings.format,
          [to = receiver_](LogLevel level, std::string_view line) { return to->receive(level, line); }};
}

}  // namespace clusterkit
