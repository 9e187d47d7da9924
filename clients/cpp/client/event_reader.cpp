// Implements the public EventReader, which returns the events of an EventFeed one at a time.
#include <clusterkit/client.hpp>

#include <chrono>
#include <deque>
#include <iterator>

#include "clients/cpp/client/event_feed.hpp"
#include "os/fork.hpp"

namespace clusterkit {

struct EventReader::Parts {
  EventFeed feed;
  std::deque<NodeEvent> unread;
  // This position changes together with `unread`, so that the child of a fork misses nothing.
  EventSeq afterUnread = {};
};

EventReader::EventReader(std::vector<std::string> addresses, EventOptions options, ClientOptions client)
    : parts_(new Parts{EventFeed(addresses, options.types, accessOf(client, addresses)), {}}) {
  if (options.since)
    parts_->feed.beginAfter(*options.since);
  else
    parts_->feed.beginNow(endOf(client.timeout));
  parts_->afterUnread = parts_->feed.last();
}

EventReader::~EventReader() = default;
EventReader::EventReader(EventReader&& other) noexcept = default;
EventReader& EventReader::operator=(EventReader&& other) noexcept = default;

std::optional<NodeEvent> EventReader::next(Duration wait) {
  const MonotonicTime until = endOf(wait);
  auto& [feed, unread, afterUnread] = *parts_;
  while (!feed.connections().aborted()) {
    if (!unread.empty()) {
      const ForkGuard whole;
      NodeEvent event = std::move(unread.front());
      unread.pop_front();
      return event;
    }
    try {
      feed.beginAfter(afterUnread);
      std::vector<NodeEvent> page = feed.next(until);
      const ForkGuard whole;
      afterUnread = feed.last();
      std::move(page.begin(), page.end(), std::back_inserter(unread));
    } catch (const ClientError&) {
      if (!feed.connections().aborted()) throw;
    }
    if (unread.empty() && std::chrono::steady_clock::now() >= until) break;
  }
  return std::nullopt;
}

EventSeq EventReader::position() const {
  const auto& unread = parts_->unread;
  return unread.empty() ? parts_->afterUnread : EventSeq(unread.front().seq.value - 1);
}

void EventReader::stop() { parts_->feed.connections().abort(); }

}  // namespace clusterkit
