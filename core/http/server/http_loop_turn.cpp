// The steps of a turn. Each has a budget of time or bytes, and leaves the rest of its work to the next turn.
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "http/server/http_loop.hpp"

namespace clusterkit::http {
namespace {

using TurnClock = std::chrono::steady_clock;

// At most this many deadlines and waiters are handled before the sockets get their turn again.
constexpr std::size_t kPerTurn = 256;
// Deadlines and waiters each get this much time, because a waiter may write a long list.
constexpr std::chrono::milliseconds kSlice{2};
// Each step that handles requests gets this much time: ready sockets, deliveries, and pipelined requests.
constexpr std::chrono::milliseconds kRequestSlice{8};
// While more sockets are ready, small responses wait for up to this time and one handler. A client on the
// same machine is then woken once for many responses. A wake-up costs about as much as a handler.
constexpr std::chrono::microseconds kGatherTime{250};
constexpr std::size_t kLargeBytesPerTurn = 2 * 1024 * 1024;
constexpr std::size_t kBodyBytesPerTurn = 512 * 1024;

}  // namespace

// A socket that is not served stays ready. After such a turn, the connections that were served longest ago go
// first.
void HttpLoop::serve(const Ready& ready, MonotonicTime now) {
  const bool wasOverloaded = std::exchange(overloaded_, false);
  const MonotonicTime began = TurnClock::now();
  MonotonicTime gathersSince = began;
  bool spent = false;
  const auto serveOne = [&](const Ready::value_type& event) {
    Connection* connection = connectionOf(event.first);
    if (connection == nullptr) {
      sendGathered(now);  // Deliveries and new clients may take long, and may close a connection.
      return serveOwn(event.first, now);
    }
    overloaded_ = spent;
    if (spent) return;
    serveClient(*connection, event.second, now);
    if (ready.size() == 1) return;
    const MonotonicTime served = TurnClock::now();
    spent = served - began > kRequestSlice;
    if (served - gathersSince < kGatherTime) return;
    sendGathered(now);
    gathersSince = TurnClock::now();
  };
  if (!wasOverloaded) {
    for (const auto& event : ready) serveOne(event);
    return sendGathered(now);
  }
  std::vector<std::pair<std::uint64_t, const Ready::value_type*>> order;
  for (const auto& event : ready) {
    const Connection* connection = connectionOf(event.first);
    order.emplace_back(connection != nullptr ? connection->servedInTurn : 0, &event);
  }
  std::ranges::sort(order, [](const auto& a, const auto& b) { return a.first < b.first; });
  for (const auto& next : order) serveOne(*next.second);
  sendGathered(now);
}

// An earlier event of this turn may have closed the socket, and a new connection may have its descriptor.
Connection* HttpLoop::connectionOf(const Poco::Net::Socket& socket) const {
  const auto slot = static_cast<std::size_t>(socket.impl()->sockfd());
  Connection* connection = slot < byDescriptor_.size() ? byDescriptor_[slot] : nullptr;
  return connection != nullptr && connection->socket() == socket ? connection : nullptr;
}

// Serves the waker or a listener. Any other socket belonged to a connection that is closed.
void HttpLoop::serveOwn(const Poco::Net::Socket& socket, MonotonicTime now) {
  const int fd = socket.impl()->sockfd();
  if (fd == waker_.impl()->sockfd()) {
    std::uint64_t count = 0;
    // The waker is emptied before the deliveries are taken, so that no wake-up is lost in between.
    while (::read(fd, &count, sizeof count) < 0 && errno == EINTR) {
    }
    deliver(environment_.mailbox->takeRemote(), now);
    admitNewcomers(now);
  } else if (const auto listener = std::find(listeners_.begin(), listeners_.end(), socket);
             listener != listeners_.end()) {
    acceptAll(*listener, now);
  }
}

void HttpLoop::serveClient(Connection& connection, int mode, MonotonicTime now) {
  if ((mode & Poco::Net::PollSet::POLL_ERROR) != 0) return closeConnection(connection);
  connection.servedInTurn = turn_;
  if (!connection.shakesHands()) {
    if ((mode & Poco::Net::PollSet::POLL_WRITE) != 0) connection.onWritable(now);
    if ((mode & Poco::Net::PollSet::POLL_READ) != 0 && !connection.finished()) {
      connection.receive(scratch_, now);
      if (connection.hasSmallOutput()) return gathered_.push_back(connection.id());
      connection.flush(now);
    }
  }
  if (connection.shakesHands() && !std::exchange(connection.awaitsHandshake, true))
    handshakes_.push_back(connection.id());
  settle(connection);
}

void HttpLoop::sendGathered(MonotonicTime now) {
  for (const std::uint64_t id : gathered_) {
    const auto found = connections_.find(id);
    if (found == connections_.end()) continue;
    found->second->flush(now);
    settle(*found->second);
  }
  gathered_.clear();
}

// This runs first in the turn, so that a new large response cannot pass those that wait.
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

// This runs before the sockets are served, so that a new large body cannot pass those that wait.
void HttpLoop::readWaitingBodies(MonotonicTime now) {
  environment_.bodyBytesLeft = kBodyBytesPerTurn;
  lacksBodyMemory_ = false;
  while (!unreadBodies_.empty() && environment_.bodyBytesLeft > 0 && environment_.queuedBodies == 0) {
    if (const auto found = connections_.find(unreadBodies_.front()); found != connections_.end()) {
      Connection& connection = *found->second;
      lacksBodyMemory_ = connection.waitsToRead() && !connection.tryReadBody(now);
      if (lacksBodyMemory_) break;
      connection.awaitsReading = false;
      settle(connection);
    }
    unreadBodies_.pop_front();
  }
  if (!unreadBodies_.empty()) environment_.bodyBytesLeft = 0;
}

// Finished responses and urgent requests pass the deliveries that still have to run a handler.
void HttpLoop::deliver(std::vector<Delivery> deliveries, MonotonicTime now) {
  const auto isUrgent = [this](const Delivery& delivery) {
    const auto found = connections_.find(delivery.id.connection);
    return found != connections_.end() && found->second->urgent();
  };
  for (Delivery& delivery : deliveries) {
    if (std::holds_alternative<WholeAnswer>(delivery.what) ||
        (postponed_.empty() && TurnClock::now() - now < kRequestSlice) || isUrgent(delivery))
      deliverOne(std::move(delivery), now);
    else
      postponed_.push_back(std::move(delivery));
  }
}

void HttpLoop::deliverOne(Delivery delivery, MonotonicTime now) {
  const auto found = connections_.find(delivery.id.connection);
  if (found == connections_.end()) return;  // the client did not wait
  Connection& connection = *found->second;
  connection.onDelivery(std::move(delivery), now);
  connection.onWritable(now);
  settle(connection);
}

void HttpLoop::deliverPostponed(MonotonicTime now) {
  if (postponed_.empty()) return;
  const MonotonicTime until = TurnClock::now() + kRequestSlice;
  do {
    deliverOne(std::move(postponed_.front()), now);
    postponed_.pop_front();
  } while (!postponed_.empty() && TurnClock::now() < until);
}

void HttpLoop::resumeWaiting(MonotonicTime now) {
  if (waitingForTurn_.empty()) return;
  const MonotonicTime until = TurnClock::now() + kRequestSlice;
  for (std::size_t left = waitingForTurn_.size(); left > 0; --left) {
    const auto found = connections_.find(waitingForTurn_.front());
    waitingForTurn_.pop_front();
    if (found == connections_.end()) continue;
    found->second->resume(now);
    settle(*found->second);
    if (TurnClock::now() > until) return;
  }
}

void HttpLoop::keepDeadlines(MonotonicTime now) {
  if (deadlines_.earliest() > now) return;
  const MonotonicTime until = TurnClock::now() + kSlice;
  for (const std::uint64_t id : deadlines_.due(now, kPerTurn)) {
    const auto found = connections_.find(id);
    if (found == connections_.end()) continue;
    Connection& connection = *found->second;
    deadlines_.drop(id, connection.deadlineEntry);
    if (connection.deadline() <= now) connection.onDeadline(now);
    settle(connection);
    if (TurnClock::now() > until) return;
  }
}

void HttpLoop::askWaiters(MonotonicTime now) {
  MonotonicTime until;
  for (std::size_t asked = 0; asked < kPerTurn; ++asked) {
    const std::optional<Waiters::Visit> visit = environment_.waiters->next();
    if (!visit) return;
    if (asked == 0) until = TurnClock::now() + kSlice;
    Connection& waiter = *connections_.at(visit->id);
    waiter.onSignal(visit->quiet, now);
    settle(waiter);
    if (TurnClock::now() > until) return;
  }
}

}  // namespace clusterkit::http
