#include "daemon/first_process.hpp"

#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

namespace clusterkit {
namespace {

[[noreturn]] void actAsInit(pid_t node, const sigset_t& signals) {
  ::prctl(PR_SET_NAME, "ck-init");
  for (;;) {
    const int number = ::sigwaitinfo(&signals, nullptr);
    if (number > 0 && number != SIGCHLD) ::kill(node, number);
    int status = 0;
    for (pid_t ended = 0; (ended = ::waitpid(-1, &status, WNOHANG)) > 0;)
      if (ended == node) ::_exit(WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status));
  }
}

}  // namespace

void forkIfPid1() {
  if (::getpid() != 1) return;
  sigset_t signals, before;
  sigemptyset(&signals);
  for (const int number : {SIGCHLD, SIGTERM, SIGINT, SIGHUP, SIGUSR1, SIGQUIT, SIGABRT})
    sigaddset(&signals, number);
  ::signal(SIGCHLD, SIG_DFL);  // An inherited SIG_IGN would discard the child's exit code.
  ::sigprocmask(SIG_BLOCK, &signals, &before);
  const pid_t node = ::fork();
  if (node < 0) throw std::system_error(errno, std::generic_category(), "fork");
  if (node > 0) actAsInit(node, signals);
  ::sigprocmask(SIG_SETMASK, &before, nullptr);
}

}  // namespace clusterkit
