#include "refusal_streak.hpp"

#include "os/waits.hpp"

namespace clusterkit::webhook {

bool RefusalStreak::shouldRetry(int status, std::size_t events, std::uint64_t now) {
  const std::lock_guard lock(mutex_);
  if (status / 100 == 2) pauseEnd_ = refused_ = 0;
  if (status != 403 && status != 404) return false;
  if (now < pauseEnd_) return true;
  // The refusal of several events makes no dead letter.
  if (events == 1 && ++refused_ >= kMaxInARow)
    pauseEnd_ =
        now + static_cast<std::uint64_t>(backoffPause(refused_ - kMaxInARow, kMinPause, kMaxPause).count());
  return false;
}

}  // namespace clusterkit::webhook
