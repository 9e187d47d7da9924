// Rules about a cluster without faults. The Oracle also checks every upcall and result.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "cli/kit/consensus/cluster.hpp"
#include "cli/kit/consensus/consensus_rules.hpp"

namespace clusterkit::kit::consensus_rules {
namespace {

using namespace std::chrono_literals;

void expectEqual(const std::string& what, std::uint64_t reported, std::uint64_t expected) {
  if (reported != expected)
    breach(what + " is " + std::to_string(reported) + ", expected " + std::to_string(expected));
}

// `kinds` maps a node's number to its CK_MEMBER_ kind. The kinds are ignored if the quorum is external.
void expectMembers(Trial& trial, Cluster& cluster, const std::map<int, std::uint32_t>& kinds,
                   const std::string& change) {
  std::map<std::uint64_t, std::uint32_t> expected;
  for (const auto& [number, kind] : kinds) expected[cluster.identity(number).member] = kind;
  const auto same = [&](const auto& one, const auto& other) {
    return one.first == other.first && (cluster.quorumOutside() || one.second == other.second);
  };
  for (const auto& member : kinds) {
    const ConsensusNode& node = cluster.node(member.first);
    trial.loop().expect([&] { return std::ranges::equal(node.members(), expected, same); },
                        "the upcall members of " + node.name() + " to tell that " + change);
  }
  cluster.converge();
}

void addAndRemove(Trial& trial, Cluster& cluster) {
  std::map<int, std::uint32_t> members{{1, 0}, {2, 0}, {3, 0}};
  expectMembers(trial, cluster, members, "there are three members");
  cluster.add(4);
  members[4] = 0;
  expectMembers(trial, cluster, members, "node 4 is a member");
  const int leaving = cluster.follower().identity().node;
  cluster.change(CK_CHANGE_REMOVE, leaving);
  cluster.stop(leaving);
  members.erase(leaving);
  expectMembers(trial, cluster, members, "node " + std::to_string(leaving) + " is removed");
}

void expectCommands(const ck_consensus_recovery_1& table, void* self, const std::vector<ck_log_entry>& log,
                    const Oracle& oracle) {
  for (const ck_log_entry& entry : log) {
    const std::size_t count = oracle.countUpTo(entry.index);
    const bool isCommand = count != 0 && oracle.chosen()[count - 1].index == entry.index;
    const std::string call = "command_of entry " + std::to_string(entry.index);
    ck_span command{};
    ck_error error = makeError(CK_OK, "");
    const ck_status status = table.command_of(self, &entry, &command, &error);
    checkStatus(status, isCommand ? CK_OK : CK_NOT_FOUND, call);
    if (isCommand && status == CK_OK && view(command) != oracle.chosen()[count - 1].command)
      breach(call + " gave other bytes than were committed");
  }
}

}  // namespace

void single(Trial& trial) {
  Cluster cluster(trial, 1);
  ConsensusNode& node = cluster.node(1);
  node.propose(50);
  cluster.load(100ms);
  expectMembers(
      trial, cluster, {{1, CK_MEMBER_VOTER}},
      cluster.quorumOutside() ? "the first node is the only member" : "the first node is the only voter");
  const ck_consensus_status status = node.status();
  expectEqual("the role of status", status.role, CK_ROLE_LEADER);
  expectEqual("the epoch of status", status.epoch, node.epoch());
  expectEqual("the leader of status", status.leader, node.identity().member);
  expectEqual("the leader of the upcall role", node.leader(), node.identity().member);
  expectEqual("the member_count of status", status.member_count, 1);
  if (!cluster.quorumOutside()) expectEqual("the voter_count of status", status.voter_count, 1);
  if (status.commit_index < cluster.oracle().acknowledged())
    expectEqual("the commit_index of status", status.commit_index, cluster.oracle().acknowledged());
}

void members(Trial& trial) {
  constexpr std::uint32_t voter = CK_MEMBER_VOTER, learner = CK_MEMBER_LEARNER;
  Cluster cluster(trial, 3);
  if (cluster.quorumOutside()) return addAndRemove(trial, cluster);
  expectMembers(trial, cluster, {{1, voter}, {2, voter}, {3, voter}}, "there are three voters");
  cluster.start(4);
  cluster.change(CK_CHANGE_ADD_LEARNER, 4);
  expectMembers(trial, cluster, {{1, voter}, {2, voter}, {3, voter}, {4, learner}}, "node 4 is a learner");
  cluster.change(CK_CHANGE_PROMOTE, 4);
  const int leaving = cluster.follower().identity().node;
  std::map<int, std::uint32_t> kinds{{1, voter}, {2, voter}, {3, voter}, {4, voter}};
  cluster.change(CK_CHANGE_DEMOTE, leaving);
  kinds[leaving] = learner;
  expectMembers(trial, cluster, kinds, "node " + std::to_string(leaving) + " is demoted");
  cluster.change(CK_CHANGE_REMOVE, leaving);
  cluster.stop(leaving);
  kinds.erase(leaving);
  expectMembers(trial, cluster, kinds, "node " + std::to_string(leaving) + " is removed");
}

// A leader may refuse for a while, for example until it learns that a new member can take over. So the
// attempts are spread over the timeout.
void stepDown(Trial& trial) {
  constexpr int kAttempts = 20;
  Cluster cluster(trial, 3);
  int done = 0;
  Answer response;
  for (int attempt = 0; attempt < kAttempts && done < 3; ++attempt) {
    if (response.status != CK_OK) trial.loop().runFor(trial.loop().timeout() / kAttempts);
    cluster.converge();
    ConsensusNode& before = cluster.awaitLeader();
    const std::uint64_t epoch = before.epoch();
    response = before.stepDown(done == 1 ? 0 : cluster.follower().identity().member);
    if (response.status != CK_OK) continue;
    ++done;
    trial.loop().expect([&] { return cluster.awaitLeader().epoch() > epoch; },
                        "a leader in a later epoch, after step_down had returned CK_OK");
  }
  if (done == 0)
    fail("step_down has not returned CK_OK in " + std::to_string(kAttempts) +
         " attempts, in a cluster without faults; the last one returned " + response.text());
  cluster.converge();
}

void strangers(Trial& trial) {
  if (!trial.has(CK_COMPONENT_NEEDS_TRANSPORT)) skip("the consensus does not use the node's transport");
  Cluster cluster(trial, 1);
  cluster.identity(2).cluster += 2;
  const ConsensusNode& stranger = cluster.start(2);
  cluster.change(CK_CHANGE_ADD_LEARNER, 2);
  for (int i = 0; i < 100; ++i) {
    cluster.load(20ms);
    if (stranger.position() != 0 || stranger.leader() == cluster.identity(1).member)
      breach("a node followed a leader whose cluster has another id");
    if (stranger.role() == CK_ROLE_CANDIDATE || stranger.role() == CK_ROLE_LEADER)
      breach("a node that was started with CK_BOOT_JOIN campaigned before a leader had brought it in");
  }
}

void recovery(Trial& trial) {
  Cluster cluster(trial, 3);
  if (cluster.node(1).instance().find(CK_CONSENSUS_RECOVERY) == nullptr)
    skip("the consensus does not offer " CK_CONSENSUS_RECOVERY);
  cluster.converge();
  const bool hasEngine = engineOf(cluster.node(1).instance()).has_value();
  Identity& survivor = cluster.identity(1);
  const Contents stored = cluster.node(1).store().contents();
  ck_store_image image = cluster.node(1).store().image();
  image.snapshot.config = span(stored.snapshot.config);
  cluster.cutPower({1, 2, 3});
  std::vector<ck_log_entry> log;
  for (const Entry& entry : stored.entries)
    if (entry.index > stored.snapshot.index) log.push_back(entry.abi());
  {
    const Instance offline(trial, {});
    const auto& table = offline.table<ck_consensus_recovery_1>(CK_CONSENSUS_RECOVERY);
    const InCall call(CK_CONSENSUS_RECOVERY);
    runCase([&] { expectCommands(table, offline.self(), log, cluster.oracle()); });
    ck_error error = makeError(CK_OK, "");
    runCase([&] {
      std::uint64_t count = 0;
      const ck_status counted =
          table.member_count(offline.self(), &image, log.data(), log.size(), &count, &error);
      checkStatus(counted, CK_OK, "member_count");
      if (counted == CK_OK) expectEqual("the result of member_count", count, 3);
    });
    const ck_peer peer = survivor.peer();
    ck_span config{};
    const std::uint64_t index = stored.next(), term = stored.hard.term + 1;
    expectStatus(table.sole_config(offline.self(), index, &peer, &config, &error), CK_OK, "sole_config");
    survivor.disk = {{term, 0, index},
                     {},
                     {},
                     {index, term, std::string(view(config)), stateBytes(cluster.oracle().countUpTo(index))}};
  }
  if (hasEngine) {  // The engine still has the log of the previous generation.
    survivor.cluster ^= std::uint64_t{1} << 16;
    survivor.restored = true;
  }
  const Circumstance after("after a start from the config of sole_config");
  cluster.start(1);
  expectMembers(trial, cluster, {{1, CK_MEMBER_VOTER}},
                cluster.quorumOutside() ? "it is the only member" : "it is the only voter");
}

}  // namespace clusterkit::kit::consensus_rules
