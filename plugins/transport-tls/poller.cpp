#include "poller.hpp"

#include <array>
#include <cerrno>
#include <utility>

#include "settings.hpp"

namespace clusterkit::tls_transport {
namespace {

// A handshake takes a millisecond or more, and the loop has other work.
constexpr std::uint64_t kTimeForHandshakes = 2 * kMillisecond;  // of one round

}  // namespace

Poller::Watch::Watch(Poller& poller, int descriptor, Ready ready)
    : poller_(poller), descriptor_(descriptor), id_(++poller.lastId_) {
  control(EPOLL_CTL_ADD, EPOLLIN);
  onReady(std::move(ready));
}

Poller::Watch::~Watch() {
  ::epoll_ctl(poller_.epoll_.get(), EPOLL_CTL_DEL, descriptor_, nullptr);
  poller_.watched_.erase(id_);
}

void Poller::Watch::want(std::uint32_t events) {
  if (events != events_) control(EPOLL_CTL_MOD, events);
}

void Poller::Watch::control(int operation, std::uint32_t events) {
  epoll_event event{};
  event.events = events;
  event.data.u64 = id_;
  if (::epoll_ctl(poller_.epoll_.get(), operation, descriptor_, &event) != 0)
    throw Error(CK_IO, "cannot wait for a socket of the transport", errno);
  events_ = events;
}

Poller::Poller(Host host, Ready afterRound)
    : host_(host),
      readiness_(host.iface<ck_host_readiness_1>(CK_HOST_READINESS)),
      epoll_(::epoll_create1(EPOLL_CLOEXEC)),
      afterRound_(std::move(afterRound)) {
  if (!epoll_.open()) throw Error(CK_IO, "no descriptor to wait for the transport's sockets", errno);
  const auto call = [](void* arg) noexcept {
    auto& self = *static_cast<Poller*>(arg);
    try {
      self.round();
    } catch (...) {
      self.readiness_->unwatch(self.host_.raw()->cx, self.epoll_.get());
      self.host_.fatal(currentError());
    }
  };
  if (readiness_ == nullptr || readiness_->watch(host_.raw()->cx, epoll_.get(), call, this) != CK_OK)
    throw Error(CK_UNSUPPORTED, "the host cannot wait for descriptors (" CK_HOST_READINESS ")");
}

Poller::~Poller() { readiness_->unwatch(host_.raw()->cx, epoll_.get()); }

// Descriptors that are passed over stay ready, and epoll reports the ready ones by turns.
void Poller::round() {
  std::array<epoll_event, 64> events;
  const int found = ::epoll_wait(epoll_.get(), events.data(), static_cast<int>(events.size()), 0);
  if (found < 0 && errno != EINTR) throw Error(CK_IO, "cannot look at the transport's sockets", errno);
  std::uint64_t spent = 0;
  for (int i = 0; i < found; ++i) {
    const std::uint64_t id = events[static_cast<std::size_t>(i)].data.u64;
    const auto place = watched_.find(id);
    if (place == watched_.end()) continue;
    const Watched watched = place->second;  // a copy: the call may destroy its watch
    if (watched.established) {
      watched.ready();
    } else if (spent < kTimeForHandshakes) {
      const std::uint64_t began = host_.now();
      watched.ready();
      spent += host_.now() - began;
    }
  }
  afterRound_();
}

}  // namespace clusterkit::tls_transport
