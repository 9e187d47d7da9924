#include "http/server/http_loop.hpp"

#include <Poco/Exception.h>
#include <Poco/Net/StreamSocketImpl.h>
#include <sys/eventfd.h>
#include <unistd.h>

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
// Deadlines and waiters that are looked after before sockets have their turn again.
constexpr std::size_t kPerTurn = 256;
constexpr milliseconds kSlice{2};  // for each of the two: a waiter may write a long list
constexpr std::size_t kLargeBytesPerTurn = 2 * 1024 * 1024;
constexpr seconds kLongestSleep{3600};
constexpr std::chrono::microseconds kShortSleep{50};
constexpr int kLooksBeforeSleep = 8;  // each a system call

MonotonicTime clockNow() { return std::chrono::steady_clock::now(); }

// For PollSet, which knows Poco's sockets only.
Poco::Net::StreamSocket pollable(int descriptor) {
  return Poco::Net::StreamSocket(new Poco::Net::StreamSocketImpl(descriptor));
}

// PollSet has no call that wakes it from another thread, so an eventfd takes part as if it were a socket.
Poco::Net::StreamSocket makeWaker() {
  const int fd = ::eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
  if (fd < 0) throw std::system_error(errno, std::generic_category(), "eventfd");
  return pollable(fd);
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

void HttpLoop::listen(std::vector<net::Socket> listeners, std::vector<HttpLoop*> sharers) {
  for (net::Socket& listener : listeners) listeners_.push_back(pollable(listener.release()));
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

std::function<void()> HttpLoop::signaller() const {
  return [mailbox = environment_.mailbox] { mailbox->signal(); };
}

void HttpLoop::turn() {
  const Ready ready = awaitWork();
  takeLimits();
  const Turn together;
  const MonotonicTime now = clockNow();
  sendHeldBack(now);
  serve(ready, now);
  shakeHands(now);
  deliver(environment_.mailbox->takeLocal(), now);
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
  if (!waitingForTurn_.empty() || !handshakes_.empty() || !heldBack_.empty() || waiters_.due() ||
      environment_.mailbox->hasLocal())
    return 0;
  MonotonicTime until = std::min(deadlines_.earliest(), now + kLongestSleep);
  if (!accepting_ && !stopping_) until = std::min(until, acceptAgain_);
  if (stopping_) until = std::min(until, stopBy_);
  if (until <= now) return 0;
  // Rounded up: waking just before the deadline would make the loop spin until it.
  const auto wait = std::chrono::ceil<milliseconds>(until - now);
  return Poco::Timespan(static_cast<Poco::Timespan::TimeDiff>(wait.count()) * Poco::Timespan::MILLISECONDS);
}

void HttpLoop::serve(const Ready& ready, MonotonicTime now) {
  for (const auto& [socket, mode] : ready) {
    const int fd = socket.impl()->sockfd();
    if (fd == waker_.impl()->sockfd()) {
      std::uint64_t count = 0;
      // Emptied before the deliveries are taken, so that no wake-up is lost between the two.
      while (::read(fd, &count, sizeof count) < 0 && errno == EINTR) {
      }
      deliver(environment_.mailbox->takeRemote(), now);
      admitNewcomers(now);
      continue;
    }
    if (std::find(listeners_.begin(), listeners_.end(), socket) != listeners_.end()) {
      acceptAll(fd, now);
      continue;
    }
    Connection* connection = fd >= 0 && static_cast<std::size_t>(fd) < byDescriptor_.size()
                                 ? byDescriptor_[static_cast<std::size_t>(fd)]
                                 : nullptr;
    // An earlier event of this turn may have closed it, and a new connection may have its number already.
    if (connection == nullptr || connection->socket() != socket) continue;
    if ((mode & Poco::Net::PollSet::POLL_ERROR) != 0) {
      closeConnection(*connection);
      continue;
    }
    if (!connection->shakesHands()) {
      if ((mode & Poco::Net::PollSet::POLL_WRITE) != 0) connection->onWritable(now);
      if ((mode & Poco::Net::PollSet::POLL_READ) != 0 && !connection->finished())
        connection->onReadable(scratch_, now);
    }
    if (connection->shakesHands() && !std::exchange(connection->awaitsHandshake, true))
      handshakes_.push_back(connection->id());
    settle(*connection);
  }
}

// First in the turn, so that a new large response cannot pass those that wait.
void HttpLoop::sendHeldBack(MonotonicTime now) {
  environment_.largeBytesLeft = kLargeBytesPerTurn;
  while (!heldBack_.empty() && environment_.largeBytesLeft > 0) {
    const auto found = connections_.find(heldBack_.front());
    heldBack_.pop_front();
    if (found == connections_.end()) continue;
    Connection& connection = *found->second;
    connection.awaitsSending = false;
    connection.onWritable(now);
    settle(connection);
  }
}

void HttpLoop::deliver(std::vector<Delivery> deliveries, MonotonicTime now) {
  for (Delivery& delivery : deliveries) {
    const auto found = connections_.find(delivery.id.connection);
    if (found == connections_.end()) continue;  // the client did not wait
    Connection& connection = *found->second;
    connection.onDelivery(std::move(delivery), now);
    connection.onWritable(now);
    settle(connection);
  }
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
    waiters_.add(connection);
  else
    waiters_.remove(connection);
  waitersChanged();
  if (connection.wantsResume()) waitingForTurn_.push_back(connection.id());
  if (connection.heldBack() && !std::exchange(connection.awaitsSending, true))
    heldBack_.push_back(connection.id());
}

// A node that nobody watches is not woken for each commit.
void HttpLoop::waitersChanged() {
  const std::size_t before = std::exchange(counted_, waiters_.size());
  if (before == counted_) return;
  environment_.stats.waiting.fetch_add(counted_ - before, std::memory_order_relaxed);
  const bool any = counted_ > 0;
  if (any == (before > 0)) return;
  environment_.mailbox->listen(any);
  if (any) waiters_.signal();
}

void HttpLoop::closeConnection(Connection& connection) {
  const auto owned = connections_.extract(connection.id());
  byDescriptor_[static_cast<std::size_t>(connection.descriptor())] = nullptr;
  environment_.load.leave(connection.source());
  polled_.remove(connection.socket());
  waiters_.remove(connection);
  deadlines_.drop(connection.id(), connection.deadlineEntry);
  waitersChanged();
  environment_.stats.open.fetch_sub(1, std::memory_order_relaxed);
  clients_.fetch_sub(1, std::memory_order_relaxed);
}

void HttpLoop::keepDeadlines(MonotonicTime now) {
  if (deadlines_.earliest() > now) return;
  const MonotonicTime until = clockNow() + kSlice;
  for (const std::uint64_t id : deadlines_.due(now, kPerTurn)) {
    const auto found = connections_.find(id);
    if (found == connections_.end()) continue;
    Connection& connection = *found->second;
    deadlines_.drop(id, connection.deadlineEntry);
    if (connection.deadline() <= now) connection.onDeadline(now);
    settle(connection);
    if (clockNow() > until) return;
  }
}

void HttpLoop::askWaiters(MonotonicTime now) {
  if (environment_.mailbox->takeSignal()) waiters_.signal();
  MonotonicTime until;
  for (std::size_t asked = 0; asked < kPerTurn; ++asked) {
    Connection* waiter = waiters_.next();
    if (waiter == nullptr) return;
    if (asked == 0) until = clockNow() + kSlice;
    waiter->onSignal(now);
    settle(*waiter);
    if (clockNow() > until) return;
  }
}

void HttpLoop::resumeWaiting(MonotonicTime now) {
  for (const std::uint64_t id : std::exchange(waitingForTurn_, {})) {
    const auto found = connections_.find(id);
    if (found == connections_.end()) continue;
    found->second->resume(now);
    settle(*found->second);
  }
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
