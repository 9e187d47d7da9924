// The application's data, with an eye on what its functions throw: that is logged, and a fault that lasts is noticed.
// [loop]
#pragma once

#include <map>

#include "clients/cpp/sharding/store_ports.hpp"
#include "runtime/event_loop.hpp"

namespace clusterkit {

class WatchedData final : public StoreData {
 public:
  enum class Verdict : std::uint8_t {
    Well,
    Doubtful,  // one fault a while ago, and no success since
    Broken,    // several
  };

  // All outlive this object.
  WatchedData(EventLoop& loop, StoreData& data, Log& log) : loop_(loop), data_(data), log_(log) {}

  // These throw what the application throws.
  void keep(PartitionId partition, const std::string& key, const VersionedValue& value) override;
  std::optional<VersionedValue> read(PartitionId partition, const std::string& key) override;
  void drop(PartitionId partition) override;
  // A success here does not end a fault: a full disk may still take a value in the place of another.
  StoreData& unwatched() { return data_; }

  // One line for each function every few seconds, however often it is tried again.
  void logThrown(std::string_view function, PartitionId partition, std::string_view what);
  void keepFailed(PartitionId partition, std::string_view what) { failed("keep", keeps_, partition, what); }
  // Each tick. Doubtful comes once for a fault.
  Verdict judge();
  const std::string& lastProblem() const { return problem_; }
  void forgive() { keeps_ = reads_ = {}; }

 private:
  struct Faults {
    int count = 0, ticks = 0;  // since the last success; since the first of them
  };
  struct Said {
    MonotonicTime until{};
    std::uint64_t unsaid = 0;
  };

  void failed(std::string_view function, Faults& faults, PartitionId partition, std::string_view what);

  EventLoop& loop_;
  StoreData& data_;
  Log& log_;
  Faults keeps_, reads_;
  std::string problem_;
  std::map<std::string, Said, std::less<>> said_;  // by function
};

}  // namespace clusterkit
