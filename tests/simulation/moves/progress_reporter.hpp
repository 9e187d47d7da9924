// Sends a simulated program's reports and keeps its admission, like clients/go/internal/progress.
#pragma once

#include "simulation/moves/process.hpp"

namespace clusterkit::sim {

// ProgressReporter runs on the loop of its process, which must outlive it.
class ProgressReporter {
 public:
  using OnGrant = std::function<void(const ProgramReport& sent, const ProgramGrant&)>;
  // `read` returns the present report. `onGrant` is called after each response.
  ProgressReporter(Process& process, std::function<ProgramReport()> read, OnGrant onGrant);

  // Sends a report now, and from then on after each update() and as a heartbeat.
  void begin() { send(); }
  void update();
  // Takes all roles from the program, and calls `done` when the node has responded or failed to.
  void signOff(const std::function<void()>& done);

  bool letsServe(LogIndex map) const { return startIndex_ && map >= *startIndex_; }
  bool letsLead(LogIndex map) const { return map >= leadIndex_ && process_.loop.now() < leadEnd_; }

 private:
  void send();
  void take(const ProgramGrant& grant, MonotonicTime sentAt);

  Process& process_;
  const std::function<ProgramReport()> read_;
  const OnGrant onGrant_;
  LoopTimer next_;
  MonotonicTime notBefore_{};
  bool hasChanged_ = false, hasSignedOff_ = false;
  std::optional<LogIndex> startIndex_;  // This entry has recorded the start of the program.
  LogIndex leadIndex_;
  MonotonicTime leadEnd_{};
};

}  // namespace clusterkit::sim
