// clusterkit-sink NAME MEMORY FILES: runs the plugin of one sink or trial for the node that has started it.
#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <exception>
#include <string>
#include <system_error>

#include "base/exit_code.hpp"
#include "isolation/messages.hpp"
#include "isolation/program/guard.hpp"
#include "isolation/program/worker.hpp"

namespace clusterkit::isolation {
namespace {

bool isSocket(int descriptor) {
  struct stat status {};
  return ::fstat(descriptor, &status) == 0 && S_ISSOCK(status.st_mode);
}

// systemd sends SIGTERM to all processes of a service, but the node must stop its sinks itself, in order.
void leaveSignalsToTheNode() {
  sigset_t signals;
  sigemptyset(&signals);
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) sigaddset(&signals, number);
  ::sigprocmask(SIG_BLOCK, &signals, nullptr);
  ::signal(SIGPIPE, SIG_IGN);
}

void runProgram(SinkLimits limits) {
  leaveSignalsToTheNode();
  const pid_t node = ::getppid(), guard = ::getpid();
  limits.files = allowFilesAbove(limits.files);
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  const pid_t worker = ::fork();
  if (worker < 0) throw std::system_error(errno, std::generic_category(), "fork");
  if (worker > 0) {
    ::close(kChannel);
    ::close(kPluginFile);
    return runGuard(node, worker, limits);
  }
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != guard) return;
  ::close(kLifeline);
  for (const int own : {kChannel, kPluginFile}) ::fcntl(own, F_SETFD, FD_CLOEXEC);
  runWorker();
}

}  // namespace
}  // namespace clusterkit::isolation

int main(int argc, char** argv) try {
  using namespace clusterkit::isolation;
  if (argc != 4 || !isSocket(kChannel) || !isSocket(kLifeline)) {
    std::fputs("clusterkit-sink: a node starts this program, to run a plugin in its own process\n", stderr);
    return clusterkit::kExitConfiguration;
  }
  runProgram({std::stoull(argv[2]), std::stoull(argv[3])});
  return 0;
} catch (const std::exception& error) {
  std::fprintf(stderr, "clusterkit-sink: %s\n", error.what());
  return clusterkit::kExitPlugin;
}
