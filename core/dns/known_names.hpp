// Names in any case, and addresses, to the nodes that have them. Looked up for each question, and made anew when nodes
// come and go. One thread.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/model/state.hpp"

namespace clusterkit::dns {

class KnownNames {
 public:
  const std::string* nodeCalled(const ClusterState& state, std::string_view name);
  const std::vector<std::string>& nodesAt(const ClusterState& state,
                                          const std::string& address);  // 4 or 16 bytes

 private:
  void followNodes(const ClusterState& state);

  // When what is kept was made.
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
