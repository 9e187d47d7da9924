#include "security/greeting_proxy.hpp"

#include <sys/epoll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <clusterkit/plugin.hpp>
#include <limits>

#include "net/keepalive.hpp"

namespace clusterkit::zmq {
namespace {

constexpr std::uint64_t ms = 1'000'000;
constexpr std::uint64_t greetingTime = 2000 * ms;
constexpr std::uint64_t pauseTime = 100 * ms;  // when the process has no descriptor left
constexpr int acceptBatch = 16;
constexpr std::size_t pieceSize = 64 * 1024;
constexpr std::uint64_t listeningId = 0;  // Marks the listening sockets. Connection ids start at 1.

bool isLackOfRoom(int error) {
  return error == EMFILE || error == ENFILE || error == ENOBUFS || error == ENOMEM;
}

}  // namespace

GreetingProxy::GreetingProxy(std::vector<net::Socket> listening, const ProxiedConnection::Routers& routers)
    : listening_(std::move(listening)),
      routers_(routers),
      epoll_(::epoll_create1(EPOLL_CLOEXEC)),
      piece_(pieceSize) {
  if (epoll_ < 0) throw Error(CK_IO, "no descriptor for the transport's port", errno);
  listen(true);
}

GreetingProxy::~GreetingProxy() {
  connections_.clear();
  ::close(epoll_);
}

void GreetingProxy::listen(bool on) {
  for (const net::Socket& socket : listening_) {
    epoll_event event{};
    event.events = EPOLLIN;
    event.data.u64 = listeningId;
    ::epoll_ctl(epoll_, on ? EPOLL_CTL_ADD : EPOLL_CTL_DEL, socket.descriptor(), &event);
  }
}

void GreetingProxy::service(std::uint64_t now) {
  if (listenAt_ != 0 && now >= listenAt_) {
    listenAt_ = 0;
    listen(true);
  }
  std::array<epoll_event, 64> events{};
  const int count = ::epoll_wait(epoll_, events.data(), static_cast<int>(events.size()), 0);
  for (int i = 0; i < count; ++i) {
    const epoll_event& event = events[static_cast<std::size_t>(i)];
    const std::uint64_t id = event.data.u64 / 2;
    if (id == listeningId) {
      accept(now);
      continue;
    }
    const auto it = connections_.find(id);
    if (it == connections_.end()) continue;  // An event for its other end has just closed it.
    const auto end = static_cast<ProxiedConnection::End>(event.data.u64 % 2);
    if (!it->second.service(end, event.events, routers_, piece_)) connections_.erase(it);
  }
  endLateGreetings(now);
}

void GreetingProxy::accept(std::uint64_t now) {
  for (const net::Socket& socket : listening_)
    for (int taken = 0; taken < acceptBatch; ++taken) {
      auto client = net::acceptFrom(socket);
      if (!client) {
        if (!isLackOfRoom(errno) || listenAt_ != 0) break;
        listen(false);
        listenAt_ = now + pauseTime;
        return;
      }
      net::keepalive::enable(*client);
      const std::uint64_t id = ++made_;
      const auto made = connections_.try_emplace(id, std::move(*client), epoll_, id).first;
      if (made->second.begin())
        greetings_.push_back({now + greetingTime, id});
      else
        connections_.erase(made);
    }
}

void GreetingProxy::endLateGreetings(std::uint64_t now) {
  for (; !greetings_.empty(); greetings_.pop_front()) {
    const auto it = connections_.find(greetings_.front().connection);
    if (it == connections_.end() || !it->second.greets()) continue;
    if (now < greetings_.front().until) return;
    connections_.erase(it);
  }
}

std::uint64_t GreetingProxy::deadline() const {
  std::uint64_t first = std::numeric_limits<std::uint64_t>::max();
  if (!greetings_.empty()) first = greetings_.front().until;
  if (listenAt_ != 0) first = std::min(first, listenAt_);
  return first;
}

std::vector<net::Socket> GreetingProxy::release() {
  if (listenAt_ == 0) listen(false);
  return std::exchange(listening_, {});
}

}  // namespace clusterkit::zmq
