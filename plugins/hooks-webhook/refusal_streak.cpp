#include "refusal_streak.hpp"

#include "os/waits.hpp"

namespace clusterkit::webhook {

bool RefusalStreak::shouldRetry(int status, const std::vector<std::string>& types, std::uint64_t now) {
  const std::lock_guard lock(mutex_);
  if (status / 100 == 2) {
    pauseEnd_ = refused_ = 0;
    accepted_.insert(types.begin(), types.end());
  }
  if (status != 403 && status != 404) return false;
  if (isUnhandled(types.front(), now)) return false;
  if (now < pauseEnd_) return true;
  // The refusal of several events makes no dead letter.
  if (types.size() == 1 && ++refused_ >= kMaxInARow)
    pauseEnd_ =
        now + static_cast<std::uint64_t>(backoffPause(refused_ - kMaxInARow, kMinPause, kMaxPause).count());
  return false;
}

bool RefusalStreak::isUnhandled(const std::string& type, std::uint64_t now) {
  if (accepted_.contains(type)) return false;
  const std::uint64_t first = firstRefusals_.try_emplace(type, now).first->second;
  return now >= first + static_cast<std::uint64_t>((accepted_.empty() ? kInitialGrace : kGrace).count());
}

}  // namespace clusterkit::webhook
