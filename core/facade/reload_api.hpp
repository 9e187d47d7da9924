// The interface through which front ends make a node read its configuration again.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "facade/answer.hpp"

namespace clusterkit::facade {

// ReloadView reports what a reload changed.
struct ReloadView {
  struct Key {
    std::string key;  // An example is "http.max_connections".
    // Each value is the text in the configuration, or the default. It is unset if the key has no value or is
    // secret.
    std::optional<std::string> before, after;
    bool secret = false;
  };
  // ClusterKey is a key whose configured value differs from the cluster's.
  struct ClusterKey {
    std::string key, configured, cluster;  // The cluster's value applies.
    std::string reason;
  };
  // The keys in `taken` have their new values. Those in `restart` keep `before` until the node restarts.
  std::vector<Key> taken, restart;
  std::vector<ClusterKey> cluster;
  // `problems` describes the sinks whose plugin did not start. All other changes have taken effect.
  std::vector<std::string> problems;
  // `notes` has what the operator should know about a reload that has succeeded, one sentence each.
  std::vector<std::string> notes = {};
};

// ReloadApi is called on the threads of the HTTP server. It calls each callback exactly once, on any thread.
class ReloadApi {
 public:
  virtual ~ReloadApi() = default;
  // Reads the configuration again, and applies all of it or nothing. `by` names the requester (Call::by).
  // Fails with Invalid if the configuration is wrong, and with Unsupported if the node has no configuration
  // to read again.
  virtual void reload(std::string by, Callback<ReloadView> done) = 0;
};

}  // namespace clusterkit::facade
