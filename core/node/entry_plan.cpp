#include "node/entry_plan.hpp"

#include <algorithm>

namespace clusterkit {

// What the data directory records beats the configuration, which may be the same file on every machine.
EntryKind chooseEntry(const EntryFacts& facts) {
  // The log of a superseded node would let it vote in a cluster that has been replaced
  // (docs/operate/recovery.md, "Generations").
  if (facts.isSuperseded) return EntryKind::StayRetired;
  if (facts.hasLog) return EntryKind::Restart;
  if (!facts.seeds.empty() || !facts.formerPeers.empty()) return EntryKind::Join;
  return facts.rejoin.empty() ? EntryKind::Bootstrap : EntryKind::RejoinOrBootstrap;
}

Joiner::Request planJoin(const EntryFacts& facts, const NodeId& id) {
  Joiner::Request request;
  if (facts.seeds.empty() && facts.formerPeers.empty()) {
    request.seeds = facts.rejoin;
    request.formerId = id;
    return request;
  }
  request.seeds = facts.seeds;
  for (const std::string& peer : facts.formerPeers)
    if (std::ranges::count(facts.seeds, peer) == 0) request.seeds.push_back(peer);
  // The cluster of a former member exists, even if none of its nodes responds now.
  request.mayFound = !wasMember(facts);
  return request;
}

}  // namespace clusterkit
