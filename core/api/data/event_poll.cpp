#include "api/data/event_poll.hpp"

#include "api/common/api_answers.hpp"
#include "api/common/stalled_node.hpp"
#include "base/json_text.hpp"
#include "cluster/codec/event_codec.hpp"
#include "cluster/codec/event_json.hpp"
#include "cluster/quota/older_events.hpp"

namespace clusterkit::http {
namespace {

constexpr std::size_t kAnswerBytes = 256 * 1024;  // of events; one that is larger goes alone

// `more` has further fields, each after a comma.
Response page(const ClusterState& state, const EventCursor& cursor, const std::vector<Bytes>& lines,
              const std::string& more = "") {
  std::string body = "{\"events\":[";
  for (const Bytes& line : lines) {
    if (body.back() == '}') body += ',';
    body += *line;
  }
  body += "],\"last_seq\":" + std::to_string(cursor.last().value);
  body += ",\"oldest_seq\":" + std::to_string(cursor.types().oldestIn(state).value) + more + "}";
  Response response = jsonResponse(std::move(body));
  response.with("Vary", "Accept");
  response.position = positionOf(state);
  return response;
}

// The object must stay flat: the C++ client takes every object or array at that depth for an event.
std::string historyJson(const ClusterState& state) {
  const auto timeOf = [&](EventSeq seq) { return rfc3339(findRetainedEvent(state, seq)->stamp); };
  JsonText json;
  json.beginObject().field("seq", state.oldestEvent().value).field("timestamp", timeOf(state.oldestEvent()));
  if (!state.olderEvents.empty()) {
    std::string types;
    for (std::size_t type = 0; type < eventTypes().size(); ++type)
      if (isRareEvent(type)) types.append(types.empty() ? "" : ",").append(eventTypes()[type]);
    const EventSeq older = oldestRareEvent(state);
    json.field("older_seq", older.value).field("older_timestamp", timeOf(older)).field("older_types", types);
  }
  return json.endObject().take();
}

}  // namespace

std::optional<Response> EventPoll::look() {
  const auto state = api_.reader.state();
  permit_.require(*state);
  std::vector<Bytes> lines;
  std::size_t bytes = 0;
  const EventCursor::Stop stop = cursor_.advance(*state, [&](EventSeq seq) {
    lines.push_back(api_.reader.eventLines().line(*state, seq));
    bytes += lines.back()->size();
    return lines.size() < limit_ && bytes < kAnswerBytes;
  });
  if (stop == EventCursor::Stop::Missing) return historyCut(*state, cursor_);
  // Many events that nobody wants to hear are an answer too: the client goes on behind them.
  if (!lines.empty() || stop != EventCursor::Stop::AtEnd) return page(*state, cursor_, lines);
  if (onStall_ == OnStall::Fail) requireNotStalled(api_);
  return std::nullopt;
}

Response EventPoll::giveUp() {
  if (onStall_ == OnStall::Fail) requireNotStalled(api_);
  return page(*api_.reader.state(), cursor_, {});
}

Response historyBounds(const ClusterState& state, const EventCursor& cursor) {
  return page(state, cursor, {}, state.events.empty() ? "" : ",\"history\":" + historyJson(state));
}

Response historyCut(const ClusterState& state, const EventCursor& cursor) {
  const std::string oldest = std::to_string(cursor.types().oldestIn(state).value);
  Error error{ErrorCode::gone, "the events after " + std::to_string(cursor.last().value) +
                                   " are no longer retained; the oldest one is " + oldest};
  error.name = "history_cut";
  Response response = errorResponse(error);
  response.with(kOldestSeqHeader, oldest).with("Vary", "Accept");
  response.position = positionOf(state);
  return response;
}

}  // namespace clusterkit::http
