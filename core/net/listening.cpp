#include "net/listening.hpp"

#include <Poco/Exception.h>
#include <Poco/Net/ServerSocketImpl.h>
#include <Poco/Net/StreamSocketImpl.h>

#include <cerrno>
#include <optional>
#include <system_error>

#include "net/lookup.hpp"
#include "net/server_sockets.hpp"

namespace clusterkit::net {
namespace {

// A port that is free at one address may be taken at the next one.
constexpr int kPortsTried = 16;

// Poco calls socket() and accept() without these flags.
constexpr int kSocketFlags = SOCK_NONBLOCK | SOCK_CLOEXEC;

struct ListenerImpl : Poco::Net::ServerSocketImpl {
  void init(int family) override { initSocket(family, SOCK_STREAM | kSocketFlags); }
  SocketImpl* acceptConnection(Poco::Net::SocketAddress&) override {
    return new Poco::Net::StreamSocketImpl(::accept4(sockfd(), nullptr, nullptr, kSocketFlags));
  }
  Socket release() {
    Socket released = Socket::owning(sockfd());
    reset();
    return released;
  }
};

struct Listener : Poco::Net::ServerSocket {
  Listener(const SocketAddress& at, int backlog) : ServerSocket(new ListenerImpl, true) {
    const Poco::Net::SocketAddress local(at.data(), at.size());
    // The address can be reused after a restart, but a running process cannot share the port.
    if (at.family() == AF_INET6)
      bind6(local, /*reuseAddress=*/true, /*reusePort=*/false, /*ipV6Only=*/!local.host().isWildcard());
    else
      bind(local, /*reuseAddress=*/true, /*reusePort=*/false);
    if (backlog != kOnlyBind) listen(backlog);
  }
};

std::vector<Poco::Net::ServerSocket> listenAtAll(const std::vector<SocketAddress>& addresses, int backlog) {
  std::vector<Poco::Net::ServerSocket> all;
  int reason = 0;
  for (const SocketAddress& address : addresses) {
    try {
      all.push_back(Listener(all.empty() ? address : address.withPort(all[0].address().port()), backlog));
    } catch (const Poco::Exception& error) {
      reason = error.code();
      if (reason != EADDRNOTAVAIL && reason != EAFNOSUPPORT)
        throw std::system_error(reason, std::generic_category());
    }
  }
  if (all.empty()) throw std::system_error(reason, std::generic_category());
  return all;
}

}  // namespace

std::vector<Poco::Net::ServerSocket> serverSockets(const Address& address, int backlog) {
  const std::vector<SocketAddress> addresses = lookUp(address);
  for (int tried = 1;; ++tried) {
    try {
      return listenAtAll(addresses, backlog);
    } catch (const std::system_error& error) {
      const bool another = address.port == 0 && error.code().value() == EADDRINUSE && tried < kPortsTried;
      if (!another) throw;
    }
  }
}

Listening listenOn(const Address& address, int backlog) {
  Listening all;
  for (const Poco::Net::ServerSocket& socket : serverSockets(address, backlog)) {
    all.port = socket.address().port();
    all.sockets.push_back(static_cast<ListenerImpl*>(socket.impl())->release());
  }
  return all;
}

std::optional<Socket> acceptFrom(const Socket& listening) {
  const int client = ::accept4(listening.descriptor(), nullptr, nullptr, kSocketFlags);
  if (client < 0) return std::nullopt;
  return Socket::owning(client);
}

}  // namespace clusterkit::net
