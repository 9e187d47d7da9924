// Lets a command give up its session or lock before SIGINT, SIGTERM or SIGHUP ends it.
#pragma once

#include <signal.h>

#include <functional>
#include <thread>

#include "os/owned_descriptor.hpp"
#include "os/pipe.hpp"

namespace clusterkit::cli {

// Blocks the stop signals in this thread, and returns them. A signal that is ignored, as SIGHUP is under
// nohup, stays ignored.
sigset_t blockStopSignals();

// StopSignalWatch blocks the stop signals, and they stay blocked after its destruction. When one arrives, it
// calls `onSignal` on a thread of its own. If the watch still exists 3 seconds later, the signal ends the
// process. The constructor throws std::system_error.
class StopSignalWatch {
 public:
  explicit StopSignalWatch(std::function<void()> onSignal);
  ~StopSignalWatch();
  StopSignalWatch(const StopSignalWatch&) = delete;
  StopSignalWatch& operator=(const StopSignalWatch&) = delete;

  // If a stop signal has arrived, calls `cleanUp` and lets the signal end the process. The first process of a
  // container survives that, and gets CommandFailed with the exit code that a shell would report.
  void endIfSignaled(const std::function<void()>& cleanUp) const;

 private:
  void watch(const std::function<void()>& onSignal) const;

  const sigset_t stops_;
  const OwnedDescriptor signals_;
  WakeFlag done_;
  std::thread thread_;
};

}  // namespace clusterkit::cli
