// How a running node ends: out of the cluster if so configured, leadership handed over, sinks, then the
// plugins in reverse order.
#include <algorithm>
#include <utility>

#include "node/running_node.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// Together, with a second each for the announcement and for the HTTP loop's readers, below the 5 s that a stop
// may take beside node.leave_timeout.
constexpr Duration kPromotionTimeout = 800ms;
constexpr Duration kHandOver = 300ms;
constexpr Duration kSinkStop = 700ms;
constexpr Duration kStackStop = 1s;

// Moves that wait for the application, for a node that is down or for a long delay are ignored.
bool getsReplicasSoon(const ClusterState& state, std::size_t nodes) {
  const auto& policy = state.rebalancePolicy;
  if (!policy || policy->handoff != HandoffMode::Immediate || !policy->follow.empty() || policy->delay > 1s ||
      state.tracksCopies)
    return false;
  if (state.health.partitionsUnderReplicated == 0 || !state.health.unhealthyNodeIds.empty()) return false;
  const std::size_t wanted = std::min<std::size_t>(nodes, state.facts->replicationFactor);
  for (std::uint32_t i = 0; i < state.partitions->partitionCount(); ++i)
    if (state.partitions->ownersOf(PartitionId(i)).size() < wanted) return true;
  return false;
}

// An embedding program stops with its node. So does the application behind a sink, unless a followed service
// tells otherwise. Writers must not wait for either until the node is marked down.
std::set<std::string> hooksThatStopToo(const ClusterState& state, const std::vector<HookRun>& sinks,
                                       const std::string& embeddedHook) {
  std::set<std::string> hooks = {kCallbacks, embeddedHook};
  if (state.tracksCopies && followed(state).empty())
    for (const HookRun& run : sinks) hooks.insert(run.hook);
  return hooks;
}

}  // namespace

void RunningNode::stop() {
  std::unique_lock lock(stopMutex_);
  if (base_.stopping.exchange(true)) return stopChanged_.wait(lock, [this] { return stopEnded_; });
  lock.unlock();
  if (thread_.joinable()) {
    std::promise<void> stopped;
    std::unique_ptr<Joiner> joiner;  // made on the loop, so taken from there
    base_.loop.post([this, &stopped, &joiner] {
      if (entry_) joiner = entry_->stop();
      stopAfterJoins(base_.loop.now() + kPromotionTimeout, stopped);
    });
    stopped.get_future().wait();
    joiner.reset();
    frontends_.stop();
    base_.loop.stop();
    thread_.join();
    if (member_) member_->services().stop();
  }
  if (member_) member_->machines().stop();
  base_.workers.finish();  // they use what is about to be destroyed
  base_.diskWorker.finish();
  startup_.folder().release();
  base_.log.info("stopped");
  lock.lock();
  stopEnded_ = true;
  stopChanged_.notify_all();
}

bool RunningNode::isAbsorbingJoins() const {
  const auto state = base_.coordinator.state();
  const auto membership = base_.coordinator.membership();
  if (!state->exists() || !membership->leader) return false;
  std::size_t candidates = 0, willing = 0;
  for (const auto& entry : state->nodes) {
    const NodeRecord& node = *entry.value;
    const bool isUp = node.status == NodeStatus::Joining || node.status == NodeStatus::Active;
    if (!isUp || node.drainRequested || node.stopping) continue;
    ++candidates;
    willing += node.nonVoter ? 0 : 1;
  }
  const std::size_t voters = membership->all(MemberKind::Voter).size();
  if (!membership->quorumOutside && voters < votersAmong(willing, state->facts->maxVoters)) return true;
  return getsReplicasSoon(*state, candidates);
}

// A node is ready a moment before it votes. If the only voter stopped in that moment, nobody could lead.
void RunningNode::stopAfterJoins(MonotonicTime deadline, std::promise<void>& stopped) {
  if (!member_ || base_.hasFailed() || base_.loop.now() >= deadline || !isAbsorbingJoins())
    return stopOnLoop(stopped);
  base_.loop.timerAfter(10ms, [this, deadline, &stopped] { stopAfterJoins(deadline, stopped); });
}

void RunningNode::stopOnLoop(std::promise<void>& stopped) {
  const bool member = member_ && !base_.hasFailed() &&
                      base_.coordinator.current().findNode(member_->self().member) != nullptr;
  // Without failure detection, nothing moves when a node is gone.
  if (!member || (!settings_.node.leaveOnStop && !settings_.health.enabled)) return handOver(stopped);
  departure_ = std::make_unique<Departure>(base_.loop, base_.log, base_.coordinator);
  const auto next = [this, &stopped] { handOver(stopped); };
  const auto stopAsMember = [this, next] {
    // The announcement follows this in the log, and is awaited.
    if (copyAgent_)
      copyAgent_->signOffWithNode(
          hooksThatStopToo(base_.coordinator.current(), sinks_.hookRuns(), embeddedHook()));
    departure_->announceStop(next);
  };
  if (!settings_.node.leaveOnStop) return stopAsMember();
  // Tracked copies often outlast the timeout. The node then hands its primaries over like any other.
  departure_->leave(base_.loop.now() + settings_.node.leaveTimeout, [this, next, stopAsMember] {
    const ClusterState& state = base_.coordinator.current();
    const bool staysOwner = state.tracksCopies && state.partitions->ownsAny(member_->self().member);
    if (staysOwner && settings_.health.enabled) return stopAsMember();
    next();
  });
}

// A planned stop costs writes no election: the leader hands over first.
void RunningNode::handOver(std::promise<void>& stopped) {
  const bool leads = member_ && base_.coordinator.leading() && !base_.hasFailed();
  const auto voters = leads ? base_.coordinator.membership()->members.size() : 0;
  if (voters < 2) return stopSinks(stopped);
  auto once = std::make_shared<bool>(false);
  const auto next = [this, once, &stopped] {
    if (!std::exchange(*once, true)) stopSinks(stopped);
  };
  base_.loop.timerAfter(kHandOver, next);
  startup_.stack().consensus().stepDown(member_->duties().successor(), [next](CallOutcome) { next(); });
}

void RunningNode::stopSinks(std::promise<void>& stopped) {
  if (copyAgent_) copyAgent_->stop();
  sinks_.stop(base_.loop.now() + kSinkStop, [this, &stopped] { stopStack(stopped); });
}

void RunningNode::stopStack(std::promise<void>& stopped) {
  base_.coordinator.stop();
  if (member_) member_->stop();
  startup_.stack().stop(kStackStop, [this, &stopped](StopReport report) {
    for (const std::string& plugin : report.overdue)
      base_.log.warn("plugin_did_not_stop", {{"plugin", plugin}});
    stopped.set_value();
  });
}

}  // namespace clusterkit
