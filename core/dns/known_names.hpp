// An index from names and IP addresses to nodes, both members and external nodes.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/model/state.hpp"

namespace clusterkit::dns {

// KnownNames rebuilds its index when the state's nodes or services have changed. Results are valid until the
// next call. Use it from one thread.
class KnownNames {
 public:
  // Returns the node's name in its registered spelling, or null. `name` matches case-insensitively.
  const std::string* nodeCalled(const ClusterState& state, std::string_view name);
  // Returns the nodes that have `address`, which has 4 or 16 bytes.
  const std::vector<std::string>& nodesAt(const ClusterState& state, const std::string& address);

 private:
  void followNodes(const ClusterState& state);

  // Moment identifies the state from which the index was built.
  struct Moment {
    ClusterId cluster;
    LogIndex services, nodes;
    friend bool operator==(const Moment&, const Moment&) = default;
  };
  Moment nodesAt_;
  std::map<std::string, std::vector<std::string>, std::less<>> byAddress_;
  std::map<std::string, std::string, std::less<>> byNode_;
};

}  // namespace clusterkit::dns
