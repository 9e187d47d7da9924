// Brings a node into its cluster, and notices when it no longer belongs there.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "join/joiner.hpp"
#include "join/membership_check.hpp"
#include "join/peer_scanner.hpp"
#include "node/local_member.hpp"
#include "node/swap/engine_trial.hpp"
#include "swap/consensus_swap.hpp"
#include "swap/join_snapshot.hpp"
#include "swap/transport_swap.hpp"

namespace clusterkit {

// ClusterEntry bootstraps a cluster, joins one, or resumes the node's membership, and then starts the
// consensus. Afterwards it asks other nodes for what consensus never reports: that this node was removed,
// that a recovery has superseded its cluster, or that its data directory is a copy of a running node's. Use
// it on the node loop.
class ClusterEntry {
 public:
  // All references must outlive the object. `announce` is called with the kind of start once it is known:
  // "restart", "new cluster", "join" or "left behind". A joining node that turns out to bootstrap the cluster
  // calls it a second time.
  ClusterEntry(NodeBase& base, Startup& startup, LocalMember& member, PeerClient& peers,
               const Settings& settings, std::function<void(const char* manner)> announce);

  // Begins the entry, which continues in the background. Does nothing if the node has failed or is stopping.
  void enter();
  // Applies the current settings, such as the seeds, after a reload.
  void reconfigure();
  // Cancels all requests to other nodes, and returns the joiner, or null. The joiner's destructor waits for a
  // thread, so the caller must not destroy it on the loop.
  std::unique_ptr<Joiner> stop();

 private:
  void foundCluster();
  void joinCluster();
  void joined(JoinAcceptance accepted);
  void fetchSnapshot(std::vector<MemberId> sources);
  void startConsensus(BootKind kind);
  void checkMembership();
  void endAsRemoved(const std::vector<std::string>& peers);
  void forgetFormerPeers();
  void prepareSwaps();
  void prepareTransportSwap(const SwapParts& parts);
  std::string whyNoNewLog() const;
  void showPlugins();
  void stopSwaps();
  void lookOut();
  void standAside(const std::string& original);
  // Records that cluster `by` has superseded this running node, and stops its consensus.
  void leaveBehind(ClusterId by);
  // Logs that the node is superseded, and reports that as its problem from now on.
  void standBehind();
  std::string joinQuestion() const;
  std::vector<std::string> otherSeeds() const;
  Asker asker() const;
  // Returns true if the node has node.voter = false, and its consensus has voters.
  bool isNonVoter() const;

  NodeBase& base_;
  Startup& startup_;
  Identity& identity_;
  LocalMember& member_;
  StatusTracker& status_;
  PeerClient& peers_;
  const Settings& settings_;
  const std::function<void(const char*)> announce_;
  std::vector<std::string> seeds_;
  // After an automatic removal, the node joins through these too (datadir/rejoin_mark.hpp).
  const std::vector<std::string> formerPeers_;
  std::unique_ptr<Joiner> joiner_;
  std::unique_ptr<MembershipCheck> membershipCheck_;
  std::unique_ptr<PeerScanner> scanner_;
  std::unique_ptr<JoinSnapshot> joinSnapshot_;
  std::unique_ptr<ConsensusSwap> consensusSwap_;
  std::unique_ptr<TransportSwap> transportSwap_;
  std::unique_ptr<EngineTrial> trial_;
};

}  // namespace clusterkit
