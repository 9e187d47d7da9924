// Asks other nodes, over HTTP, for what the consensus never reports: that this node was removed, that a
// recovery has superseded its cluster, or that its data directory is a copy of a running node's.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "join/membership_check.hpp"
#include "join/peer_scanner.hpp"
#include "node/introduction.hpp"

namespace clusterkit {

// MembershipWatch owns the two parts that ask, and keeps what they say about this node current. It shows
// their warnings in the node's status, and leaves every decision to its owner. Use it on the node loop. All
// references must outlive it, and it must live as long as the coordinator is used.
class MembershipWatch {
 public:
  // All callbacks must be set. MembershipCheck and PeerScanner::Findings describe them.
  struct Findings {
    MembershipCheck::Removed removed;
    std::function<void(ClusterId by)> superseded;
    std::function<void(const std::string& address)> isCopyOf;
    std::function<void(const Peer& member)> hasSwitchedTransport;
    std::function<void(MemberId member)> isPreparingTransport;
  };

  MembershipWatch(NodeBase& base, PluginStack& stack, StatusTracker& status, PeerClient& peers,
                  const Introduction& introduction, Findings findings);

  // Begins to ask whether the node was removed, whenever it reaches no leader. Further calls do nothing.
  void checkForRemoval();
  // Begins to look for everything else. Call it once, after the consensus has started.
  void scanPeers();
  // Sends no further request and reports nothing. It also frees the workers that wait for a response.
  void stop();

  // Each of these reports that a result of the introduction has changed.
  void onSettingsChanged();
  void onSeedsChanged();
  void onPluginsChanged();

 private:
  NodeBase& base_;
  PluginStack& stack_;
  StatusTracker& status_;
  PeerClient& peers_;
  const Introduction& introduction_;
  const Findings findings_;
  std::unique_ptr<MembershipCheck> removalCheck_;
  std::unique_ptr<PeerScanner> scanner_;
};

}  // namespace clusterkit
