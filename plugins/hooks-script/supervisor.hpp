// Starts a program and waits for it in a process between, for when this one cannot learn how its children end:
// it ignores SIGCHLD, or another part of it waits for everybody's children. That is the application's affair,
// so nothing of it is changed.
#pragma once

#include <sys/types.h>

#include <functional>
#include <optional>

#include "os/exit_status.hpp"
#include "os/pipe.hpp"

namespace clusterkit::script {

class Supervisor {
 public:
  // Starts the program and returns an error of the system, or 0. Called in the new process, where it must not
  // take memory or a lock.
  using Spawn = std::function<int(pid_t& pid)>;

  explicit Supervisor(const Spawn& spawn);  // throws std::system_error
  Supervisor(const Supervisor&) = delete;
  Supervisor& operator=(const Supervisor&) = delete;

  int error() const { return started_.error; }  // what `spawn` returned
  pid_t program() const { return started_.pid; }
  int descriptor() const { return reports_.get(); }  // readable once the program has ended
  std::optional<ExitStatus> status();                // when it has ended

 private:
  struct Started {
    int error;
    pid_t pid;
  };

  [[noreturn]] static void run(const Spawn& spawn, int reports);
  void waitEnd() const;  // of the process between, once it has told its last

  pid_t pid_ = 0;
  Started started_{};
  OwnedDescriptor reports_;
};

}  // namespace clusterkit::script
