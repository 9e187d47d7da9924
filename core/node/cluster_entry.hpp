// Brings a node into its cluster.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "node/entry_plan.hpp"
#include "node/introduction.hpp"
#include "node/membership_watch.hpp"
#include "node/plugin_swaps.hpp"
#include "node/retirement.hpp"
#include "swap/join_snapshot.hpp"

namespace clusterkit {

// ClusterEntry bootstraps a cluster, joins one, or resumes the node's membership, as chooseEntry() decides,
// and then starts the consensus. What happens after that is the job of three parts, which it starts, stops
// and connects: PluginSwaps, MembershipWatch and Retirement. It reports failures through NodeBase::fail().
// Use it on the node loop.
class ClusterEntry {
 public:
  // All references must outlive the object. `announce` is called with the kind of start once it is known:
  // "restart", "new cluster", "join" or "left behind". A joining node that turns out to bootstrap the cluster
  // calls it a second time.
  ClusterEntry(NodeBase& base, Startup& startup, LocalMember& member, PeerClient& peers,
               const Settings& settings, std::function<void(const char* kind)> announce);

  // Begins the entry, which continues in the background. Does nothing if the node has failed or is stopping.
  void enter();
  // Applies the current settings, such as the seeds, after a reload.
  void reconfigure();
  // Cancels all requests to other nodes, and returns the joiner, or null. The joiner's destructor waits for a
  // thread, so the caller must not destroy it on the loop.
  std::unique_ptr<Joiner> stop();

 private:
  void bootstrapCluster();
  void joinCluster(const EntryFacts& facts);
  void joined(JoinAcceptance accepted);
  void fetchSnapshot(std::vector<MemberId> sources);
  void startConsensus(BootKind kind);
  void forgetFormerPeers();
  // Stops the membership watch, the changes of plugins and the fetch of a snapshot, but not the joiner.
  void stopActivity();

  NodeBase& base_;
  Startup& startup_;
  Identity& identity_;
  LocalMember& member_;
  StatusTracker& status_;
  PeerClient& peers_;
  const Settings& settings_;
  const std::function<void(const char*)> announce_;
  const std::vector<std::string> formerPeers_;  // See EntryFacts.
  Introduction introduction_;
  Retirement retirement_;
  std::unique_ptr<Joiner> joiner_;
  MembershipWatch watch_;
  std::unique_ptr<JoinSnapshot> joinSnapshot_;
  PluginSwaps swaps_;
};

}  // namespace clusterkit
