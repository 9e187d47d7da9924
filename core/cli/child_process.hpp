// Another program as a child of this one, in a process group of its own. The group gets the signals that this process
// gets, and does not outlive it.
#pragma once

#include <sys/types.h>

#include <clusterkit/types.hpp>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "host/owned_descriptor.hpp"

namespace clusterkit::cli {

class ChildProcess {
 public:
  // `command` is looked up in PATH. `variable`, "NAME=VALUE", is added to its environment. Signals to this process are
  // held back from now on: wait() passes them on. Throws CommandFailed when it cannot be started, with the exit codes of
  // shells.
  ChildProcess(const std::vector<std::string>& command, const std::string& variable);
  ~ChildProcess();
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  // Its exit code, or 128 and the signal that ended it, once its whole group has ended. Nothing: some process still runs,
  // and `until` has come, or `stop` (a descriptor; -1: none) can be read.
  std::optional<int> wait(MonotonicTime until, int stop = -1);
  void signal(int number) const;

 private:
  void guard();
  void reap();
  void lendTerminal();
  void passOn();

  pid_t pid_ = 0;
  std::optional<int> exitCode_;
  bool wantsTerminal_ =
      false;  // the kernel has stopped the group, because it used the terminal from the background
  OwnedDescriptor signals_;
  OwnedDescriptor terminal_;                // negative without one
  std::unique_ptr<OwnedDescriptor> guard_;  // of a process that ends the group when this one is killed
};

}  // namespace clusterkit::cli
