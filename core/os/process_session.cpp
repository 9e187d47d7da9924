#include "os/process_session.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <map>
#include <numeric>
#include <set>
#include <sstream>
#include <string>
#include <system_error>
#include <thread>
#include <utility>

#include "os/process_tree.hpp"
#include "os/spawn.hpp"

namespace clusterkit {
namespace {

// Reading /proc takes longer than a short script runs. The script's processes have the PIDs that were
// assigned since its start, unless the PIDs have wrapped around, which takes longer than this.
constexpr std::chrono::seconds kShortRun(1);
constexpr pid_t kFewNumbers = 1000;

pid_t newestProcess() {
  pid_t last = 0;
  std::ifstream("/proc/sys/kernel/ns_last_pid") >> last;
  return last;
}

// Returns false after `unshare --pid` without a new mount, when /proc shows the PIDs of another namespace.
bool procIsOurs() {
  std::error_code missing;
  return std::filesystem::read_symlink("/proc/self", missing) == std::to_string(::getpid());
}

constexpr std::chrono::milliseconds kBetweenScans(20);

struct ScanRequest {
  pid_t session;
  ScanRequest* next;
  std::vector<pid_t> members = {};
  std::atomic<bool> served{false};
};

void serve(ScanRequest* requests) noexcept {
  std::map<pid_t, std::vector<pid_t>> bySession;
  for (const pid_t process : allProcesses()) bySession[::getsid(process)].push_back(process);
  while (requests != nullptr) {
    ScanRequest& request = *std::exchange(requests, requests->next);
    request.members = bySession[request.session];
    request.served = true;  // The request may be destroyed from here on.
  }
}

// Hundreds of scripts can time out together. Their threads share one pass over /proc, which begins after
// their requests.
std::vector<pid_t> membersInProc(pid_t session) {
  // None of these has a destructor: a thread may be here while the process ends.
  static std::atomic<ScanRequest*> waiting{nullptr};
  static std::atomic<unsigned> passes{0};
  static std::atomic<bool> scanning{false};
  static std::chrono::steady_clock::time_point scannedAt;  // guarded by `scanning`

  ScanRequest own{session, waiting.load()};
  while (!waiting.compare_exchange_weak(own.next, &own)) {
  }
  for (unsigned seen = passes; !own.served; seen = passes) {
    if (scanning.exchange(true)) {
      passes.wait(seen);
      continue;
    }
    std::this_thread::sleep_until(scannedAt + kBetweenScans);
    serve(waiting.exchange(nullptr));
    scannedAt = std::chrono::steady_clock::now();
    scanning = false;
    ++passes;
    passes.notify_all();
  }
  return own.members;
}

// Returns false for a zombie, and for the ID of a thread.
bool stillRuns(pid_t process) {
  const OwnedDescriptor ended = openPidfd(process);
  if (!ended.open()) return errno != ESRCH && errno != EINVAL && errno != ENOENT;
  pollfd readable{ended.get(), POLLIN, 0};
  return ::poll(&readable, 1, 0) != 1;
}

// Returns clock ticks since the boot, or 0 if the process is gone. Field 2 is a name with any characters.
std::uint64_t startTimeOf(pid_t process) {
  constexpr int kStartField = 22;
  std::string text;
  std::getline(std::ifstream("/proc/" + std::to_string(process) + "/stat"), text, '\0');
  std::istringstream fields(text.substr(text.rfind(')') + 1));
  for (int field = 3; field < kStartField; ++field) fields >> text;
  std::uint64_t ticks = 0;
  fields >> ticks;
  return ticks;
}

// These programs wait for a command that they may run in a new session.
bool switchesUser(pid_t process) {
  std::string name;
  std::getline(std::ifstream("/proc/" + std::to_string(process) + "/comm"), name);
  return name == "su" || name == "runuser" || name == "sudo";
}

// A daemon closes its input or reads /dev/null, as does a shell's background command.
bool hasInput(pid_t process) {
  std::error_code closedOrHidden;
  const auto input =
      std::filesystem::read_symlink("/proc/" + std::to_string(process) + "/fd/0", closedOrHidden);
  return !closedOrHidden && input != "/dev/null";
}

}  // namespace

std::vector<pid_t> ProcessSession::members(pid_t session) const {
  const pid_t since = newestProcess() - leader_;
  const bool few = since < kFewNumbers && std::chrono::steady_clock::now() < startedAt_ + kShortRun;
  if (since < 0 || (!few && procIsOurs())) return membersInProc(session);
  std::vector<pid_t> found(static_cast<std::size_t>(since) + 1);
  std::iota(found.begin(), found.end(), leader_);
  std::erase_if(found, [session](pid_t process) { return ::getsid(process) != session; });
  return found;
}

std::vector<pid_t> ProcessSession::runningMembers() {
  // Since the last signal, a session may have ended, and an unrelated process may have got its ID.
  std::erase_if(departed_, [](const auto& session) {
    const std::uint64_t start = startTimeOf(session.first);
    return start != 0 && start != session.second;
  });
  std::vector<pid_t> found = members(leader_), running;
  for (const auto& session : departed_)
    for (const pid_t process : members(session.first)) found.push_back(process);
  for (const pid_t process : found) {
    if (stillRuns(process))
      running.push_back(process);
    else if (process != leader_)
      ::waitpid(process, nullptr, WNOHANG);
  }
  return running;
}

void ProcessSession::addDeparted(std::vector<pid_t>& running) {
  if (running.empty() || !procIsOurs()) return;
  std::set<pid_t> own(running.begin(), running.end());
  for (const pid_t process : withDescendants(running)) {
    const pid_t session = ::getsid(process);
    if (session <= 1 || session == leader_ || own.contains(process)) continue;
    if (daemons_ == Daemons::Spare && !departed_.contains(session)) {
      const pid_t parent = parentOf(process);
      const bool isAwaited = hasInput(process) && startTimeOf(process) >= sparedBefore_;
      if (!own.contains(parent) || !(isAwaited || switchesUser(parent))) continue;
    }
    departed_.emplace(session, startTimeOf(session));
    own.insert(process);
    running.push_back(process);
  }
}

// Signals go to process groups, because such a signal also reaches a process that was forked just now.
bool ProcessSession::signal(int number) {
  if (leader_ <= 0) return false;
  std::vector<pid_t> running = runningMembers();
  if (number != 0) addDeparted(running);
  std::set<pid_t> groups{leader_};
  for (const pid_t process : running)
    if (const pid_t group = ::getpgid(process); group > 1) groups.insert(group);
  for (const pid_t group : groups) signalGroup(group, number);
  return !running.empty();
}

void ProcessSession::spareDaemons() {
  timespec now{};
  ::clock_gettime(CLOCK_BOOTTIME, &now);
  const auto sinceBoot = std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec);
  const auto tick = std::chrono::nanoseconds(std::chrono::seconds(1)) / ::sysconf(_SC_CLK_TCK);
  sparedBefore_ = static_cast<std::uint64_t>(sinceBoot / tick) + 1;
}

}  // namespace clusterkit
