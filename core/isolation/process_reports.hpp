// Forwards the log lines, metrics and output of a sink's process to the node's log and metrics.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "isolation/messages.hpp"
#include "runtime/log.hpp"
#include "runtime/metrics.hpp"

namespace clusterkit::isolation {

// ProcessReports limits what a process can log in each window of kWindow, and drops and counts the rest. Use
// it from one thread. The log and the metrics must outlive it.
class ProcessReports {
 public:
  static constexpr std::size_t kMaxLine = 2000;  // A line of output with more bytes is logged in pieces.
  static constexpr std::uint64_t kLinesPerWindow = 1000;
  // This limits what the plugin writes through ck_host.log.
  static constexpr std::uint64_t kLoggedBytesPerWindow = 2 * 1024 * 1024;
  static constexpr Duration kWindow = std::chrono::seconds(10);

  ProcessReports(std::string sink, Log& log, MetricsSink& metrics);

  std::uint32_t logLevel() const;  // Returns the lowest level that the node's log writes.
  // Both overloads throw ProcessEnded for a message that a correct plugin host cannot have sent.
  void take(const LogLine& line, MonotonicTime now);
  void take(const Measure& measure);
  // Logs the process's standard output and error, line by line.
  void printed(std::string_view bytes, MonotonicTime now);
  void processEnded();  // Logs an unfinished line, and how many bytes were dropped.

 private:
  std::function<void(double)> instrumentFor(const Measure& measure, const MetricLabels& labels);
  void renewWindow(MonotonicTime now);
  void endLine();
  void reportDropped();

  const std::string sink_;
  Log& log_;
  MetricsSink& metrics_;
  std::map<std::string, std::function<void(double)>> series_;
  std::string line_;
  MonotonicTime windowEnd_{};
  std::uint64_t lines_ = 0, loggedBytes_ = 0, droppedBytes_ = 0;  // These count within the current window.
};

}  // namespace clusterkit::isolation
