// Accepts on the node's port while members without a key are heard: a ROUTER of libzmq speaks either with keys or
// without, so there are two, and each connection is led to the one that its greeting asks for. [loop]
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <utility>
#include <vector>

#include "net/listening.hpp"
#include "security/proxied_connection.hpp"

namespace clusterkit::zmq {

class GreetingProxy {
 public:
  // Throws Error(CK_IO) when the process has no descriptor left.
  GreetingProxy(std::vector<net::Socket> listening, const ProxiedConnection::Routers& routers);
  ~GreetingProxy();
  GreetingProxy(const GreetingProxy&) = delete;
  GreetingProxy& operator=(const GreetingProxy&) = delete;

  // Does some of what can be done now; the descriptor stays readable while there is more.
  void service(std::uint64_t now);
  int descriptor() const { return epoll_; }
  std::uint64_t deadline() const;  // ns on the host's clock; UINT64_MAX = none

  // The listening sockets; whoever has come since the last service() still waits there.
  std::vector<net::Socket> release();

 private:
  struct Greeting {
    std::uint64_t until;
    std::uint64_t connection;
  };

  void listen(bool on);
  void accept(std::uint64_t now);
  void endLateGreetings(std::uint64_t now);

  std::vector<net::Socket> listening_;
  const ProxiedConnection::Routers routers_;
  int epoll_;
  std::map<std::uint64_t, ProxiedConnection> connections_;
  std::uint64_t made_ = 0;
  std::deque<Greeting> greetings_;  // in the order of their ends; some are over already
  std::uint64_t listenAt_ = 0;      // again, after a lack of descriptors; 0: it listens
  std::vector<char> piece_;
};

}  // namespace clusterkit::zmq
