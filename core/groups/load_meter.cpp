#include "groups/load_meter.hpp"

#include <algorithm>

namespace clusterkit {

void LoadMeter::report(const std::string& partition, double load, MonotonicTime now) {
  if (loads_.empty()) since_ = now;
  Load& known = loads_.try_emplace(partition, Load{load, now, now}).first->second;
  const std::chrono::duration<double> passed = now - known.last;
  const Duration past = std::clamp<Duration>(known.last - known.first, std::chrono::seconds(1), kSmoothing);
  known.value += (load - known.value) * (passed / (passed + past));
  known.last = now;
}

void LoadMeter::forgetOld(MonotonicTime now) {
  std::erase_if(loads_, [now](const auto& one) { return now - one.second.last > kRemembered; });
}

std::optional<double> LoadMeter::find(const std::string& partition) const {
  const auto known = loads_.find(partition);
  return known != loads_.end() ? std::optional(known->second.value) : std::nullopt;
}

double LoadMeter::mean() const {
  double sum = 0;
  for (const auto& one : loads_) sum += one.second.value;
  return loads_.empty() ? 0 : sum / static_cast<double>(loads_.size());
}

}  // namespace clusterkit
