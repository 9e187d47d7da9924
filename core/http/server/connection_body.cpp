// Back-pressure on large request bodies. A body first waits in its socket, while other bodies are queued or
// memory is short. When it has been read, it waits for the write window. Either wait ends with 503 after the
// request timeout.
#include <algorithm>
#include <string>
#include <utility>

#include "http/server/connection.hpp"

namespace clusterkit::http {
namespace {

Error tooManyBodies() {
  return {ErrorCode::unavailable, "too many request bodies are in progress", Applied::no};
}

}  // namespace

std::optional<Error> Connection::refusalOfBody(std::size_t limit) {
  const std::size_t allowed = std::min(limit, environment_.options.parser.bodyBytes);
  if (!parser_.limitBody(allowed))
    return Error{ErrorCode::tooLarge,
                 "the body is too large; the limit is " + std::to_string(allowed) + " bytes", Applied::no};
  const std::size_t bytes = parser_.announcedBody();
  if (bytes <= kSmallBody) return std::nullopt;
  // An urgent body does not wait for memory. Any other body is refused here only if it can never fit.
  const std::size_t used = urgent_ ? environment_.load.bodyBytes.load(std::memory_order_relaxed) : 0;
  if (used + bytes <= environment_.options.bodyBytesInFlight) return std::nullopt;
  environment_.stats.refusedBodies.fetch_add(1, std::memory_order_relaxed);
  return tooManyBodies();
}

void Connection::expectBody(MonotonicTime now) {
  if (urgent_ || parser_.announcedBody() <= kSmallBody || mayReadBody()) return beginBody();
  setBodyWait(BodyWait::unread);
  phaseDeadline_ = now + environment_.options.requestTimeout;
}

// No body begins in the last eighth of the memory, which is left for urgent requests.
bool Connection::mayReadBody() const {
  if (environment_.bodyBytesLeft == 0 || environment_.queuedBodies > 0) return false;
  const std::size_t used = environment_.load.bodyBytes.load(std::memory_order_relaxed);
  const std::size_t memory = environment_.options.bodyBytesInFlight;
  return used <= memory - memory / 8 && used + parser_.announcedBody() <= memory;
}

void Connection::beginBody() {
  const std::size_t bytes = parser_.announcedBody();
  if (bytes > kSmallBody && !urgent_)
    environment_.bodyBytesLeft -= std::min(environment_.bodyBytesLeft, bytes);
  accountBody(bytes);
  if (parser_.request().expectContinue) output_.write("HTTP/1.1 100 Continue\r\n\r\n");
}

bool Connection::tryReadBody(MonotonicTime now) {
  if (!mayReadBody()) return false;
  setBodyWait(BodyWait::none);
  // The wait does not count against the client's time to send.
  activeSince_ = now;
  phaseDeadline_ = now + environment_.options.requestTimeout;
  beginBody();
  resume(now);
  return true;
}

// The responder holds the slot, so a write keeps its share until it has ended, even if its client has
// disconnected.
void Connection::enterWriteWindow(MonotonicTime now) {
  const Continuation handle = [this](Responder& responder) {
    setBodyWait(BodyWait::none);
    responder.beforeAnswer([slot = std::exchange(writeSlot_, nullptr)](Response&) { slot->release(); });
    environment_.handler.handle(request_, responder);
  };
  WriteWindow::Entry entry = environment_.options.writes->enter(
      request_.body.size(), [mailbox = environment_.mailbox, request = RequestId{id_, serial_}, handle] {
        mailbox->push({request, Resumption{handle}});
      });
  writeSlot_ = std::move(entry.slot);
  if (entry.admitted) return dispatch(handle, now);
  setBodyWait(BodyWait::queued);
  phaseDeadline_ = now + environment_.options.requestTimeout;
}

void Connection::setBodyWait(BodyWait next) {
  const BodyWait previous = std::exchange(bodyWait_, next);
  if (previous == next) return;
  if (previous == BodyWait::queued) --environment_.queuedBodies;
  if (next == BodyWait::queued) ++environment_.queuedBodies;
  if (previous == BodyWait::none) environment_.stats.waitingBodies.fetch_add(1, std::memory_order_relaxed);
  if (next == BodyWait::none) environment_.stats.waitingBodies.fetch_sub(1, std::memory_order_relaxed);
}

void Connection::refuseWaitingBody(MonotonicTime now) {
  environment_.stats.refusedBodies.fetch_add(1, std::memory_order_relaxed);
  if (waitsToRead()) return refuse(tooManyBodies(), now);
  answer(environment_.handler.errors()(tooManyBodies()), now);
}

void Connection::accountBody(std::size_t bytes) {
  if (bytes == accounted_) return;
  environment_.load.bodyBytes.fetch_add(bytes - accounted_, std::memory_order_relaxed);
  accounted_ = bytes;
}

}  // namespace clusterkit::http
