// A whole cluster of the consensus under test.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "cli/kit/consensus/node.hpp"

namespace clusterkit::kit {

// Cluster runs nodes with the numbers 1 to kMaxTrialNodes on the loop's thread. A function that waits fails
// the rule after the loop's timeout. The Trial must outlive the cluster.
class Cluster {
 public:
  // Bootstraps a cluster on node `first`, and adds nodes until there are `voters` of them. With an external
  // quorum, they are members without a vote.
  Cluster(Trial& trial, int voters, const ck_component* component = nullptr, int first = 1);
  ~Cluster();

  // Returns whether an external engine provides the quorum.
  bool quorumOutside() const { return quorumOutside_; }
  Oracle& oracle() { return oracle_; }
  Network& network() { return network_; }
  // Returns what the node keeps between its runs, and creates that on first use.
  Identity& identity(int number);
  // The node must be running.
  ConsensusNode& node(int number) { return *nodes_.at(number); }
  std::vector<ConsensusNode*> running() const;
  // Returns a random running node.
  ConsensusNode& any();
  // Waits for a leader, and returns another running node.
  ConsensusNode& follower();

  // Starts the node from what its identity has on disk. It does not change the membership.
  ConsensusNode& start(int number);
  void stop(int number);
  void cutPower(const std::vector<int>& numbers);  // Cuts the power of all these nodes at the same moment.
  // Partitions these nodes from the others; an empty list heals the partition. Skips the rule if the
  // consensus has a network of its own.
  void isolate(const std::vector<int>& numbers);

  // Waits for a leader that is not isolated, and returns the one with the highest epoch.
  ConsensusNode& awaitLeader();
  void change(std::uint32_t kind, int number);  // Repeats a CK_CHANGE_ of the membership until it succeeds.
  void add(int number);                         // Starts the node and adds it, as a voter if members vote.
  void write();                                 // Repeats proposals until one is acknowledged.
  // Issues proposals and barriers on random nodes for this long.
  void load(Duration time);
  // Ends the network faults. Then waits until all running nodes have all commands and have completed every
  // call.
  void converge();

 private:
  ConsensusNode* leader() const;
  void awaitEngine(ConsensusNode& founder);

  Trial& trial_;
  Loop& loop_;
  const ck_component* component_;
  const std::uint64_t id_;
  const std::string name_;  // The name replaces "{cluster}" in options.
  bool quorumOutside_ = false;
  Oracle oracle_;
  Network network_;
  std::vector<int> isolated_;
  std::map<int, Identity> identities_;
  std::map<int, std::unique_ptr<ConsensusNode>> nodes_;
};

}  // namespace clusterkit::kit
