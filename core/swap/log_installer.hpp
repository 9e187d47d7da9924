// Replaces the log in a node's store by a snapshot of the next log.
#pragma once

#include <functional>

#include "runtime/timer.hpp"
#include "swap/log_record.hpp"
#include "swap/swap_parts.hpp"

namespace clusterkit {

// LogInstaller runs on the node loop while no consensus runs. It repeats a step that fails, as on a full
// disk, until the step succeeds or the object is destroyed. A crash after each step has this result:
//
// | step                                           | next start                                  |
// | the record names the next log                  | old log, which leads to the seal again      |
// | the snapshot is committed, which drops the log | new log, after adoptLog() has done the rest |
// | record and hard state are those of the new log | new log                                     |
class LogInstaller {
 public:
  // Order describes the replacement of the log `from` by the log `to`, which begins with this snapshot.
  struct Order {
    LogName from, to;
    SnapshotMeta meta;  // Its term must be that of `to`, and above all terms of the old log.
    std::function<SnapshotSource()> source;  // It is called once for each attempt.
    bool marksAsRestored = false;  // If it is true, the store gets the restore mark before the snapshot.
  };

  // Begins at once. `delayed` gets the reason when a step has failed and will be repeated. `done` is called
  // once, when the store holds the new log. Neither callback may destroy the object.
  LogInstaller(SwapParts parts, Order order, std::function<void(const std::string&)> delayed,
               std::function<void(StoredLog)> done);

 private:
  using Step = void (LogInstaller::*)();
  void mark();
  void announce();
  void writeSnapshot();
  void adopt();
  void repeat(Step step, const Failure& why);

  const SwapParts parts_;
  Order order_;
  const std::function<void(const std::string&)> delayed_;
  const std::function<void(StoredLog)> done_;
  Step repeated_ = nullptr;
  LoopTimer pause_{parts_.loop, [this] { (this->*repeated_)(); }};
  Lifetime lifetime_;
};

}  // namespace clusterkit
