// Interprets the HTTP statuses 403 and 404. For one event they are a refusal. For every event they mean
// that the receiver is being deployed or has lost its permission, and the events should wait.
#pragma once

#include <chrono>
#include <cstdint>
#include <mutex>

namespace clusterkit::webhook {

// After kMaxInARow events were refused in a row, further refusals are retried during a pause. The next
// refusal after the pause is final, and starts a pause that is twice as long. So events that the receiver
// will never take do not block the sink forever. Thread-safe.
class RefusalStreak {
 public:
  static constexpr unsigned kMaxInARow = 3;
  static constexpr std::chrono::nanoseconds kMinPause = std::chrono::seconds(1),
                                            kMaxPause = std::chrono::minutes(1);

  // Takes the status of every response, to a request with this many events. `now` is in nanoseconds. Returns
  // true if the response is a refusal that should be retried.
  bool shouldRetry(int status, std::size_t events, std::uint64_t now);

 private:
  std::mutex mutex_;
  unsigned refused_ = 0;
  std::uint64_t pauseEnd_ = 0;
};

}  // namespace clusterkit::webhook
