// Warns about settings that have no effect or are unsafe.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "cluster/replication/coordinator.hpp"
#include "config/fixed_facts.hpp"
#include "node/exposure.hpp"

namespace clusterkit {

// Returns false if the configuration key means nothing with this node's consensus. kWhyNoEffect is the reason
// to show.
bool hasEffect(std::string_view key, const Coordinator& coordinator);
inline constexpr const char* kWhyNoEffect = "the consensus has its quorum outside of the nodes";

// SettingsCheck logs once where the node's configuration differs from the cluster's settings
// (fixed_facts.hpp), so that an operator who edits such a key learns that the edit changes nothing. It also
// warns if unauthenticated clients can do harm, or if the value quota is too large for the engine.
//
// It compares only after a read barrier, because the states that a node passes while it catches up are
// outdated. Use it on the node loop.
class SettingsCheck final : public ClusterObserver {
 public:
  struct Configured {
    ClusterFacts facts;
    // These keys are set explicitly. A default that differs is not reported.
    std::set<std::string> given;
    RebalanceSettings rebalance;
    Exposure exposure = {};
  };
  // Registers the object as an observer of `coordinator`. All references must outlive it.
  SettingsCheck(EventLoop& loop, Coordinator& coordinator, Log& log, Configured configured);

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  void compare(const ClusterState& state);
  void warnOfUnusedSetting(const FixedFact& fact);
  void warnOfQuota(const ClusterState& state);
  void warnOfOpenAccess(const ClusterState& state);

  EventLoop& loop_;
  Coordinator& coordinator_;
  Log& log_;
  const Configured configured_;
  bool asking_ = false, factsCompared_ = false, policyCompared_ = false;
  Lifetime lifetime_;
};

}  // namespace clusterkit
