// The input side of a connection: reads the socket, parses requests and admits them.
#include "http/parser/head_checks.hpp"
#include "http/server/accept.hpp"
#include "http/server/connection.hpp"
#include "http/server/ended_stream.hpp"

namespace clusterkit::http {
namespace {

constexpr std::size_t kReadAhead = 16 * 1024;         // beyond the request being handled
constexpr std::size_t kDrainBytes = 4 * 1024 * 1024;  // read and thrown away after the last answer
constexpr int kRequestsPerTurn = 64;
constexpr int kReadsPerTurn = 4;
constexpr char kTlsHandshake = 22;  // the first byte of TLS (RFC 8446, section 5.1), and of no request

using State = ConnectionSocket::State;

// Browsers that want events come back later; all others understand the error.
Response goodbyeTo(const Request& head, const Error& reason, ErrorWriter write) {
  Response response =
      asksFor(head, kEventStream) ? endedStream("too_many_connections") : write(toldTo(head.method, reason));
  response.close = true;
  return response;
}

}  // namespace

void Connection::onReadable(std::string& scratch, MonotonicTime now) {
  receive(scratch, now);
  flush(now);
}

void Connection::receive(std::string& scratch, MonotonicTime now) {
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
  while (phase_ == Phase::reading && !backlogged() && !holdsInput()) {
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
  parser_.setServer(destination_, socket_.secured());
  // No idle connection outlives its certificate: the client comes back with a new one.
  if (socket_.secured() && socket_.client().endsWithin(environment_.options.idleTimeout)) lastRequest_ = true;
  // Nor does a plain connection outlive the reload that makes the port require TLS.
  if (!socket_.secured() && environment_.options.tls && !environment_.options.alsoPlain) lastRequest_ = true;
  const Request& head = parser_.request();
  if (auto admission = admissionOf(head, !turnedAway_)) return applyAdmission(*std::move(admission), now);
  awaitsAdmission_ = true;
  phaseDeadline_ = now + environment_.options.answerTimeout;
  Responder responder(environment_.mailbox, RequestId{id_, serial_}, head.method,
                      environment_.handler.errors());
  runGuarded([this](Responder& to) { environment_.handler.catchUp(to); }, responder);
}

void Connection::onCaughtUp(Delivery delivery, MonotonicTime now) {
  awaitsAdmission_ = false;
  phaseDeadline_ = now + environment_.options.requestTimeout;
  if (auto* failure = std::get_if<WholeAnswer>(&delivery.what))
    applyAdmission(std::move(failure->response), now);
  else
    applyAdmission(*admissionOf(parser_.request(), false), now);
  if (input_.empty()) consume({}, now);  // A request without a body is complete without further input.
  process(now);
}

void Connection::applyAdmission(std::variant<BodyLimit, Response> admission, MonotonicTime now) {
  const Request& head = parser_.request();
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

std::optional<std::variant<BodyLimit, Response>> Connection::admissionOf(const Request& head, bool mayWait) {
  try {
    if (mayWait) return environment_.handler.tryAdmit(head);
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

bool Connection::wantsRead() const {
  if (inputEnded_) return false;
  if (phase_ == Phase::reading) return !more_ && !backlogged() && !holdsInput();
  return discardsInput() || input_.size() < kReadAhead;
}

bool Connection::wantsResume() const {
  if (holdsInput()) return false;
  return more_ || (phase_ == Phase::reading && !input_.empty() && !starved_ && !backlogged());
}

}  // namespace clusterkit::http
