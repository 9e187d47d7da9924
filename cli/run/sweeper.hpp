// Kills what is left of the commands when the CLI and their supervisors are killed together.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>

#include "os/owned_descriptor.hpp"

namespace clusterkit::cli {

// Sweeper starts a shell that reads a pipe which the CLI and all supervisors hold. When the pipe closes and a
// supervisor has not signed off, the shell kills every process that has marker() in its environment, or
// the mark of markThisProcess(). A process inherits both in its first instant, so this covers those that no
// KillSwitch knows yet. The shell has another executable and its own session, so no kill by name, path or
// process group hits it with the CLI.
//
// It is a second line of defense, and does nothing on a system without /bin/sh and grep.
class Sweeper {
 public:
  Sweeper();   // Throws std::system_error if no descriptor is free.
  ~Sweeper();  // Ends the shell without a sweep.
  Sweeper(const Sweeper&) = delete;
  Sweeper& operator=(const Sweeper&) = delete;

  // Returns "NAME=VALUE" for the commands' environment. The name is unique, so that supervision can be
  // nested.
  const std::string& marker() const { return marker_; }
  // Marks the calling process and its future descendants with a unique soft RLIMIT_LOCKS, which Linux shows
  // in /proc but does not enforce. This mark survives a child that clears its environment and closes its
  // descriptors. Nested supervision replaces it. It is safe to call between fork() and exec().
  void markThisProcess() const;
  // Returns the end of the pipe that each supervisor must keep open. The Sweeper owns the descriptor.
  int pipe() const { return pipe_.get(); }

  // A supervisor calls these with its copy of pipe(), before its command starts and after it has ended. They
  // never block. SIGPIPE must be ignored.
  static void signOn(int descriptor);
  static void signOff(int descriptor);

 private:
  const std::string marker_;
  const std::uint64_t limit_;
  OwnedDescriptor pipe_;
  pid_t shell_ = 0;
};

}  // namespace clusterkit::cli
