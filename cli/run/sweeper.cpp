#include "cli/run/sweeper.hpp"

#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <system_error>

#include "base/text.hpp"
#include "os/random.hpp"

namespace clusterkit::cli {
namespace {

// The search is repeated until it is empty three times, because a process may fork or exec during it.
constexpr const char* kSweep = R"sh(SWEEP=
trap '' TERM INT HUP QUIT USR1 USR2
running=0 rounds=0 empty=0
while read -r change; do running=$((running + change)); done
while [ $running -gt 0 ] && [ $empty -lt 3 ] && [ $((rounds += 1)) -le 100 ]; do
  empty=$((empty + 1))
  for file in $(cd /proc && grep -lsF -e "$1" -e "$2" [0-9]*/environ [0-9]*/limits); do
    kill -9 "${file%/*}"; empty=0
  done
done)sh";

// The number has 19 digits, so no other limit or variable contains it by chance.
std::uint64_t randomLimit() { return (std::uint64_t{1} << 62U) | (random64() >> 2U); }

void setLockLimit(pid_t process, rlim_t soft) {
  rlimit limit{};
  if (::prlimit(process, RLIMIT_LOCKS, nullptr, &limit) != 0) return;
  limit.rlim_cur = std::min(soft, limit.rlim_max);
  ::prlimit(process, RLIMIT_LOCKS, &limit, nullptr);
}

}  // namespace

Sweeper::Sweeper() : marker_("CK_SUPERVISED_" + hex64(random64()) + "=1"), limit_(randomLimit()) {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0)
    throw std::system_error(errno, std::generic_category(), "the command cannot be started");
  const OwnedDescriptor input(ends[0]);
  pipe_ = OwnedDescriptor(ends[1]);
  ::fcntl(pipe_.get(), F_SETFL, O_NONBLOCK);
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_adddup2(&files, input.get(), STDIN_FILENO);
  posix_spawn_file_actions_addopen(&files, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
  posix_spawn_file_actions_adddup2(&files, STDOUT_FILENO, STDERR_FILENO);
  posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID);
  // The script is passed in a variable to keep the line in `ps` short.
  const std::string limit = std::to_string(limit_);
  const char* const arguments[] = {"sh",          "-c",   "eval \"$SWEEP\"", "ck-sweeper", marker_.c_str(),
                                   limit.c_str(), nullptr};
  const char* const environment[] = {kSweep, "PATH=/usr/bin:/bin", nullptr};
  if (::posix_spawn(&shell_, "/bin/sh", &files, &attributes, const_cast<char* const*>(arguments),
                    const_cast<char* const*>(environment)) != 0)
    shell_ = 0;
  // Under nested supervision, the outer sweeper must spare this one.
  if (shell_ != 0) setLockLimit(shell_, RLIM_INFINITY);
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&files);
}

// The shell may have been killed, and then another part of this process has already waited for it.
Sweeper::~Sweeper() {
  if (shell_ == 0 || ::waitpid(shell_, nullptr, WNOHANG) != 0) return;
  ::kill(shell_, SIGKILL);
  ::waitpid(shell_, nullptr, 0);
}

void Sweeper::markThisProcess() const { setLockLimit(0, limit_); }

void Sweeper::signOn(int descriptor) { [[maybe_unused]] const auto written = ::write(descriptor, "1\n", 2); }

void Sweeper::signOff(int descriptor) {
  [[maybe_unused]] const auto written = ::write(descriptor, "-1\n", 3);
}

}  // namespace clusterkit::cli
