// Checks whether each node has its share of the partitions. The leader's plan is the reference, so weights,
// zones, pins and failing nodes have the same effect as in a rebalance.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "diagnosis/source.hpp"

namespace clusterkit::diagnosis {

struct EvennessResponse {
  struct Share {
    std::int64_t has = 0, wanted = 0;
  };
  struct MissedPin {
    std::string partition, node, primary;
  };
  std::map<std::string, Share> primaries, copies;  // by node
  std::vector<MissedPin> missedPins;
  // The setting rebalance.even_after. It is empty if primaries do not move back automatically.
  std::string evenAfter;
  bool cancelled = false;  // the last rebalance was cancelled
};

// Compares the map with the plan. The result is empty during a rebalance or a mass failure, and if the map
// changes between the requests. Without pins and moves it does not read the map. Throws what the client
// throws.
EvennessResponse askEvenness(Source& client, bool mayHavePins = true);

// Joins the first few of `parts`, and counts the others: "a, b, c, d, e and 2 more".
std::string firstOf(const std::vector<std::string>& parts);

// Returns one sentence for each finding: what is uneven, and what helps. The function is pure.
std::vector<std::string> findingsOn(const EvennessResponse& map);

}  // namespace clusterkit::diagnosis
