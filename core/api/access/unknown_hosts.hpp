// Collects the host names that a node serves only because it does not check them, so that `clusterkit check`
// can propose a value for http.allowed_hosts.
#pragma once

#include <functional>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit::http {

// UnknownHosts keeps the first 16 names. It is thread-safe.
class UnknownHosts {
 public:
  // Ignores a text that is no host name.
  void note(std::string_view name);
  // Returns the names in lower case and in order.
  std::vector<std::string> all() const;

 private:
  mutable std::mutex mutex_;
  std::set<std::string, std::less<>> names_;
};

}  // namespace clusterkit::http
