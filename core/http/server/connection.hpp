// One client connection: read -> parse -> handle -> write, again and again. Requests are handled one at a
// time, so that pipelined ones are answered in order; while one waits for its answer, only a little is read
// ahead. HTTP loop only.
#pragma once

#include <Poco/Net/StreamSocket.h>

#include <atomic>
#include <ctime>
#include <limits>
#include <memory>
#include <optional>
#include <string>

#include "http/parser/request_parser.hpp"
#include "http/server/compression.hpp"
#include "http/server/connection_socket.hpp"
#include "http/server/deadlines.hpp"
#include "http/server/http_date.hpp"
#include "http/server/http_stats.hpp"
#include "http/server/pending.hpp"
#include "http/server/request_handler.hpp"
#include "http/server/response_memory.hpp"
#include "http/server/server_load.hpp"
#include "http/server/server_options.hpp"
#include "http/server/shared_pages.hpp"
#include "http/server/waiters.hpp"
#include "runtime/workers.hpp"

namespace clusterkit::http {

// What a connection needs of the loop that runs it.
struct ConnectionEnvironment {
  const ServerOptions& options;
  RequestHandler& handler;
  HttpStats& stats;
  ServerLoad& load;
  std::shared_ptr<Mailbox> mailbox;
  std::time_t (*clock)(std::time_t*) = std::time;
  HttpDate date = {};
  // What all connections together may still send of large responses in this turn.
  std::size_t largeBytesLeft = std::numeric_limits<std::size_t>::max();
  SharedPages* pages = nullptr;  // only for a thread that blocks SIGPIPE
  // The announced bytes of large request bodies that connections may still begin to read in this turn.
  std::size_t bodyBytesLeft = std::numeric_limits<std::size_t>::max();
  std::size_t queuedBodies = 0;                  // that have arrived, and wait for the write window
  std::unique_ptr<ThreadWorkers> renderer = {};  // runs offloaded work; started on first use
  std::shared_ptr<Compressor> compressor = std::make_shared<Compressor>();
  std::shared_ptr<Waiters> waiters = std::make_shared<Waiters>();
};

class Connection {
 public:
  Connection(std::uint64_t id, const Poco::Net::StreamSocket& socket, ConnectionEnvironment& environment,
             MonotonicTime now);
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  // Each may end the connection: ask finished() afterwards. `scratch` is the loop's read buffer.
  void onReadable(std::string& scratch, MonotonicTime now);
  // These are the two halves of onReadable(). Between them, call nothing that changes this connection.
  void receive(std::string& scratch, MonotonicTime now);
  void flush(MonotonicTime now);
  void onWritable(MonotonicTime now);
  void onDelivery(Delivery delivery, MonotonicTime now);
  void onSignal(const QuietSpan& quiet, MonotonicTime now);  // when waits()
  void onDeadline(MonotonicTime now);                        // call when deadline() has passed
  void resume(MonotonicTime now);                            // continues with what was left for fairness
  // When waitsToRead(): begins to read the body. Returns false if the body has to wait longer.
  bool tryReadBody(MonotonicTime now);
  // Beyond a cap: this is the answer to its only request, which it has a moment to send, unless that is urgent.
  void turnAway(Error reason, MonotonicTime now);
  void stopSoon(MonotonicTime now);  // the server is stopping: the answer under way is the last one

  bool finished() const { return phase_ == Phase::closed; }
  bool wantsRead() const;
  bool wantsWrite() const { return (!output_.empty() && !heldBack_) || socket_.unsent(); }
  // Returns true if there is output, and it is too small to count against the bytes of a turn.
  bool hasSmallOutput() const;
  // A large response waits for onWritable() in a turn that has bytes left for it.
  bool heldBack() const { return heldBack_; }
  bool waitsToRead() const { return bodyWait_ == BodyWait::unread; }  // a large body is left in the socket
  bool urgent() const { return urgent_; }                             // see BodyLimit
  // The next onReadable() may compute for milliseconds.
  bool shakesHands() const { return socket_.shakesHands() && !finished(); }
  bool wantsResume() const;  // complete requests may be waiting in our own buffer, or a stream has more
  bool waits() const { return poll_ != nullptr || stream_ != nullptr; }  // for a signal
  Interest interest() const;                                             // when waits()
  bool idle() const { return listens() && !inRequest() && output_.empty(); }
  bool readingRequest() const { return listens() && inRequest() && !awaitsAdmission_; }
  MonotonicTime deadline() const;
  MonotonicTime activeSince() const { return activeSince_; }  // when it became idle, or its request began

  std::uint64_t id() const { return id_; }
  int descriptor() const { return socket_.descriptor(); }
  const Poco::Net::StreamSocket& socket() const { return socket_.raw(); }
  const std::string& source() const { return source_; }

  // The loop's own notes.
  int polledMode = 0;  // what it last told its poll set
  Deadlines::Entry deadlineEntry;
  Waiters::Slot waiterSlot;
  bool awaitsHandshake = false;  // its turn for the next part of it
  bool awaitsSending = false;    // its turn while it is held back
  bool awaitsReading = false;    // its turn to read a large body
  std::uint64_t servedInTurn = 0;

 private:
  enum class Phase : std::uint8_t { reading, handling, streaming, draining, closed };
  enum class BodyWait : std::uint8_t { none, unread, queued };
  // A body up to this size never waits. The number of connections bounds the memory of such bodies.
  static constexpr std::size_t kSmallBody = 4 * 1024;

  bool heard(std::string_view firstBytes, MonotonicTime now);
  void onBroken(MonotonicTime now);
  void process(MonotonicTime now);
  std::size_t consume(std::string_view input, MonotonicTime now);
  void onHead(MonotonicTime now);
  std::optional<std::variant<BodyLimit, Response>> admissionOf(const Request& head, bool mayWait);
  void applyAdmission(std::variant<BodyLimit, Response> admission, MonotonicTime now);
  void onCaughtUp(Delivery delivery, MonotonicTime now);
  bool holdsInput() const { return awaitsAdmission_ || waitsToRead(); }
  std::optional<Error> refusalOfBody(std::size_t limit);
  void expectBody(MonotonicTime now);
  bool mayReadBody() const;
  void beginBody();
  void onComplete(MonotonicTime now);
  void enterWriteWindow(MonotonicTime now);
  void setBodyWait(BodyWait next);
  void refuseWaitingBody(MonotonicTime now);
  void dispatch(const Continuation& work, MonotonicTime now);
  static void runGuarded(const Continuation& work, Responder& responder);
  void offload(Continuation work, MonotonicTime now);
  void abandonQueuedWork(MonotonicTime now);
  void refuse(const Error& error, MonotonicTime now);
  void answer(Response response, MonotonicTime now);
  Response admitted(Response response, MonotonicTime now);
  void claimPiece(MonotonicTime now);
  bool claim(const Bytes& bytes, MonotonicTime now);
  void yieldIfStalled(MonotonicTime now);
  void writeBody(Body body);
  void writeHead(Response& response, Framing framing);
  void endRequest(MonotonicTime now);
  bool beginWaiting();
  void endWaiting();
  Waiting& waiting() const;
  void skipQuietSpan();
  void beginPoll(PollBegin begin, MonotonicTime now);
  void lookAgain(MonotonicTime now);
  void giveUpPoll(MonotonicTime now);
  bool continuePoll(bool last, MonotonicTime now);
  void beginStream(StreamBegin begin, MonotonicTime now);
  void feedStream(MonotonicTime now);
  void continueStream(MonotonicTime now);
  StreamSource::Next takePiece(MonotonicTime now);
  void onEndOfInput(MonotonicTime now);
  OutputQueue::Flush sendOutput();
  void beginDrain(MonotonicTime now);
  void accountBody(std::size_t bytes);
  void countAnswer(int status);
  bool backlogged() const;
  bool listens() const { return phase_ == Phase::reading && !turnedAway_; }
  // A handshake is the beginning of the first request.
  bool inRequest() const { return parser_.started() || socket_.shakesHands(); }
  // An answer would not be understood: the client may expect TLS, and there is none yet.
  bool deaf() const { return socket_.shakesHands() || (silent_ && environment_.options.tls); }
  // Nothing that comes now will ever be answered; it is read so that the end of it is seen.
  bool discardsInput() const { return phase_ == Phase::streaming || phase_ == Phase::draining; }

  const std::uint64_t id_;
  ConnectionSocket socket_;
  const std::string source_, destination_;
  ConnectionEnvironment& environment_;
  Phase phase_ = Phase::reading;
  RequestParser parser_;
  std::string input_;  // received, not yet parsed
  OutputQueue output_;
  ResponseClaims claims_;  // for what is large in it
  Request request_;        // the one being handled
  bool silent_ = true;     // nothing has come yet
  bool keepAlive_ = true;
  bool lastRequest_ = false;  // of a probe without TLS, or of a client whose certificate ends
  bool inputEnded_ = false;
  bool sendEnded_ = false;
  bool stopping_ = false;
  bool heldBack_ = false;
  bool urgent_ = false;
  bool countsAsWaiting_ = false;  // see ServerLoad::waiting
  bool awaitsAdmission_ = false;  // see RequestHandler::tryAdmit()
  BodyWait bodyWait_ = BodyWait::none;
  bool starved_ = false;  // the parser cannot go on with what is in input_
  bool more_ = false;     // left unparsed, or untaken of a stream, for fairness
  std::uint64_t serial_ = 0;
  std::unique_ptr<Error> turnedAway_;             // why, if it is
  std::unique_ptr<LongPoll> poll_;                // of the request being handled
  std::unique_ptr<StreamSource> stream_;          // while streaming
  std::shared_ptr<WriteWindow::Slot> writeSlot_;  // while the body is queued
  std::shared_ptr<const void> offloaded_;         // while set, the result of offloaded work is still wanted
  std::size_t accounted_ = 0;
  std::size_t drained_ = 0;  // read and thrown away
  std::uint64_t sentBefore_ = 0;
  MonotonicTime activeSince_;
  MonotonicTime phaseDeadline_;
  MonotonicTime writeDeadline_;
  // While it has claims: it has stalled unless it has sent more by then.
  MonotonicTime stalledAt_;
  std::uint64_t sentAtLastLook_ = 0;
};

}  // namespace clusterkit::http
