// Carries the changes of one feed to the waiters of all loops of a server.
#pragma once

#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "http/server/responder.hpp"
#include "http/server/waiters.hpp"

namespace clusterkit::http {

class Signaller {
 public:
  // These parts of a loop may outlive it.
  struct Loop {
    std::shared_ptr<Waiters> waiters;
    std::shared_ptr<Mailbox> mailbox;
  };

  // `feed` may be null.
  Signaller(std::vector<Loop> loops, std::shared_ptr<ChangeFeed> feed)
      : loops_(std::move(loops)), feed_(std::move(feed)) {}

  // [any] Call this after the change has become visible to the waiters.
  void signal();

 private:
  const std::vector<Loop> loops_;
  const std::shared_ptr<ChangeFeed> feed_;
  std::mutex mutex_;  // It makes the loops get the changes in the order of the feed.
};

}  // namespace clusterkit::http
