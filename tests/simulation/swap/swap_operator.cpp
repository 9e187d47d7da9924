#include "simulation/swap/swap_operator.hpp"

#include <algorithm>

namespace clusterkit::sim {

void SwapOperator::begin() {
  if (!cluster_.plan().swaps) return;
  cluster_.scheduler().after(dice_.between(Duration(1), Duration(std::chrono::milliseconds(600))), [this] {
    turn();
    begin();
  });
}

bool SwapOperator::isDone() {
  return !joiner_ && std::ranges::all_of(nodes_, [this](MemberId member) {
    const NodePlugins& plugins = cluster_.plugins(member);
    const SimNode* node = cluster_.node(member);
    return plugins.configured == goal_ && plugins.recorded == goal_ && !plugins.wrongPrefix &&
           node != nullptr && node->setup() == goal_ && node->coordinator().current().exists();
  });
}

void SwapOperator::turn() {
  for (SimNode* node : cluster_.running())
    for (const SimNode* other : cluster_.running())
      if (!cluster_.network().isCut(other->member(), node->member())) node->scan(*other);
  restartOne();
  SimNode* const leader = cluster_.leader();
  if (leader == nullptr || leader->coordinator().current().appliedTerm != leader->term()) return;
  const ClusterState& state = leader->coordinator().current();
  nodes_.clear();
  for (const auto& node : state.nodes) nodes_.push_back(node.value->spec.member);
  if (state.findNode(joiner_) != nullptr || state.tombstones.find(BigEndianKey(joiner_)) != nullptr)
    joiner_ = {};
  if (joiner_) return cluster_.askToJoin(joiner_, *leader, [](const Result<DutyResult>&) {});
  if (!isDone()) return;
  finished_ += std::exchange(changing_, false) ? 1 : 0;
  if (!stopped_) chooseGoal(*leader);
}

void SwapOperator::chooseGoal(SimNode& leader) {
  if (finished_ > 0 && cluster_.members().size() < 6 && dice_.oneIn(4)) {
    cluster_.plugins(MemberId(cluster_.members().back().value + 1)) = {
        goal_, goal_, leader.coordinator().membership()->log, leader.coordinator().membership()->shifted};
    joiner_ = cluster_.add();
    return;
  }
  const std::uint64_t what = dice_.below(5);
  if (what != 0) goal_.etcd = !goal_.etcd;
  if (what <= 1) goal_.secondTransport = !goal_.secondTransport;
  changing_ = true;
}

void SwapOperator::restartOne() {
  std::vector<MemberId> left;
  for (const MemberId member : nodes_)
    if (const NodePlugins& plugins = cluster_.plugins(member);
        plugins.configured != goal_ || plugins.wrongPrefix)
      left.push_back(member);
  if (changing_ && !stopped_ && dice_.oneIn(16)) {
    const MemberId member = dice_.pick(nodes_);
    cluster_.plugins(member).configured = cluster_.plugins(member).recorded;
    return cluster_.kill(member);
  }
  if (left.empty()) return;
  const MemberId member = dice_.pick(left);
  NodePlugins& plugins = cluster_.plugins(member);
  if (plugins.wrongPrefix && !dice_.oneIn(6)) return;
  plugins.wrongPrefix = !stopped_ && goal_.etcd && !plugins.recorded.etcd && dice_.oneIn(12);
  plugins.configured = goal_;
  cluster_.kill(member);
}

}  // namespace clusterkit::sim
