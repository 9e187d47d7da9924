// Whether each node has its share of the partitions, for `check`. The leader's plan is the measure, so weights, zones, pins and
// failing nodes count as they do for a rebalance.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "diagnosis/source.hpp"

namespace clusterkit::diagnosis {

struct EvennessAnswer {
  struct Share {
    std::int64_t has = 0, wanted = 0;
  };
  struct MissedPin {
    std::string partition, node, primary;
  };
  std::map<std::string, Share> primaries, copies;  // by node
  std::vector<MissedPin> missedPins;
  std::string evenAfter;   // the setting; empty: primaries do not go back by themselves
  bool cancelled = false;  // the last rebalance
};

// Empty while a rebalance is under way, and when the map changes between the requests. Throws what the client throws.
EvennessAnswer askEvenness(Source& client);

// Each one sentence: what is uneven, and what helps. Pure.
std::vector<std::string> findingsOn(const EvennessAnswer& map);

}  // namespace clusterkit::diagnosis
