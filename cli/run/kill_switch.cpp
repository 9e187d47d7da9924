#include "cli/run/kill_switch.hpp"

#include <fcntl.h>
#include <signal.h>
#include <unistd.h>

namespace clusterkit::cli {

KillSwitch::KillSwitch(pid_t target) {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return;
  read_ = OwnedDescriptor(ends[0]);
  write_ = OwnedDescriptor(ends[1]);
  // gVisor signals as soon as O_ASYNC is set on a writable pipe, so the target is named last.
  for (const int end : ends) ::fcntl(end, F_SETFL, O_ASYNC);
  for (const int end : ends)
    if (::fcntl(end, F_SETSIG, SIGKILL) == 0) ::fcntl(end, F_SETOWN, target);
}

KillSwitch::~KillSwitch() {
  if (!read_.open()) return;
  for (const int end : {read_.get(), write_.get()}) ::fcntl(end, F_SETFL, 0);
}

}  // namespace clusterkit::cli
