// The connections of DNS over TCP, on which each packet follows its length.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "dns/reply.hpp"
#include "net/listening.hpp"
#include "runtime/event_loop.hpp"
#include "runtime/timer.hpp"

namespace clusterkit::dns {

// TcpClients responds to queries in order, unless one waits for a recursor. It closes idle and slow
// connections. Use and destroy it on one loop, which must outlive it and support descriptors.
class TcpClients {
 public:
  // Handles one packet. Returns false if it is not a query, which closes the connection. `send` may be called
  // later, as long as this object exists.
  using Answer = std::function<bool(std::string_view packet, const Send& send)>;

  TcpClients(EventLoop& loop, Answer answer);
  ~TcpClients();
  TcpClients(const TcpClients&) = delete;
  TcpClients& operator=(const TcpClients&) = delete;

  // Accepts one connection, if one is waiting. At the limit, it closes the client that has been idle longest.
  void accept(const net::Socket& listening);

 private:
  struct Client {
    net::Socket socket;
    std::string input;
    MonotonicTime lastAnswer;
    std::uint64_t serial = 0;  // This tells the client from a later one with the same descriptor.
    bool tooSlow = false;
  };
  void read(int descriptor);
  bool serve(Client& client);  // Returns false if the connection must be closed.
  void send(int descriptor, std::uint64_t serial, std::string_view packet);
  void close(int descriptor);
  void closeIdle();

  EventLoop& loop_;
  const Answer answer_;
  std::map<int, Client> clients_;
  std::uint64_t accepted_ = 0;
  LoopTimer idleTimer_;
};

}  // namespace clusterkit::dns
