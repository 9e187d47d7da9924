// Names in any case, and addresses, to the nodes and services that have them. Looked up for each question, and made anew
// when nodes or services come and go. One thread.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/model/state.hpp"

namespace clusterkit::dns {

class KnownNames {
 public:
  // Services whose names differ only in case are one here.
  const std::vector<std::string>& servicesCalled(const ClusterState& state, std::string_view name);
  const std::string* nodeCalled(const ClusterState& state, std::string_view name);
  const std::vector<std::string>& nodesAt(const ClusterState& state,
                                          const std::string& address);  // 4 or 16 bytes

 private:
  void followServices(const ClusterState& state);
  void followNodes(const ClusterState& state);

  // When what is kept was made.
  struct Moment {
    ClusterId cluster;
    LogIndex services, nodes;
    friend bool operator==(const Moment&, const Moment&) = default;
  };
  Moment servicesAt_, nodesAt_;
  std::map<std::string, std::vector<std::string>, std::less<>> byService_, byAddress_;
  std::map<std::string, std::string, std::less<>> byNode_;
};

// The bytes of a numeric address, 4 or 16; empty for a name.
std::string addressBytes(const std::string& host);
std::string hostOfNode(const ClusterState& state, std::string_view node);  // address or name, without a port

}  // namespace clusterkit::dns
