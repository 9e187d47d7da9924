// The leader's decision to seal the log. It is pure.
#pragma once

#include <map>
#include <optional>

#include "cluster/model/state.hpp"
#include "cluster/replication/membership.hpp"
#include "cluster/swap/swap_messages.hpp"

namespace clusterkit {

struct SealPlan {
  std::optional<SealLog> seal = {};
  // This is set if the nodes disagree in a way that none of them can see by itself.
  std::string conflict = {};
};

// Returns a plan with a seal if every node is a member of the consensus, and is prepared for the same log as
// the leader. Otherwise `seal` is unset. `reports` are the recent ones about the current log, including the
// leader's own.
SealPlan planSeal(const ClusterState& state, const Membership& membership,
                  const std::map<MemberId, LogStatus>& reports);

}  // namespace clusterkit
