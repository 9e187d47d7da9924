#include "os/process_session.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <numeric>
#include <set>
#include <string>
#include <system_error>

#include "os/process_tree.hpp"
#include "os/spawn.hpp"

namespace clusterkit {
namespace {

// Reading /proc takes longer than a short script does. Its processes have the numbers that were given out since its start,
// unless the numbers have come round, and that takes longer than this.
constexpr std::chrono::seconds kShortLife(1);
constexpr pid_t kFewNumbers = 1000;

pid_t newestProcess() {
  pid_t last = 0;
  std::ifstream("/proc/sys/kernel/ns_last_pid") >> last;
  return last;
}

// False after `unshare --pid` without a new mount: then /proc has the numbers of another namespace.
bool procIsOurs() {
  std::error_code missing;
  return std::filesystem::read_symlink("/proc/self", missing) == std::to_string(::getpid());
}

// False for a zombie, and for the number of a thread.
bool stillRuns(pid_t process) {
  const OwnedDescriptor ended = openPidfd(process);
  if (!ended.open()) return errno != ESRCH && errno != EINVAL && errno != ENOENT;
  pollfd readable{ended.get(), POLLIN, 0};
  return ::poll(&readable, 1, 0) != 1;
}

}  // namespace

std::vector<pid_t> ProcessSession::members() const {
  const pid_t since = newestProcess() - leader_;
  const bool few = since < kFewNumbers && std::chrono::steady_clock::now() < startedAt_ + kShortLife;
  std::vector<pid_t> found;
  if (since >= 0 && (few || !procIsOurs())) {
    found.resize(static_cast<std::size_t>(since) + 1);
    std::iota(found.begin(), found.end(), leader_);
  } else {
    found = allProcesses();
  }
  std::erase_if(found, [this](pid_t process) { return ::getsid(process) != leader_; });
  return found;
}

// By groups: a signal to a group also reaches a process that was forked just now.
bool ProcessSession::signal(int number) const {
  if (leader_ <= 0) return false;
  std::set<pid_t> groups{leader_};
  bool anybody = false;
  for (const pid_t process : members()) {
    if (stillRuns(process)) {
      anybody = true;
      if (const pid_t group = ::getpgid(process); group > 1) groups.insert(group);
    } else if (process != leader_) {
      ::waitpid(process, nullptr, WNOHANG);
    }
  }
  for (const pid_t group : groups) signalGroup(group, number);
  return anybody;
}

void ProcessSession::killDeparted() const {
  if (leader_ <= 0 || !procIsOurs()) return;
  std::vector<pid_t> running = members();
  std::erase_if(running, [](pid_t process) { return !stillRuns(process); });
  if (running.empty()) return;
  for (const pid_t process : withDescendants(std::move(running)))
    if (::getsid(process) != leader_) ::kill(process, SIGKILL);
}

}  // namespace clusterkit
