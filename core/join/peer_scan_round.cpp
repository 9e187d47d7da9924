#include "join/peer_scan_round.hpp"

#include <algorithm>
#include <set>

namespace clusterkit {

std::vector<PeerScanRound::Target> PeerScanRound::next(const ClusterState& state, Whom whom) {
  std::vector<Target> all;
  std::set<std::string> known{address_};
  for (const auto& entry : state.nodes) {
    const NodeRecord& node = *entry.value;
    const bool silent = node.status == NodeStatus::Down || node.status == NodeStatus::Suspect;
    const bool self = node.spec.member == self_;
    if (!known.insert(node.spec.httpAddress).second || (whom == Whom::TheSilent && !silent && !self))
      continue;
    all.push_back({node.spec.httpAddress, node.spec.id});
  }
  for (const std::string& seed : seeds_)
    if (whom == Whom::Everybody && known.insert(seed).second) all.push_back({seed});
  if (all.size() <= kMaxAsked) return all;
  std::rotate(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(asked_ % all.size()), all.end());
  asked_ += kMaxAsked;
  all.resize(kMaxAsked);
  return all;
}

}  // namespace clusterkit
