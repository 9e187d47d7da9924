// Clients of DNS over TCP: questions behind their lengths, answered in order. One loop.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/lifetime.hpp"
#include "net/listening.hpp"
#include "runtime/event_loop.hpp"

namespace clusterkit::dns {

class TcpClients {
 public:
  using Answer = std::function<std::optional<std::string>(std::string_view packet)>;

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
  };
  void read(int descriptor);
  bool serve(Client& client);  // false: it is to be closed
  void close(int descriptor);
  void closeIdle();

  EventLoop& loop_;
  const Answer answer_;
  std::map<int, Client> clients_;
  Lifetime lifetime_;
};

}  // namespace clusterkit::dns
