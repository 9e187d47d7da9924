#include "runtime/socket_watch.hpp"

#include <sys/epoll.h>

#include <array>
#include <cerrno>
#include <system_error>
#include <utility>

namespace clusterkit {

SocketWatch::SocketWatch(DescriptorWatch& loop) : loop_(loop), poll_(::epoll_create1(EPOLL_CLOEXEC)) {
  if (poll_.get() < 0 || !loop_.watch(poll_.get(), [this] { look(); }))
    throw std::system_error(errno, std::generic_category(), "epoll");
}

SocketWatch::~SocketWatch() { loop_.unwatch(poll_.get()); }

void SocketWatch::watch(int descriptor, For what, std::function<void()> ready) {
  epoll_event event{};
  event.events = what == For::Reading ? EPOLLIN : EPOLLOUT;
  event.data.fd = descriptor;
  const bool known = watched_.contains(descriptor);
  if (::epoll_ctl(poll_.get(), known ? EPOLL_CTL_MOD : EPOLL_CTL_ADD, descriptor, &event) != 0)
    throw std::system_error(errno, std::generic_category(), "epoll_ctl");
  watched_[descriptor] = std::make_shared<const std::function<void()>>(std::move(ready));
}

void SocketWatch::unwatch(int descriptor) {
  if (watched_.erase(descriptor) > 0) ::epoll_ctl(poll_.get(), EPOLL_CTL_DEL, descriptor, nullptr);
}

void SocketWatch::look() {
  std::array<epoll_event, 64> events{};
  const int found = ::epoll_wait(poll_.get(), events.data(), static_cast<int>(events.size()), 0);
  for (int i = 0; i < found; ++i) {
    // One before it may have ended it. A descriptor of the same number that began meanwhile only looks too early.
    const auto watched = watched_.find(events[static_cast<std::size_t>(i)].data.fd);
    if (watched == watched_.end()) continue;
    const auto ready = watched->second;
    (*ready)();
  }
}

}  // namespace clusterkit
