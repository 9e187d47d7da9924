// Looks names up so that whoever waits can leave: the system's lookup cannot be interrupted, so it runs on a
// thread of its own, one at a time for each name. A lookup that hangs ends by the system's own timeout. It
// holds nothing but its own state and may outlive the resolver.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "net/cancellation.hpp"
#include "net/lookup.hpp"

namespace clusterkit::net {

class Resolver {
 public:
  using Lookup = std::function<std::vector<SocketAddress>(const Address&)>;

  explicit Resolver(Lookup lookup = lookUp) : lookup_(std::move(lookup)) {}
  // The one of this process.
  static Resolver& system();

  // At least one, looked up anew. An IP address is its own answer. Throws LookupError, or what `cancellation`
  // throws. [any]
  std::vector<SocketAddress> resolve(const Address& address, const Cancellation& cancellation);

 private:
  struct Question;
  std::shared_ptr<Question> ask(const Address& address);

  const Lookup lookup_;
  std::mutex mutex_;
  std::map<std::string, std::weak_ptr<Question>> asked_;  // by host; guarded by mutex_
};

}  // namespace clusterkit::net
