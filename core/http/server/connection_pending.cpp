// A connection whose answer waits or goes on: long polls, streams, and work on the render thread.
#include <Poco/Exception.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <pthread.h>

#include <algorithm>
#include <system_error>
#include <utility>

#include "http/server/connection.hpp"
#include "http/server/ended_stream.hpp"

namespace clusterkit::http {
namespace {

constexpr int kPiecesPerTurn = 16;             // of one stream, before other clients have their turn
constexpr std::size_t kMaxOffloaded = 65'536;  // includes the work of clients that have disconnected
// A client that only closes its sending side does so right after its request. A later close means that it has
// given up.
constexpr std::chrono::seconds kHalfCloseTime{1};
// A connection over the limit occupies one of the few descriptors that probes and other renewals need.
constexpr std::chrono::milliseconds kMaxPollOverLimit{100};
// One in this many connections is kept free of polls and streams, so that watchers can still write.
constexpr std::size_t kConnectionsPerReserved = 64;

// Asks a poll for its answer; what it throws is an answer too.
template <class Ask>
auto answerOf(const Request& request, ErrorWriter write, Ask ask) -> decltype(ask()) {
  try {
    return ask();
  } catch (const RequestError& refused) {
    return write(toldTo(request.method, refused.error()));
  } catch (const std::exception& broken) {
    return write(toldTo(request.method, {ErrorCode::internal, broken.what(), Applied::unknown}));
  }
}

}  // namespace

Waiting& Connection::waiting() const { return poll_ ? static_cast<Waiting&>(*poll_) : *stream_; }

Interest Connection::interest() const {
  Interest interest;
  waiting().describe(interest);
  return interest;
}

void Connection::skipQuietSpan() { waiting().skip(environment_.waiters->quietSpan(waiterSlot)); }

void Connection::onSignal(const QuietSpan& quiet, MonotonicTime now) {
  waiting().skip(quiet);
  if (poll_) lookAgain(now);
  flush(now);
  feedStream(now);
}

// While a piece is under way its client is behind: it takes the next one when it has read this one. The
// socket is asked first, and last inside continueStream(): a piece that leaves in between would be followed
// by nobody, for a socket that takes everything is not watched.
void Connection::feedStream(MonotonicTime now) {
  if (!stream_) return;
  flush(now);
  if (!stream_ || !output_.empty()) return;
  skipQuietSpan();
  continueStream(now);
}

// Returns false if this request may not wait, because it would occupy a reserved connection.
bool Connection::beginWaiting() {
  if (std::exchange(countsAsWaiting_, true)) return true;
  const ConnectionCounts::Connections waiting = environment_.load.waiting.enter(source_);
  const auto fits = [](std::size_t count, std::size_t limit) {
    return count <= limit - limit / kConnectionsPerReserved;
  };
  return urgent_ || (fits(waiting.all, environment_.options.maxConnections) &&
                     fits(waiting.ofSource, environment_.options.maxConnectionsPerSource));
}

void Connection::endWaiting() {
  if (std::exchange(countsAsWaiting_, false)) environment_.load.waiting.leave(source_);
}

void Connection::beginPoll(PollBegin begin, MonotonicTime now) {
  environment_.waiters->remove(waiterSlot);  // It may still describe the previous poll of this connection.
  poll_ = std::move(begin.poll);
  offloaded_.reset();
  phaseDeadline_ = turnedAway_ ? std::min(begin.deadline, now + kMaxPollOverLimit) : begin.deadline;
  lookAgain(now);
  const bool wait = begin.deadline > now && !inputEnded_ && !stopping_ && request_.method != Method::head;
  if (poll_ && !wait) giveUpPoll(now);
  if (!poll_ || beginWaiting()) return;
  // The poll has looked once, so a client that keeps retrying still gets every change. A write
  // that waits has already begun.
  Response refusal = environment_.handler.errors()(toldTo(
      request_.method,
      {ErrorCode::tooManyRequests,
       "too many requests are waiting; watch a prefix instead of many keys, or raise http.max_connections "
       "and http.max_connections_per_source",
       Applied::unknown}));
  refusal.close = true;
  answer(std::move(refusal), now);
}

void Connection::lookAgain(MonotonicTime now) {
  std::optional<Response> found =
      answerOf(request_, environment_.handler.errors(), [this] { return poll_->look(); });
  if (found) return answer(std::move(*found), now);
  continuePoll(false, now);
}

void Connection::giveUpPoll(MonotonicTime now) {
  skipQuietSpan();
  if (continuePoll(true, now)) return;
  answer(answerOf(request_, environment_.handler.errors(), [this] { return poll_->giveUp(); }), now);
}

// Returns true if the poll has ended with a step that continues its request. A resumed step passes through
// the mailbox, so that a poll which it begins does not begin inside the calls of this one.
bool Connection::continuePoll(bool last, MonotonicTime now) {
  if (Continuation step = poll_->resumed(last)) {
    poll_.reset();
    phaseDeadline_ = now + environment_.options.answerTimeout;
    environment_.mailbox->push({RequestId{id_, serial_}, Resumption{std::move(step)}});
    return true;
  }
  Continuation step = poll_->offloaded(last);
  if (!step) return false;
  offload(std::move(step), now);
  return true;
}

// A connection has at most one request in the queue, so the render thread serves connections in turn.
void Connection::offload(Continuation work, MonotonicTime now) {
  poll_.reset();
  phaseDeadline_ = now + environment_.options.answerTimeout;
  offloaded_ = std::make_shared<const bool>();
  const ErrorWriter errors = environment_.handler.errors();
  const std::shared_ptr<Compressor> compressor = takesGzip(request_) ? environment_.compressor : nullptr;
  Task task = [wanted = std::weak_ptr(offloaded_), mailbox = environment_.mailbox, errors, compressor,
               hasWaited = countsAsWaiting_, request = RequestId{id_, serial_}, method = request_.method,
               work = std::move(work)] {
    if (wanted.expired()) return;
    Responder responder(mailbox, request, method, errors);
    if (compressor) compressor->compressResponseOf(responder, hasWaited);
    runGuarded(work, responder);
  };
  std::string problem = "too many large responses are waiting to be written";
  try {
    std::unique_ptr<ThreadWorkers>& renderer = environment_.renderer;
    if (!renderer) {
      renderer =
          std::make_unique<ThreadWorkers>(ThreadWorkers::Limits{.threads = 1, .queued = kMaxOffloaded});
      renderer->tryRunUrgent([] { ::pthread_setname_np(::pthread_self(), "ck-render"); });
    }
    if (urgent_ ? renderer->tryRunUrgent(std::move(task)) : renderer->tryRun(std::move(task))) return;
  } catch (const std::system_error& error) {
    problem = std::string("cannot start the thread that writes large responses: ") + error.what();
  }
  answer(errors(toldTo(request_.method, {ErrorCode::unavailable, problem, Applied::unknown})), now);
}

// Without this, clients that time out and retry would fill the queues with work that nobody waits for.
void Connection::abandonQueuedWork(MonotonicTime now) {
  if (now - activeSince_ < kHalfCloseTime) return;
  if (bodyWait_ == BodyWait::queued) return refuseWaitingBody(now);
  if (!offloaded_) return;
  const Error closed{ErrorCode::unavailable, "the client closed the connection while it waited",
                     Applied::unknown};
  answer(environment_.handler.errors()(toldTo(request_.method, closed)), now);
}

void Connection::beginStream(StreamBegin begin, MonotonicTime now) {
  if (inputEnded_) {
    phase_ = Phase::closed;  // as for an end that comes later: it may have left for good
    return;
  }
  keepAlive_ = false;
  environment_.waiters->remove(waiterSlot);
  if (begin.head.contentType == kEventStream && !beginWaiting())
    return answer(endedStream("too_many_connections"), now);
  writeHead(begin.head, Framing::untilClose);
  if (request_.method == Method::head) return endRequest(now);
  output_.append(std::move(begin.head.body));
  phase_ = Phase::streaming;
  stream_ = std::move(begin.source);
  phaseDeadline_ = now + environment_.options.streamHeartbeat;
  // Thousands of streams wait for hours: what their requests were is not needed any more.
  request_ = {};
  std::string().swap(input_);
  try {
    socket_.raw().setSendBufferSize(static_cast<int>(environment_.options.streamBacklogBytes));
    // A client that has vanished without a word acknowledges no heartbeat; TCP alone would try for a quarter
    // of an hour (RFC 5482).
    const auto patience = static_cast<int>(environment_.options.writeTimeout.count());
    socket_.raw().setOption(IPPROTO_TCP, TCP_USER_TIMEOUT, patience);
  } catch (const Poco::Exception&) {
    phase_ = Phase::closed;  // reset by the client
    return;
  }
  if (stopping_) {
    stream_->finish(output_);
    return endRequest(now);
  }
  continueStream(now);
}

void Connection::continueStream(MonotonicTime now) {
  for (int pieces = 0; pieces < kPiecesPerTurn; ++pieces) {
    const StreamSource::Next next = takePiece(now);
    if (next == StreamSource::Next::End) endRequest(now);
    flush(now);
    claimPiece(now);
    if (next != StreamSource::Next::More || phase_ != Phase::streaming || !output_.empty()) return;
  }
  more_ = true;
}

StreamSource::Next Connection::takePiece(MonotonicTime now) {
  const std::size_t before = output_.size();
  try {
    const StreamSource::Next next = stream_->take(output_);
    if (output_.size() != before) phaseDeadline_ = now + environment_.options.streamHeartbeat;
    return next;
  } catch (const std::exception&) {
    phase_ = Phase::closed;  // within a piece, so nothing more can be said; the client resumes
    return StreamSource::Next::Later;
  }
}

}  // namespace clusterkit::http
