// The load of a node in its last minutes, so that a plot has a past as soon as somebody looks.
#pragma once

#include <chrono>
#include <deque>
#include <mutex>
#include <optional>
#include <vector>

#include "facade/local_node.hpp"
#include "runtime/metrics_registry.hpp"

namespace clusterkit::facade {

class LoadHistory {
 public:
  static constexpr std::chrono::seconds kStep{2};
  static constexpr std::size_t kSamples = 150;

  struct Moment {
    MonotonicTime now;
    WallTime wall;
    LogIndex last, applied;
  };

  explicit LoadHistory(const MetricsRegistry& metrics) : metrics_(metrics) {}  // which outlives it

  // Takes a sample if kStep has passed since the last one. [one thread]
  void note(const Moment& moment);
  std::vector<LoadSample> samples() const;  // the oldest first [any]

 private:
  struct Totals {
    MonotonicTime at;
    LogIndex applied;
    LoadSample::Calls writes, reads, commits;
  };

  const MetricsRegistry& metrics_;
  std::optional<Totals> before_;
  mutable std::mutex mutex_;
  std::deque<LoadSample> samples_;
};

}  // namespace clusterkit::facade
