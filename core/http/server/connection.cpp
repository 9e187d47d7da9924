#include "http/server/connection.hpp"

#include <algorithm>

#include "base/json_body.hpp"

namespace clusterkit::http {
namespace {

constexpr std::chrono::seconds kTimeToAsk{1};  // for a client that will be turned away

}  // namespace

Connection::Connection(std::uint64_t id, const Poco::Net::StreamSocket& socket,
                       ConnectionEnvironment& environment, MonotonicTime now)
    : waiterSlot(id),
      id_(id),
      socket_(socket),
      source_(socket.peerAddress().host().toString()),
      destination_(socket.address().host().toString()),
      environment_(environment),
      parser_(environment.options.parser),
      claims_(environment.load.responses, environment.stats),
      activeSince_(now),
      // A connection that never says anything gets no longer than one that says half a request.
      phaseDeadline_(now + environment.options.requestTimeout),
      writeDeadline_(MonotonicTime::max()) {}

Connection::~Connection() {
  endWaiting();
  accountBody(0);
  setBodyWait(BodyWait::none);
  // Not in the middle of an answer, which would look whole.
  if (output_.empty() && !stream_) socket_.sayGoodbye();
}

void Connection::runGuarded(const Continuation& work, Responder& responder) {
  try {
    work(responder);
  } catch (const RequestError& refused) {
    responder.fail(refused.error());
  } catch (const JsonError& wrong) {
    responder.fail({ErrorCode::invalid, wrong.what(), Applied::no});
  } catch (const std::exception& broken) {
    responder.fail({ErrorCode::internal, broken.what(), Applied::unknown});
  } catch (...) {
    responder.fail({ErrorCode::internal, "an unknown exception", Applied::unknown});
  }
}

void Connection::dispatch(const Continuation& work, MonotonicTime now) {
  Responder responder(environment_.mailbox, RequestId{id_, serial_}, request_.method,
                      environment_.handler.errors());
  runGuarded(work, responder);
  // An answer that was given at once is here already; others come through the loop.
  for (Delivery& delivery : environment_.mailbox->takeLocal()) {
    if (delivery.id.connection == id_) {
      onDelivery(std::move(delivery), now);
    } else {
      environment_.mailbox->push(std::move(delivery));
    }
  }
}

void Connection::onDelivery(Delivery delivery, MonotonicTime now) {
  if (delivery.id.serial == serial_ && awaitsAdmission_ && phase_ == Phase::reading)
    return onCaughtUp(std::move(delivery), now);
  // Otherwise of a request that was answered by its deadline.
  if (delivery.id.serial != serial_ || phase_ != Phase::handling) return;
  if (auto* whole = std::get_if<WholeAnswer>(&delivery.what)) {
    answer(std::move(whole->response), now);
  } else if (auto* poll = std::get_if<PollBegin>(&delivery.what)) {
    beginPoll(std::move(*poll), now);
  } else if (auto* stream = std::get_if<StreamBegin>(&delivery.what)) {
    beginStream(std::move(*stream), now);
  } else if (auto& next = std::get<Resumption>(delivery.what); next.offloaded) {
    offload(std::move(next.work), now);
  } else {
    if (bodyWait_ == BodyWait::queued) phaseDeadline_ = now + environment_.options.answerTimeout;
    dispatch(next.work, now);
  }
}

void Connection::onDeadline(MonotonicTime now) {
  if (now >= writeDeadline_ && !output_.empty()) {
    environment_.stats.timeouts.fetch_add(1, std::memory_order_relaxed);
    phase_ = Phase::closed;
    return;
  }
  if (!claims_.empty() && now >= stalledAt_) yieldIfStalled(now);
  if (now < phaseDeadline_) return;
  switch (phase_) {
    case Phase::reading:
      if (turnedAway_ && !deaf()) {
        refuse(*turnedAway_, now);
        break;
      }
      if (waitsToRead()) {
        refuseWaitingBody(now);
        break;
      }
      if (!inRequest()) {
        phase_ = Phase::closed;
        return;
      }
      environment_.stats.timeouts.fetch_add(1, std::memory_order_relaxed);
      if (deaf()) {
        phase_ = Phase::closed;
        return;
      }
      refuse({ErrorCode::requestTimeout, "the request did not arrive in time", Applied::no}, now);
      break;
    case Phase::handling:
      if (poll_) {
        giveUpPoll(now);
      } else if (bodyWait_ == BodyWait::queued) {
        refuseWaitingBody(now);
      } else {
        environment_.stats.timeouts.fetch_add(1, std::memory_order_relaxed);
        const Error late{ErrorCode::timeout, "no response in time", Applied::unknown};
        answer(environment_.handler.errors()(toldTo(request_.method, late)), now);
      }
      process(now);
      break;
    case Phase::streaming:
      phaseDeadline_ = now + environment_.options.streamHeartbeat;
      feedStream(now);
      if (stream_ && output_.empty()) stream_->beat(output_);
      break;
    case Phase::draining:
      if (heldBack_) break;
      [[fallthrough]];
    case Phase::closed: phase_ = Phase::closed; return;
  }
  flush(now);
}

void Connection::turnAway(Error reason, MonotonicTime now) {
  turnedAway_ = std::make_unique<Error>(std::move(reason));
  phaseDeadline_ = now + kTimeToAsk;
}

void Connection::endRequest(MonotonicTime now) {
  ++serial_;  // whatever still comes for this request is late
  poll_.reset();
  stream_.reset();
  endWaiting();
  offloaded_.reset();
  writeSlot_.reset();
  awaitsAdmission_ = false;
  setBodyWait(BodyWait::none);
  accountBody(0);
  request_.body.clear();
  request_.body.shrink_to_fit();
  if (!keepAlive_) return beginDrain(now);
  phase_ = Phase::reading;
  activeSince_ = now;
  phaseDeadline_ = now + environment_.options.idleTimeout;
  if (inputEnded_ && input_.empty()) beginDrain(now);
}

void Connection::beginDrain(MonotonicTime now) {
  phase_ = Phase::draining;
  input_.clear();
  activeSince_ = now;
  phaseDeadline_ = now + environment_.options.drainTimeout;
}

void Connection::stopSoon(MonotonicTime now) {
  stopping_ = true;
  if (idle() || socket_.shakesHands() || (turnedAway_ && phase_ == Phase::reading)) phase_ = Phase::closed;
  if (phase_ == Phase::draining)
    phaseDeadline_ = std::min(phaseDeadline_, now + environment_.options.drainTimeout);
  if (poll_) giveUpPoll(now);
  if (bodyWait_ != BodyWait::none && !finished()) refuseWaitingBody(now);
  if (stream_) {
    skipQuietSpan();
    stream_->finish(output_);
    endRequest(now);
  }
  flush(now);
}

MonotonicTime Connection::deadline() const {
  if (output_.empty()) return phaseDeadline_;
  return std::min({phaseDeadline_, writeDeadline_, claims_.empty() ? MonotonicTime::max() : stalledAt_});
}

}  // namespace clusterkit::http
