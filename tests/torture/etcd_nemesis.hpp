// Injects seeded faults into etcd's members and their links to the nodes, and prints each fault.
#pragma once

#include <set>
#include <string>

#include "simulation/world/dice.hpp"
#include "support/etcd_servers.hpp"
#include "torture/own_network.hpp"

namespace clusterkit::test {

class EtcdNemesis {
 public:
  static constexpr std::size_t kMembers = 3;

  // Starts the members on the last hosts of `network`. The nodes run on the first `nodes` hosts.
  EtcdNemesis(OwnNetwork& network, std::size_t nodes, std::uint64_t seed);

  Settings nodeSettings(Settings more) const;
  void strike();  // May inject a fault. Most calls leave etcd healthy.
  void heal();    // Resumes or restarts the members. The other nemesis repairs the links.
  std::size_t strikes() const { return strikes_; }

 private:
  std::size_t hostOf(std::size_t member) const { return network_.size() - kMembers + member; }
  std::size_t any() { return dice_.between(std::uint64_t(1), kMembers); }
  std::size_t leaderOrAny();
  std::string strikeOnce();
  std::string cutNode(bool fromAll);

  OwnNetwork& network_;
  const std::size_t nodes_;
  EtcdServers servers_;
  sim::Dice dice_;
  std::set<std::size_t> killed_;
  std::size_t strikes_ = 0;
};

}  // namespace clusterkit::test
