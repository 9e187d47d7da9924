// Long polls, and the feed of events that is built on them.
#pragma once

#include <initializer_list>
#include <optional>
#include <string>
#include <vector>

#include "clients/cpp/client/connections.hpp"
#include "clients/cpp/client/event_page.hpp"

namespace clusterkit {

// Returns the deadline of a wait that begins now. The wait is clamped to between 0 and one year.
MonotonicTime endOf(Duration wait);

// Sends a GET that waits at the node until `until`, and for at most EventFeed::kTurn. `target` must already
// have a query. It fails like ask().
http::ClientAnswer longPoll(Connections& connections, const std::string& target, MonotonicTime until,
                            std::initializer_list<int> also = {},
                            const std::vector<http::Header>& headers = {});

// EventFeed reads events page by page from whichever node responds. One thread uses it, but any thread may
// call connections().abort().
class EventFeed {
 public:
  // One long poll lasts at most this long. That bounds the time in which a silent node is noticed.
  static constexpr Duration kTurn = std::chrono::seconds(5);

  // An empty `types` selects all types.
  EventFeed(const std::vector<std::string>& addresses, const std::vector<std::string>& types, Access access);

  void beginAfter(EventSeq seq) { last_ = seq; }
  // Positions the feed after the newest event. Throws ClientError.
  void beginNow(MonotonicTime until);

  // Returns the next events. The result is empty if none has come within kTurn or by `until`. Throws
  // ClientError if no node has responded by then.
  std::vector<NodeEvent> next(MonotonicTime until);
  // Returns the sequence number after which next() continues.
  EventSeq last() const { return last_; }

  Connections& connections() { return connections_; }

 private:
  Connections connections_;
  const std::string target_;
  EventSeq last_;
};

}  // namespace clusterkit
