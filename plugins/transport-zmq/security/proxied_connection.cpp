#include "security/proxied_connection.hpp"

#include <sys/epoll.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

namespace clusterkit::zmq {
namespace {

constexpr std::uint32_t ended = EPOLLHUP | EPOLLERR;

bool isOnlyLater(int error) { return error == EAGAIN || error == EINTR; }

}  // namespace

ProxiedConnection::ProxiedConnection(net::Socket client, int epoll, std::uint64_t id)
    : epoll_(epoll), id_(id), client_{std::move(client), End::client} {}

// A forked child of the program may have copies of the sockets. Closing would then neither end the ROUTER's
// connection nor remove them from epoll.
ProxiedConnection::~ProxiedConnection() {
  ::epoll_ctl(epoll_, EPOLL_CTL_DEL, client_.socket.descriptor(), nullptr);
  if (!router_) return;
  ::epoll_ctl(epoll_, EPOLL_CTL_DEL, router_->socket.descriptor(), nullptr);
  ::shutdown(router_->socket.descriptor(), SHUT_RDWR);
}

bool ProxiedConnection::begin() {
  return send(client_, greetingStart) && client_.unsent.empty() && watch(client_, nullptr);
}

bool ProxiedConnection::service(End end, std::uint32_t events, const Routers& routers,
                                std::vector<char>& piece) {
  if (!router_) return greet(routers);
  Side& from = end == End::client ? client_ : *router_;
  Side& to = end == End::client ? *router_ : client_;
  if (!from.unsent.empty() && !send(from, std::exchange(from.unsent, {}))) return false;
  const bool readable = (events & (EPOLLIN | ended)) != 0;
  if (readable && to.unsent.empty() && !pass(from, to, piece)) {
    // A ROUTER sends its reason before it closes, and may have closed while the client was still sending.
    pass(to, from, piece);
    return false;
  }
  // When this side has closed, bytes that the other cannot take at once are lost, like the rest of the
  // message.
  if ((events & ended) != 0 && !to.unsent.empty()) return false;
  return watch(from, &to) && watch(to, &from);
}

bool ProxiedConnection::greet(const Routers& routers) {
  std::array<char, greetingSize> bytes{};
  const ssize_t got = ::recv(client_.socket.descriptor(), bytes.data(), greetingSize - greeting_.size(), 0);
  if (got <= 0) return got < 0 && isOnlyLater(errno);
  greeting_.append(bytes.data(), static_cast<std::size_t>(got));
  const Greeting greeting = readGreeting(greeting_);
  if (greeting == Greeting::incomplete) return true;
  if (greeting == Greeting::foreign) return false;
  auto socket = connectTo(greeting == Greeting::curve ? routers.curve : routers.plain);
  if (!socket) return false;
  router_.emplace(Side{std::move(*socket), End::router});
  return send(*router_, greeting_) && watch(*router_, &client_);
}

bool ProxiedConnection::pass(Side& from, Side& to, std::vector<char>& piece) {
  const ssize_t got = ::recv(from.socket.descriptor(), piece.data(), piece.size(), 0);
  if (got <= 0) return got < 0 && isOnlyLater(errno);
  std::string_view bytes(piece.data(), static_cast<std::size_t>(got));
  if (from.end == End::router) {
    const std::size_t known = std::min(repeated_, bytes.size());
    repeated_ -= known;
    bytes.remove_prefix(known);
  }
  return send(to, bytes);
}

bool ProxiedConnection::send(Side& to, std::string_view bytes) {
  if (bytes.empty()) return true;
  const ssize_t sent = ::send(to.socket.descriptor(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
  if (sent < 0 && !isOnlyLater(errno)) return false;
  to.unsent = bytes.substr(static_cast<std::size_t>(std::max<ssize_t>(sent, 0)));
  return true;
}

bool ProxiedConnection::watch(Side& side, const Side* other) const {
  const bool reads = other == nullptr || other->unsent.empty();
  const std::uint32_t wanted = (reads ? EPOLLIN : 0U) | (side.unsent.empty() ? 0U : EPOLLOUT);
  if (side.watched == wanted) return true;
  epoll_event event{};
  event.events = wanted;
  event.data.u64 = id_ * 2 + static_cast<std::uint64_t>(side.end);
  const int change = side.watched ? EPOLL_CTL_MOD : EPOLL_CTL_ADD;
  side.watched = wanted;
  return ::epoll_ctl(epoll_, change, side.socket.descriptor(), &event) == 0;
}

}  // namespace clusterkit::zmq
