#include "runtime/log_output.hpp"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <cerrno>
#include <future>
#include <system_error>
#include <thread>
#include <utility>

#include "runtime/journal_stream.hpp"

namespace clusterkit {
namespace {

constexpr int kClosed = -1;

int openLog(const std::string& file) {
  if (file.empty()) return STDERR_FILENO;
  const int descriptor = ::open(file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0640);
  if (descriptor < 0) throw std::system_error(errno, std::generic_category(), "cannot open log file " + file);
  return descriptor;
}

bool writeAll(int descriptor, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t n = ::write(descriptor, bytes.data(), bytes.size());
    if (n < 0 && errno == EINTR) continue;
    if (n < 0 && errno == EAGAIN) {  // the parent process has made standard error non-blocking
      pollfd output{descriptor, POLLOUT, 0};
      if (::poll(&output, 1, -1) > 0) continue;
    }
    if (n <= 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(n));
  }
  return true;
}

}  // namespace

LogOutput::LogOutput(LogFormat format, std::string file)
    : format_(format),
      file_(std::move(file)),
      descriptor_(openLog(file_)),
      toJournal_(file_.empty() && leadsToJournal(descriptor_)) {}

LogOutput::LogOutput(LogFormat format, Receiver receiver)
    : format_(format), descriptor_(kClosed), toJournal_(false), receiver_(std::move(receiver)) {}

LogOutput::~LogOutput() {
  if (descriptor_ != STDERR_FILENO && descriptor_ != kClosed) ::close(descriptor_);
}

LogOutput::LogOutput(LogOutput&& other) noexcept
    : format_(other.format_),
      file_(std::move(other.file_)),
      descriptor_(std::exchange(other.descriptor_, kClosed)),
      toJournal_(other.toJournal_),
      receiver_(std::move(other.receiver_)) {}

LogOutput& LogOutput::operator=(LogOutput&& other) noexcept {
  std::swap(format_, other.format_);
  std::swap(file_, other.file_);
  std::swap(descriptor_, other.descriptor_);
  std::swap(toJournal_, other.toJournal_);
  std::swap(receiver_, other.receiver_);
  return *this;
}

bool LogOutput::write(LogLevel level, std::string_view line) const {
  if (receiver_) return receiver_(level, line);
  std::string bytes(toJournal_ ? journalPriority(level) : std::string_view());
  bytes.reserve(bytes.size() + line.size() + 1);
  bytes += line;
  bytes += '\n';
  return writeAll(descriptor_, bytes);
}

LogOutput openLogInTime(LogFormat format, const std::string& file) {
  if (file.empty()) return LogOutput(format, file);
  std::packaged_task<LogOutput()> open([format, file] { return LogOutput(format, file); });
  std::future<LogOutput> opened = open.get_future();
  std::thread thread(std::move(open));
  if (opened.wait_for(std::chrono::seconds(2)) != std::future_status::ready) {
    thread.detach();
    throw std::system_error(ETIMEDOUT, std::generic_category(), "cannot open log file " + file);
  }
  thread.join();
  return opened.get();
}

}  // namespace clusterkit
