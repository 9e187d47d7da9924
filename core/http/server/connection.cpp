#include "http/server/connection.hpp"

#include <Poco/Exception.h>

#include <algorithm>
#include <ctime>

#include "base/json_body.hpp"
#include "http/server/accept.hpp"
#include "http/server/ended_stream.hpp"
#include "http/server/head_checks.hpp"

namespace clusterkit::http {
namespace {

constexpr std::size_t kReadAhead = 16 * 1024;  // beyond the request being handled
constexpr std::size_t kOutputBacklog =
    32 * 1024;  // no further request is handled until the client has taken some
constexpr std::size_t kDrainBytes = 4 * 1024 * 1024;  // read and thrown away after the last answer
constexpr std::size_t kLargeOutput = 16 * 1024;
constexpr int kRequestsPerTurn = 64;
constexpr int kReadsPerTurn = 4;
constexpr std::chrono::seconds kTimeToAsk{1};  // for a client that will be turned away
constexpr char kTlsHandshake = 22;  // the first byte of TLS (RFC 8446, section 5.1), and of no request

using State = ConnectionSocket::State;

// Browsers that want events come back later; all others understand the error.
Response goodbyeTo(const Request& head, const Error& reason, ErrorWriter write) {
  Response response =
      asksFor(head, kEventStream) ? endedStream("too_many_connections") : write(toldTo(head.method, reason));
  response.close = true;
  return response;
}

bool isBodiless(const Request& request, const Response& response) {
  return request.method == Method::head || response.status == 204 || response.status == 304;
}

}  // namespace

Connection::Connection(std::uint64_t id, const Poco::Net::StreamSocket& socket,
                       ConnectionEnvironment& environment, MonotonicTime now)
    : id_(id),
      socket_(socket),
      source_(socket.peerAddress().host().toString()),
      environment_(environment),
      parser_(environment.options.parser),
      claims_(environment.load.responses, environment.stats),
      activeSince_(now),
      // A connection that never says anything gets no longer than one that says half a request.
      phaseDeadline_(now + environment.options.requestTimeout),
      writeDeadline_(MonotonicTime::max()) {}

Connection::~Connection() {
  accountBody(0);
  setBodyWait(BodyWait::none);
  // Not in the middle of an answer, which would look whole.
  if (output_.empty() && !stream_) socket_.sayGoodbye();
}

void Connection::onReadable(std::string& scratch, MonotonicTime now) {
  for (int reads = 0; reads < kReadsPerTurn && wantsRead() && !finished(); ++reads) {
    const ConnectionSocket::Moved received = socket_.read(scratch.data(), scratch.size());
    if (received.state == State::Blocked) break;
    if (received.state == State::Failed) return onBroken(now);
    if (received.state == State::Ended) return onEndOfInput(now);
    const std::string_view bytes(scratch.data(), received.bytes);
    if (silent_ && !heard(bytes, now)) return;
    if (discardsInput()) {
      drained_ += bytes.size();
      if (drained_ > kDrainBytes) phase_ = Phase::closed;
      continue;
    }
    if (phase_ == Phase::reading && input_.empty() && !more_) {
      const std::size_t used = consume(bytes, now);  // the usual case: nothing is copied into our buffer
      if (!discardsInput()) input_.assign(bytes.substr(used));
    } else {
      input_.append(bytes);
      process(now);
    }
    if (bytes.size() < scratch.size()) break;
  }
  flush(now);
}

// The first byte tells TLS from a request. False: there is nothing to parse.
bool Connection::heard(std::string_view firstBytes, MonotonicTime now) {
  silent_ = false;
  const ServerOptions& options = environment_.options;
  const bool speaksTls = firstBytes.front() == kTlsHandshake;
  if (speaksTls && options.tls) {
    socket_.secure(options.tls->at(now), firstBytes);
    return false;
  }
  if (!speaksTls && (!options.tls || options.alsoPlain)) return true;
  lastRequest_ = beginsGetOf(firstBytes, options.plainPaths);
  if (lastRequest_) return true;
  environment_.stats.malformed.fetch_add(1, std::memory_order_relaxed);
  const char* advice =
      speaksTls ? "this port speaks no TLS; use http://" : "this port speaks TLS; use https://";
  refuse({ErrorCode::invalid, advice, Applied::no}, now);
  flush(now);
  return false;
}

void Connection::onBroken(MonotonicTime now) {
  if (!socket_.secured()) {
    phase_ = Phase::closed;  // reset by the client
    return;
  }
  // TLS has told the client why. It gets the time to read that.
  environment_.stats.tlsFailures.fetch_add(1, std::memory_order_relaxed);
  socket_.giveUpTls();
  keepAlive_ = false;
  beginDrain(now);
  flush(now);
}

void Connection::onWritable(MonotonicTime now) {
  flush(now);
  feedStream(now);
  if (phase_ == Phase::reading && !input_.empty() && !backlogged()) resume(now);
}

void Connection::resume(MonotonicTime now) {
  more_ = false;
  if (stream_) return feedStream(now);
  process(now);
  flush(now);
}

void Connection::process(MonotonicTime now) {
  if (input_.empty()) return;
  const std::size_t used = consume(input_, now);
  if (discardsInput()) {
    input_.clear();
    return;
  }
  input_.erase(0, used);
  if (input_.empty() && input_.capacity() > kReadAhead) input_.shrink_to_fit();
}

std::size_t Connection::consume(std::string_view input, MonotonicTime now) {
  const std::size_t all = input.size();
  int handled = 0;
  starved_ = false;
  while (phase_ == Phase::reading && !backlogged() && !waitsToRead()) {
    const bool idleBefore = !parser_.started();
    if (input.empty() && idleBefore) break;
    if (idleBefore && ++handled > kRequestsPerTurn) {
      more_ = true;  // other clients first
      break;
    }
    if (idleBefore) parser_.limit(environment_.options.parser);
    const RequestParser::Step step = parser_.feed(input);
    input.remove_prefix(step.consumed);
    if (idleBefore && parser_.started()) {
      activeSince_ = now;
      if (!turnedAway_) phaseDeadline_ = now + environment_.options.requestTimeout;
    }
    if (step.event == RequestParser::Event::needMore) {
      starved_ = true;
      break;
    }
    if (step.event == RequestParser::Event::failed) {
      environment_.stats.malformed.fetch_add(1, std::memory_order_relaxed);
      refuse(parser_.error(), now);
      break;
    }
    if (step.event == RequestParser::Event::head) onHead(now);
    if (step.event == RequestParser::Event::complete) onComplete(now);
  }
  return all - input.size();
}

void Connection::onHead(MonotonicTime now) {
  parser_.setClient(source_, socket_.client());
  // No idle connection outlives its certificate: the client comes back with a new one.
  if (socket_.secured() && socket_.client().endsWithin(environment_.options.idleTimeout)) lastRequest_ = true;
  const Request& head = parser_.request();
  std::variant<BodyLimit, Response> admission = admissionOf(head);
  const auto* limit = std::get_if<BodyLimit>(&admission);
  urgent_ = limit != nullptr && limit->urgent;
  if (turnedAway_) lastRequest_ = true;
  if (turnedAway_ && !urgent_) {
    admission = goodbyeTo(head, *turnedAway_, environment_.handler.errors());
  } else if (limit != nullptr) {
    if (const std::optional<Error> error = refusalOfBody(limit->bytes))
      admission = environment_.handler.errors()(toldTo(head.method, *error));
  }
  if (auto* refusal = std::get_if<Response>(&admission)) {
    // The body behind a refused head is never read as the next request: the connection ends instead.
    request_ = parser_.take();
    keepAlive_ = request_.keepAlive && !parser_.hasBody();
    parser_.reset();
    phase_ = Phase::handling;
    answer(std::move(*refusal), now);
    return;
  }
  if (parser_.hasBody()) expectBody(now);
}

std::variant<BodyLimit, Response> Connection::admissionOf(const Request& head) {
  try {
    return environment_.handler.admit(head);
  } catch (const RequestError& refused) {
    return environment_.handler.errors()(toldTo(head.method, refused.error()));
  } catch (const std::exception& broken) {
    return environment_.handler.errors()({ErrorCode::internal, broken.what(), Applied::no});
  } catch (...) {
    return environment_.handler.errors()({ErrorCode::internal, "an unknown exception", Applied::no});
  }
}

void Connection::onComplete(MonotonicTime now) {
  request_ = parser_.take();
  keepAlive_ = request_.keepAlive && !stopping_;
  parser_.reset();
  phase_ = Phase::handling;
  activeSince_ = now;
  phaseDeadline_ = now + environment_.options.answerTimeout;
  ++serial_;
  if (request_.body.size() > kSmallBody && !urgent_) return enterWriteWindow(now);
  dispatch([this](Responder& responder) { environment_.handler.handle(request_, responder); }, now);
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

void Connection::refuse(const Error& error, MonotonicTime now) {
  request_ = Request{};
  request_.method = parser_.request().method;  // as far as it was read: HEAD gets no body here either
  keepAlive_ = false;
  phase_ = Phase::handling;
  answer(environment_.handler.errors()(error), now);
}

void Connection::answer(Response response, MonotonicTime now) {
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

void Connection::writeHead(const Response& response, Framing framing) {
  const HeadOptions options{framing, keepAlive_, request_.http11, environment_.handler.position(),
                            environment_.date.at(environment_.clock(nullptr))};
  output_.writeWith([&](std::string& out) { appendHead(out, response, options); });
  countAnswer(response.status);
}

void Connection::endRequest(MonotonicTime now) {
  ++serial_;  // whatever still comes for this request is late
  poll_.reset();
  stream_.reset();
  offloaded_.reset();
  writeSlot_.reset();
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

void Connection::onEndOfInput(MonotonicTime now) {
  inputEnded_ = true;
  switch (phase_) {
    case Phase::reading:
      if (parser_.started()) {
        environment_.stats.malformed.fetch_add(1, std::memory_order_relaxed);
        refuse({ErrorCode::invalid, "the request ended before it was complete", Applied::no}, now);
      } else if (input_.empty()) {
        beginDrain(now);
      }
      break;
    case Phase::handling:
      // A client that has closed only its own direction still gets its answer; one that has left looks the
      // same, so it is not waited for.
      if (poll_) giveUpPoll(now);
      abandonQueuedWork(now);
      break;
    case Phase::draining:
      if (heldBack_) break;  // its last response has not had its turn yet
      [[fallthrough]];
    case Phase::streaming:
    case Phase::closed: phase_ = Phase::closed; return;
  }
  flush(now);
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
    stream_->finish(output_);
    endRequest(now);
  }
  flush(now);
}

bool Connection::backlogged() const { return !output_.empty() && output_.size() > kOutputBacklog; }

bool Connection::wantsRead() const {
  if (inputEnded_) return false;
  if (phase_ == Phase::reading) return !more_ && !backlogged() && !waitsToRead();
  return discardsInput() || input_.size() < kReadAhead;
}

bool Connection::wantsResume() const {
  if (waitsToRead()) return false;
  return more_ || (phase_ == Phase::reading && !input_.empty() && !starved_ && !backlogged());
}

MonotonicTime Connection::deadline() const {
  if (output_.empty()) return phaseDeadline_;
  return std::min({phaseDeadline_, writeDeadline_, claims_.empty() ? MonotonicTime::max() : stalledAt_});
}

void Connection::countAnswer(int status) {
  environment_.stats.requests.fetch_add(1, std::memory_order_relaxed);
  environment_.stats.byClass.at(static_cast<std::size_t>(status / 100) % 6)
      .fetch_add(1, std::memory_order_relaxed);
}

}  // namespace clusterkit::http
