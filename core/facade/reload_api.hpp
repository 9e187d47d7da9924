// A node takes its configuration as it is now: what front ends ask of it, and what they are told.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "facade/answer.hpp"

namespace clusterkit::facade {

struct ReloadView {
  struct Key {
    std::string key;  // "http.max_connections"
    std::optional<std::string> before,
        after;  // as written, or the default; nothing: it is not set, or secret
    bool secret = false;
  };
  struct ClusterKey {
    std::string key, configured, cluster;  // the cluster's value counts
    std::string reason;
  };
  std::vector<Key> taken, restart;  // restart: `before` counts until the node is started again
  std::vector<ClusterKey> cluster;
  std::vector<std::string> problems;  // sinks whose plugin did not start; all else is taken
};

// What the handler needs of the node. Called on the threads of the HTTP server, answers on any thread, exactly once.
class ReloadApi {
 public:
  virtual ~ReloadApi() = default;
  // `by`: who asks (Call::by). All or nothing. Invalid for a configuration that is wrong, Unsupported for a node that has none to read again.
  virtual void reload(std::string by, Callback<ReloadView> done) = 0;
};

}  // namespace clusterkit::facade
