// How a node gets into its cluster: it founds one, joins, or goes on as the member that it was. Then it looks out for what no message
// tells: that it was removed, or left behind. [loop]
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "join/joiner.hpp"
#include "join/membership_check.hpp"
#include "join/peer_scanner.hpp"
#include "node/local_member.hpp"

namespace clusterkit {

class ClusterEntry {
 public:
  // All outlive it. `announce` gets the manner of the start, once it is known.
  ClusterEntry(NodeBase& base, Startup& startup, LocalMember& member, PeerClient& peers,
               const Settings& settings, std::function<void(const char* manner)> announce);

  void enter();
  void reconfigure();  // the settings have changed
  // Ends all questions to other nodes. What it returns waits for a thread when it is destroyed: not on the loop.
  std::unique_ptr<Joiner> stop();

 private:
  void foundCluster();
  void joinCluster();
  void joined(ClusterId cluster, std::vector<Peer> members);
  void startConsensus(BootKind kind);
  void lookOut();
  void standAside(const std::string& original);
  void leaveBehind(ClusterId by);  // found out while it runs
  void standBehind();              // and from then on
  std::string joinQuestion() const;
  std::vector<std::string> otherSeeds() const;
  Asker asker() const;

  NodeBase& base_;
  Startup& startup_;
  Identity& identity_;
  LocalMember& member_;
  StatusTracker& status_;
  PeerClient& peers_;
  const Settings& settings_;
  const std::function<void(const char*)> announce_;
  std::vector<std::string> seeds_;
  std::unique_ptr<Joiner> joiner_;
  std::unique_ptr<MembershipCheck> membershipCheck_;
  std::unique_ptr<PeerScanner> scanner_;
};

}  // namespace clusterkit
