// Takes what the process of a sink logs, measures and prints to the node's log and metrics, within bounds. For one thread.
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

class ProcessReports {
 public:
  static constexpr std::size_t kMaxLine = 2000;  // bytes; a longer one is logged in pieces
  static constexpr std::uint64_t kLinesPerWindow = 1000;
  static constexpr std::uint64_t kLoggedBytesPerWindow = 2 * 1024 * 1024;  // by ck_host.log
  static constexpr Duration kWindow = std::chrono::seconds(10);

  ProcessReports(std::string sink, Log& log, MetricsSink& metrics);

  std::uint32_t logLevel() const;  // the lowest that the node writes
  // These two throw ProcessEnded for what no host would have sent.
  void take(const LogLine& line, MonotonicTime now);
  void take(const Measure& measure);
  void printed(std::string_view bytes, MonotonicTime now);
  void processEnded();  // tells what was held back

 private:
  std::function<void(double)> instrumentFor(const Measure& measure, const MetricLabels& labels);
  void renewWindow(MonotonicTime now);
  void endLine();
  void tellDropped();

  const std::string sink_;
  Log& log_;
  MetricsSink& metrics_;
  std::map<std::string, std::function<void(double)>> series_;
  std::string line_;
  MonotonicTime windowEnd_{};
  std::uint64_t lines_ = 0, loggedBytes_ = 0, droppedBytes_ = 0;  // in this window
};

}  // namespace clusterkit::isolation
