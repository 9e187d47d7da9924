#include "http/server/signaller.hpp"

#include <algorithm>

namespace clusterkit::http {

void Signaller::signal() {
  const std::lock_guard lock(mutex_);
  // A waiter that is added after this check looks once more, and sees the change by itself.
  if (std::ranges::all_of(loops_, [](const Loop& loop) { return loop.waiters->empty(); })) {
    if (feed_) feed_->forget();
    return;
  }
  const Changes changes = feed_ ? feed_->next() : Changes();
  for (const Loop& loop : loops_)
    if (loop.waiters->wake(changes)) loop.mailbox->wakeSoon();
}

}  // namespace clusterkit::http
