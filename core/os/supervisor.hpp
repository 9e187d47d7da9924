// Starts a program from an intermediate process, which waits for it and reports its exit status. This is
// needed when the application ignores SIGCHLD, or when another part of it reaps all children. A node does
// not change how the application handles its children.
#pragma once

#include <sys/types.h>

#include <functional>
#include <optional>

#include "os/exit_status.hpp"
#include "os/pipe.hpp"

namespace clusterkit {

// Returns true if this process would lose the exit status of a child, and so needs a Supervisor. [any]
bool needsSupervisor();
// Records that another part of this process has reaped a child. It will do so again, so needsSupervisor()
// returns true from now on. [any]
void noteLostChild();

// For one thread at a time.
class Supervisor {
 public:
  // Starts the program, and returns 0 or an errno value. It runs in the intermediate process after fork(), so
  // it must not allocate memory or take a lock.
  using Spawn = std::function<int(pid_t& pid)>;

  // Blocks until `spawn` has returned. Throws std::system_error if the pipe or the process cannot be created.
  explicit Supervisor(const Spawn& spawn);
  Supervisor(const Supervisor&) = delete;
  Supervisor& operator=(const Supervisor&) = delete;

  // Returns the result of `spawn`, or EAGAIN if the intermediate process was killed before it reported.
  int error() const { return started_.error; }
  pid_t program() const { return started_.pid; }
  int descriptor() const { return reports_.get(); }  // Becomes readable when the program has exited.
  // Returns nothing while the program runs. Otherwise it reaps the intermediate process and returns the
  // program's status, which can be fetched only once.
  std::optional<ExitStatus> status();

 private:
  struct Started {
    int error;
    pid_t pid;
  };

  [[noreturn]] static void run(const Spawn& spawn, int reports);
  void waitEnd() const;  // Reaps the intermediate process after its last report.

  pid_t pid_ = 0;
  Started started_{};
  OwnedDescriptor reports_;
};

}  // namespace clusterkit
