// Keeps the events that a sink still needs after the replicated state has dropped them.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/lifetime.hpp"
#include "cluster/model/state.hpp"
#include "events/backlog/chunk_store.hpp"
#include "runtime/log.hpp"
#include "runtime/metrics.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

// SinkBacklog runs on the node loop and never waits for the disk: it has at most one job at the disk worker.
// It outlives the instances of a reloaded sink. The references in Parts must outlive it, and the loop must
// outlive the worker's thread. Failures are logged, and a range that could not be kept reads as lost.
class SinkBacklog {
 public:
  using Events = std::span<const std::shared_ptr<const ClusterEvent>>;
  using EventTest = std::function<bool(const ClusterEvent&)>;
  struct Parts {
    EventLoop& loop;
    Workers& diskWorker;  // It must run its tasks one at a time, in order.
    Log& log;
    MetricsSink& metrics;
  };
  // A step leads to the next wanted event, or over a range without one, or over a lost range.
  struct Step {
    EventSeq upTo;
    std::shared_ptr<const ClusterEvent> event;
    bool lost = false;
  };

  SinkBacklog(const Parts& parts, std::string sink, std::unique_ptr<BacklogDisk> disk,
              std::uint64_t maxBytes);

  // Sets the types to keep from now on; empty means all. Unless `passes` is empty, an event must also pass
  // that test. `readable` is called when next() may have a result.
  void attach(const std::set<std::string, std::less<>>& types, EventTest passes,
              std::function<void()> readable);
  // Sets the sink's durable cursor, which may also move back. Until the first call, all events are kept. A
  // sink without a cursor keeps what it has, and gets nothing new.
  void setCursor(std::optional<EventSeq> delivered);
  // Takes every state, before the sink does. `events` are those that are new in it.
  void onState(const ClusterState& state, Events events);
  // Returns the step that follows `after`, which ends before the state's oldest event. Returns nothing while
  // the disk is being read.
  std::optional<Step> next(EventSeq after);
  // Removes the files of a sink that was removed. Do not use the object afterwards.
  void discard();

  std::uint64_t bytes() const { return bytes_; }
  // Returns why events were dropped in the last ten minutes or cannot be saved now, or an empty string.
  std::string problem() const;

 private:
  void copyUpTo(EventSeq last, const EventWindow& current, Events events);
  enum class Form : std::uint8_t { Record, Unencoded };
  NewChunk& chunkFor(EventSeq seq, Form form);
  void startJob();
  void finishJob(ChunkStore::Report report);
  void reportLoss(const std::string& reason);

  const Parts parts_;
  const std::string sink_;
  const std::shared_ptr<ChunkStore> store_;  // Only the disk worker calls it.
  Gauge& bytesGauge_;
  Counter& drops_;
  std::vector<bool> wanted_;  // It is indexed like eventTypes().
  EventTest passes_;
  std::function<void()> readable_;

  // These are from the last state.
  std::shared_ptr<const ClusterFacts> facts_;
  EventWindow window_;
  EventSeq dropped_;  // The state has no event up to this one.

  bool hasCursor_ = true;
  EventSeq cursor_;
  EventSeq copied_;  // Every event up to this one is delivered, in a chunk, or lost.
  std::vector<NewChunk> queue_;
  std::optional<BacklogPage> wantedPage_, page_;
  bool busy_ = false;
  bool readFailed_ = false;  // The read is repeated with the next job, and not at once.
  std::uint64_t bytes_ = 0;
  std::string error_, loss_;
  MonotonicTime jobStart_{}, lostAt_{};
  LoopTimer upkeep_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
