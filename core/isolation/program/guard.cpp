#include "isolation/program/guard.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string>
#include <system_error>

#include "base/units.hpp"
#include "isolation/messages.hpp"
#include "os/exit_status.hpp"
#include "os/open_files.hpp"
#include "os/process_tree.hpp"
#include "os/spawn.hpp"

namespace clusterkit::isolation {
namespace {

constexpr int kPollIntervalMs = 100;
constexpr unsigned kSecondsToEndAll = 10;  // a process of another user cannot be killed

std::string procFile(pid_t process, const char* name) {
  return "/proc/" + std::to_string(process) + "/" + name;
}

// The result excludes mapped files, which the kernel can drop, and address space that is only reserved.
std::uint64_t memoryOf(pid_t process) {
  std::ifstream status(procFile(process, "status"));
  std::uint64_t kib = 0;
  for (std::string line; std::getline(status, line);)
    if (line.starts_with("RssAnon:") || line.starts_with("RssShmem:") || line.starts_with("VmSwap:"))
      kib += std::stoull(line.substr(line.find(':') + 1));
  return kib * 1024;
}

std::uint64_t filesOf(pid_t process) {
  std::uint64_t files = 0;
  std::error_code error;
  std::filesystem::directory_iterator entry(procFile(process, "fd"), error);
  for (; !error && entry != std::filesystem::directory_iterator(); entry.increment(error)) ++files;
  return files;
}

std::optional<std::string> passedLimit(pid_t worker, const SinkLimits& limits) {
  if (limits.memory != 0 && memoryOf(worker) > limits.memory)
    return "its process has used more memory than isolation_memory = " +
           formatSize(static_cast<std::int64_t>(limits.memory));
  if (limits.files != 0 && filesOf(worker) > limits.files)
    return "its process has opened more than " + std::to_string(limits.files) + " files (isolation_files)";
  return std::nullopt;
}

// Returns how the worker ended, or nothing if it still runs. Also reaps adopted orphans.
std::optional<std::string> endOf(pid_t worker) {
  for (;;) {
    siginfo_t info{};
    if (::waitid(P_ALL, 0, &info, WEXITED | WNOHANG) != 0 || info.si_pid == 0) return std::nullopt;
    if (info.si_pid != worker) continue;
    const ExitStatus status = statusOf(info);
    const char* name = status.kind == ExitStatus::Kind::signal ? ::sigabbrev_np(status.number) : nullptr;
    return "its process has ended: " + describe(status) +
           (name != nullptr ? std::string(", SIG") + name : "");
  }
}

std::string awaitEnd(pid_t node, pid_t worker, const SinkLimits& limits) {
  const OwnedDescriptor ended = openPidfd(worker);  // Without a pidfd, the next periodic check finds the end.
  for (;;) {
    std::array<pollfd, 2> waits{{{kLifeline, POLLIN, 0}, {ended.get(), POLLIN, 0}}};
    ::poll(waits.data(), waits.size(), kPollIntervalMs);
    if (const auto reason = endOf(worker)) return *reason;
    // A forked child of the node may hold the lifeline open.
    const bool unwanted = waits[0].revents != 0 || ::getppid() != node;
    const auto reason = unwanted ? "the node has ended its process" : passedLimit(worker, limits);
    if (!reason) continue;
    ::kill(worker, SIGKILL);
    return *reason;
  }
}

// When a process ends, this process adopts its children. So the loop runs until no child is left.
void endAll() {
  ::alarm(kSecondsToEndAll);
  for (pid_t ended = 0; (ended = ::waitpid(-1, nullptr, WNOHANG)) >= 0;) {
    if (ended != 0) continue;
    for (const pid_t below : withDescendants(children())) ::kill(below, SIGKILL);
    ::waitpid(-1, nullptr, 0);
  }
}

}  // namespace

std::uint64_t allowFilesAbove(std::uint64_t files) {
  return std::min(files, allowOpenFiles(4 * files) / 4 * 3);
}

void runGuard(pid_t node, pid_t worker, const SinkLimits& limits) {
  // When memory runs out, the kernel kills the sink first.
  std::ofstream(procFile(worker, "oom_score_adj")) << 1000;
  const std::string reason = awaitEnd(node, worker, limits);
  endAll();
  // The node may be gone, so a failed write is ignored.
  [[maybe_unused]] const auto written = ::write(kLifeline, reason.data(), reason.size());
}

}  // namespace clusterkit::isolation
