// Injects lasting faults that kill no process, one at a time: slow and hanging disks, slow, lossy and one-way
// links, and wrong clocks. The seed decides their order and details. Every kind occurs once before any is
// repeated. The cluster and the network must outlive this object, which is used by one thread.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "e2e/support/faulty_disk.hpp"
#include "simulation/world/dice.hpp"
#include "torture/link_faults.hpp"

namespace clusterkit::test {

class GrayNemesis {
 public:
  struct Fault {
    std::string description;
    std::set<std::size_t> affected;  // These nodes may stop serving. All others must serve.
  };

  // Prepares the environment of the first `count` nodes, which must not have started. node-N runs on host N.
  GrayNemesis(TestCluster& cluster, OwnNetwork& network, std::size_t count, std::uint64_t seed);

  Fault strike();  // The cluster must have a leader.
  void heal();

 private:
  enum class Kind : std::uint8_t {
    SlowDisk,
    AllDisksSlow,
    HangingSyncs,
    HangingWrites,
    HangingReads,
    HangingDisk,
    SlowLinks,
    OneWayLink,
    OneWayNode,
    Loss,
    LossEverywhere,
    LossOfLargePackets,
    ClocksAhead,  // the last one
  };

  Kind nextKind();
  std::size_t pickNode();
  std::uint64_t pickBetween(std::uint64_t low, std::uint64_t high) { return dice_.between(low, high); }
  Fault slowDisks(std::set<std::size_t> affected, std::uint64_t milliseconds);
  Fault hang(std::size_t node, const std::string& calls);
  Fault cutOneLink(std::size_t node);
  Fault cutOneDirection(std::size_t node);
  void shiftClocks(std::int64_t seconds);

  TestCluster& cluster_;
  OwnNetwork& network_;
  const std::size_t count_;
  sim::Dice dice_;
  LinkFaults links_;
  std::vector<FaultyDisk> disks_;  // The disk of node N is at index N - 1.
  TempDir directory_;
  std::vector<Kind> remaining_;
};

}  // namespace clusterkit::test
