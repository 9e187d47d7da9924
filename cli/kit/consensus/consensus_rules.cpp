#include "cli/kit/consensus/consensus_rules.hpp"

#include <chrono>

#include "cli/kit/consensus/cluster.hpp"

namespace clusterkit::kit {
namespace {

constexpr Rule kConsensusRules[] = {
    {501, "consensus-single",
     "A new cluster of one node leads and commits, and status agrees with the upcalls.",
     consensus_rules::single},
    {502, "consensus-members",
     "Members are added, promoted, demoted and removed, and the upcall members tells it.",
     consensus_rules::members},
    {503, "consensus-step-down", "After step_down has returned CK_OK, another node leads.",
     consensus_rules::stepDown},
    {504, "consensus-strangers",
     "A node that joins does not campaign, and drops messages of another cluster.",
     consensus_rules::strangers},
    {505, "consensus-recovery",
     "The functions of CK_CONSENSUS_RECOVERY read a log, and make a store that starts.",
     consensus_rules::recovery},
    {506, "consensus-one-leader",
     "A leader that is cut off is replaced; no epoch has two leaders, and none falls.",
     consensus_rules::oneLeader},
    {507, "consensus-equal-logs",
     "With lost messages and partitions, all nodes commit the same commands in one order.",
     consensus_rules::equalLogs},
    {508, "consensus-refusals", "Every proposal is completed, and one that was refused is never committed.",
     consensus_rules::refusals},
    {509, "consensus-barriers",
     "A barrier covers every acknowledged write, also on a leader that is cut off or was paused.",
     consensus_rules::barriers},
    {510, "consensus-power-loss",
     "No committed command is lost when some or all nodes lose what was not synced.",
     consensus_rules::powerLoss},
    {511, "consensus-back-pressure",
     "No command is lost when commit or the store returns CK_AGAIN, or the disk is full.",
     consensus_rules::backPressure},
    {512, "consensus-snapshots",
     "A node that starts again and a new member get the right state from a snapshot.",
     consensus_rules::snapshots},
    {513, "consensus-repeats", "A DETERMINISTIC consensus does the same twice from the same seed.",
     consensus_rules::repeats},
    {514, "consensus-leases", "With an outside quorum, the leader tells which members hold a lease.",
     consensus_rules::leases},
    {515, "consensus-one-survivor", "With an outside quorum, any one member leads and commits alone.",
     consensus_rules::oneSurvivor},
};

class ConsensusSession final : public PluginSession {
 public:
  ConsensusSession(Trial& trial, const ck_component& component, int number)
      : number_(number), cluster_(trial, 1, &component, number) {}

  void work() override {
    cluster_.load(std::chrono::milliseconds(50));
    cluster_.converge();
  }
  void beginWork() override {
    cluster_.node(number_).propose(20);
    cluster_.node(number_).barrier();
  }
  void stop() override { cluster_.node(number_).stop(); }

 private:
  const int number_;
  Cluster cluster_;
};

void checkConsensusTables(const Instance& instance) {
  instance.table<ck_consensus_1>(CK_CONSENSUS_KIND);
  if (instance.find(CK_CONSENSUS_RECOVERY) != nullptr)
    instance.table<ck_consensus_recovery_1>(CK_CONSENSUS_RECOVERY);
  engineOf(instance);
}

std::unique_ptr<PluginSession> beginConsensus(Trial& trial, const ck_component& component, int number) {
  return std::make_unique<ConsensusSession>(trial, component, number);
}

}  // namespace

const Kind& consensusKind() {
  static constexpr Kind kind{"consensus", kConsensusRules, checkConsensusTables, beginConsensus};
  return kind;
}

}  // namespace clusterkit::kit
