#include "refusal_streak.hpp"

#include "os/waits.hpp"

namespace clusterkit::webhook {

bool RefusalStreak::shouldRetry(int status, const std::vector<std::string>& types, std::uint64_t now) {
  const std::lock_guard lock(mutex_);
  if (status / 100 == 2) {
    pauseEnd_ = refused_ = 0;
    handled_.erase(std::exchange(pausedBy_, {}));  // The receiver may have stopped handling that type.
    handled_.insert(types.begin(), types.end());
  }
  if (status != 403 && status != 404) return false;
  const bool counts = handled_.contains(types.front()) || mayBeHandled(types.front(), now);
  if (handled_.empty() && !counts) return false;
  if (now < pauseEnd_) return true;
  // The refusal of several events makes no dead letter.
  if (counts && types.size() == 1 && ++refused_ >= kMaxInARow) {
    pauseEnd_ =
        now + static_cast<std::uint64_t>(backoffPause(refused_ - kMaxInARow, kMinPause, kMaxPause).count());
    pausedBy_ = types.front();
  }
  return false;
}

bool RefusalStreak::mayBeHandled(const std::string& type, std::uint64_t now) {
  const std::uint64_t first = firstRefusals_.try_emplace(type, now).first->second;
  if (handled_.empty()) return now < first + static_cast<std::uint64_t>(kInitialGrace.count());
  return refused_ != 0 && now < first + static_cast<std::uint64_t>(kGrace.count());
}

SavedStreak RefusalStreak::toSave() const {
  const std::lock_guard lock(mutex_);
  return {handled_, refused_ >= kMaxInARow};
}

}  // namespace clusterkit::webhook
