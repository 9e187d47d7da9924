// Interprets the HTTP statuses 403 and 404. For one event they are a refusal. For every event they mean
// that the receiver is being deployed or has lost its permission, and the events should wait.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace clusterkit::webhook {

// This part of a RefusalStreak survives a restart.
struct SavedStreak {
  std::set<std::string> handled;
  bool backsOff = false;  // A pause has begun since the last 2xx.
  bool operator==(const SavedStreak&) const = default;
};

// After kMaxInARow events were refused in a row, further refusals are retried during a pause. The next
// refusal after the pause is final, and starts a pause that is twice as long. So events that the receiver
// will never take do not block the sink forever.
//
// Only a type that the receiver is known to handle begins a streak. Another type continues one, for kGrace
// from its first refusal. While no type is known, each counts for kInitialGrace. The class is pure and
// thread-safe.
class RefusalStreak {
 public:
  static constexpr unsigned kMaxInARow = 3;
  static constexpr std::chrono::nanoseconds kMinPause = std::chrono::seconds(1),
                                            kMaxPause = std::chrono::minutes(1);
  static constexpr std::chrono::nanoseconds kGrace = std::chrono::minutes(1),
                                            kInitialGrace = std::chrono::minutes(5);

  explicit RefusalStreak(SavedStreak saved = {})
      : handled_(std::move(saved.handled)), refused_(saved.backsOff ? kMaxInARow : 0) {}

  // Takes the status of every response, and the type of each event of its request, which has at least one.
  // `now` is in nanoseconds. Returns true if the response is a refusal that should be retried.
  bool shouldRetry(int status, const std::vector<std::string>& types, std::uint64_t now);
  SavedStreak toSave() const;

 private:
  bool mayBeHandled(const std::string& type, std::uint64_t now);

  mutable std::mutex mutex_;
  std::set<std::string> handled_;
  std::string pausedBy_;  // The refusal of this type has started the last pause.
  std::map<std::string, std::uint64_t> firstRefusals_;
  unsigned refused_;
  std::uint64_t pauseEnd_ = 0;
};

}  // namespace clusterkit::webhook
