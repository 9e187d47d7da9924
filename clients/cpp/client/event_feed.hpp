// Follows the events by long polls, page by page, at whichever node answers. One thread, but for connections().abort().
#pragma once

#include <initializer_list>
#include <optional>
#include <string>
#include <vector>

#include "clients/cpp/client/connections.hpp"
#include "clients/cpp/client/event_page.hpp"

namespace clusterkit {

// When to give a wait up. Takes any wait, however long.
MonotonicTime endOf(Duration wait);

// One response to a GET that waits at the node until `until`, and for EventFeed::kTurn at most. `target` has a query. Throws
// as ask().
http::ClientAnswer longPoll(Connections& connections, const std::string& target, MonotonicTime until,
                            std::initializer_list<int> also = {});

class EventFeed {
 public:
  // Of one long poll. Then another node is asked: this one may be cut off from the cluster, and would hear of nothing.
  static constexpr Duration kTurn = std::chrono::seconds(5);

  // `types`: none for all.
  EventFeed(const std::vector<std::string>& addresses, const std::vector<std::string>& types, Access access);

  void beginAfter(EventSeq seq) { last_ = seq; }
  // Behind the newest event. Returns how far the log was there. Throws ClientError.
  LogIndex beginNow(MonotonicTime until);

  // The next events, or an empty page when nothing has come for a while, at `until` at the latest. Throws ClientError when
  // no node has answered until then.
  std::vector<NodeEvent> next(MonotonicTime until);
  EventSeq last() const { return last_; }  // of what next() has looked at

  Connections& connections() { return connections_; }

 private:
  Connections connections_;
  const std::string target_;
  EventSeq last_;
};

}  // namespace clusterkit
