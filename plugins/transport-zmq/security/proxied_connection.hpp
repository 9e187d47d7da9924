// A connection that came to the port while nodes with and without keys are taken: its greeting says which ROUTER it is
// for; from then on bytes go both ways until one side ends. [loop]
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "local_address.hpp"
#include "security/greeting.hpp"

namespace clusterkit::zmq {

class ProxiedConnection {
 public:
  enum class End : std::uint8_t { client, router };
  struct Routers {
    LocalAddress plain, curve;
  };

  // `epoll` tells of its ends as id * 2 + End.
  ProxiedConnection(net::Socket client, int epoll, std::uint64_t id);

  // Says what a ROUTER would say first. False, like each call below: the connection is over.
  bool begin();
  // Does what one end is ready for. At most `piece` is moved, and as much waits here for either end.
  bool service(End end, std::uint32_t events, const Routers& routers, std::vector<char>& piece);

  bool greets() const { return !router_; }  // nobody knows yet whom it is for

 private:
  struct Side {
    net::Socket socket;
    End end;
    std::optional<std::uint32_t> watched{};  // events; nothing: not by epoll yet
    std::string unsent{};                    // while there is some, nothing more is read for this side
  };

  bool greet(const Routers& routers);
  bool pass(Side& from, Side& to, std::vector<char>& piece);
  static bool send(Side& to, std::string_view bytes);
  bool watch(Side& side, const Side* other) const;

  const int epoll_;
  const std::uint64_t id_;
  Side client_;
  std::optional<Side> router_;
  std::string greeting_;
  std::size_t repeated_ = greetingStart.size();  // of the ROUTER's bytes: begin() has said them already
};

}  // namespace clusterkit::zmq
