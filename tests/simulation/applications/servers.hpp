// Simulates an unmodified server beside each node, with its health check and its hooks. The real
// PartitionSink calls the hooks. A server dies, freezes and restarts independently of its node.
#pragma once

#include "simulation/applications/data_invariants.hpp"
#include "simulation/workloads/power_cut.hpp"

namespace clusterkit::sim {

// The cluster must outlive Servers.
class Servers final : public DurableApplication {
 public:
  explicit Servers(Cluster& cluster);

  Server& at(MemberId member) { return servers_[member]; }
  // Returns whether the servers fence clients and hooks by epochs, as in examples/redis. Hooks may then
  // outlive their node.
  bool areFenced() const { return fenced_; }
  // Injects one fault, which ends by itself.
  void strike();
  // Hooks no longer fail without a reason.
  void calm() { calm_ = true; }
  bool allPass() const;
  // Names a partition that has a single owner and has not been opened in its present epoch, if there is one.
  std::string whatIsClosed();

  // DurableApplication
  void powerOff() override;
  void powerOn(MemberId member) override { start(member, at(member).starts); }
  bool serves(PartitionId partition) override;

  DataInvariants& invariants() { return invariants_; }
  const ClusterState& newest() const { return invariants_.newest(); }
  std::size_t calls() const { return calls_; }

 private:
  class Hooks;
  struct Call {
    MemberId target, source;
    PartitionId partition;
    bool opens = false;
    Epoch mapEpoch, partitionEpoch;
    LogIndex known;
    std::uint64_t half = 0;
  };

  void look();
  void create(MemberId member);
  void addSink(SimNode& node);
  void check(MemberId member);
  void start(MemberId member, std::uint64_t number);
  bool runStep(const Call& call);
  bool isClosed(PartitionId partition);
  void after(Duration most, Task task);

  Cluster& cluster_;
  Dice dice_;
  const Duration checkInterval_, maxCopyTime_;
  const bool fenced_, startWithData_;
  ServerMap servers_;
  DataInvariants invariants_{cluster_, servers_};
  std::set<MemberId> created_;
  std::map<PartitionId, std::size_t> served_;  // serves() has seen this many writes.
  std::uint64_t priorKeys_ = kPriorKeys;
  std::size_t calls_ = 0;
  bool calm_ = false;
};

}  // namespace clusterkit::sim
