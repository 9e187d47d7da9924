// The times to live of this node's checks, in a file for the node's next run. A line is "<end, Unix time in ms> <status> <check>".
// The file is not synced: a lost one makes checks critical too early, and after a power cut it may lack the last seconds. [loop]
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

class SavedReports {
 public:
  // Reads the file. Loop, log and schedule outlive this object.
  SavedReports(EventLoop& loop, Log& log, const CheckSchedule& schedule, std::filesystem::path file);
  ~SavedReports();  // saves what has changed
  SavedReports(const SavedReports&) = delete;
  SavedReports& operator=(const SavedReports&) = delete;

  // How a check goes on that the cluster knows from before this run. Without a saved report it is critical.
  CheckSchedule::TtlReport resume(const ServiceCheck& check) const;
  void saveWithin(Duration delay);

 private:
  void read();
  void save();
  std::string text() const;
  void write(const std::string& text);  // [any], one at a time

  EventLoop& loop_;
  Log& log_;
  const CheckSchedule& schedule_;
  const std::filesystem::path file_;
  std::map<std::string, CheckSchedule::TtlReport> earlier_;  // by check
  LoopTimer timer_{loop_, [this] { save(); }};
  MonotonicTime notBefore_{};  // the earliest time of the next save
  std::atomic<bool> failing_{false};
  std::unique_ptr<ThreadWorkers> writer_;  // from the first change on: a slow disk must delay no check
};

}  // namespace clusterkit
