#include "join/peer_scan_round.hpp"

#include <algorithm>
#include <set>

namespace clusterkit {

std::vector<PeerScanRound::Target> PeerScanRound::next(const ClusterState& state, ScanScope scope) {
  std::vector<Target> all;
  std::set<std::string> known{address_};
  for (const auto& entry : state.nodes) {
    const NodeRecord& node = *entry.value;
    const bool silent = node.status == NodeStatus::Down || node.status == NodeStatus::Suspect;
    const bool self = node.spec.member == self_;
    if (!known.insert(node.spec.httpAddress).second ||
        (scope == ScanScope::DownOrSuspect && !silent && !self))
      continue;
    all.push_back({node.spec.httpAddress, node.spec.id});
  }
  for (const std::string& seed : seeds_)
    if (scope == ScanScope::All && known.insert(seed).second) all.push_back({seed});
  if (all.size() <= kMaxTargets) return all;
  std::rotate(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(asked_ % all.size()), all.end());
  asked_ += kMaxTargets;
  all.resize(kMaxTargets);
  return all;
}

bool PeerScanRound::isSeed(const std::string& address) const {
  return std::ranges::contains(seeds_, address);
}

bool PeerScanRound::hasOtherSeeds() const {
  return std::ranges::any_of(seeds_, [this](const std::string& seed) { return seed != address_; });
}

void PeerScanRound::noteSeed(const std::string& address, bool isMember) {
  if (isMember)
    failedSeeds_.erase(address);
  else if (isSeed(address))
    failedSeeds_.insert(address);
}

bool PeerScanRound::seedsAreStale(const ClusterState& state) const {
  std::set<std::string> others(seeds_.begin(), seeds_.end());
  others.erase(address_);
  if (others.empty() || !std::ranges::includes(failedSeeds_, others)) return false;
  for (const auto& entry : state.nodes)
    if (isLive(entry.value->status) && others.contains(entry.value->spec.httpAddress)) return false;
  return true;
}

bool runsLaterState(const ScannedPeer& peer, const ClusterState& state, LogIndex lastIndex) {
  const MemberId member = peer.peer.member;
  if (peer.cluster != state.facts->id || state.tombstones.find(BigEndianKey(member)) != nullptr) return false;
  // A known member that leads alone is the old copy itself, and may have written more entries since.
  return state.findNode(member) == nullptr || (peer.commitIndex > lastIndex && !peer.leadsAlone);
}

}  // namespace clusterkit
