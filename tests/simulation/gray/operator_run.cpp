#include "simulation/gray/operator_run.hpp"

#include <algorithm>
#include <set>

#include "cluster/replication/serving_monitor.hpp"
#include "simulation/gray/gray_nemesis.hpp"
#include "simulation/workloads/clients.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

constexpr int kOperatorActions = 3;
constexpr Duration kOperatorTimeout = 10s;  // The HTTP API waits this long for the cluster.
// A change of voters that an action causes has begun by then.
constexpr Duration kActionAftermath = 3s;

class OperatorRun {
 public:
  OperatorRun(const GrayPlan& plan, Dice& dice, Trace::Echo echo)
      : plan_(plan),
        cluster_(plan.cluster, echo),
        dice_(dice),
        nemesis_(cluster_, plan, dice),
        clients_(cluster_) {}

  void run(std::ostream& out, SeedResult& result) {
    cluster_.found();
    if (cluster_.verdict().holds()) beginFault();
    for (int action = 0; action < kOperatorActions && cluster_.verdict().holds(); ++action) {
      act();
      cluster_.runFor(kActionAftermath);
      expectService();
    }
    result.histories += plan_.cluster.keys;
    result.tooHard += clients_.judge(cluster_.verdict());
    result.traceHash ^= cluster_.trace().hash();
    result.events += cluster_.scheduler().eventsRun();
    result.requests += accepted_;
    result.violation = cluster_.verdict().violation();
    if (!result.violation) return;
    result.violation->detail += " (" + plan_.describe() + story_ + ")";
    cluster_.trace().printLast(out);
  }

 private:
  // Without clients, nothing reveals a bad disk before the operator acts.
  void beginFault() {
    for (SimNode* node : cluster_.running()) node->coordinator().serving().start();
    if (dice_.oneIn(2)) clients_.begin();
    cluster_.runFor(1s);
    firstLeader_ = cluster_.leader()->member();
    nemesis_.inject();
    if (plan_.fault == GrayFault::LeaderCrash) nemesis_.crashLeader();
    for (const MemberId member : cluster_.members())
      if (!nemesis_.isHealthy(member)) story_ += "; victim " + text(member.value);
    cluster_.runFor(dice_.between(Duration(1ms), dice_.oneIn(2) ? Duration(100ms) : Duration(5s)));
  }

  std::vector<MemberId> healthyNodes() {
    std::vector<MemberId> all;
    for (const SimNode* node : cluster_.running())
      if (nemesis_.isHealthy(node->member()) && !leavers_.contains(node->member()))
        all.push_back(node->member());
    return all;
  }

  void act() {
    std::vector<MemberId> nodes = cluster_.members();
    std::erase_if(nodes, [this](MemberId member) { return leavers_.contains(member); });
    const MemberId target = dice_.pick(nodes);
    std::vector<MemberId> others = healthyNodes();
    std::erase(others, target);
    if (others.empty()) return;
    via_ = dice_.pick(others);
    switch (dice_.below(5)) {
      case 0: return drain(target);
      case 1: return remove(target);
      case 2: return replace(target);
      case 3: return restart(target);
      default: return transfer(dice_.oneIn(3) ? MemberId() : target);
    }
  }

  void transfer(MemberId to) { note("transfer", to, ask(TransferDuty{to ? idOf(to) : ""}).ok()); }

  void drain(MemberId target) {
    leavers_.insert(target);  // Even a request that times out may take effect.
    if (!note("drain", target, write(via_, DrainNode{target}, kOperatorTimeout))) return;
    const auto hasLeft = [&] { return stateSeen().findNode(target)->status == NodeStatus::Left; };
    if (cluster_.runUntil(hasLeft, kOperatorTimeout)) cluster_.kill(target);
  }

  // The process of a removed node exits once the consensus has let it go.
  void remove(MemberId target) {
    const auto result = ask(RemoveDuty{idOf(target), RemoveNode::Consent::LoseLastCopies, {}, {}});
    if (result || result.failure().status != Status::Conflict) leavers_.insert(target);
    if (!note("remove", target, result.ok())) return;
    const auto isGone = [&] {
      return std::ranges::count(cluster_.consensusMembers(*cluster_.node(via_)), target) == 0;
    };
    if (cluster_.runUntil(isGone, kOperatorTimeout)) cluster_.kill(target);
  }

  bool stop(MemberId target) {
    const auto result = ask(StopCheckDuty{idOf(target)});
    if (!note("stop", target, result && result.value().stop.value_or(StopVerdict()).canStop)) return false;
    cluster_.kill(target);
    cluster_.runFor(kActionAftermath);
    expectService();
    return true;
  }

  // Some nodes are not back yet when the operator continues.
  void restart(MemberId target) {
    if (!stop(target) || dice_.oneIn(3)) return;
    note("start", target, true);
    cluster_.start(target);
    watchOnceRunning(target);
  }

  void replace(MemberId target) {
    if (!stop(target)) return;
    const MemberId added = cluster_.add();
    nemesis_.include(added);
    watchOnceRunning(added);
    const auto hasJoined = [&] { return stateSeen().findNode(added) != nullptr; };
    for (int attempt = 0; attempt < 5 && !hasJoined(); ++attempt) {
      cluster_.askToJoin(added, *cluster_.node(via_), [](const Result<DutyResult>&) {});
      cluster_.runUntil(hasJoined, 3s);
    }
    if (!note("join", added, hasJoined())) leavers_.insert(added);
    remove(target);
  }

  void watchOnceRunning(MemberId member) {
    const auto runs = [&] { return cluster_.node(member) != nullptr && cluster_.node(member)->isRunning(); };
    if (cluster_.runUntil(runs, 1s)) cluster_.node(member)->coordinator().serving().start();
  }

  // A single bad link has two ends. Once the victim leads, the other end is the minority.
  bool isBehindTheBadLink(MemberId member) {
    const SimNode* leader = cluster_.leader();
    return plan_.onlyLeaderLink && member == firstLeader_ && leader != nullptr &&
           !nemesis_.isHealthy(leader->member());
  }

  // On etcd no entry passes between the nodes, so no roll call shows a bad link. If an action leaves only
  // half of the nodes with good links, nobody can tell which half that is.
  bool isSplitEvenlyOnEtcd() {
    const bool hitsLinks =
        plan_.fault == GrayFault::LargeMessageLoss || plan_.fault == GrayFault::OneWayLinks;
    const auto victims = std::ranges::count_if(
        cluster_.running(), [this](const SimNode* node) { return !nemesis_.isHealthy(node->member()); });
    return plan_.cluster.engine && hitsLinks && std::ssize(healthyNodes()) <= victims;
  }

  void expectService() {
    if (isSplitEvenlyOnEtcd()) return;
    for (const MemberId member : healthyNodes()) {
      const MonotonicTime end = cluster_.scheduler().now() + 2 * kOperatorTimeout;
      const SetValue large{"probe", std::string(GrayLinks::kPacketBytes + 1, 'x'), {}};
      while (cluster_.verdict().holds() && !isBehindTheBadLink(member) &&
             !write(member, large, kOperatorTimeout)) {
        if (cluster_.scheduler().now() >= end)
          cluster_.verdict().broken("ActionsKeepService",
                                    "member " + text(member.value) + " completes no write");
        cluster_.runFor(100ms);
      }
    }
  }

  bool write(MemberId at, CommandBody body, Duration timeout) {
    const auto applied = std::make_shared<std::optional<bool>>();
    cluster_.node(at)->coordinator().propose(
        std::move(body), {}, cluster_.scheduler().now() + timeout, [applied](const WriteResult& result) {
          *applied = result.fate == WriteResult::Fate::Applied && result.outcome.applied();
        });
    cluster_.runUntil([&] { return applied->has_value(); }, timeout);
    return *applied == true;
  }

  Result<DutyResult> ask(Duty duty) {
    const auto response = std::make_shared<std::optional<Result<DutyResult>>>();
    cluster_.node(via_)->gate().ask(std::move(duty), cluster_.scheduler().now() + kOperatorTimeout,
                                    [response](Result<DutyResult> result) { *response = std::move(result); });
    cluster_.runUntil([&] { return response->has_value(); }, kOperatorTimeout);
    return response->value_or(Failure{Status::Unknown, "no response"});
  }

  bool note(const std::string& action, MemberId target, bool accepted) {
    story_ += "; " + action + " " + text(target.value) + (accepted ? "" : " refused");
    accepted_ += accepted ? 1 : 0;
    return accepted;
  }
  const ClusterState& stateSeen() { return cluster_.node(via_)->coordinator().current(); }
  static NodeId idOf(MemberId member) { return nodeSpecOf(member, 0).id; }

  const GrayPlan& plan_;
  Cluster cluster_;
  Dice& dice_;
  GrayNemesis nemesis_;
  Clients clients_;
  MemberId via_;  // The operator sends the requests of the present action to this healthy node.
  MemberId firstLeader_;
  std::set<MemberId> leavers_;
  std::string story_;
  std::size_t accepted_ = 0;
};

}  // namespace

void simulateOperator(GrayPlan plan, std::ostream& out, Trace::Echo echo, SeedResult& result) {
  Dice dice(plan.cluster.seed ^ 0x61637473u);
  plan.duration = 1h;
  plan.afterCrash.reset();
  plan.idleVictims = false;
  plan.diskIsFull = plan.fault == GrayFault::HangingDisk && dice.oneIn(3);
  plan.cluster.facts.replicationFactor = 3;  // With one copy, no node could ever stop.
  plan.cluster.thinkMax = 1s;
  OperatorRun(plan, dice, echo).run(out, result);
}

}  // namespace clusterkit::sim
