// Saves the state of this node's TTL checks in a file, for the node's next run. Each line is "<expiry, Unix
// time in ms> <status> <check>".
#pragma once

#include <atomic>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "cluster/model/service_registry.hpp"
#include "runtime/log.hpp"
#include "runtime/timer.hpp"
#include "runtime/workers.hpp"
#include "services/checks/check_schedule.hpp"

namespace clusterkit {

// SavedReports does not sync the file. If the file is lost, checks become critical too early, and after a
// power failure it may lack the last seconds. A failed write is logged. Use and destroy the object on the
// loop of the checks; a separate thread writes the file.
class SavedReports {
 public:
  // Reads the file. `loop`, `log` and `schedule` must outlive the object.
  SavedReports(EventLoop& loop, Log& log, const CheckSchedule& schedule, std::filesystem::path file);
  ~SavedReports();  // Saves the file if anything has changed, and blocks for that.
  SavedReports(const SavedReports&) = delete;
  SavedReports& operator=(const SavedReports&) = delete;

  // Returns the state with which a check from before this run continues. Without a saved report, the check is
  // critical.
  CheckSchedule::TtlReport resume(const ServiceCheck& check) const;
  // Schedules a save within `delay`. After a large save, the next one may be postponed further.
  void saveWithin(Duration delay);

 private:
  void read();
  void save();
  std::string text() const;
  void write(const std::string& text);  // Any thread may call this, but only one at a time.

  EventLoop& loop_;
  Log& log_;
  const CheckSchedule& schedule_;
  const std::filesystem::path file_;
  std::map<std::string, CheckSchedule::TtlReport> earlier_;  // The previous run saved these, by check id.
  LoopTimer timer_{loop_, [this] { save(); }};
  MonotonicTime notBefore_{};  // The next save must not start earlier.
  std::atomic<bool> failing_{false};
  // The first save starts this thread, so that a slow disk delays no check.
  std::unique_ptr<ThreadWorkers> writer_;
};

}  // namespace clusterkit
