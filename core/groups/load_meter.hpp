// The smoothed loads of one group's partitions.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <unordered_map>

#include "clusterkit/types.hpp"

namespace clusterkit {

// LoadMeter averages the loads that workers report. It is pure: the caller passes the time. It is not
// thread-safe.
class LoadMeter {
 public:
  // A load is averaged over about this time. Each report is weighted by the time since the previous one, so
  // frequent reports have no more influence than rare ones.
  static constexpr Duration kSmoothing = std::chrono::seconds(30);
  static constexpr Duration kWarmUp = std::chrono::seconds(15);
  static constexpr Duration kRemembered = std::chrono::minutes(5);

  void report(const std::string& partition, double load, MonotonicTime now);
  // Drops the partitions that have had no report for more than kRemembered.
  void forgetOld(MonotonicTime now);

  bool empty() const { return loads_.empty(); }
  // Returns true if loads have been reported for at least kWarmUp, which is long enough to move partitions by
  // them.
  bool isWarm(MonotonicTime now) const { return !loads_.empty() && now - since_ >= kWarmUp; }
  // Returns the smoothed load of a partition, or nothing if none is known.
  std::optional<double> find(const std::string& partition) const;
  // Returns the mean of the known loads, or 0 if there are none.
  double mean() const;

 private:
  struct Load {
    double value = 0;
    // These are the times of the first and the latest report.
    MonotonicTime first, last;
  };
  std::unordered_map<std::string, Load> loads_;
  // The meter has been non-empty since this time.
  MonotonicTime since_;
};

}  // namespace clusterkit
