// At which addresses a node looks for those that it does not hear. Pure.
#pragma once

#include <string>
#include <vector>

#include "cluster/model/state.hpp"

namespace clusterkit {

class PeerScanRound {
 public:
  // Of one round, so that many dead addresses do not keep a worker.
  static constexpr std::size_t kMaxAsked = 8;
  enum class Whom { Everybody, TheSilent };  // the silent: those that the cluster does not hear

  struct Target {
    std::string address;
    NodeId expected = {};  // empty: a seed
    friend bool operator==(const Target&, const Target&) = default;
  };

  // `address`: of the node that looks. It does not look there, but where the cluster has it, if that is elsewhere.
  PeerScanRound(MemberId self, std::string address, std::vector<std::string> seeds)
      : self_(self), address_(std::move(address)), seeds_(std::move(seeds)) {}

  // At most kMaxAsked. Where there are more, each call goes on where the one before has ended, so that all have their
  // turn. Seeds that are no node's address belong to everybody.
  std::vector<Target> next(const ClusterState& state, Whom whom);
  void setSeeds(std::vector<std::string> seeds) { seeds_ = std::move(seeds); }

 private:
  const MemberId self_;
  const std::string address_;
  std::vector<std::string> seeds_;
  std::size_t asked_ = 0;
};

}  // namespace clusterkit
