// Name resolution that the caller can cancel.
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

// The system's lookup cannot be interrupted, so Resolver runs it on a separate thread, at most one per name
// at a time. A lookup that hangs ends with the system's own timeout. Its thread holds only its own state, and
// may outlive the resolver. The class is thread-safe.
class Resolver {
 public:
  using Lookup = std::function<std::vector<SocketAddress>(const Address&)>;

  explicit Resolver(Lookup lookup = lookUp) : lookup_(std::move(lookup)) {}
  // Returns the resolver that the whole process shares.
  static Resolver& system();

  // Returns at least one address. Nothing is cached, and an IP address is returned without a lookup. Throws
  // LookupError, or whatever `cancellation` throws.
  std::vector<SocketAddress> resolve(const Address& address, const Cancellation& cancellation);

 private:
  struct Question;
  std::shared_ptr<Question> ask(const Address& address);

  const Lookup lookup_;
  std::mutex mutex_;
  std::map<std::string, std::weak_ptr<Question>> asked_;  // The key is the host. mutex_ guards the map.
};

}  // namespace clusterkit::net
