// Holds the notices that wait for one sink (see sink_rules.hpp), and remembers what has been announced.
//
// Only the first notice is delivered, and it stays first until pop(). The queue is bounded: once it is full,
// a new notice replaces the waiting ones of its type. The class is pure, and not thread-safe.
#pragma once

#include <deque>
#include <memory>
#include <utility>

#include "events/sink_port.hpp"
#include "events/sink_rules.hpp"

namespace clusterkit {

class NoticeQueue {
 public:
  static constexpr std::size_t kMaxNotices = 16;
  struct Notice {
    std::shared_ptr<const FlatEvent> event;
    std::uint32_t failures = 0, deaths = 0;
    MonotonicTime notBefore{};
    bool skipped = false;
  };

  void add(std::shared_ptr<const FlatEvent> event);
  // Takes over the quorum's state and those of its notices that the rules ask for, without their failures.
  void continueFrom(const NoticeQueue& old, const DeliveryRules& rules);
  bool empty() const { return queue_.empty(); }
  std::uint32_t headFailures() const { return empty() ? 0 : queue_.front().failures; }
  // Makes a first notice that has failed due at once, and its next failure final. Returns false without one.
  bool skipRetried();

  // These three need a queue that is not empty. fail() returns true if the notice is to be retried.
  const Notice& front() const { return queue_.front(); }
  void pop() { queue_.pop_front(); }
  bool fail(const SinkAnswer& response, const DeliveryRules& rules, MonotonicTime now);

  bool startAnnounced() const { return startAnnounced_; }
  void setStartAnnounced(bool announced) { startAnnounced_ = announced; }
  bool quorumLost() const { return quorumLost_; }
  void loseQuorum() { quorumLost_ = true; }
  // Returns true if the quorum had been lost.
  bool regainQuorum() { return std::exchange(quorumLost_, false); }

 private:
  std::deque<Notice> queue_;
  bool startAnnounced_ = false, quorumLost_ = false;
};

}  // namespace clusterkit
