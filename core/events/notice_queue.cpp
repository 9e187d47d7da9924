#include "events/notice_queue.hpp"

#include <algorithm>

#include "events/crashes/suspects.hpp"
#include "os/waits.hpp"

namespace clusterkit {

void NoticeQueue::add(std::shared_ptr<const FlatEvent> event) {
  const auto sameType = [&event](const Notice& notice) { return notice.event->type == event->type; };
  if (queue_.size() >= kMaxNotices)
    queue_.erase(std::remove_if(queue_.begin() + 1, queue_.end(), sameType), queue_.end());
  queue_.push_back({std::move(event)});
}

void NoticeQueue::continueFrom(const NoticeQueue& old, const DeliveryRules& rules) {
  quorumLost_ = old.quorumLost_;
  for (const Notice& notice : old.queue_)
    if (notice.event->type != kSinkStart && rules.types.contains(notice.event->type))
      queue_.push_back({notice.event});
}

bool NoticeQueue::skipRetried() {
  if (headFailures() == 0) return false;
  queue_.front().skipped = true;
  queue_.front().notBefore = {};
  return true;
}

bool NoticeQueue::fail(const SinkAnswer& response, const DeliveryRules& rules, MonotonicTime now) {
  Notice& notice = queue_.front();
  notice.notBefore =
      now + std::max(response.retryAfter, backoffPause(notice.failures, rules.backoff, rules.maxBackoff));
  const bool lethal = response.death == SinkAnswer::Death::Alone && ++notice.deaths >= Suspects::kMaxDeaths;
  return ++notice.failures != rules.maxAttempts && !lethal && response.mayRetry() && !notice.skipped;
}

}  // namespace clusterkit
