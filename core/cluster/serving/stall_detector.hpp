// Decides from samples of a few counters whether a node's writes and linearizable reads complete, and when
// the node has to send a request of its own to find out. It is pure: the caller passes the time and sends the
// probes.
//
// With a sample at least every 300 ms, a stall is found within 5 s of the last completed read, and within 5 s
// of the first write after which none completed. A stall of writes ends with the first sample that shows a
// completion, and a stall of reads with the second.
#pragma once

#include <cstdint>
#include <optional>

#include "clusterkit/types.hpp"

namespace clusterkit {

struct RequestSample {
  MonotonicTime now{};
  bool isMember = true;  // A node that has not joined a cluster yet is not stalled.
  bool hasLeader = false;
  // These totals include the probes. A request that completes after its deadline counts as failed.
  std::uint64_t readsCompleted = 0, writesCompleted = 0, writesFailed = 0;
  bool clientWritesWait = false;  // A write other than a probe is in progress.
  bool readProbeWaits = false, writeProbeWaits = false;
  // On a leader with uncommitted entries, this is its commit index. It covers the writes of all nodes.
  std::optional<LogIndex> uncommittedAfter;
};

struct StallVerdict {
  bool caughtUp = false;  // See ServingStatus::caughtUp.
  bool readsStalled = false, writesStalled = false;
  bool wasPaused = false;    // The samples had a gap since the last completed read.
  Duration commitsWait{};    // The leader's commit index has been stuck for this long.
  MonotonicTime lastRead{};  // A read last completed at this time.
  bool sendReadProbe = false, sendWriteProbe = false;
};

class StallDetector {
 public:
  // This leaves time for two sampling intervals within the 5 s that are promised.
  static constexpr Duration kStallAfter = std::chrono::milliseconds(4300);
  static constexpr Duration kReadProbeAfter = std::chrono::milliseconds(1500);
  static constexpr Duration kWriteProbeAfter = std::chrono::seconds(2);
  // A longer gap between two samples means that the process or its loop did not run.
  static constexpr Duration kMaxSampleGap = std::chrono::seconds(1);

  explicit StallDetector(MonotonicTime start);

  StallVerdict observe(const RequestSample& sample);

 private:
  void trackReads(const RequestSample& sample, bool paused);
  bool confirmRead(MonotonicTime now);
  void trackWrites(const RequestSample& sample);
  void planProbes(const RequestSample& sample, StallVerdict& verdict);

  RequestSample previous_;
  bool caughtUp_ = false, wasPaused_ = false;
  MonotonicTime lastRead_, commitsWaitSince_;
  std::optional<MonotonicTime> writesWaitSince_;
  MonotonicTime nextReadProbe_, nextWriteProbe_;
  MonotonicTime secondReadDue_{};  // A read that completes before this time ends a stall.
};

}  // namespace clusterkit
