// Resolves host names outside the domain through the resolvers of `dns.recursors`, and caches the results.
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

// Recursors never blocks. Use and destroy it on one loop, which must outlive it and support descriptors.
class Recursors {
 public:
  // This is called when the lookups of a host begin to fail, and not for each further failure.
  using OnFailure = std::function<void(const std::string& host, const std::string& problem)>;
  struct Host {
    HostAddresses known;
    MonotonicTime until;       // The host must be looked up again after this time.
    MonotonicTime answeredAt;  // A recursor last responded at this time.
    // The last lookup failed. `known` keeps the earlier addresses for up to an hour.
    bool failing = false;
  };

  // `servers` must be IP addresses. `timeout` limits one attempt. `onFailure` may be empty.
  Recursors(EventLoop& loop, const std::vector<Address>& servers, Duration timeout, OnFailure onFailure);
  ~Recursors();
  Recursors(const Recursors&) = delete;
  Recursors& operator=(const Recursors&) = delete;

  bool empty() const { return servers_.empty(); }
  // Returns null if the host is not cached. The pointer is valid until the current task of the loop ends.
  const Host* find(const std::string& host) const;
  // Starts the lookups; empty() must be false. `done` runs later, when all have ended or after three
  // timeouts. Returns false if too many callers are waiting; the lookups still run, but `done` is never
  // called.
  bool lookUp(std::vector<std::string> hosts, Task done);

 private:
  struct Attempt {
    HostLookup lookup;
    net::Socket socket;  // Each attempt has its own socket, so a forger must guess the port too.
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
  const Duration timeout_;  // This limits one attempt.
  const OnFailure onFailure_;
  std::vector<net::SocketAddress> servers_;
  std::size_t preferred_ = 0;  // This server responded last.
  std::map<std::string, Host> hosts_;
  std::set<std::string> pending_;  // These hosts are queued or have an attempt in progress.
  std::deque<std::string> queue_;
  std::map<std::string, Attempt> attempts_;
  std::map<std::uint64_t, Waiter> waiters_;
  std::uint64_t lastWaiter_ = 0;
};

}  // namespace clusterkit::dns
