// Asks the resolvers of `dns.recursors` for the addresses of host names, and keeps what they say. One loop, never blocked.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "dns/host_lookup.hpp"
#include "net/address.hpp"
#include "net/socket.hpp"
#include "runtime/event_loop.hpp"
#include "runtime/timer.hpp"

namespace clusterkit::dns {

class Recursors {
 public:
  using OnFailure = std::function<void(const std::string& host, const std::string& problem)>;
  struct Host {
    HostAddresses known;
    MonotonicTime until;       // then it is to be looked up again
    MonotonicTime answeredAt;  // by a recursor
    bool failing = false;
  };

  // `servers`: IP addresses. `onFailure` may be empty.
  Recursors(EventLoop& loop, const std::vector<Address>& servers, Duration timeout, OnFailure onFailure);
  ~Recursors();
  Recursors(const Recursors&) = delete;
  Recursors& operator=(const Recursors&) = delete;

  bool empty() const { return servers_.empty(); }
  const Host* find(
      const std::string& host) const;  // null: it was never looked up; valid until the loop goes on
  // `done` runs later: when all lookups have ended, or after three timeouts. False: too many wait, and it never runs.
  bool lookUp(std::vector<std::string> hosts, Task done);

 private:
  struct Attempt {
    HostLookup lookup;
    net::Socket socket;  // of its own, so that a forger has to guess the port, too
    std::size_t server = 0, number = 0;
    std::unique_ptr<LoopTimer> timeout;
  };
  struct Waiter {
    std::vector<std::string> hosts;
    Task done;
    std::unique_ptr<LoopTimer> timeout;
  };

  void beginQueued();
  void begin(const std::string& host, std::size_t server, std::size_t number);
  void read(const std::string& host);
  void end(std::string host, const std::string& fault);
  void keep(const std::string& host, const HostAddresses& found, const std::string& problem);
  void wakeWaiters();
  void wake(std::uint64_t waiter);
  std::unique_ptr<LoopTimer> after(Duration delay, Task task);

  EventLoop& loop_;
  const Duration timeout_;  // of one attempt
  const OnFailure onFailure_;
  std::vector<net::SocketAddress> servers_;
  std::size_t preferred_ = 0;  // the one that has answered last
  std::map<std::string, Host> hosts_;
  std::set<std::string> pending_;  // queued, or with an attempt
  std::deque<std::string> queue_;
  std::map<std::string, Attempt> attempts_;
  std::map<std::uint64_t, Waiter> waiters_;
  std::uint64_t lastWaiter_ = 0;
};

}  // namespace clusterkit::dns
