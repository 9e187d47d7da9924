#include "isolation/sink_process.hpp"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <system_error>
#include <utility>

#include "base/text.hpp"
#include "os/pipe.hpp"
#include "os/spawn.hpp"
#include "os/waits.hpp"

namespace clusterkit::isolation {
namespace {

constexpr std::size_t kLargestReport = 4 * 1024 * 1024;  // This limits one frame from the process.
constexpr Duration kGuardTimeout = std::chrono::seconds(1);
constexpr int kLastReads = 64;  // This many reads take more output than a pipe holds.

using Chunk = std::array<char, 16 * 1024>;

MonotonicTime present() { return std::chrono::steady_clock::now(); }

int millisecondsUntil(MonotonicTime until) { return pollTimeout(until - present(), std::chrono::hours(1)); }

bool mustWait() { return errno == EAGAIN || errno == EINTR; }

// Duplicates the descriptor to a number above those that the program inherits, so that they can be assigned
// in any order.
OwnedDescriptor outOfTheWay(const OwnedDescriptor& descriptor) {
  OwnedDescriptor moved(::fcntl(descriptor.get(), F_DUPFD_CLOEXEC, kPluginFile + 1));
  if (!moved.open()) throw std::system_error(errno, std::generic_category(), "fcntl F_DUPFD_CLOEXEC");
  return moved;
}

// Returns the program's end of a new socket pair. A write to a pipe could raise SIGPIPE in an embedding
// program.
OwnedDescriptor connect(OwnedDescriptor& own) {
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
    throw std::system_error(errno, std::generic_category(), "socketpair");
  own = OwnedDescriptor(ends[0]);
  const OwnedDescriptor other(ends[1]);
  setNonBlocking(own);
  return outOfTheWay(other);
}

}  // namespace

SinkProcess::SinkProcess(const SinkLaunch& launch, Printed printed)
    : printed_(std::move(printed)), frames_(kLargestReport) {
  Pipe pipe = makePipe();
  output_ = std::move(pipe.read);
  setNonBlocking(output_);
  const OwnedDescriptor output = outOfTheWay(pipe.write), channel = connect(channel_),
                        lifeline = connect(lifeline_), plugin = outOfTheWay(launch.plugin);
  const SpawnPlan plan(
      {launch.program,
       {launch.sink, std::to_string(launch.limits.memory), std::to_string(launch.limits.files)},
       launch.environment,
       {SpawnPlan::kNoInput, output.get(), output.get(), channel.get(), lifeline.get(), plugin.get()}});
  if (const int error = plan.spawn(guard_))
    throw std::system_error(error, std::generic_category(),
                            oneLine(launch.program.string()) + " cannot be started");
}

// The guard kills all other processes when the lifeline closes. The node has to do that only if the guard
// itself was stopped or killed.
SinkProcess::~SinkProcess() {
  ::shutdown(lifeline_.get(), SHUT_WR);
  awaitReport(present() + kGuardTimeout);
  if (report_.value_or("").empty()) signalGroup(guard_, SIGKILL);
  while (::waitpid(guard_, nullptr, 0) < 0 && errno == EINTR) {
  }
  for (int reads = 0; reads < kLastReads && readOutput();) ++reads;
}

std::optional<Message> SinkProcess::receive(MonotonicTime until, int wake) {
  for (bool over = false;;) {
    if (auto message = frames_.next()) return message;
    if (over) return std::nullopt;
    writeSome();
    std::array<pollfd, 4> waits{
        {{channel_.get(), static_cast<short>(unsent_.empty() ? POLLIN : POLLIN | POLLOUT), 0},
         {lifeline_.get(), POLLIN, 0},
         {output_.get(), POLLIN, 0},
         {wake, POLLIN, 0}}};
    ::poll(waits.data(), waits.size(), millisecondsUntil(until));
    const auto [channel, lifeline, output, woken] = waits;
    if (output.revents != 0) readOutput();
    // Messages that the process sent before its end are still delivered.
    if ((channel.revents != 0 || lifeline.revents != 0) && !readSome() && lifeline.revents != 0) explainEnd();
    over = woken.revents != 0 || present() >= until;
  }
}

// A failed write is not reported here. The next read detects that the other side has gone.
void SinkProcess::writeSome() {
  if (unsent_.empty()) return;
  const ssize_t sent = ::send(channel_.get(), unsent_.data(), unsent_.size(), MSG_NOSIGNAL);
  if (sent >= 0 || !mustWait()) unsent_.erase(0, sent >= 0 ? static_cast<std::size_t>(sent) : unsent_.size());
}

bool SinkProcess::readSome() {
  Chunk chunk;
  const ssize_t got = ::read(channel_.get(), chunk.data(), chunk.size());
  if (got < 0 && mustWait()) return false;
  if (got <= 0) explainEnd();
  frames_.add({chunk.data(), static_cast<std::size_t>(got)});
  return true;
}

bool SinkProcess::readOutput() {
  if (!output_.open()) return false;
  Chunk chunk;
  const ssize_t got = ::read(output_.get(), chunk.data(), chunk.size());
  if (got > 0) printed_({chunk.data(), static_cast<std::size_t>(got)});
  if (got == 0 || (got < 0 && !mustWait())) output_.close();
  return got > 0;
}

bool SinkProcess::awaitReport(MonotonicTime until) {
  while (!report_) {
    std::array<pollfd, 2> waits{{{lifeline_.get(), POLLIN, 0}, {output_.get(), POLLIN, 0}}};
    ::poll(waits.data(), waits.size(), millisecondsUntil(until));
    if (waits[1].revents != 0) readOutput();
    char text[256];
    const ssize_t got = ::read(lifeline_.get(), text, sizeof text);
    if (got >= 0 || !mustWait()) report_ = oneLine({text, got > 0 ? static_cast<std::size_t>(got) : 0});
    if (present() >= until) break;
  }
  return report_.has_value();
}

void SinkProcess::explainEnd() {
  if (!awaitReport(present() + kGuardTimeout)) throw ProcessEnded("its process has closed the channel");
  const std::string report = report_.value_or("");
  throw ProcessEnded(report.empty() ? "its process was killed, or did not start" : report);
}

}  // namespace clusterkit::isolation
