#include "simulation/moves/move_operator.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kMinStayingMachines = 3, kMaxMachines = 6;
constexpr Duration kGoalInterval = 100ms, kMoveOperatorTimeout = 1s;

}  // namespace

void MoveOperator::pursue(Duration delay, Goal goal) {
  ++goals_;
  world_.cluster.scheduler().after(delay, [this, wanted = std::move(goal)] {
    --goals_;
    SimNode* const leader = world_.cluster.leader();
    if (leader == nullptr || !wanted(*leader, leader->coordinator().current())) pursue(kGoalInterval, wanted);
  });
}

void MoveOperator::propose(SimNode& leader, CommandBody command) {
  leader.coordinator().propose(std::move(command), {}, world_.now() + kMoveOperatorTimeout,
                               [](const WriteResult&) {});
}

void MoveOperator::join(Duration programDelay) {
  const MemberId member = fleet_.addMachine();
  world_.say(member, "operator_join");
  pursue(programDelay, [this, member](SimNode&, const ClusterState&) {
    fleet_.start(member);
    return true;
  });
  // A new leader may drop the entry that has added the node to the consensus. The node then asks again.
  pursue({}, [this, member](SimNode& leader, const ClusterState& state) {
    SimNode* const node = world_.cluster.node(member);
    if (fleet_.isRetired(member) || (node != nullptr && node->coordinator().current().findNode(member)))
      return true;
    if (node != nullptr && state.exists())
      world_.cluster.askToJoin(member, leader, [](const Result<DutyResult>&) {});
    return false;
  });
}

bool MoveOperator::canSpare(MemberId member) {
  SimNode* const leader = world_.cluster.leader();
  if (leader == nullptr || !leader->coordinator().current().findNode(member)) return false;
  const auto stays = [&](MemberId other) {
    return other != member && !leavers_.contains(other) &&
           leader->coordinator().current().isLiveMember(other);
  };
  return static_cast<std::size_t>(std::ranges::count_if(fleet_.members(), stays)) >= kMinStayingMachines;
}

void MoveOperator::changeSomething() {
  Dice& dice = world_.dice;
  const MemberId member = dice.pick(fleet_.members());
  if (dice.oneIn(8)) return changeCopies();
  if (dice.oneIn(5)) cancelRebalance();
  if (dice.oneIn(5)) return drainAndUndrain(member);
  if (canSpare(member) && !dice.oneIn(3)) return drain(member);
  for (std::uint64_t left = dice.between(1, 2); left > 0 && fleet_.members().size() < kMaxMachines; --left)
    join(world_.upTo(dice.oneIn(3) ? 12s : 1s));
}

void MoveOperator::drain(MemberId member) {
  world_.say(member, "operator_drain");
  leavers_.insert(member);
  pursue({}, [this, member](SimNode& leader, const ClusterState& state) {
    const NodeRecord* node = state.findNode(member);
    if (node == nullptr || fleet_.isRetired(member)) return true;
    if (node->status != NodeStatus::Left) {
      if (!node->drainRequested) propose(leader, DrainNode{member});
      return false;
    }
    fleet_.retire(member);
    remove(member, {});
    return true;
  });
}

// The drain is undone before it can finish, unless the leader is unavailable for a while.
void MoveOperator::drainAndUndrain(MemberId member) {
  if (!canSpare(member) || world_.cluster.leader() == nullptr) return;
  world_.say(member, "operator_drain_and_undrain");
  leavers_.insert(member);
  propose(*world_.cluster.leader(), DrainNode{member});
  pursue(kMoveOperatorTimeout + world_.upTo(3s), [this, member](SimNode& leader, const ClusterState& state) {
    const NodeRecord* node = state.findNode(member);
    const bool isUndone = node == nullptr || (!node->drainRequested && node->status != NodeStatus::Left);
    isUndone ? void(leavers_.erase(member)) : propose(leader, UndrainNode{member});
    return isUndone;
  });
}

// A canceled rebalance waits for the operator's word.
void MoveOperator::cancelRebalance() {
  const auto resume = [this, isAsked = std::make_shared<bool>()](SimNode& leader, const ClusterState&) {
    if (*isAsked) return true;
    leader.gate().ask(RebalanceDuty(), world_.now() + kMoveOperatorTimeout,
                      [isAsked](const Result<DutyResult>& result) {
                        *isAsked = *isAsked || result.ok() || result.failure().status == Status::Conflict;
                      });
    return false;
  };
  pursue(world_.upTo(5s), [this, resume](SimNode& leader, const ClusterState& state) {
    if (!state.rebalance) return true;
    world_.say(leader.member(), "operator_cancel");
    propose(leader, ControlRebalance{state.rebalance->plan, ControlRebalance::Action::Cancel});
    pursue(kMoveOperatorTimeout + world_.upTo(3s), resume);
    return true;
  });
}

// A store in memory needs two copies to survive a restart.
void MoveOperator::changeCopies() {
  SetClusterSettings change;
  change.settings.replicationFactor =
      static_cast<std::uint32_t>(world_.dice.between(world_.plan.isDurable ? 1 : 2, 3));
  change.only = {1};
  world_.say({}, "operator_copies", text(change.settings.replicationFactor));
  pursue({}, [this, change](SimNode& leader, const ClusterState& state) {
    if (state.facts->replicationFactor == change.settings.replicationFactor) return true;
    propose(leader, change);
    return false;
  });
}

void MoveOperator::remove(MemberId member, Duration delay) {
  leavers_.insert(member);
  pursue(delay, [this, member](SimNode& leader, const ClusterState& state) {
    if (state.findNode(member) == nullptr) return true;
    leader.gate().ask(RemoveDuty{nodeSpecOf(member, 0).id, RemoveNode::Consent::KeepLastCopies, {}, {}},
                      world_.now() + kMoveOperatorTimeout, [](const Result<DutyResult>&) {});
    return false;
  });
}

}  // namespace clusterkit::sim
