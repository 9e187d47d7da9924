// Why something is as it is, and what it waits for. Every text is for people, and a whole sentence unless said otherwise.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cluster/model/state.hpp"
#include "cluster/replication/membership.hpp"
#include "cluster/replication/node_conditions.hpp"

namespace clusterkit::explain {

// What any node knows.
struct Situation {
  ClusterState state;  // of a cluster that exists
  Membership membership;
  NodeConditions news;
  WallTime now;
};

struct Wait {
  std::string what;
  std::optional<WallTime> since = {};  // none: not known
  std::string remedy = {};             // empty: it passes by itself
};

struct Explanation {
  std::string subject;  // a name
  std::string summary;
  std::optional<WallTime> since = {};  // when the summary became true; none: not known
  std::vector<std::string> reasons = {};
  std::vector<Wait> waiting = {};
};

// The first two plan a rebalance, which takes up to 0.1 s.
Explanation explainPartition(const Situation& situation, PartitionId partition);
Explanation explainNode(const Situation& situation, const NodeRecord& node);
Explanation explainGroupPartition(const Situation& situation, const Group& group,
                                  const GroupPartition& partition);

}  // namespace clusterkit::explain
