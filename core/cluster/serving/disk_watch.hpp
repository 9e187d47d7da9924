// Finds out from samples of the store's batch numbers whether the disk is persistently slow or hangs. It is
// pure: the caller passes the time and submits the probes. Durations are as exact as the sampling interval.
//
// An idle store shows nothing. So after a slow write the watch asks for a limited number of probe writes,
// which either confirm that the disk is slow or show that it has recovered. A disk that has never been slow
// is never probed.
#pragma once

#include <cstdint>
#include <optional>

#include "clusterkit/types.hpp"

namespace clusterkit {

class DiskWatch {
 public:
  static constexpr Duration kSlowWrite = std::chrono::seconds(1);
  static constexpr Duration kHangingWrite = std::chrono::seconds(2);
  static constexpr Duration kProbeInterval = std::chrono::seconds(2);
  // After this many probes in a row, a slow disk is forgotten until the next write.
  static constexpr int kMaxProbes = 20;

  struct Verdict {
    Duration delay{};  // See ServingStatus::diskDelay.
    bool sendProbe = false;
  };
  // Takes the next sample. `submitted` and `durable` are the numbers of the newest batches in these states.
  Verdict observe(MonotonicTime now, std::uint64_t submitted, std::uint64_t durable);

 private:
  void noteWrite(Duration took);
  bool wantsProbe(MonotonicTime now, std::uint64_t submitted);

  MonotonicTime sampledAt_{}, idleSince_{};
  std::optional<MonotonicTime> busySince_;  // The store has been busy since then without a durable batch.
  std::uint64_t durable_ = 0, lastProbe_ = 0;
  int score_ = 0;  // The score rises with each slow write, and falls with each fast one.
  int probes_ = 0;
  Duration slowWrite_{};  // The latest slow write took this long. It is 0 unless the disk is slow.
};

}  // namespace clusterkit
