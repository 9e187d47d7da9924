// Clients of DNS over TCP: questions behind their lengths, answered in order unless one waits for a recursor. One loop.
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

class TcpClients {
 public:
  // False: the packet is no question. `send` may be called later, as long as this object lives.
  using Answer = std::function<bool(std::string_view packet, const Send& send)>;

  TcpClients(EventLoop& loop, Answer answer);
  ~TcpClients();
  TcpClients(const TcpClients&) = delete;
  TcpClients& operator=(const TcpClients&) = delete;

  void accept(const net::Socket& listening);

 private:
  struct Client {
    net::Socket socket;
    std::string input;
    MonotonicTime lastAnswer;
    std::uint64_t serial = 0;  // a later client may get the same descriptor
    bool tooSlow = false;
  };
  void read(int descriptor);
  bool serve(Client& client);  // false: it is to be closed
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
