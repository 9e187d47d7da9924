// Resolves host names for a loop that must not block.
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

// HostLookup resolves each name on a separate thread, so a lookup that hangs delays no other name. Requests
// for the same name share a lookup. Use and destroy it on the loop.
class HostLookup {
 public:
  using Lookup = std::function<std::vector<net::SocketAddress>(const Address&)>;
  // The loop must outlive the object. `lookup` may block, and may still be running after the object is
  // destroyed.
  explicit HostLookup(EventLoop& loop, Lookup lookup = net::lookUp)
      : lookup_(std::move(lookup)), mailbox_(loop) {}

  void limit(std::size_t names) { room_ = names; }  // Limits the number of concurrent lookups.

  struct Found {
    // There is at least one address, unless `problem` is set.
    std::vector<net::SocketAddress> addresses = {};
    std::string problem = {};  // This says why there is no address.
    bool shortage = false;     // The problem is a lack of resources on this node.
  };
  struct Request {
    Address server;
    CheckPace pace;
    Lifetime::Watch asker;
    // This runs on the loop, possibly before find() returns. It is dropped if `asker` expires first.
    std::function<void(Found)> done;
  };
  void find(Request request);

 private:
  void completeRequests(const std::string& host, const Found& found);

  const Lookup lookup_;
  std::size_t room_ = 1024;
  std::map<std::string, std::vector<Request>> waiting_;  // The key is the host. Each entry has a thread.
  LoopMailbox mailbox_;
};

}  // namespace clusterkit
