// Interprets the HTTP statuses 403 and 404. For one event they are a refusal. For every event they mean
// that the receiver is being deployed or has lost its permission, and the events should wait.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

namespace clusterkit::webhook {

// After kMaxInARow events were refused in a row, further refusals are retried during a pause. The next
// refusal after the pause is final, and starts a pause that is twice as long. So events that the receiver
// will never take do not block the sink forever.
//
// The receiver may not handle a type that it has never accepted. Such a type is retried only for a grace
// period from its first refusal, which is longer while the receiver has accepted nothing. Thread-safe.
class RefusalStreak {
 public:
  static constexpr unsigned kMaxInARow = 3;
  static constexpr std::chrono::nanoseconds kMinPause = std::chrono::seconds(1),
                                            kMaxPause = std::chrono::minutes(1);
  static constexpr std::chrono::nanoseconds kGrace = std::chrono::minutes(1),
                                            kInitialGrace = std::chrono::minutes(5);

  // Takes the status of every response, and the type of each event of its request, which has at least one.
  // `now` is in nanoseconds. Returns true if the response is a refusal that should be retried.
  bool shouldRetry(int status, const std::vector<std::string>& types, std::uint64_t now);

 private:
  bool isUnhandled(const std::string& type, std::uint64_t now);

  std::mutex mutex_;
  std::set<std::string> accepted_;
  std::map<std::string, std::uint64_t> firstRefusals_;
  unsigned refused_ = 0;
  std::uint64_t pauseEnd_ = 0;
};

}  // namespace clusterkit::webhook
