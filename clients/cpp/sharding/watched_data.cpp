#include "clients/cpp/sharding/watched_data.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {
namespace {

constexpr Duration kLogPause = std::chrono::seconds(5);
constexpr int kFaultTicks = 3;  // A fault that ends within a second causes no copy.

}  // namespace

void WatchedData::keep(PartitionId partition, const std::string& key, const VersionedValue& value) {
  try {
    data_.keep(partition, key, value);
    keeps_ = {};
  } catch (const std::exception& error) {
    keepFailed(partition, error.what());
    throw;
  }
}

std::optional<VersionedValue> WatchedData::read(PartitionId partition, const std::string& key) {
  try {
    auto value = data_.read(partition, key);
    reads_ = {};
    return value;
  } catch (const std::exception& error) {
    failed("read", reads_, partition, error.what());
    throw;
  }
}

void WatchedData::drop(PartitionId partition) {
  try {
    data_.drop(partition);
  } catch (const std::exception& error) {
    logThrown("drop", partition, error.what());
    throw;
  }
}

void WatchedData::failed(std::string_view function, Faults& faults, PartitionId partition,
                         std::string_view what) {
  ++faults.count;
  problem_ = std::string(function) + " throws: " + std::string(what);
  logThrown(function, partition, what);
}

void WatchedData::logThrown(std::string_view function, PartitionId partition, std::string_view what) {
  LogThrottle& throttle = throttles_[std::string(function)];
  if (loop_.now() < throttle.until) {
    ++throttle.suppressed;
    return;
  }
  throttle.until = loop_.now() + kLogPause;
  log_.error("store_function_failed", {{"function", function},
                                       {"partition", partition.value},
                                       {"error", what},
                                       {"not_logged", std::exchange(throttle.suppressed, 0)}});
}

WatchedData::Verdict WatchedData::evaluateFaults() {
  Verdict verdict = Verdict::Healthy;
  for (Faults* faults : {&keeps_, &reads_}) {
    if (faults->count == 0) continue;
    faults->ticks = std::min(faults->ticks + 1, kFaultTicks + 1);
    if (faults->ticks >= kFaultTicks && faults->count > 1) return Verdict::Broken;
    if (faults->ticks == kFaultTicks) verdict = Verdict::Doubtful;
  }
  return verdict;
}

}  // namespace clusterkit
