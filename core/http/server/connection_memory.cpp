// What a connection's client has not read yet takes memory, of which a server has only so much.
#include <chrono>
#include <string>
#include <utility>

#include "http/server/connection.hpp"

namespace clusterkit::http {
namespace {

// Who takes no byte for so long loses its response when others find no room for theirs.
constexpr std::chrono::seconds kStall{2};

}  // namespace

// The request has been carried out by now.
Response Connection::admitted(Response response, MonotonicTime now) {
  const std::size_t bytes = response.body.view().size();
  if (bytes < kLargeResponse) return response;
  const Bytes body = std::move(response.body).share();
  response.body = body;
  if (claim(body, now)) return response;
  const std::string text =
      "the response has " + std::to_string(bytes) +
      " bytes, and responses that clients have not read yet use up http.max_response_memory";
  Response refusal = environment_.handler.errors()(
      toldTo(request_.method, {ErrorCode::unavailable, text, Applied::unknown}));
  refusal.close = response.close;
  return refusal;
}

// What the socket has not taken of a stream's piece. Without room the stream ends, and its client resumes.
void Connection::claimPiece(MonotonicTime now) {
  if (output_.size() < kLargeResponse || finished()) return;
  for (const Bytes& part : output_.unsent()) {
    if (claim(part, now)) continue;
    phase_ = Phase::closed;
    return;
  }
  claims_.endAt(output_.sent() + output_.size());
}

bool Connection::claim(const Bytes& bytes, MonotonicTime now) {
  if (claims_.empty()) {
    stalledAt_ = now + kStall;
    sentAtLastLook_ = output_.sent();
  }
  return claims_.add(bytes, source_, environment_.options.responseBytes, now);
}

// The socket is asked, because a slow reader makes room in it long before the loop is told.
void Connection::yieldIfStalled(MonotonicTime now) {
  const bool wanted = environment_.load.responses.wantedAt() >= stalledAt_ - kStall;
  stalledAt_ = now + kStall;
  if (wanted) flush(now);
  const bool reads = std::exchange(sentAtLastLook_, output_.sent()) != output_.sent();
  // A socket that has taken all is not watched, so nobody else would ask for the next piece.
  if (output_.empty()) return feedStream(now);
  if (!wanted || reads || heldBack_) return;
  environment_.stats.timeouts.fetch_add(1, std::memory_order_relaxed);
  phase_ = Phase::closed;
}

}  // namespace clusterkit::http
