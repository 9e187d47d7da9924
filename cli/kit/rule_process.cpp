#include "cli/kit/rule_process.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <deque>
#include <fstream>
#include <system_error>

#include "base/text.hpp"
#include "base/units.hpp"
#include "os/exit_status.hpp"
#include "os/spawn.hpp"
#include "os/waits.hpp"

namespace clusterkit::kit {
namespace {

namespace fs = std::filesystem;
using Clock = std::chrono::steady_clock;

// A plugin that hangs in every case must not take hours.
constexpr int kTimeLimitsPerRule = 3;

int checked(int result, const std::string& what) {
  if (result < 0) throw std::system_error(errno, std::generic_category(), what);
  return result;
}

// Sets the process up like a node: it has no input, and ignores SIGPIPE.
void becomeRuleProcess(int output) {
  ::setpgid(0, 0);
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  const rlimit noCore{0, 0};
  ::setrlimit(RLIMIT_CORE, &noCore);
  ::signal(SIGPIPE, SIG_IGN);
  ::dup2(::open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
  ::dup2(output, STDOUT_FILENO);
  ::dup2(output, STDERR_FILENO);
}

[[noreturn]] void runRule(const Rule& rule, const Subject& subject, const Conditions& conditions,
                          const fs::path& directory) {
  try {
    Trial trial(subject, conditions, directory, rule.number);
    rule.run(trial);
    conclude(Outcome::Passed, "");
  } catch (const std::exception& error) {
    fail(std::string("the rule ended by an exception: ") + error.what());
  }
}

std::string lastLinesOf(const fs::path& file) {
  std::ifstream in(file, std::ios::binary | std::ios::ate);
  in.seekg(std::max<std::streamoff>(0, in.tellg() - std::streamoff{4000}));
  std::deque<std::string> lines;
  for (std::string line; std::getline(in, line);) {
    lines.push_back(oneLine(line));
    if (lines.size() > 12) lines.pop_front();
  }
  std::string text;
  for (const std::string& line : lines) text += line + "\n";
  return text;
}

std::string endOf(const ExitStatus& status) {
  if (status.kind != ExitStatus::Kind::signal) return "the plugin ended the process with " + describe(status);
  const char* name = ::sigabbrev_np(status.number);
  return "the plugin crashed with " +
         (name != nullptr ? std::string("SIG") + name : "signal " + std::to_string(status.number));
}

struct Ending {
  bool late = false;
  int interrupt = 0;
  ExitStatus status = {};
};

// Waits for a signal, for at most `time`. Returns its number if it interrupts the kit, and otherwise 0.
int awaitInterrupt(int signals, Duration time) {
  pollfd wait{signals, POLLIN, 0};
  ::poll(&wait, 1, std::max(1, pollTimeout(time)));
  signalfd_siginfo came{};
  const bool interrupts = ::read(signals, &came, sizeof came) > 0 && came.ssi_signo != SIGCHLD;
  return interrupts ? static_cast<int>(came.ssi_signo) : 0;
}

// Waits for the child's exit, the deadline or an interrupt, and then kills the child's process group.
Ending awaitChild(pid_t child, int signals, Clock::time_point deadline) {
  Ending ending;
  siginfo_t info{};
  const auto hasEnded = [&] {
    checked(::waitid(P_PID, static_cast<id_t>(child), &info, WEXITED | WNOHANG | WNOWAIT), "waitid");
    return info.si_pid != 0;
  };
  while (ending.interrupt == 0 && !hasEnded() && !(ending.late = Clock::now() >= deadline))
    ending.interrupt = awaitInterrupt(signals, deadline - Clock::now());
  signalGroup(child, SIGKILL);
  ::kill(child, SIGKILL);  // it may have left its group
  checked(::waitid(P_PID, static_cast<id_t>(child), &info, WEXITED), "waitid");
  ending.status = statusOf(info);
  return ending;
}

}  // namespace

RuleProcesses::RuleProcesses() {
  sigset_t watched;
  sigemptyset(&watched);
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGPIPE, SIGCHLD}) sigaddset(&watched, signal);
  ::signal(SIGCHLD, SIG_DFL);  // If SIGCHLD is ignored, children leave no exit status.
  signals_ = OwnedDescriptor(checked(::signalfd(-1, &watched, SFD_CLOEXEC | SFD_NONBLOCK), "signalfd"));
  std::string pattern = fs::absolute(fs::temp_directory_path() / "clusterkit-check-XXXXXX");
  checked(::mkdtemp(pattern.data()) != nullptr ? 0 : -1, "cannot make the directory " + pattern);
  directory_ = pattern;
  ::sigprocmask(SIG_BLOCK, &watched, &maskBefore_);
}

RuleProcesses::~RuleProcesses() {
  std::error_code kept;  // A leftover directory changes no result.
  fs::remove_all(directory_, kept);
  ::sigprocmask(SIG_SETMASK, &maskBefore_, nullptr);
}

void RuleProcesses::pause(Duration time) {
  if (const int signal = awaitInterrupt(signals_.get(), time); signal != 0) throw Interrupted{signal};
}

Result RuleProcesses::run(const Rule& rule, const Subject& subject, const Conditions& conditions) {
  const fs::path directory = directory_ / (subject.note.id + "-" + std::to_string(rule.number));
  VerdictBoard board;
  Result result{&rule, {}};
  const auto start = Clock::now();
  const Duration budget = kTimeLimitsPerRule * conditions.timeLimit;
  bool continues = true;
  // Each child has a directory of its own, because what an earlier one has left may not be removable.
  for (int number = 1; continues && Clock::now() - start < budget; ++number) {
    const fs::path own = directory.string() + (number == 1 ? "" : "-" + std::to_string(number));
    continues = board.childEnded(runChild(rule, subject, conditions, own, board));
    result.verdict = board.verdict();
    if (result.verdict.outcome == Outcome::Failed && result.output.empty())
      result.output = lastLinesOf(own / "output");
    std::error_code later;
    fs::remove_all(own, later);
  }
  if (continues) result.verdict.unfinished = "the rule has run for " + formatDuration(budget);
  result.took = Clock::now() - start;
  return result;
}

std::string RuleProcesses::runChild(const Rule& rule, const Subject& subject, const Conditions& conditions,
                                    const fs::path& directory, VerdictBoard& board) {
  const fs::path printed = directory / "output";
  fs::create_directories(directory);
  const OwnedDescriptor output(
      checked(::open(printed.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600), printed));
  const auto start = Clock::now();
  const pid_t child = checked(::fork(), "fork");
  if (child == 0) {
    board.adopt();
    becomeRuleProcess(output.get());
    ::sigprocmask(SIG_SETMASK, &maskBefore_, nullptr);
    runRule(rule, subject, conditions, directory);
  }
  ::setpgid(child, child);
  const Ending ending = awaitChild(child, signals_.get(), start + conditions.timeLimit);
  if (ending.interrupt != 0) throw Interrupted{ending.interrupt};
  return ending.late ? "the time limit of " + formatDuration(conditions.timeLimit) + " was reached"
                     : endOf(ending.status);
}

}  // namespace clusterkit::kit
