// Where a node's configuration differs from what the cluster has decided (fixed_facts.hpp), the node logs it once: whoever
// changes such a key is told that it changes nothing. So it does when strangers can do harm. Everything [loop].
#pragma once

#include <set>
#include <string>
#include <vector>

#include "cluster/replication/coordinator.hpp"
#include "config/fixed_facts.hpp"
#include "node/exposure.hpp"

namespace clusterkit {

// Whether a key of the configuration means anything with this node's consensus.
bool hasEffect(std::string_view key, const Coordinator& coordinator);
inline constexpr const char* kWhyNoEffect = "the consensus has its quorum outside of the nodes";

// Logs when the node has come as far as the cluster is: what it reads of the past on the way there says nothing.
class SettingsCheck final : public ClusterObserver {
 public:
  struct Configured {
    ClusterFacts facts;
    std::set<std::string> given;  // keys that the configuration names; nobody is told of defaults
    RebalanceSettings rebalance;
    Exposure exposure = {};
  };
  // Registers itself with the coordinator; both outlive it.
  SettingsCheck(EventLoop& loop, Coordinator& coordinator, Log& log, Configured configured);

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  void compare(const ClusterState& state);
  void tell(const FixedFact& fact);
  void warnOfQuota(const ClusterState& state);
  void warnOfStrangers(const ClusterState& state);

  EventLoop& loop_;
  Coordinator& coordinator_;
  Log& log_;
  const Configured configured_;
  bool asking_ = false, factsCompared_ = false, policyCompared_ = false;
  Lifetime lifetime_;
};

}  // namespace clusterkit
