#include "os/process_session.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <map>
#include <mutex>
#include <numeric>
#include <set>
#include <string>
#include <system_error>
#include <thread>
#include <utility>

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

constexpr std::chrono::milliseconds kBetweenScans(20);

// Hundreds of scripts can time out together. Their threads share one pass over /proc, which begins after they have asked.
std::vector<pid_t> membersInProc(pid_t session) {
  struct Request {
    pid_t session;
    Request* next;
    std::vector<pid_t> members = {};
    bool served = false;
  };
  // None of these has a destructor: a thread may be here while the process ends.
  static std::atomic<Request*> waiting{nullptr};
  static std::mutex scanning;
  static std::chrono::steady_clock::time_point scannedAt;

  Request own{session, waiting.load()};
  while (!waiting.compare_exchange_weak(own.next, &own)) {
  }
  const std::lock_guard lock(scanning);
  if (own.served) return own.members;
  std::this_thread::sleep_until(scannedAt + kBetweenScans);
  Request* const requests = waiting.exchange(nullptr);
  std::map<pid_t, std::vector<pid_t>> bySession;
  for (const pid_t process : allProcesses()) bySession[::getsid(process)].push_back(process);
  for (Request* request = requests; request != nullptr; request = request->next) {
    request->members = bySession[request->session];
    request->served = true;
  }
  scannedAt = std::chrono::steady_clock::now();
  return own.members;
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
  if (since < 0 || (!few && procIsOurs())) return membersInProc(leader_);
  std::vector<pid_t> found(static_cast<std::size_t>(since) + 1);
  std::iota(found.begin(), found.end(), leader_);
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
