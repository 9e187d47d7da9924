// The loads that the workers of one group report, smoothed.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <unordered_map>

#include "clusterkit/types.hpp"

namespace clusterkit {

class LoadMeter {
 public:
  // A load is the mean of about so long. A report counts for the time since the last one, so many count no more than few.
  static constexpr Duration kSmoothing = std::chrono::seconds(30);
  static constexpr Duration kWarmUp = std::chrono::seconds(15);
  static constexpr Duration kRemembered = std::chrono::minutes(5);

  void report(const std::string& partition, double load, MonotonicTime now);
  void forgetOld(MonotonicTime now);

  bool empty() const { return loads_.empty(); }
  // Whether loads have come for long enough to move partitions by them.
  bool isWarm(MonotonicTime now) const { return !loads_.empty() && now - since_ >= kWarmUp; }
  std::optional<double> find(const std::string& partition) const;
  double mean() const;  // 0 without any

 private:
  struct Load {
    double value = 0;
    MonotonicTime first, last;  // reports
  };
  std::unordered_map<std::string, Load> loads_;
  MonotonicTime since_;
};

}  // namespace clusterkit
