// The addresses of hosts, for a loop that must not block. Each name is looked up on a thread of its own, so a name that hangs
// keeps no other name waiting. Requests for one name share a lookup. [loop]
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/lifetime.hpp"
#include "net/lookup.hpp"
#include "runtime/loop_mailbox.hpp"
#include "services/checks/shortage.hpp"

namespace clusterkit {

class HostLookup {
 public:
  using Lookup = std::function<std::vector<net::SocketAddress>(const Address&)>;
  // The loop outlives it. `lookup` blocks, and may still run when this object is gone.
  explicit HostLookup(EventLoop& loop, Lookup lookup = net::lookUp)
      : lookup_(std::move(lookup)), mailbox_(loop) {}

  void limit(std::size_t names) { room_ = names; }  // that are looked up at a time

  struct Found {
    std::vector<net::SocketAddress> addresses = {};  // at least one
    std::string problem = {};                        // or why there is none
    bool shortage = false;                           // the problem is this node's
  };
  struct Request {
    Address server;
    CheckPace pace;
    Lifetime::Watch asker;
    std::function<void(Found)> done;  // runs on the loop while `asker` lives, perhaps before find() returns
  };
  void find(Request request);

 private:
  void tell(const std::string& host, const Found& found);

  const Lookup lookup_;
  std::size_t room_ = 1024;
  std::map<std::string, std::vector<Request>> waiting_;  // by host; each entry has a thread
  LoopMailbox mailbox_;
};

}  // namespace clusterkit
