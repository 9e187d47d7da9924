// The output side of a connection: queues responses and sends them to the socket.
#include <algorithm>

#include "http/server/accept.hpp"
#include "http/server/connection.hpp"

namespace clusterkit::http {
namespace {

constexpr std::size_t kOutputBacklog =
    32 * 1024;  // no further request is handled until the client has taken some
constexpr std::size_t kLargeOutput = 16 * 1024;

bool isBodiless(const Request& request, const Response& response) {
  return request.method == Method::head || response.status == 204 || response.status == 304;
}

}  // namespace

void Connection::onWritable(MonotonicTime now) {
  flush(now);
  feedStream(now);
  if (phase_ == Phase::reading && !input_.empty() && !backlogged()) resume(now);
}

void Connection::refuse(const Error& error, MonotonicTime now) {
  request_ = Request{};
  request_.method = parser_.request().method;  // as far as it was read: HEAD gets no body here either
  keepAlive_ = false;
  phase_ = Phase::handling;
  answer(environment_.handler.errors()(error), now);
}

void Connection::answer(Response response, MonotonicTime now) {
  if (!environment_.compressor->tryCompress(request_, response, countsAsWaiting_))
    return offload([large = std::move(response)](Responder& to) mutable { to.respond(std::move(large)); },
                   now);
  endJsonLineForCurl(request_, response);
  if (!isBodiless(request_, response)) response = admitted(std::move(response), now);
  keepAlive_ = keepAlive_ && !response.close && !stopping_ && !lastRequest_;
  if (output_.empty()) writeDeadline_ = now + environment_.options.writeTimeout;
  writeHead(response, Framing::length);
  if (!isBodiless(request_, response)) writeBody(std::move(response.body));
  claims_.endAt(output_.sent() + output_.size());
  endRequest(now);
  // A slow reader has as long for its last response as for one on a connection that stays open.
  if (phase_ == Phase::draining && !stopping_ && output_.size() >= kLargeOutput)
    phaseDeadline_ = std::max(phaseDeadline_, now + environment_.options.idleTimeout);
}

void Connection::writeBody(Body body) {
  if (environment_.pages == nullptr || socket_.secured() || !SharedPages::suits(body.view().size()))
    return output_.append(std::move(body));
  Bytes bytes = std::move(body).share();
  environment_.pages->note(bytes);
  output_.share(std::move(bytes));
}

void Connection::writeHead(Response& response, Framing framing) {
  environment_.handler.addHeaders(request_, response);
  const HeadOptions options{framing, keepAlive_, request_.http11, environment_.handler.position(),
                            environment_.date.at(environment_.clock(nullptr))};
  output_.writeWith([&](std::string& out) { appendHead(out, response, options); });
  countAnswer(response.status);
}

void Connection::flush(MonotonicTime now) {
  if (finished()) return;
  // The client's time to take its last response begins when the response may leave.
  if (heldBack_ && phase_ == Phase::draining)
    phaseDeadline_ = std::max(phaseDeadline_, now + environment_.options.drainTimeout);
  if (socket_.unsent()) socket_.flush();
  switch (sendOutput()) {
    case OutputQueue::Flush::failed: phase_ = Phase::closed; return;
    case OutputQueue::Flush::blocked:
      if (output_.sent() != sentBefore_ || writeDeadline_ == MonotonicTime::max()) {
        writeDeadline_ = now + environment_.options.writeTimeout;
      }
      sentBefore_ = output_.sent();
      return;
    case OutputQueue::Flush::done: break;
  }
  writeDeadline_ = MonotonicTime::max();
  if (phase_ != Phase::draining) return;
  phaseDeadline_ = std::min(phaseDeadline_, now + environment_.options.drainTimeout);
  // Closing with unread input would reset the connection and take the answer from the client: say that no
  // more comes, and read on for a while.
  if (inputEnded_ || stopping_) {
    phase_ = Phase::closed;
    return;
  }
  if (!sendEnded_) sendEnded_ = socket_.endSending();
}

// A megabyte for each of a thousand clients would stop the loop for up to half a second.
// A stream limits its own pieces.
OutputQueue::Flush Connection::sendOutput() {
  const bool large = output_.size() >= kLargeOutput && !stream_;
  std::size_t& left = environment_.largeBytesLeft;
  heldBack_ = large && left == 0;
  if (heldBack_) return OutputQueue::Flush::blocked;
  const std::size_t before = output_.size();
  const OutputQueue::Flush result = output_.flush(socket_, environment_.pages);
  claims_.release(output_.sent());
  if (large) left -= std::min(left, before - output_.size());
  return result;
}

bool Connection::hasSmallOutput() const { return !output_.empty() && output_.size() < kLargeOutput; }

bool Connection::backlogged() const { return !output_.empty() && output_.size() > kOutputBacklog; }

void Connection::countAnswer(int status) {
  environment_.stats.requests.fetch_add(1, std::memory_order_relaxed);
  environment_.stats.byClass.at(static_cast<std::size_t>(status / 100) % 6)
      .fetch_add(1, std::memory_order_relaxed);
}

}  // namespace clusterkit::http
