#include "controller/probes/sink_pacer.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {
namespace {

// Moving a copy emits at most an order, a report, a change of the owners and a release.
constexpr std::uint64_t kEventsPerCopy = 4;
// Moves that can begin soon leave the plan, so a move that waits is found among the first.
constexpr std::size_t kMaxMovesSearched = 64;

// The position of a busy sink also advances by gaps and dead letters, which are no sign that it works.
bool hasProgressed(const SinkProgress& before, const SinkProgress& after) {
  return after.acknowledged > before.acknowledged || (after.idle && after.delivered > before.delivered);
}

bool isAnyNodeDraining(const ClusterState& state) {
  for (const auto& entry : state.nodes)
    if (entry.value->status == NodeStatus::Draining) return true;
  return false;
}

SinkPace paceFor(const ClusterState& state, const AwaitedSink& slowest) {
  const std::uint64_t window = (state.facts->eventsRetain + 1) / 2;
  const std::uint64_t spare = window - std::min(window, slowest.backlog);
  const std::uint64_t perMove = kEventsPerCopy * state.facts->replicationFactor;
  SinkPace pace{(spare + perMove - 1) / perMove, slowest.backlog > 0};
  // The backlog hovers just below the window while the sink sets the pace.
  if (!state.pendingMoves.empty() && spare <= window / 4) pace.awaited = slowest;
  if (!state.rebalance && pace.behind && isAnyNodeDraining(state)) pace.awaited = slowest;
  return pace;
}

}  // namespace

bool SinkPacer::Sink::isStalled(MonotonicTime now) const {
  const Duration stalledFor = now - workedAt;
  return stalledFor >= kSinkStallTimeout && stalledFor / 2 >= progress.timeout;
}

void SinkPacer::onReport(MemberId node, const std::vector<SinkProgress>& sinks, MonotonicTime now) {
  std::vector<Sink>& known = nodes_[node].sinks;
  std::vector<Sink> next;
  for (const SinkProgress& progress : sinks) {
    const auto old =
        std::ranges::find_if(known, [&](const Sink& sink) { return sink.progress.name == progress.name; });
    Sink& updated = next.emplace_back(old != known.end() ? *old : Sink{progress, now});
    if (hasProgressed(updated.progress, progress)) updated.workedAt = now;
    updated.progress = progress;
    hasSeenSink_ = true;
  }
  known = std::move(next);
}

void SinkPacer::update(const ClusterState& state, MonotonicTime now) {
  followEvents(state);
  followNodes(state, now);
  slowest_ = newest_;
  awaitsDrainedNode_ = false;
  std::optional<AwaitedSink> slowestLive;
  for (auto& [member, node] : nodes_) {
    for (Sink& sink : node.sinks) {
      const std::uint64_t backlog = backlogAfter(sink.progress.delivered);
      if (backlog == 0 && node.live) sink.workedAt = now;
      if (sink.isStalled(now)) continue;
      slowest_ = std::min(slowest_, sink.progress.delivered);
      if (node.live && (!slowestLive || backlog > slowestLive->backlog))
        slowestLive = AwaitedSink{member, sink.progress.name, backlog};
      if (node.drained && backlog > 0) awaitsDrainedNode_ = true;
    }
  }
  pace_ = slowestLive ? paceFor(state, *slowestLive) : SinkPace();
  awaitsCopies_ = false;
  const bool hasSinks = hasSeenSink_ || state.sinkCursors.find(kSlowestSinkCursor) != nullptr;
  if (const auto& policy = state.rebalancePolicy;
      hasSinks && policy && policy->handoff == HandoffMode::Immediate)
    awaitCopies(state, policy->handoffTimeout, now);
}

void SinkPacer::awaitCopies(const ClusterState& state, Duration timeout, MonotonicTime now) {
  const bool knowsAll = orders_->follow(state);
  for (auto& [member, node] : nodes_) findCopier(member, node, timeout, now);
  pace_.orders = orders_;
  pace_.ordersVersion = ordersVersion_;
  if (!knowsAll) pace_.maxMoves = 0;
  if (!state.rebalance || state.rebalance->phase == RebalancePhase::Paused) return;
  MemberId source;
  auto move = state.pendingMoves.begin();
  for (std::size_t i = 0; move && !source && i < kMaxMovesSearched; ++i, ++move)
    source = orders_->copyingSource(state, move->value);
  awaitsCopies_ = source || !knowsAll;
  if (source && !pace_.awaited) pace_.awaited = nodes_.at(source).copier;
}

void SinkPacer::findCopier(MemberId member, Node& node, Duration timeout, MonotonicTime now) {
  EventSeq firstOpen;
  node.copier.reset();
  for (Sink& sink : node.sinks) {
    const SinkProgress& progress = sink.progress;
    // A node that has not reported yet may have any of its copies left.
    const EventSeq handled = progress.name.empty() ? EventSeq() : progress.delivered;
    const EventSeq order = node.live ? orders_->firstAfter(member, handled) : EventSeq();
    // An overdue order that the state drops has not been handled, so the time does not start again.
    if (!order || sink.order <= handled || order < sink.order) {
      sink.order = order;
      sink.orderSince = now;
    }
    if (!order || progress.copiesNothing || sink.isStalled(now) || now - sink.orderSince >= timeout) continue;
    if (firstOpen && firstOpen <= order) continue;
    firstOpen = order;
    node.copier = AwaitedSink{member, progress.name, backlogAfter(handled)};
  }
  if (orders_->setFirstOpen(member, firstOpen)) ++ordersVersion_;
}

std::vector<MemberId> SinkPacer::copyingNodes() const {
  std::vector<MemberId> members;
  for (const auto& [member, node] : nodes_)
    if (node.copier) members.push_back(member);
  return members;
}

std::optional<SetSinkCursor> SinkPacer::nextCursor(const ClusterState& state, MemberId leader) const {
  if (state.level < kSinkRetentionLevel || state.findNode(leader) == nullptr) return std::nullopt;
  const SinkCursor* saved = state.sinkCursors.find(kSlowestSinkCursor);
  const bool freesEvents = state.events.size() > state.facts->eventsRetain && slowest_ >= state.oldestEvent();
  if (saved == nullptr ? !hasSeenSink_ : !freesEvents) return std::nullopt;
  return SetSinkCursor{{std::string(kSlowestSinkCursor), {slowest_, {}, false, 0}}};
}

void SinkPacer::followNodes(const ClusterState& state, MonotonicTime now) {
  std::erase_if(nodes_, [&state](const auto& item) { return state.findNode(item.first) == nullptr; });
  const SinkCursor* saved = state.sinkCursors.find(kSlowestSinkCursor);
  for (const auto& entry : state.nodes) {
    const auto [at, isNew] = nodes_.try_emplace(entry.value->spec.member);
    Node& node = at->second;
    if (isNew) node.sinks.push_back({{"", saved != nullptr ? saved->delivered : newest_}, now});
    node.drained = entry.value->status == NodeStatus::Left;
    const bool wasLive = std::exchange(node.live, isLive(entry.value->status));
    // A return orders copies, and the node's sinks could not work while it was down.
    if (node.live && !wasLive)
      for (Sink& sink : node.sinks) sink.workedAt = now;
  }
}

void SinkPacer::followEvents(const ClusterState& state) {
  const EventSeq oldest = state.oldestEvent();
  while (!partitionEvents_.empty() && partitionEvents_.front() < oldest) partitionEvents_.pop_front();
  for (std::uint64_t seq = std::max(newest_.value + 1, oldest.value); seq < state.nextEvent.value; ++seq)
    if (isPartitionEvent(state.events.typeOf(EventSeq(seq)))) partitionEvents_.emplace_back(seq);
  newest_ = EventSeq(state.nextEvent.value - 1);
}

std::uint64_t SinkPacer::backlogAfter(EventSeq delivered) const {
  const auto first = std::upper_bound(partitionEvents_.begin(), partitionEvents_.end(), delivered);
  return static_cast<std::uint64_t>(partitionEvents_.end() - first);
}

}  // namespace clusterkit
