// Watches the application's storage for failures.
#pragma once

#include <map>

#include "clients/cpp/sharding/store_ports.hpp"
#include "runtime/event_loop.hpp"

namespace clusterkit {

// WatchedData passes calls on to the application's StoreData, logs their exceptions, and detects a lasting
// fault. Use it on the store's loop.
class WatchedData final : public StoreData {
 public:
  enum class Verdict : std::uint8_t {
    Healthy,
    Doubtful,  // One call failed some ticks ago, and none has succeeded since.
    Broken,    // Several calls have failed like that.
  };

  // All references must outlive this object.
  WatchedData(EventLoop& loop, StoreData& data, Log& log) : loop_(loop), data_(data), log_(log) {}

  // These throw what the application throws.
  void keep(PartitionId partition, const std::string& key, const VersionedValue& value) override;
  std::optional<VersionedValue> read(PartitionId partition, const std::string& key) override;
  void drop(PartitionId partition) override;
  // Returns the storage itself, for calls whose success must not end a fault. A full disk may still accept a
  // value that replaces another.
  StoreData& unwatched() { return data_; }

  // Logs at most one line per function every 5 seconds, however often it fails.
  void logThrown(std::string_view function, PartitionId partition, std::string_view what);
  // Records a failed `keep` that was called through unwatched().
  void keepFailed(PartitionId partition, std::string_view what) { failed("keep", keeps_, partition, what); }
  // Returns the verdict. Call it once per tick. It returns Doubtful only once for a fault.
  Verdict evaluateFaults();
  const std::string& lastProblem() const { return problem_; }
  // Forgets all faults.
  void forgetFaults() { keeps_ = reads_ = {}; }

 private:
  struct Faults {
    // `count` is the failures since the last success, and `ticks` the ticks since the first of them.
    int count = 0, ticks = 0;
  };
  struct LogThrottle {
    MonotonicTime until{};
    std::uint64_t suppressed = 0;
  };

  void failed(std::string_view function, Faults& faults, PartitionId partition, std::string_view what);

  EventLoop& loop_;
  StoreData& data_;
  Log& log_;
  Faults keeps_, reads_;
  std::string problem_;
  // The keys are function names.
  std::map<std::string, LogThrottle, std::less<>> throttles_;
};

}  // namespace clusterkit
