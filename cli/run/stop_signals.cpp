#include "cli/run/stop_signals.hpp"

#include <poll.h>
#include <sys/signalfd.h>

#include <cerrno>
#include <system_error>
#include <utility>

#include "cli/common/commands.hpp"

namespace clusterkit::cli {
namespace {

constexpr int kStopSignals[] = {SIGINT, SIGTERM, SIGHUP};
constexpr int kStopTimeoutMs = 3000;

}  // namespace

sigset_t blockStopSignals() {
  sigset_t set;
  sigemptyset(&set);
  for (const int number : kStopSignals) {
    struct sigaction action {};
    if (::sigaction(number, nullptr, &action) == 0 && action.sa_handler != SIG_IGN) sigaddset(&set, number);
  }
  pthread_sigmask(SIG_BLOCK, &set, nullptr);
  return set;
}

StopSignalWatch::StopSignalWatch(std::function<void()> onSignal)
    : stops_(blockStopSignals()), signals_(::signalfd(-1, &stops_, SFD_CLOEXEC)) {
  if (!signals_.open()) throw std::system_error(errno, std::generic_category(), "signalfd");
  thread_ = std::thread([this, onSignal = std::move(onSignal)] { watch(onSignal); });
}

StopSignalWatch::~StopSignalWatch() {
  done_.raise();
  thread_.join();
}

// The descriptor is never read, so the signal stays pending until a thread unblocks it.
void StopSignalWatch::watch(const std::function<void()>& onSignal) const {
  pollfd ready[] = {{done_.descriptor(), POLLIN, 0}, {signals_.get(), POLLIN, 0}};
  while (::poll(ready, 2, -1) < 0 && errno == EINTR) {
  }
  if (ready[1].revents == 0) return;
  onSignal();
  if (::poll(ready, 1, kStopTimeoutMs) == 0) pthread_sigmask(SIG_UNBLOCK, &stops_, nullptr);
}

void StopSignalWatch::endIfSignaled(const std::function<void()>& cleanUp) const {
  sigset_t pending;
  ::sigpending(&pending);
  for (const int number : kStopSignals) {
    if (sigismember(&stops_, number) != 1 || sigismember(&pending, number) != 1) continue;
    cleanUp();
    pthread_sigmask(SIG_UNBLOCK, &stops_, nullptr);
    throw CommandFailed(128 + number, "");
  }
}

}  // namespace clusterkit::cli
