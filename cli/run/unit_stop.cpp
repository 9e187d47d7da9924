#include "cli/run/unit_stop.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <fstream>
#include <string>

#include "os/alarm.hpp"
#include "os/process_tree.hpp"
#include "os/waits.hpp"

namespace clusterkit::cli {
namespace {

constexpr Duration kUnitSignalTimeout = std::chrono::milliseconds(250);
constexpr Duration kMaxUnitSignalAge = std::chrono::seconds(10);

}  // namespace

bool mayBeServiceManager(pid_t sender) {
  if (sender <= 0 || ::getsid(sender) == ::getsid(0)) return false;
  pid_t ancestor = ::getppid();
  while (ancestor > 0 && ancestor != sender) ancestor = parentOf(ancestor);
  return ancestor == sender;
}

// Both files have one line per hierarchy, in the same order.
bool hasLeftUnit(pid_t process) {
  std::ifstream ownFile("/proc/self/cgroup"), otherFile("/proc/" + std::to_string(process) + "/cgroup");
  for (std::string own, other; std::getline(ownFile, own) && std::getline(otherFile, other);)
    if (other != own && !other.starts_with(own.ends_with('/') ? own : own + '/')) return true;
  return false;
}

UnitStop::UnitStop(int signals) : signals_(signals) {
  readSignals();
  sender_ = 0;
}

void UnitStop::readSignals() {
  for (signalfd_siginfo seen; ::read(signals_, &seen, sizeof seen) > 0;) {
    if (seen.ssi_signo != SIGTERM) continue;
    sender_ = static_cast<pid_t>(seen.ssi_pid);
    receivedAt_ = bootNow();
  }
}

bool UnitStop::cameFrom(pid_t manager, MonotonicTime deadline) {
  deadline = std::min(deadline, bootNow() + kUnitSignalTimeout);
  while (sender_ != manager || bootNow() > receivedAt_ + kMaxUnitSignalAge) {
    const Duration left = deadline - bootNow();
    if (left <= Duration()) return false;
    pollfd ready{signals_, POLLIN, 0};
    ::poll(&ready, 1, pollTimeout(left));
    readSignals();
  }
  sender_ = 0;
  return true;
}

}  // namespace clusterkit::cli
