// GET /v1/events as a long poll: waits for events behind a number, answers with some of them.
#pragma once

#include <vector>

#include "api/common/backends.hpp"
#include "api/common/stream_authorization.hpp"
#include "api/data/event_cursor.hpp"
#include "http/server/pending.hpp"

namespace clusterkit::http {

class EventPoll final : public LongPoll {
 public:
  // What the poll does if the node is stalled and has no events to return.
  enum class OnStall : std::uint8_t { Respond, Fail };

  EventPoll(const Cluster& api, EventCursor cursor, std::size_t limit, OnStall onStall,
            StreamAuthorization permit)
      : api_(api), cursor_(cursor), limit_(limit), onStall_(onStall), permit_(std::move(permit)) {}

  void describe(Interest& interest) const override { cursor_.describe(interest); }
  void skip(const QuietSpan& quiet) override { cursor_.skip(quiet); }
  std::optional<Response> look() override;
  Response giveUp() override;

 private:
  const Cluster& api_;
  EventCursor cursor_;
  const std::size_t limit_;
  const OnStall onStall_;
  const StreamAuthorization permit_;
};

// Responds to a request without `since`: it has no events, and says where the history begins and ends.
Response historyBounds(const ClusterState& state, const EventCursor& cursor);

// Responds with 410, because the events after the cursor are no longer retained.
Response historyCut(const ClusterState& state, const EventCursor& cursor);

}  // namespace clusterkit::http
