#include "cli/run/child_process.hpp"
#include "cli/output/printer.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>

#include "os/waits.hpp"

namespace clusterkit::cli {
namespace {

using Clock = std::chrono::steady_clock;

}  // namespace

ChildProcess::ChildProcess(const std::vector<std::string>& command, const std::string& variable,
                           MonotonicTime killAt)
    : command_(parent_, command, {variable}, killAt,
               {.apart = false, .whenLate = "the lock has expired; the command is killed"}) {}

std::optional<int> ChildProcess::wait(MonotonicTime until, int stop) {
  for (;;) {
    passOn();
    int status = 0;
    for (pid_t ended = 0; (ended = ::waitpid(-1, &status, WNOHANG)) > 0;) {
      if (ended != command_.supervisor()) continue;
      if (WIFSIGNALED(status)) {
        parent_.killOrphans({});
        say("its process ck-supervisor was killed, so the command was killed, too");
      }
      return exitCodeOf(status);
    }
    if (Clock::now() >= until) return std::nullopt;
    pollfd ready[] = {{parent_.signals(), POLLIN, 0}, {stop, POLLIN, 0}};
    ::poll(ready, std::size(ready), pollTimeout(until - Clock::now(), std::chrono::hours(1)));
    if (ready[1].revents != 0) return std::nullopt;
  }
}

void ChildProcess::shareInterrupt(int exitCode) const {
  if (!interrupted_ || exitCode != 128 + SIGINT) return;
  const sigset_t set = CommandParent::heldBack();
  ::signal(SIGINT, SIG_DFL);
  pthread_sigmask(SIG_UNBLOCK, &set, nullptr);
  ::raise(SIGINT);
}

void ChildProcess::passOn() {
  for (const auto [number, typed, sender, manager] : parent_.takeSignals()) {
    interrupted_ |= typed && number == SIGINT;
    const bool toGroup = witness_.sawToo(number, sender) || typed;
    command_.signal(number, toGroup ? ::getpgrp() : 0, manager);
  }
}

}  // namespace clusterkit::cli
