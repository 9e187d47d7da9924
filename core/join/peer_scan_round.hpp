// The pure parts of PeerScanner: which addresses it contacts in each round, and what the responses prove.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "cluster/model/state.hpp"
#include "join/peer_status.hpp"

namespace clusterkit {

// PeerScanRound is pure, and not thread-safe.
class PeerScanRound {
 public:
  // A round has at most this many targets, so that many dead addresses do not occupy a worker for long.
  static constexpr std::size_t kMaxTargets = 8;
  enum class ScanScope { All, DownOrSuspect };

  struct Target {
    std::string address;
    NodeId expected = {};  // The cluster has this node at the address. It is empty for a seed.
    friend bool operator==(const Target&, const Target&) = default;
  };

  // `address` is this node's own, and is never a target. If the cluster has another address for this node,
  // that one is a target.
  PeerScanRound(MemberId self, std::string address, std::vector<std::string> seeds)
      : self_(self), address_(std::move(address)), seeds_(std::move(seeds)) {}

  // Returns at most kMaxTargets targets. If there are more, each call continues where the previous one ended,
  // so that all get their turn. Seeds that are not the address of a node are included only with
  // ScanScope::All.
  std::vector<Target> next(const ClusterState& state, ScanScope scope);
  void setSeeds(std::vector<std::string> seeds) { seeds_ = std::move(seeds); }
  bool isSeed(const std::string& address) const;
  bool hasOtherSeeds() const;

  // Records whether a member of any cluster has responded at a seed. Other addresses are ignored.
  void noteSeed(const std::string& address, bool isMember);
  // Returns true if this node has other seeds than itself, and none leads to a live member. A seed may be a
  // DNS name or a load balancer, so one that is not the address of a node is judged by its last scan.
  bool seedsAreStale(const ClusterState& state) const;

 private:
  const MemberId self_;
  const std::string address_;
  std::vector<std::string> seeds_;
  std::set<std::string> failedSeeds_;
  std::size_t asked_ = 0;
};

// Returns true if `peer` proves that a leader without other voters runs on an old copy of its data. Such a
// leader has written every committed entry, and knows every member. `state` must include all earlier terms,
// and `lastIndex` is the end of the leader's log after the scan.
bool runsLaterState(const ScannedPeer& peer, const ClusterState& state, LogIndex lastIndex);

}  // namespace clusterkit
