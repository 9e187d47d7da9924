// Chooses the size of a sink's next batch from the results of the earlier ones.
#pragma once

#include <algorithm>
#include <cstddef>
#include <utility>

#include "events/sink_port.hpp"

namespace clusterkit {

// BatchSize is pure, and not thread-safe. It assumes one batch at a time.
//
// After a failure, the next event goes alone, and the size doubles with each success. It stays at half of the
// failed size for up to kMaxWait batches. A timeout may be an accident, so its wait grows only as it recurs.
//
// "Retry later" says nothing about the size, so a full batch follows the pause. Only if that fails too does
// the next event go alone, because one of the events may be the cause.
class BatchSize {
 public:
  enum class Next : std::uint8_t { AtOnce, AfterBackoff };

  explicit BatchSize(Duration timeout) : timeout_(timeout) {}

  // Returns a number from 1 to CK_SINK_MAX_BATCH.
  std::size_t get() const { return size_; }
  // Takes the result of a batch of `events`, which has run for `took`. Returns when the remaining events of a
  // batch of several should follow; a pause that the receiver has asked for applies in any case.
  Next learn(std::size_t events, const SinkAnswer& response, Duration took);

 private:
  static constexpr std::size_t kMinWait = 8, kMaxWait = 100;

  std::size_t limit() const { return wait_ != 0 ? failed_ / 2 : CK_SINK_MAX_BATCH; }
  void grow(std::size_t events);
  void shrink(std::size_t events, std::size_t wait);
  Next retryLater(std::size_t events, const SinkAnswer& response);

  const Duration timeout_;
  std::size_t size_ = CK_SINK_MAX_BATCH;
  std::size_t failed_ = 0;    // This is the size of the last batch that failed.
  std::size_t wait_ = 0;      // This many batches of half that size must succeed before it is tried again.
  std::size_t nextWait_ = 0;  // It is 0 for a first timeout, which may have had any cause.
  bool retried_ = false;      // The last result was "retry later".
};

// Returns true if a sink has ended a batch early only to report how far it has come.
inline bool isProgress(const SinkAnswer& response) {
  return response.status == Status::Again && response.done != 0;
}

inline BatchSize::Next BatchSize::learn(std::size_t events, const SinkAnswer& response, Duration took) {
  const bool ok = response.status == Status::Ok;
  if (ok || response.done != 0) retried_ = false;
  if (ok) grow(events);
  if (ok || isProgress(response)) return Next::AtOnce;
  // Most plugins report a missed deadline as an ordinary retry.
  const bool timedOut = response.status == Status::Timeout || took >= timeout_;
  if (!timedOut && response.mayRetry() && response.death == SinkAnswer::Death::None)
    return retryLater(events, response);
  shrink(events, timedOut ? nextWait_ : kMaxWait);
  return Next::AtOnce;
}

inline void BatchSize::grow(std::size_t events) {
  if (events >= failed_) nextWait_ = 0;
  if (wait_ != 0 && events >= limit()) --wait_;
  size_ = std::min(2 * size_, limit());
}

inline void BatchSize::shrink(std::size_t events, std::size_t wait) {
  size_ = 1;
  retried_ = false;
  failed_ = events;
  wait_ = events > 1 ? wait : 0;  // If a single event fails, the size was not the cause.
  nextWait_ = std::clamp(8 * wait_, kMinWait, kMaxWait);
}

inline BatchSize::Next BatchSize::retryLater(std::size_t events, const SinkAnswer& response) {
  const bool again = std::exchange(retried_, true);
  const bool asksForPause = response.retryAfter != Duration();
  const bool searches = events > 1 && (again || (size_ < limit() && !asksForPause));
  size_ = searches ? 1 : limit();
  return searches || asksForPause ? Next::AtOnce : Next::AfterBackoff;
}

}  // namespace clusterkit
