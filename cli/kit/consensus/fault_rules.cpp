// Rules about a cluster under faults. A rule injects the faults, and the Oracle checks every upcall and
// result.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "cli/kit/consensus/cluster.hpp"
#include "cli/kit/consensus/consensus_rules.hpp"

namespace clusterkit::kit::consensus_rules {
namespace {

using std::chrono::milliseconds;

// Simulated time is cheap, so it allows more rounds.
int roundsOf(Trial& trial, int simulated) { return trial.loop().simulated() ? simulated : 3; }

int cutOffLeader(Cluster& cluster) {
  const int number = cluster.awaitLeader().identity().node;
  cluster.isolate({number});
  return number;
}

void partitions(Trial& trial, Cluster& cluster, int rounds) {
  Random& random = trial.random();
  for (int round = 0; round < rounds; ++round) {
    cluster.network().lose(random.below(20));
    const int alone = random.percent(60) ? cutOffLeader(cluster) : cluster.any().identity().node;
    cluster.isolate({alone});
    if (random.percent(40)) cluster.node(alone).propose(100);  // This makes a long log in an old epoch.
    cluster.load(milliseconds(random.between(50, 900)));
    if (random.percent(50)) continue;
    cluster.isolate({});
    cluster.load(milliseconds(random.between(10, 300)));
  }
}

void needStore(const Trial& trial) {
  if (!trial.has(CK_COMPONENT_NEEDS_STORE)) skip("the consensus does not use the node's store");
}

// One follower has a command on its disk, the leader has it only in memory, and the third node lacks it. Then
// the leader loses power, and continues with the third node.
void cutPowerOfSlowLeader(Trial& trial, Cluster& cluster) {
  const Circumstance after("after a power cut of a leader whose disk was slow");
  const int leader = cluster.awaitLeader().identity().node, third = leader % 3 + 1, holder = third % 3 + 1;
  cluster.isolate({third});
  cluster.node(leader).store().stall();
  cluster.node(leader).propose(3);
  trial.loop().runFor(milliseconds(100));
  cluster.cutPower({leader});
  cluster.isolate({holder});
  cluster.start(leader);
  cluster.write();
  cluster.converge();
}

bool allHaveSnapshots(const Cluster& cluster) {
  for (ConsensusNode* node : cluster.running())
    if (node->store().contents().snapshot.index == 0) return false;
  return true;
}

}  // namespace

void oneLeader(Trial& trial) {
  Cluster cluster(trial, 3);
  for (int round = roundsOf(trial, 10); round > 0; --round)
    runCase([&] {
      const int old = cutOffLeader(cluster);
      const Circumstance after("after the leader, node " + std::to_string(old) + ", was cut off");
      cluster.write();
      cluster.converge();
    });
}

void equalLogs(Trial& trial) {
  Cluster cluster(trial, 3);
  // A new cluster needs many rounds to build up logs that differ.
  const int rounds = roundsOf(trial, 240), perCase = std::min(rounds, 40);
  for (int done = 0; done < rounds; done += perCase) runCase([&] { partitions(trial, cluster, perCase); });
  cluster.converge();
}

// A leader whose followers' responses are late or lost cannot know the outcome of its proposals.
void refusals(Trial& trial) {
  Cluster cluster(trial, 3);
  for (int round = roundsOf(trial, 6); round > 0; --round)
    runCase([&] {
      cluster.follower().propose(3);
      ConsensusNode& old = cluster.awaitLeader();
      old.propose(3);
      trial.loop().runFor(std::chrono::microseconds(trial.random().below(1500)));
      cluster.isolate({old.identity().node});
      old.propose(3);
      cluster.write();
      trial.loop().runFor(milliseconds(500));
      cluster.converge();
    });
}

void barriers(Trial& trial) {
  Cluster cluster(trial, 3);
  for (int round = roundsOf(trial, 6); round > 0; --round)
    runCase([&] {
      for (ConsensusNode* node : cluster.running()) {
        cluster.write();
        const auto passed = std::make_shared<bool>(false);
        trial.loop().retry(
            [&] {
              node->barrier(
                  [passed](const Answer& response) { *passed = *passed || response.status == CK_OK; });
            },
            milliseconds(100), [&] { return *passed; }, "a barrier on " + node->name() + " to return CK_OK");
      }
      ConsensusNode& old = cluster.node(cutOffLeader(cluster));
      // With its timers held, the old leader does not notice that it is alone.
      old.instance().holdTimers(round % 2 == 0);
      cluster.write();
      old.barrier();
      old.instance().holdTimers(false);
      trial.loop().runFor(milliseconds(100));
      cluster.converge();
    });
}

void powerLoss(Trial& trial) {
  Cluster cluster(trial, 3);
  for (int round = 0; round < roundsOf(trial, 60); ++round)
    runCase([&] {
      cluster.load(milliseconds(trial.random().between(10, 150)));
      cluster.write();  // The power fails at the moment of an acknowledgement.
      std::vector<int> victims{1, 2, 3};
      if (round % 3 == 1) victims = {cluster.awaitLeader().identity().node};
      if (round % 6 == 2) victims = {cluster.follower().identity().node};
      const Circumstance after(victims.size() == 1 ? "after a power cut of node " + std::to_string(victims[0])
                                                   : "after a power cut of all nodes");
      cluster.cutPower(victims);
      for (const int number : victims) cluster.start(number);
      cluster.converge();
    });
  if (trial.has(CK_COMPONENT_NEEDS_STORE) && trial.has(CK_COMPONENT_NEEDS_TRANSPORT))
    cutPowerOfSlowLeader(trial, cluster);
}

void backPressure(Trial& trial) {
  Cluster cluster(trial, 3);
  for (int round = 0; round < 2 * roundsOf(trial, 6); ++round)
    runCase([&] {
      ConsensusNode& node = round % 2 == 0 ? cluster.awaitLeader() : cluster.follower();
      const ck_status refusal = round % 3 == 0 ? CK_OK : round % 3 == 1 ? CK_AGAIN : CK_NO_SPACE;
      const Circumstance after(
          "after " +
          (refusal == CK_OK ? "commit had returned CK_AGAIN" : "submit had returned " + statusName(refusal)) +
          " on " + node.name());
      node.setBusy(refusal == CK_OK);
      node.store().refuse(refusal);
      cluster.load(milliseconds(trial.random().between(50, 400)));
      node.setBusy(false);
      node.store().refuse(CK_OK);
      cluster.converge();
    });
}

void snapshots(Trial& trial) {
  constexpr std::size_t most = 30'000;
  needStore(trial);
  Cluster cluster(trial, 2);
  for (int round = 0; !allHaveSnapshots(cluster); ++round) {
    if (round * std::size_t{500} >= most)
      skip("the consensus asked for no snapshot within 30000 commands; lower its limit by --set");
    cluster.awaitLeader().propose(500);
    cluster.converge();
  }
  runCase([&] {
    const Circumstance after("after a start with a snapshot");
    cluster.cutPower({1, 2});
    cluster.start(1);
    cluster.start(2);
    cluster.converge();
  });
  const Circumstance after("after a member was added after a snapshot");
  cluster.network().lose(10);
  cluster.add(3);
  cluster.converge();
}

void repeats(Trial& trial) {
  if (!trial.has(CK_COMPONENT_DETERMINISTIC)) skip("the component is not DETERMINISTIC");
  const auto traceOf = [&] {
    Trial same = trial.again();
    Cluster cluster(same, 3);
    if (same.has(CK_COMPONENT_NEEDS_TRANSPORT)) {
      partitions(same, cluster, 3);
      cluster.converge();
    }
    return cluster.oracle().trace();
  };
  const std::uint64_t first = traceOf();
  if (traceOf() != first) fail("two runs from the same seed differ in their messages, elections or commits");
}

}  // namespace clusterkit::kit::consensus_rules
