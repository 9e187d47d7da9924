// Chooses the size of a sink's next batch from the results of the earlier ones.
#pragma once

#include <algorithm>
#include <cstddef>
#include <utility>

#include "events/sink_port.hpp"

namespace clusterkit {

// BatchSize is pure, and not thread-safe. It assumes one batch at a time.
//
// * "Retry later" keeps the size. If a batch fails twice in a row, one of its events may be the cause, so a
//   search begins: the next event goes alone, and the size doubles with each success. Any pause ends the
//   search, so a receiver with a rate limit gets a full batch when it is ready again.
// * After a timeout, a rejection or a crash, the size restarts at 1, and grows to half of the failed size.
//   That limit ends if a single event times out twice in a row, because the receiver is then down.
// * The size grows only as far as the duration of the last batch fits into the timeout.
class BatchSize {
 public:
  // A failure may have had nothing to do with the size, so its limit ends after this many successes.
  static constexpr std::size_t kSuccessesPerLimit = 100;

  enum class Next : std::uint8_t { AtOnce, AfterBackoff };

  explicit BatchSize(Duration timeout) : timeout_(timeout) {}

  // Returns a number from 1 to CK_SINK_MAX_BATCH.
  std::size_t get() const { return search_ != 0 ? search_ : size_; }
  // Takes the result of a batch of `events`, which has run for `took`. Returns when the remaining events of a
  // batch of several should follow; a pause that the receiver has asked for applies in any case.
  Next learn(std::size_t events, const SinkAnswer& answer, Duration took);

 private:
  void grow(std::size_t events, Duration took);
  Next retryLater(std::size_t events, const SinkAnswer& answer);

  const Duration timeout_;
  std::size_t size_ = CK_SINK_MAX_BATCH;
  std::size_t search_ = 0;                          // This is the size during a search, and otherwise 0.
  std::size_t limit_ = 0, limitSuccessesLeft_ = 0;  // The limit applies for this many further successes.
  bool retried_ = false;                            // The last result was "retry later".
  bool timedOutAlone_ = false;                      // A single event has timed out since the last success.
};

// Returns true if a sink has ended a batch early only to report how far it has come.
inline bool isProgress(const SinkAnswer& answer) {
  return answer.status == Status::Again && answer.done != 0;
}

inline BatchSize::Next BatchSize::learn(std::size_t events, const SinkAnswer& answer, Duration took) {
  const bool ok = answer.status == Status::Ok;
  if (ok || answer.done != 0) retried_ = timedOutAlone_ = false;
  if (ok) grow(events, took);
  if (ok || isProgress(answer)) return Next::AtOnce;
  // Most plugins report a missed deadline as an ordinary retry.
  const bool timedOut = answer.status == Status::Timeout || took >= timeout_;
  if (!timedOut && answer.mayRetry() && answer.death == SinkAnswer::Death::None)
    return retryLater(events, answer);
  size_ = 1;
  search_ = 0;
  retried_ = false;
  if (events > 1) {
    limit_ = events / 2;
    limitSuccessesLeft_ = kSuccessesPerLimit;
  } else if (!timedOut || std::exchange(timedOutAlone_, true)) {
    limitSuccessesLeft_ = 0;  // The cause was this event or an outage, and not the size.
  }
  return Next::AtOnce;
}

inline void BatchSize::grow(std::size_t events, Duration took) {
  const Duration perEvent = std::max(Duration(1), took / static_cast<Duration::rep>(events));
  const auto fitting = static_cast<std::size_t>((timeout_ - timeout_ / 5) / perEvent);
  std::size_t wanted = std::min(2 * events, fitting);
  if (limitSuccessesLeft_ != 0) {
    --limitSuccessesLeft_;
    wanted = std::min(wanted, limit_);
  } else {
    wanted = std::max(wanted, events + 1);  // A slow receiver may need the same time for any size.
  }
  size_ = std::clamp<std::size_t>(wanted, size_, CK_SINK_MAX_BATCH);
  search_ = 2 * search_ < size_ ? 2 * search_ : 0;
}

inline BatchSize::Next BatchSize::retryLater(std::size_t events, const SinkAnswer& answer) {
  const bool again = std::exchange(retried_, true);
  const bool asksForPause = answer.retryAfter != Duration();
  const bool searches = events > 1 && (again || (search_ != 0 && !asksForPause));
  search_ = searches ? 1 : 0;
  return searches || asksForPause ? Next::AtOnce : Next::AfterBackoff;
}

}  // namespace clusterkit
