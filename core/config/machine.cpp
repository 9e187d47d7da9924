#include "config/machine.hpp"

#include <Poco/Environment.h>

#include <chrono>

#include "net/resolver.hpp"

namespace clusterkit {

std::string systemHostName() { return Poco::Environment::nodeName(); }

std::set<std::string> resolveSeeds(const std::vector<Address>& seeds) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(5);
  const auto withinDeadline = [deadline] {
    if (std::chrono::steady_clock::now() > deadline) throw net::LookupError("the lookup takes too long");
  };
  std::set<std::string> all;
  for (const Address& seed : seeds) {
    try {
      for (const net::SocketAddress& one : net::Resolver::system().resolve(seed, withinDeadline))
        all.insert(one.host());
    } catch (const net::LookupError&) {
      continue;  // The join reports the seeds that it cannot reach.
    }
  }
  return all;
}

}  // namespace clusterkit
