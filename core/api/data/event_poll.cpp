#include "api/data/event_poll.hpp"

#include "api/common/api_answers.hpp"
#include "api/common/stalled_node.hpp"
#include "base/json_text.hpp"

namespace clusterkit::http {
namespace {

constexpr std::size_t kAnswerBytes = 256 * 1024;  // of events; one that is larger goes alone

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
  if (stop == EventCursor::Stop::Missing) return historyCut(*state, cursor_.last());
  // Many events that nobody wants to hear are an answer too: the client goes on behind them.
  if (!lines.empty() || stop != EventCursor::Stop::AtEnd) return answer(*state, lines);
  if (onStall_ == OnStall::Fail) requireNotStalled(api_);
  return std::nullopt;
}

Response EventPoll::giveUp() {
  if (onStall_ == OnStall::Fail) requireNotStalled(api_);
  return answer(*api_.reader.state(), {});
}

Response EventPoll::answer(const ClusterState& state, const std::vector<Bytes>& lines) const {
  std::string body = "{\"events\":[";
  for (const Bytes& line : lines) {
    if (body.back() == '}') body += ',';
    body += *line;
  }
  body += "],\"last_seq\":" + std::to_string(cursor_.last().value);
  body += ",\"oldest_seq\":" + std::to_string(state.oldestEvent().value) + "}";
  Response response = jsonResponse(std::move(body));
  response.with("Vary", "Accept");
  response.position = positionOf(state);
  return response;
}

Response historyCut(const ClusterState& state, EventSeq last) {
  const std::string oldest = std::to_string(state.oldestEvent().value);
  Error error{ErrorCode::gone, "the events after " + std::to_string(last.value) +
                                   " are no longer retained; the oldest one is " + oldest};
  error.name = "history_cut";
  Response response = errorResponse(error);
  response.with(kOldestSeqHeader, oldest).with("Vary", "Accept");
  response.position = positionOf(state);
  return response;
}

}  // namespace clusterkit::http
