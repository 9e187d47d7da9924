// How a HookSink that is a data hook treats the orders to its own node.
#include <algorithm>
#include <bit>

#include "cluster/model/upgraded_cluster.hpp"
#include "events/hook_sink.hpp"

namespace clusterkit {
namespace {

constexpr Duration kMaxOrderTimeout = std::chrono::hours(24 * 7);

}  // namespace

bool HookSink::isDataHook() const {
  return rules_.movesData && !(rules_.isPresumedToMoveData && state_ != nullptr && wasUpgraded(*state_));
}

std::optional<HookRun> HookSink::hookRun() const {
  if (!isDataHook()) return std::nullopt;
  return HookRun{.hook = rules_.name,
                 .run = runOfSinks(self_),
                 .handled = schedule_.delivered(),
                 .missed = missed_,
                 .failed = &failures_.all(),
                 .seenAt = parts_.loop.now()};
}

bool HookSink::isTrackedOrder(const ClusterEvent& event) const {
  const auto* change = std::get_if<PartitionChange>(&event.body);
  return isDataHook() && state_->tracksCopies && change != nullptr && change->copyToNode == parts_.nodeId &&
         !change->copyFromNodes.empty() && change->copyFromNodes.front() != parts_.nodeId;
}

Duration HookSink::timeoutFor(const ClusterEvent& event) const {
  if (!isTrackedOrder(event)) return rules_.timeout;
  const auto longer = orderTimeouts_.find(std::get<PartitionChange>(event.body).partition);
  return longer != orderTimeouts_.end() ? longer->second : rules_.timeout;
}

// Call it for every event that the cursor is about to pass.
void HookSink::noteCall(const ClusterEvent& event, const SinkAnswer& answer) {
  const auto* change = std::get_if<PartitionChange>(&event.body);
  if (change == nullptr) return;
  if (answer.status == Status::Ok && !answer.threw)
    failures_.onSuccess(*change, *state_);
  else if (answer.threw || (isDataHook() && change->copyToNode == parts_.nodeId))
    failures_.onFailure(*change, answer.threw ? answer.text : lastError_);
}

// The cluster gives the order again, with the sources that it has by then. Retrying this event instead would
// never end if its source is gone, and would keep all later ones waiting.
void HookSink::passFailedOrder(DeliveryId id, const UnderWay& was, const SinkAnswer& answer) {
  if (answer.status == Status::Timeout || parts_.loop.now() >= was.deadline)
    orderTimeouts_[std::get<PartitionChange>(was.event->body).partition] =
        std::min(2 * timeoutFor(*was.event), kMaxOrderTimeout);
  suspects_.dismiss(was.event->seq);
  if (std::has_single_bit(statistics_.addRetry()))
    parts_.log.warn("sink_retry", {{"sink", rules_.name},
                                   {"seq", was.event->seq},
                                   {"type", eventType(was.event->body)},
                                   {"attempt", was.attempt},
                                   {"reason", lastError_}});
  noteCall(*was.event, answer);
  done(id, Ending::GivenUp);
}

}  // namespace clusterkit
