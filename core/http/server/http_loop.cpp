#include "http/server/http_loop.hpp"

#include <Poco/Exception.h>
#include <Poco/Net/StreamSocketImpl.h>
#include <sys/eventfd.h>

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <utility>

#include "runtime/turn.hpp"

namespace clusterkit::http {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr milliseconds kStopGrace{1000};
constexpr milliseconds kBodyMemoryRetry{10};  // another loop frees memory without waking this one
constexpr seconds kLongestSleep{3600};
constexpr std::chrono::microseconds kShortSleep{50};
constexpr int kLooksBeforeSleep = 8;  // each a system call

MonotonicTime clockNow() { return std::chrono::steady_clock::now(); }

// PollSet has no call that wakes it from another thread, so an eventfd takes part as if it were a socket.
Poco::Net::StreamSocket makeWaker() {
  const int fd = ::eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
  if (fd < 0) throw std::system_error(errno, std::generic_category(), "eventfd");
  return Poco::Net::StreamSocket(new Poco::Net::StreamSocketImpl(fd));
}

}  // namespace

HttpLoop::HttpLoop(const ServerOptions& options, RequestHandler& handler, HttpStats& stats, ServerLoad& load)
    : options_(options),
      waker_(makeWaker()),
      environment_{options_, handler, stats, load, std::make_shared<Mailbox>(waker_.impl()->sockfd())},
      scratch_(ConnectionSocket::kRoom, '\0') {
  environment_.pages = &pages_;
  polled_.add(waker_, Poco::Net::PollSet::POLL_READ);
}

void HttpLoop::listen(std::vector<Poco::Net::ServerSocket> listeners, std::vector<HttpLoop*> sharers) {
  listeners_ = std::move(listeners);
  sharers_ = std::move(sharers);
  beginAccepting();
}

HttpLoop::~HttpLoop() {
  endNewcomers();
  environment_.mailbox->close();
}

void HttpLoop::run() {
  environment_.mailbox->adoptThread();
  while (!stopping_ || (!connections_.empty() && clockNow() < stopBy_)) turn();
  environment_.mailbox->close();
  while (!connections_.empty()) closeConnection(*connections_.begin()->second);
  postponed_.clear();
  environment_.renderer.reset();
}

void HttpLoop::stop() {
  stopRequested_.store(true, std::memory_order_release);
  environment_.mailbox->wake();
}

void HttpLoop::limit(const ServerOptions& options) {
  {
    const std::lock_guard lock(limitsMutex_);
    newLimits_ = options;
  }
  limitsChanged_.store(true, std::memory_order_release);
  environment_.mailbox->wake();
}

void HttpLoop::takeLimits() {
  if (!limitsChanged_.load(std::memory_order_acquire)) return;
  limitsChanged_.store(false, std::memory_order_relaxed);
  const std::lock_guard lock(limitsMutex_);
  options_ = newLimits_;
}

void HttpLoop::turn() {
  const Ready ready = awaitWork();
  takeLimits();
  const Turn together;
  const MonotonicTime now = clockNow();
  ++turn_;
  sendHeldBack(now);
  readWaitingBodies(now);
  serve(ready, now);
  shakeHands(now);
  deliver(environment_.mailbox->takeLocal(), now);
  deliverPostponed(now);
  resumeWaiting(now);
  keepDeadlines(now);
  askWaiters(now);
  pages_.tidy();
  if (!accepting_ && !stopping_ && now >= acceptAgain_) beginAccepting();
  if (stopRequested_.load(std::memory_order_acquire) && !stopping_) beginStopping();
}

// Busy clients ask a few microseconds apart, and to fall asleep between them costs both sides more than to
// look again: when the last sleep was that short, the next one is put off for a moment.
HttpLoop::Ready HttpLoop::awaitWork() {
  const MonotonicTime from = clockNow();
  const Poco::Timespan wait = timeToWait(from);
  if (wait == 0) return polled_.poll(wait);
  for (int looks = sleptShortly_ ? kLooksBeforeSleep : 0; looks > 0; --looks)
    if (Ready ready = polled_.poll(0); !ready.empty()) return ready;
  Ready ready = polled_.poll(wait);
  sleptShortly_ = clockNow() - from < kShortSleep;
  return ready;
}

Poco::Timespan HttpLoop::timeToWait(MonotonicTime now) const {
  if (!waitingForTurn_.empty() || !handshakes_.empty() || !heldBack_.empty() || environment_.waiters->due() ||
      environment_.mailbox->hasLocal() || !postponed_.empty())
    return 0;
  const bool bodyIsNext = !unreadBodies_.empty() && environment_.queuedBodies == 0;
  if (bodyIsNext && !lacksBodyMemory_) return 0;
  MonotonicTime until = std::min(deadlines_.earliest(), now + kLongestSleep);
  if (!accepting_ && !stopping_) until = std::min(until, acceptAgain_);
  if (bodyIsNext) until = std::min(until, now + kBodyMemoryRetry);
  if (stopping_) until = std::min(until, stopBy_);
  if (until <= now) return 0;
  // Rounded up: waking just before the deadline would make the loop spin until it.
  const auto wait = std::chrono::ceil<milliseconds>(until - now);
  return Poco::Timespan(static_cast<Poco::Timespan::TimeDiff>(wait.count()) * Poco::Timespan::MILLISECONDS);
}

// Brings what the loop knows about a connection in line with what the connection wants.
void HttpLoop::settle(Connection& connection) {
  if (connection.finished()) return closeConnection(connection);
  const int mode = (connection.wantsRead() ? Poco::Net::PollSet::POLL_READ : 0) |
                   (connection.wantsWrite() ? Poco::Net::PollSet::POLL_WRITE : 0) |
                   Poco::Net::PollSet::POLL_ERROR;
  if (mode != connection.polledMode) {
    polled_.update(connection.socket(), mode);
    connection.polledMode = mode;
  }
  deadlines_.want(connection.id(), connection.deadlineEntry, connection.deadline());
  if (connection.waits())
    environment_.waiters->add(connection.waiterSlot, connection.interest());
  else
    environment_.waiters->remove(connection.waiterSlot);
  countWaiters();
  if (connection.wantsResume()) waitingForTurn_.push_back(connection.id());
  if (connection.heldBack() && !std::exchange(connection.awaitsSending, true))
    heldBack_.push_back(connection.id());
  if (connection.waitsToRead() && !std::exchange(connection.awaitsReading, true))
    unreadBodies_.push_back(connection.id());
}

void HttpLoop::countWaiters() {
  const std::size_t before = std::exchange(countedWaiters_, environment_.waiters->size());
  if (before != countedWaiters_)
    environment_.stats.waiting.fetch_add(countedWaiters_ - before, std::memory_order_relaxed);
}

void HttpLoop::closeConnection(Connection& connection) {
  const auto owned = connections_.extract(connection.id());
  byDescriptor_[static_cast<std::size_t>(connection.descriptor())] = nullptr;
  environment_.load.leave(connection.source());
  polled_.remove(connection.socket());
  environment_.waiters->remove(connection.waiterSlot);
  deadlines_.drop(connection.id(), connection.deadlineEntry);
  countWaiters();
  environment_.stats.open.fetch_sub(1, std::memory_order_relaxed);
  clients_.fetch_sub(1, std::memory_order_relaxed);
}

void HttpLoop::beginStopping() {
  const MonotonicTime now = clockNow();
  stopping_ = true;
  stopBy_ = now + kStopGrace;
  endAccepting();
  listeners_.clear();
  endNewcomers();
  std::vector<Connection*> all;
  for (const auto& [id, connection] : connections_) all.push_back(connection.get());
  for (Connection* connection : all) {
    connection->stopSoon(now);
    settle(*connection);
  }
}

}  // namespace clusterkit::http
