// The one mapping of what the cluster answers to errors of the API, and callbacks that answer a kept
// responder.
#pragma once

#include <chrono>
#include <exception>
#include <memory>
#include <utility>

#include "api/common/backends.hpp"
#include "api/common/router.hpp"
#include "base/json_text.hpp"
#include "http/common/errors.hpp"
#include "http/server/responder.hpp"

namespace clusterkit::http {

// The cluster gets this long for a write or a linearizable read; the server's own limit is longer.
inline constexpr std::chrono::seconds kClusterTimeout{10};
inline MonotonicTime clusterDeadline() { return std::chrono::steady_clock::now() + kClusterTimeout; }

// An array of their ids.
inline void writeNodes(JsonText& json, const ClusterState& state, const Owners& owners) {
  json.beginArray();
  for (const MemberId member : owners) json.string(state.nodeIdOf(member));
  json.endArray();
}

Error errorOf(const Outcome& refused);  // anything but Applied
Error errorOf(const Failure& failure);
// The refusal of a store that has the data of another cluster.
Error foreignData(std::string problem);
// Returns the refusal of a lookup that would name this node in a role that it may have lost.
Error staleMap(const std::string& reason);

// Takes the responder away: whatever else may throw has to be done in a statement before, not in another
// argument of the same call. A callback that gives `responder` and the value to `use`, or answers with the
// error. `use` runs on the callback's thread and may throw RequestError.
template <class T, class Use>
Callback<T> withAnswer(Responder& responder, Use use) {
  auto kept = std::make_shared<Responder>(std::move(responder));
  return [kept, use = std::move(use)](Answer<T> answer) {
    try {
      if (!answer) throw RequestError(errorOf(answer.failure()));
      use(*kept, std::move(answer.value()));
    } catch (const RequestError& refused) {
      kept->fail(refused.error());
    } catch (const std::exception& broken) {
      // Nothing may be thrown into the thread that came back; what the cluster did stands.
      kept->fail({ErrorCode::internal, broken.what(), Applied::unknown});
    }
  };
}

// As above: answers with what `respond` makes of the value.
template <class T, class Respond>
Callback<T> answerTo(Responder& responder, Respond respond) {
  return withAnswer<T>(responder, [respond = std::move(respond)](Responder& to, T value) {
    to.respond(respond(std::move(value)));
  });
}

// As above for a write: an outcome that was refused is an error.
template <class Respond>
Callback<Outcome> answerWrite(Responder& responder, Respond respond) {
  return answerTo<Outcome>(responder, [respond = std::move(respond)](const Outcome& outcome) {
    if (!outcome.applied()) throw RequestError(errorOf(outcome));
    return respond(outcome);
  });
}

// Acts as answerWrite(), but calls `respond` on the render thread.
Callback<Outcome> answerLargeWrite(Responder& responder, std::function<Response(const Outcome&)> respond);

// From the headers Idempotency-Key (1 to 255 bytes) and X-ClusterKit-Index (the index the client had seen
// when it first sent the request). Throws RequestError.
WriteOptions writeOptions(const Call& call);
// Acts as writeOptions() for a command that depends on the state or on the receiving node. A retry is
// recognized by its request, even if that results in another command.
WriteOptions writeOptionsByRequest(const Call& call);
// For what can be repeated without harm, and takes no key.
inline WriteOptions withoutKey(const Call& call) { return {clusterDeadline(), {}, std::string(call.by)}; }

// Of a change that this node cannot show, because its disk is full: it is made all the same.
Response madeElsewhere(const Outcome& outcome);

// Proposes a command for a request and answers with what `respond` makes of the outcome. A `large` response is written on the render thread, and any other on the node loop.
template <class Respond>
void proposeWith(const Cluster& api, Call& call, WriteOptions options, CommandBody command, Respond respond,
                 bool large = false) {
  const auto answer = [&api, respond = std::move(respond)](const Outcome& outcome) {
    try {
      return respond(outcome);
    } catch (const RequestError&) {
      if (api.reader.state()->appliedIndex >= outcome.index) throw;
      return madeElsewhere(outcome);
    }
  };
  api.proposer.propose(
      std::move(command), std::move(options),
      large ? answerLargeWrite(call.responder, answer) : answerWrite(call.responder, answer));
}

// Acts as proposeWith(), with the request's writeOptions().
template <class Respond>
void proposeFor(const Cluster& api, Call& call, CommandBody command, Respond respond, bool large = false) {
  proposeWith(api, call, writeOptions(call), std::move(command), std::move(respond), large);
}

// Throws RequestError 503 when this node is not yet part of a cluster.
void requireCluster(const ClusterState& state);
// Likewise, and 404 when there is no such node.
const NodeRecord& requireNode(const ClusterState& state, const NodeId& id);
// For a renewal that the leader has confirmed. Throws RequestError 503 when `state` is older than its index.
void requireRenewalApplied(const ClusterState& state, LogIndex index);
// For a change that has nothing else to show.
Response respondWithIndex(const Outcome& outcome);

Position positionOf(const ClusterState& state);

// "age_ms": how old what this node shows of the others may be; null when it knows of no cluster.
void writeAge(JsonText& json, const NodeView& node);
// "warnings", when there are any.
void writeWarnings(JsonText& json, const NodeView& node);
// "last_sync", likewise.
void writeLastSync(JsonText& json, const NodeView& node);

}  // namespace clusterkit::http
