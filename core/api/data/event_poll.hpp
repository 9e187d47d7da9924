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
  Response answer(const ClusterState& state, const std::vector<Bytes>& lines) const;

  const Cluster& api_;
  EventCursor cursor_;
  const std::size_t limit_;
  const OnStall onStall_;
  const StreamAuthorization permit_;
};

// 410: what comes behind `last` is not in the history any more.
Response historyCut(const ClusterState& state, EventSeq last);

}  // namespace clusterkit::http
