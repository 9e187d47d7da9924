// Accepts on the node's port while connections without a key are allowed. A ROUTER of libzmq works either
// with keys or without, so there are two. Each connection is forwarded to the one that its greeting asks for.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <utility>
#include <vector>

#include "net/listening.hpp"
#include "security/proxied_connection.hpp"

namespace clusterkit::zmq {

// Runs on the node loop.
class GreetingProxy {
 public:
  // Throws Error(CK_IO) when the process has no descriptor left.
  GreetingProxy(std::vector<net::Socket> listening, const ProxiedConnection::Routers& routers);
  ~GreetingProxy();
  GreetingProxy(const GreetingProxy&) = delete;
  GreetingProxy& operator=(const GreetingProxy&) = delete;

  // Does a bounded amount of work, and closes connections whose greeting is overdue. descriptor() stays
  // readable while there is more to do.
  void service(std::uint64_t now);
  int descriptor() const { return epoll_; }
  // Returns when service() is due, in nanoseconds on the host's clock; UINT64_MAX = never.
  std::uint64_t deadline() const;

  // Gives up the listening sockets. Connections that were not accepted yet stay in their backlog.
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
  std::deque<Greeting> greetings_;  // Sorted by deadline. Some may be complete already.
  std::uint64_t listenAt_ = 0;      // When to listen again after a lack of descriptors; 0 = it listens.
  std::vector<char> piece_;
};

}  // namespace clusterkit::zmq
