#include "poller.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <span>
#include <utility>

#include "settings.hpp"

namespace clusterkit::tls_transport {
namespace {

// A handshake takes a millisecond or more, and the loop has other work.
constexpr std::uint64_t kTimeForHandshakes = 2 * kMillisecond;  // Per round.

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
  const auto onReady = [](void* arg) noexcept {
    auto& self = *static_cast<Poller*>(arg);
    try {
      self.round();
    } catch (...) {
      self.readiness_->unwatch(self.host_.raw()->cx, self.epoll_.get());
      self.host_.fatal(currentError());
    }
  };
  if (readiness_ == nullptr || readiness_->watch(host_.raw()->cx, epoll_.get(), onReady, this) != CK_OK)
    throw Error(CK_UNSUPPORTED, "the host cannot wait for descriptors (" CK_HOST_READINESS ")");
}

Poller::~Poller() { readiness_->unwatch(host_.raw()->cx, epoll_.get()); }

// Skipped descriptors stay ready, and epoll reports ready descriptors round-robin.
void Poller::round() {
  std::array<epoll_event, 64> events;
  const int found = ::epoll_wait(epoll_.get(), events.data(), static_cast<int>(events.size()), 0);
  if (found < 0 && errno != EINTR) throw Error(CK_IO, "cannot look at the transport's sockets", errno);
  std::vector<Turn> handshakes;
  for (const epoll_event& event : std::span(events).first(static_cast<std::size_t>(std::max(found, 0)))) {
    const std::uint64_t id = event.data.u64;
    const auto place = watched_.find(id);
    if (place == watched_.end()) continue;
    if (place->second.established)
      call(id);
    else
      handshakes.push_back({place->second.begun, id});
  }
  shakeHands(std::move(handshakes));
  afterRound_();
}

// If the loop served too many handshakes round-robin, all would time out half done, again and again. So those
// that have begun go first, and then the newest, which has the most time left.
void Poller::shakeHands(std::vector<Turn> turns) {
  if (turns.empty()) return;
  std::sort(turns.begin(), turns.end(), std::greater());
  const std::uint64_t end = host_.now() + kTimeForHandshakes;
  for (const Turn& turn : turns) {
    call(turn.id);
    if (host_.now() >= end) return;
  }
}

void Poller::call(std::uint64_t id) {
  const auto place = watched_.find(id);
  if (place == watched_.end()) return;
  place->second.begun = true;
  const Ready ready = place->second.ready;  // a copy: the call may destroy its watch
  ready();
}

}  // namespace clusterkit::tls_transport
