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

bool isAnyNodeLeaving(const ClusterState& state) {
  for (const auto& entry : state.nodes)
    if (entry.value->leaving && isLive(entry.value->status)) return true;
  return false;
}

// Lets as many moves begin as the sink with the most waiting events has room for.
void limitMoves(const ClusterState& state, const AwaitedSink& slowest, SinkPace& pace) {
  const std::uint64_t window = (state.facts->eventsRetain + 1) / 2;
  const std::uint64_t spare = window - std::min(window, slowest.backlog);
  const std::uint64_t perMove = kEventsPerCopy * state.facts->replicationFactor;
  pace.maxMoves = (spare + perMove - 1) / perMove;
  // The backlog hovers just below the window while the sink sets the pace.
  if (!state.pendingMoves.empty() && spare <= window / 4) pace.awaited = slowest;
}

void keepSlower(std::optional<AwaitedSink>& slowest, MemberId node, const SinkProgress& sink,
                std::uint64_t backlog) {
  if (!slowest || backlog > slowest->backlog)
    slowest = AwaitedSink{node, sink.name, backlog, sink.unfiltered};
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
    updated.reportedAt = now - progress.reportAge;
    hasSeenSink_ = true;
  }
  known = std::move(next);
}

void SinkPacer::update(const ClusterState& state, MonotonicTime now) {
  followEvents(state);
  followNodes(state, now);
  followSinks(state, now);
  awaitsCopies_ = false;
  const bool hasSinks = hasSeenSink_ || state.sinkCursors.find(kSlowestSinkCursor) != nullptr;
  if (hasSinks && movesAtOnce(state)) awaitCopies(state, state.rebalancePolicy->handoffTimeout, now);
}

void SinkPacer::followSinks(const ClusterState& state, MonotonicTime now) {
  slowest_ = newest_;
  awaitsDrainedNode_ = false;
  pace_ = {};
  std::optional<AwaitedSink> slowestLive;
  for (auto& [member, node] : nodes_) {
    for (Sink& sink : node.sinks) {
      const SinkProgress& progress = sink.progress;
      if (progress.inactive) {
        sink.workedAt = now;
        continue;
      }
      const std::uint64_t events = backlogAfter(progress.delivered), work = events + progress.pendingCalls;
      if (work == 0 && node.live) sink.workedAt = now;
      if (sink.isStalled(now)) continue;
      slowest_ = std::min(slowest_, progress.delivered);
      if (node.live) keepSlower(slowestLive, member, progress, events);
      if (node.live && work > 0) keepSlower(pace_.behind, member, progress, work);
      if (node.drained && events > 0) awaitsDrainedNode_ = true;
    }
  }
  if (slowestLive) limitMoves(state, *slowestLive, pace_);
  if (!state.rebalance && isAnyNodeDraining(state)) pace_.awaited = pace_.behind;
}

void SinkPacer::awaitCopies(const ClusterState& state, Duration timeout, MonotonicTime now) {
  const bool knowsAll = orders_->follow(state);
  bool isAnyCopying = !knowsAll;
  for (auto& [member, node] : nodes_) {
    findCopier(member, node, timeout, now);
    if (node.copier) isAnyCopying = true;
  }
  pace_.orders = orders_;
  pace_.ordersVersion = ordersVersion_;
  if (!knowsAll) pace_.maxMoves = 0;
  awaitsCopies_ = isAnyCopying && isAnyNodeLeaving(state);
  if (!state.rebalance || state.rebalance->phase == RebalancePhase::Paused) return;
  MemberId source;
  auto move = state.pendingMoves.begin();
  for (std::size_t i = 0; move && !source && i < kMaxMovesSearched; ++i, ++move)
    source = orders_->copyingSource(state, move->value);
  if (source || !knowsAll) awaitsCopies_ = true;
  if (source && !pace_.awaited) pace_.awaited = nodes_.at(source).copier;
}

// Restarts the time for the sink's present copy when it has finished the previous one.
void SinkPacer::Sink::followCopies(EventSeq handled, EventSeq nextOrder, MonotonicTime now) {
  const std::uint64_t calls = progress.pendingCalls;
  // A program that keeps crashing repeats its calls, so only a new minimum counts as progress.
  const bool isNextCall = fewestCalls == 0 ? calls > 0 : calls < fewestCalls;
  // An overdue order that the state drops has not been handled, so the time does not start again.
  const bool isNextOrder = !nextOrder || order <= handled || nextOrder < order;
  if (!isNextCall && (calls > 0 || !isNextOrder)) return;
  fewestCalls = calls;
  order = nextOrder;
  orderSince = now;
}

void SinkPacer::findCopier(MemberId member, Node& node, Duration timeout, MonotonicTime now) {
  CopyOrders::HookStatus status;
  node.copier.reset();
  for (Sink& sink : node.sinks) {
    const SinkProgress& progress = sink.progress;
    // A node that has not reported yet may have any of its copies left.
    const EventSeq handled = progress.name.empty() ? EventSeq() : progress.delivered;
    const EventSeq order = node.live ? orders_->firstAfter(member, handled) : EventSeq();
    const bool hasCalls = node.live && progress.pendingCalls > 0;
    sink.followCopies(handled, order, now);
    if (order && (!status.firstUnhandled || order < status.firstUnhandled)) status.firstUnhandled = order;

    const bool works = !progress.copiesNothing && !sink.isStalled(now) && now - sink.orderSince < timeout;
    // The orders that nothing waits for are forgotten together with their events.
    const bool hasUnknownOrders = !works && !progress.idle && handled.value + 1 < oldest_.value;
    if (hasCalls || hasUnknownOrders || progress.inactive || progress.hasFailedCopies)
      status.mayLackData = true;
    const bool hasFirstOrder = order && (!status.firstOpen || order < status.firstOpen);
    if (!works || !(hasCalls || hasFirstOrder)) continue;
    if (hasFirstOrder) status.firstOpen = order;
    if (!status.copiesAll)
      node.copier = AwaitedSink{member, progress.name, backlogAfter(handled) + progress.pendingCalls,
                                progress.unfiltered};
    if (hasCalls) status.copiesAll = true;
  }
  if (orders_->setStatus(member, status)) ++ordersVersion_;
}

std::vector<MemberId> SinkPacer::copyingNodes() const {
  std::vector<MemberId> members;
  for (const auto& [member, node] : nodes_)
    if (node.copier) members.push_back(member);
  return members;
}

std::vector<AwaitedSink> SinkPacer::silentPrograms(MonotonicTime since) const {
  std::vector<AwaitedSink> silent;
  for (const auto& [member, node] : nodes_)
    for (const Sink& sink : node.sinks) {
      const bool isLate = sink.progress.reportAge > Duration() && sink.reportedAt < since;
      if (node.live && (sink.progress.awaited || isLate)) silent.push_back({member, sink.progress.name});
    }
  return silent;
}

std::vector<AwaitedSink> SinkPacer::failedHooks() const {
  std::vector<AwaitedSink> failed;
  for (const auto& [member, node] : nodes_)
    for (const Sink& sink : node.sinks)
      if (node.live && sink.progress.hasFailedCopies) failed.push_back({member, sink.progress.name});
  return failed;
}

std::optional<SetSinkCursor> SinkPacer::nextCursor(const ClusterState& state, MemberId leader) const {
  if (state.findNode(leader) == nullptr) return std::nullopt;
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
  oldest_ = state.oldestEvent();
  while (!partitionEvents_.empty() && partitionEvents_.front() < oldest_) partitionEvents_.pop_front();
  for (std::uint64_t seq = std::max(newest_.value + 1, oldest_.value); seq < state.nextEvent.value; ++seq)
    if (isPartitionEvent(state.events.typeOf(EventSeq(seq)))) partitionEvents_.emplace_back(seq);
  newest_ = EventSeq(state.nextEvent.value - 1);
}

std::uint64_t SinkPacer::backlogAfter(EventSeq delivered) const {
  const auto first = std::upper_bound(partitionEvents_.begin(), partitionEvents_.end(), delivered);
  return static_cast<std::uint64_t>(partitionEvents_.end() - first);
}

}  // namespace clusterkit
