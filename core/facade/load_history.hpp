// The recent load of a node, so that a plot can show the last minutes as soon as it is opened.
#pragma once

#include <chrono>
#include <deque>
#include <mutex>
#include <optional>
#include <vector>

#include "facade/local_node.hpp"
#include "runtime/metrics_registry.hpp"

namespace clusterkit::facade {

// LoadHistory keeps the last kSamples samples, which it derives from the node's metrics. One thread calls
// note(), and any thread may call samples().
class LoadHistory {
 public:
  static constexpr std::chrono::seconds kStep{2};
  static constexpr std::size_t kSamples = 150;

  // Moment holds the current time, the index of the last log entry and the applied index.
  struct Moment {
    MonotonicTime now;
    WallTime wall;
    LogIndex last, applied;
  };

  // `metrics` must outlive this object.
  explicit LoadHistory(const MetricsRegistry& metrics) : metrics_(metrics) {}

  // Takes a sample if kStep has passed since the last one. The first call only records the starting totals.
  void note(const Moment& moment);
  // Returns the samples, oldest first.
  std::vector<LoadSample> samples() const;

 private:
  struct Totals {
    MonotonicTime at;
    LogIndex applied;
    LoadSample::Calls writes, reads, commits;
  };

  const MetricsRegistry& metrics_;
  // `before_` holds the totals at the last sample. Only note() uses it, so it needs no lock.
  std::optional<Totals> before_;
  mutable std::mutex mutex_;
  std::deque<LoadSample> samples_;
};

}  // namespace clusterkit::facade
