// Listens with a full queue, so that a further connect neither succeeds nor fails.
#pragma once

#include <sys/socket.h>
#include <unistd.h>

#include <stdexcept>
#include <string>

#include "support/loopback.hpp"

namespace clusterkit::test {

class FullListener {
 public:
  // `host` is an IPv4 address in 127.0.0.0/8. Port 0 picks a free port.
  explicit FullListener(const std::string& host = "127.0.0.1", std::uint16_t port = 0)
      : listener_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)), address_(loopback(port)) {
    ::inet_pton(AF_INET, host.c_str(), &address_.sin_addr);
    socklen_t size = sizeof address_;
    auto* address = reinterpret_cast<sockaddr*>(&address_);
    if (::bind(listener_, address, size) != 0 || ::listen(listener_, 0) != 0 ||
        ::getsockname(listener_, address, &size) != 0)
      throw std::runtime_error("cannot listen");
    for (int& filler : fillers_) {
      filler = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
      (void)::connect(filler, address, size);  // EINPROGRESS is what is wanted
    }
  }
  ~FullListener() {
    for (const int filler : fillers_) ::close(filler);
    ::close(listener_);
  }
  FullListener(const FullListener&) = delete;
  FullListener& operator=(const FullListener&) = delete;

  std::uint16_t port() const { return ntohs(address_.sin_port); }

 private:
  int listener_;
  sockaddr_in address_;
  int fillers_[4];
};

}  // namespace clusterkit::test
