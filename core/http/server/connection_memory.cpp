// Charges a connection's unsent output against the server's limited memory for responses.
#include <chrono>
#include <string>
#include <utility>

#include "http/server/connection.hpp"

namespace clusterkit::http {
namespace {

// A client that reads nothing for this long loses its response if others find no memory for theirs.
constexpr std::chrono::seconds kStall{2};

}  // namespace

// Returns `response`, or an error if there is no memory for it. The request has already been carried out.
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

// Claims memory for the unsent part of a stream's piece. Without memory, the stream ends, and its client
// resumes.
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

// Tries to send first, because a slow reader frees space in the socket long before the loop is notified.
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
