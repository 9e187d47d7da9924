// Who comes in: accepting, sharing clients among the threads, the caps, and what happens when descriptors run
// out.
#include <Poco/Exception.h>
#include <Poco/Net/StreamSocketImpl.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "http/server/http_loop.hpp"
#include "os/open_files.hpp"

namespace clusterkit::http {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr int kAcceptsPerTurn = 64;
constexpr milliseconds kAcceptPause{100};  // when the process has no descriptors left
// A half-sent request may be cut off to make room for another client only after this time.
constexpr seconds kPatience{1};
// Of a turn, for all TLS handshakes together: one takes up to some milliseconds, by the server's kind of key.
constexpr milliseconds kHandshakesPerTurn{2};
// Connections beyond the cap that are told so; more are closed without a word.
constexpr std::size_t kRefusalsAtOnce = 64;
// Examining a connection costs a system call. If this many of the oldest have input, none counts as idle.
constexpr std::ptrdiff_t kIdleCandidates = 16;

bool hasUnreadInput(const Connection* connection) {
  char byte = 0;
  return ::recv(connection->descriptor(), &byte, 1, MSG_PEEK | MSG_DONTWAIT) > 0;
}

}  // namespace

void HttpLoop::beginAccepting() {
  for (const auto& listener : listeners_) polled_.add(listener, Poco::Net::PollSet::POLL_READ);
  accepting_ = true;
}

void HttpLoop::endAccepting() {
  if (!std::exchange(accepting_, false)) return;
  for (const auto& listener : listeners_) polled_.remove(listener);
}

void HttpLoop::acceptAll(Poco::Net::ServerSocket& listener, MonotonicTime now) {
  for (int i = 0; i < kAcceptsPerTurn && accepting_; ++i) {
    if (!acceptOne(listener, now)) return;
  }
}

bool HttpLoop::acceptOne(Poco::Net::ServerSocket& listener, MonotonicTime now) {
  Poco::Net::StreamSocket socket = listener.acceptConnection();
  const int fd = socket.impl()->sockfd();
  if (fd < 0) {
    // Without a free descriptor the listener stays readable: somebody has to go, or it would spin.
    const bool exhausted = errno == EMFILE || errno == ENFILE || errno == ENOBUFS || errno == ENOMEM;
    return exhausted ? makeDescriptor(listener, now) : errno == EINTR || errno == ECONNABORTED;
  }
  if (isReserved(fd)) {
    admitReserved(socket, now);
    return true;
  }
  HttpLoop& next = nextSharer();
  next.clients_.fetch_add(1, std::memory_order_relaxed);
  if (&next == this)
    admit(socket, now);
  else
    next.take(socket);
  return true;
}

bool HttpLoop::isReserved(int fd) const {
  return options_.reservesDescriptors && !mayKeepDescriptor(fd, DescriptorUse::Client) &&
         environment_.load.connections() >= kMinClientsPerListener;
}

// The new client takes over the descriptor of the oldest idle one. If none is idle, it may send one request.
void HttpLoop::admitReserved(Poco::Net::StreamSocket& socket, MonotonicTime now) {
  if (Connection* victim = oldestIdle(nullptr)) {
    environment_.stats.refused.fetch_add(1, std::memory_order_relaxed);
    closeConnection(*victim);
    const int copy = ::fcntl(socket.impl()->sockfd(), F_DUPFD_CLOEXEC, 0);
    const Poco::Net::StreamSocket lowest(new Poco::Net::StreamSocketImpl(copy));
    if (copy >= 0 && copy < socket.impl()->sockfd()) socket = lowest;
  }
  const int fd = socket.impl()->sockfd();
  const bool overLimit = isReserved(fd);
  if (overLimit && !mayKeepDescriptor(fd, DescriptorUse::Refusal)) {
    environment_.stats.refused.fetch_add(1, std::memory_order_relaxed);
    return;
  }
  clients_.fetch_add(1, std::memory_order_relaxed);
  admit(socket, now, overLimit);
}

// The one with the fewest clients. Where all places are taken each has its turn: only it can close one of its own.
HttpLoop& HttpLoop::nextSharer() {
  if (environment_.load.connections() >= options_.maxConnections)
    return *sharers_[++turns_ % sharers_.size()];
  return **std::min_element(sharers_.begin(), sharers_.end(), [](const auto* a, const auto* b) {
    return a->clients_.load(std::memory_order_relaxed) < b->clients_.load(std::memory_order_relaxed);
  });
}

void HttpLoop::take(Poco::Net::StreamSocket& socket) {
  {
    const std::lock_guard lock(newcomersMutex_);
    // The socket closes with its last reference, so the accepting thread must not keep one.
    if (!newcomersEnded_) newcomers_.push_back(std::exchange(socket, Poco::Net::StreamSocket()));
  }
  environment_.mailbox->wake();
}

void HttpLoop::admitNewcomers(MonotonicTime now) {
  std::vector<Poco::Net::StreamSocket> newcomers;
  {
    const std::lock_guard lock(newcomersMutex_);
    newcomers.swap(newcomers_);
  }
  for (Poco::Net::StreamSocket& socket : newcomers) admit(socket, now);
}

void HttpLoop::endNewcomers() {
  const std::lock_guard lock(newcomersMutex_);
  newcomersEnded_ = true;
  newcomers_.clear();
}

void HttpLoop::admit(Poco::Net::StreamSocket& socket, MonotonicTime now, bool overLimit) {
  std::unique_ptr<Connection> owned;
  try {
    socket.setBlocking(false);
    socket.setNoDelay(true);
    owned = std::make_unique<Connection>(nextId_++, socket, environment_, now);
    owned->polledMode = Poco::Net::PollSet::POLL_READ;
    polled_.add(socket, owned->polledMode);
  } catch (const Poco::Exception&) {
    clients_.fetch_sub(1, std::memory_order_relaxed);  // has gone away already: there is nobody to talk to
    return;
  }
  Connection& connection = *owned;
  connection.servedInTurn = turn_;
  environment_.stats.accepted.fetch_add(1, std::memory_order_relaxed);
  const ServerLoad::Connections there = environment_.load.enter(connection.source());
  const bool room = !overLimit && makeRoomFor(connection.source(), there, now);
  const auto slot = static_cast<std::size_t>(connection.descriptor());
  if (byDescriptor_.size() <= slot) byDescriptor_.resize(slot + 1, nullptr);
  byDescriptor_[slot] = &connection;
  connections_.emplace(connection.id(), std::move(owned));
  environment_.stats.open.fetch_add(1, std::memory_order_relaxed);
  if (!room && there.all > options_.maxConnections + kRefusalsAtOnce) return closeConnection(connection);
  if (!room) {
    environment_.stats.refused.fetch_add(1, std::memory_order_relaxed);
    connection.turnAway({ErrorCode::unavailable, "too many connections", Applied::no}, now);
  }
  settle(connection);
}

// With many at once, those who have shaken hands are served in between.
void HttpLoop::shakeHands(MonotonicTime now) {
  while (!handshakes_.empty()) {
    const auto found = connections_.find(handshakes_.front());
    handshakes_.pop_front();
    if (found == connections_.end()) continue;
    Connection& connection = *found->second;
    connection.awaitsHandshake = false;
    connection.onReadable(scratch_, now);
    settle(connection);
    if (std::chrono::steady_clock::now() - now > kHandshakesPerTurn) return;
  }
}

// Whether one more connection of this source may live, which is counted in `there`. The oldest idle
// connection of this thread goes first, then one that has left its request half-sent for a while; of the same
// source when that is over its cap.
bool HttpLoop::makeRoomFor(const std::string& source, ServerLoad::Connections there, MonotonicTime now) {
  const bool sourceFull = there.ofSource > options_.maxConnectionsPerSource;
  if (!sourceFull && there.all <= options_.maxConnections) return true;
  const std::string* from = sourceFull ? &source : nullptr;
  Connection* victim = oldestIdle(from);
  if (victim == nullptr) victim = slowest(from, now);
  if (victim == nullptr) return false;
  environment_.stats.refused.fetch_add(1, std::memory_order_relaxed);
  closeConnection(*victim);
  return true;
}

// A connection whose request has arrived is not idle, even if this loop has yet to read it.
Connection* HttpLoop::oldestIdle(const std::string* source) const {
  std::vector<Connection*> idle;
  for (const auto& [id, connection] : connections_)
    if (connection->idle() && (source == nullptr || connection->source() == *source))
      idle.push_back(connection.get());
  const auto end = idle.begin() + std::min(std::ssize(idle), kIdleCandidates);
  std::partial_sort(idle.begin(), end, idle.end(), [](const Connection* a, const Connection* b) {
    return std::pair(a->activeSince(), a->id()) < std::pair(b->activeSince(), b->id());
  });
  const auto found = std::find_if_not(idle.begin(), end, hasUnreadInput);
  return found == end ? nullptr : *found;
}

// The half-sent request of the client with the most connections that has half-sent ones; of several the
// oldest.
Connection* HttpLoop::slowest(const std::string* source, MonotonicTime now) const {
  Connection* found = nullptr;
  std::size_t most = 0;
  for (const auto& [id, connection] : connections_) {
    if (source != nullptr && connection->source() != *source) continue;
    if (!connection->readingRequest() || now - connection->activeSince() < kPatience) continue;
    const std::size_t company = environment_.load.connectionsOf(connection->source());
    const bool older = found != nullptr && connection->activeSince() < found->activeSince();
    if (company < most || (company == most && !older)) continue;
    found = connection.get();
    most = company;
  }
  return found;
}

// True when the next client may be looked at: the oldest idle one has made room, or this one is turned away.
// Linux takes a descriptor before it looks whether there is a client at all.
bool HttpLoop::makeDescriptor(Poco::Net::ServerSocket& listener, MonotonicTime now) {
  pollfd waiting{listener.impl()->sockfd(), POLLIN, 0};  // Poco's own poll takes a descriptor too
  if (::poll(&waiting, 1, 0) <= 0) return false;
  if (Connection* victim = oldestIdle(nullptr)) {
    closeConnection(*victim);
    return true;
  }
  if (spare_.turnAway(listener)) {
    environment_.stats.refused.fetch_add(1, std::memory_order_relaxed);
    return true;
  }
  endAccepting();
  acceptAgain_ = now + kAcceptPause;
  return false;
}

}  // namespace clusterkit::http
