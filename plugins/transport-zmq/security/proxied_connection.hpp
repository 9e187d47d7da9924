// One connection of the GreetingProxy. Its greeting selects the ROUTER. From then on, bytes are forwarded in
// both directions until one side closes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "local_address.hpp"
#include "security/greeting.hpp"

namespace clusterkit::zmq {

// Runs on the node loop. begin() and service() return false when the connection is finished; the caller then
// destroys the object.
class ProxiedConnection {
 public:
  enum class End : std::uint8_t { client, router };
  struct Routers {
    LocalAddress plain, curve;
  };

  // The sockets are registered with `epoll`, which must outlive this object. Their event data is id * 2 +
  // End.
  ProxiedConnection(net::Socket client, int epoll, std::uint64_t id);
  ~ProxiedConnection();
  ProxiedConnection(const ProxiedConnection&) = delete;
  ProxiedConnection& operator=(const ProxiedConnection&) = delete;

  // Sends the first bytes of the greeting, as a ROUTER would.
  bool begin();
  // Handles the events of one end, with `piece` as the buffer. It reads at most that many bytes, and keeps at
  // most as many unsent for each end.
  bool service(End end, std::uint32_t events, const Routers& routers, std::vector<char>& piece);

  // Returns whether the greeting is still incomplete, so that no ROUTER is chosen yet.
  bool greets() const { return !router_; }

 private:
  struct Side {
    net::Socket socket;
    End end;
    std::optional<std::uint32_t> watched{};  // The registered events; unset before the first registration.
    std::string unsent{};                    // While this is not empty, nothing is read from the other side.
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
  // How many of the ROUTER's first bytes remain to be dropped, because begin() has already sent them.
  std::size_t repeated_ = greetingStart.size();
};

}  // namespace clusterkit::zmq
