#include "controller/topology.hpp"

#include "cluster/model/services.hpp"

namespace clusterkit {

ClusterState topologyOf(const ClusterState& state) {
  ClusterState out;
  out.facts = state.facts;
  out.level = state.level;
  out.tracksCopies = state.tracksCopies;
  out.checksHost = state.checksHost;  // wasUpgraded() reads it.
  out.partitions = state.partitions;
  out.nodes = state.nodes;
  out.nodesByMember = state.nodesByMember;
  out.departed = state.departed;
  out.pendingMoves = state.pendingMoves;
  out.handoffs = state.handoffs;
  out.unproven = state.unproven;
  out.pins = state.pins;
  out.copies = state.copies;
  out.gatherings = state.gatherings;  // They change only together with the map.
  out.health = state.health;
  out.stores = state.stores;
  out.rebalance = state.rebalance;
  out.lastRebalance = state.lastRebalance;
  out.rebalancePolicy = state.rebalancePolicy;
  if (followed(state).empty()) return out;
  out.services = state.services;
  out.serviceIndex = state.serviceIndex;
  return out;
}

bool sameTopology(const ClusterState& a, const ClusterState& b) {
  return a.facts == b.facts && a.level == b.level && a.partitions == b.partitions &&
         a.nodes.hash() == b.nodes.hash() && a.pendingMoves.hash() == b.pendingMoves.hash() &&
         a.handoffs.hash() == b.handoffs.hash() && a.copies.hash() == b.copies.hash() &&
         a.stores.hash() == b.stores.hash() && a.unproven.hash() == b.unproven.hash() &&
         a.pins.hash() == b.pins.hash() && a.rebalance == b.rebalance && a.lastRebalance == b.lastRebalance &&
         a.rebalancePolicy == b.rebalancePolicy &&
         (followed(a).empty() || changedAt(a, followed(a)) == changedAt(b, followed(b)));
}

}  // namespace clusterkit
