// A shrinking set of nodes, grouped by zone. A partition rules out only its few owners and their zones, so
// the time to find a node for it does not depend on the size of the pool.
#pragma once

#include <utility>
#include <vector>

#include "placement/owner_table.hpp"
#include "placement/tie_breaker.hpp"

namespace clusterkit {

class NodePool {
 public:
  bool empty() const { return zones_.empty(); }

  // The nodes of one zone must be added consecutively.
  void add(NodeNumber node, std::uint32_t zone) {
    if (zones_.empty() || zones_.back().number != zone) zones_.push_back({zone, {}});
    zones_.back().nodes.push_back(node);
  }

  // Calls `take` for each node in the zones that fit, and removes the nodes for which it returns true.
  template <class ZoneFits, class Take>
  void extract(const ZoneFits& zoneFits, const Take& take) {
    for (std::size_t z = zones_.size(); z-- > 0;) {
      if (!zoneFits(zones_[z].number)) continue;
      std::erase_if(zones_[z].nodes, take);
      if (zones_[z].nodes.empty()) removeAt(zones_, z);
    }
  }

  // Removes a node, if the pool has it.
  void remove(NodeNumber node, std::uint32_t zone) {
    extract([zone](std::uint32_t z) { return z == zone; }, [node](NodeNumber n) { return n == node; });
  }

  // Returns any node that fits in a zone that fits, or kNobody.
  template <class ZoneFits, class NodeFits>
  NodeNumber pick(TieBreaker& ties, const ZoneFits& zoneFits, const NodeFits& nodeFits) const {
    for (std::size_t left = zones_.size(), z = ties.choose(left); left > 0; --left, ++z) {
      if (z == zones_.size()) z = 0;
      if (!zoneFits(zones_[z].number)) continue;
      const std::vector<NodeNumber>& nodes = zones_[z].nodes;
      for (std::size_t untried = nodes.size(), i = ties.choose(untried); untried > 0; --untried, ++i) {
        if (i == nodes.size()) i = 0;
        if (nodeFits(nodes[i])) return nodes[i];
      }
    }
    return kNobody;
  }

 private:
  struct Zone {
    std::uint32_t number;
    std::vector<NodeNumber> nodes;  // It is never empty.
  };

  static void removeAt(std::vector<Zone>& zones, std::size_t index) {
    std::swap(zones[index], zones.back());
    zones.pop_back();
  }

  std::vector<Zone> zones_;
};

}  // namespace clusterkit
