// Finds nodes whose followed service may be the server of another node, as after a copied configuration file.
// A copy between them would transfer nothing, and the drop after it would delete the only data.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>

#include "cluster/model/state.hpp"

namespace clusterkit {

// SharedServers compares addresses as text, and resolves no names. A node is suspected only of sharing the
// server of a node whose hooks have started, and that had the address first, so a mistake does not stop the
// node whose configuration was copied. The class is pure, and not thread-safe.
class SharedServers {
 public:
  // Returns whether the result has changed. It is cheap unless nodes, services or stores have changed.
  bool update(const ClusterState& state);
  bool isShared(MemberId member) const { return problems_.contains(member); }
  // Names both nodes and the remedy. Returns an empty string unless isShared().
  std::string problemOf(MemberId member) const { return isShared(member) ? problems_.at(member) : ""; }

 private:
  std::array<std::uint64_t, 4> seen_{};
  std::map<MemberId, std::string> problems_;
};

}  // namespace clusterkit
