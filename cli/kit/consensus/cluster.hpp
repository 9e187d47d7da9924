// A whole cluster of the consensus under test in one thread. Nodes have the numbers 1 to kMaxTrialNodes.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "cli/kit/consensus/node.hpp"

namespace clusterkit::kit {

class Cluster {
 public:
  // Founded by node `first`, with this many voters, or members if the quorum is outside.
  Cluster(Trial& trial, int voters, const ck_component* component = nullptr, int first = 1);
  ~Cluster();

  bool quorumOutside() const { return quorumOutside_; }
  Oracle& oracle() { return oracle_; }
  Network& network() { return network_; }
  Identity& identity(int number);
  ConsensusNode& node(int number) { return *nodes_.at(number); }
  std::vector<ConsensusNode*> running() const;
  ConsensusNode& any();
  ConsensusNode& follower();

  ConsensusNode& start(int number);
  void stop(int number);
  void cutPower(const std::vector<int>& numbers);  // of all at one moment
  // These nodes hear each other and nobody else. Skips the rule for a consensus with a network of its own.
  void isolate(const std::vector<int>& numbers);

  // The one in the highest epoch. Nodes that are isolated do not count.
  ConsensusNode& awaitLeader();
  void change(std::uint32_t kind, int number);  // repeats it until it is done
  void add(int number);                         // as a voter, where members vote
  void write();                                 // repeats proposals until one is acknowledged
  // Proposals and barriers on random nodes, for this long.
  void load(Duration time);
  // Ends all faults. Then all nodes must have all commands, and must have answered every call.
  void converge();

 private:
  ConsensusNode* leader() const;
  void awaitEngine(ConsensusNode& founder);

  Trial& trial_;
  Loop& loop_;
  const ck_component* component_;
  const std::uint64_t id_;
  const std::string name_;  // for {cluster} in options
  bool quorumOutside_ = false;
  Oracle oracle_;
  Network network_;
  std::vector<int> isolated_;
  std::map<int, Identity> identities_;
  std::map<int, std::unique_ptr<ConsensusNode>> nodes_;
};

}  // namespace clusterkit::kit
