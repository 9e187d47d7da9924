// How a HookSink tells its receiver about its own node, and the operator about events that do not arrive.
#include <algorithm>
#include <bit>
#include <utility>

#include "cluster/codec/event_json.hpp"
#include "events/hook_sink.hpp"

namespace clusterkit {
namespace {

// An ordinary election is over long before this.
constexpr Duration kQuorumTimeout = std::chrono::seconds(3);
constexpr Duration kLeaderWatchInterval = std::chrono::seconds(30);

FlatEvent noticeOf(const char* type, const ClusterState& state, const std::string& node, EventLoop& loop) {
  EventId id;
  loop.random(id.data(), id.size());
  const WallTime now = loop.wall();
  JsonText json;
  json.beginObject().field("seq", std::uint64_t{0}).field("type", type).field("id", eventIdText(id));
  json.field("index", state.appliedIndex.value).field("epoch", state.mapEpoch().value);
  json.field("timestamp", rfc3339(now)).field("node_id", node).endObject();
  return {.index = state.appliedIndex.value,
          .epoch = state.mapEpoch().value,
          .id = std::string(id.begin(), id.end()),
          .type = type,
          .subject = node,
          .json = json.take(),
          .wallNs = now.time_since_epoch().count()};
}

}  // namespace

void HookSink::continueFrom(const HookSink& old) {
  replayEnd_ = old.replayEnd_;
  notices_.continueFrom(old.notices_, rules_.delivery);
}

void HookSink::watchQuorum() {
  const auto& types = rules_.delivery.types;
  if (!parts_.knowsLeader || !(types.contains(kQuorumLost) || types.contains(kQuorumRegained))) return;
  if (!parts_.knowsLeader()) {
    if (!notices_.quorumLost() && !quorumTimer_.pending()) quorumTimer_.startAfter(kQuorumTimeout);
    return;
  }
  quorumTimer_.cancel();
  if (notices_.regainQuorum()) addNotice(kQuorumRegained);
}

void HookSink::loseQuorum() {
  notices_.loseQuorum();
  addNotice(kQuorumLost);
}

// A state that has this run of the node is current, so the hook can read it.
void HookSink::announceStart() {
  if (notices_.startAnnounced() || phase_ != Phase::Running || !knowsOwnRun()) return;
  notices_.setStartAnnounced(true);
  addNotice(kSinkStart);
}

void HookSink::addNotice(const char* type) {
  if (!rules_.delivery.types.contains(type) || state_ == nullptr) return;
  notices_.add(std::make_shared<const FlatEvent>(noticeOf(type, *state_, parts_.nodeId, parts_.loop)));
  waking_.startNoLaterThan(parts_.loop.now());
}

// Returns true while events must wait. A notice needs no cursor, which could not be saved without a quorum.
bool HookSink::deliverNotice() {
  if (notices_.empty()) return false;
  const SinkCursor* shared = phase_ == Phase::Standby ? state_->sinkCursors.find(rules_.name) : nullptr;
  const bool paused = paused_ || (shared != nullptr && shared->paused);
  if (stopping_ || phase_ == Phase::Failed || phase_ == Phase::Loading || paused || crashHold_.active() ||
      !port_->ready())
    return true;
  const NoticeQueue::Notice& notice = notices_.front();
  if (notice.notBefore > parts_.loop.now()) {
    waking_.startNoLaterThan(notice.notBefore);
    return false;
  }
  if (!underWay_.empty()) return true;
  const MonotonicTime deadline = parts_.loop.now() + rules_.timeout;
  underWay_.emplace(DeliveryId(), UnderWay{nullptr, notice.failures + 1, deadline});
  watchDeadlines();
  if (notice.skipped)
    parts_.loop.post(lifetime_.guard([this] {
      noticeAnswered({Status::Invalid, "skipped by an operator", {}});
    }));
  else
    port_->deliver({nullptr, nullptr, notice.failures + 1, deadline, notice.event},
                   lifetime_.guard([this](const SinkAnswer& response) { noticeAnswered(response); }));
  return true;
}

void HookSink::noticeAnswered(const SinkAnswer& response) {
  underWay_.erase(DeliveryId());
  if (stopping_) return pump();
  if (response.status == Status::Ok) {
    notices_.pop();
    if (schedule_.headAttempts() == 0) lastError_.clear();
    return pump();
  }
  const NoticeQueue::Notice& notice = notices_.front();
  lastError_ = response.text.empty() ? std::string(clusterkit::name(response.status)) : response.text;
  if (!notices_.fail(response, rules_.delivery, parts_.loop.now())) {
    statistics_.addGivenUp();
    parts_.log.error("sink_gave_up", {{"sink", rules_.name},
                                      {"seq", EventSeq()},
                                      {"type", notice.event->type},
                                      {"attempts", notice.failures},
                                      {"reason", lastError_},
                                      {"kept", false}});
    notices_.pop();
    return pump();
  }
  statistics_.addRetry();
  if (std::has_single_bit(notice.failures))
    parts_.log.warn("sink_retry", {{"sink", rules_.name},
                                   {"seq", EventSeq()},
                                   {"type", notice.event->type},
                                   {"attempt", notice.failures},
                                   {"reason", lastError_}});
  pump();
}

void HookSink::reportIfGap(const Delivery& delivery) {
  if (delivery.attempt > 1 || isFirstGap(*delivery.event)) return;
  if (const Gap* gap = statistics_.addIfNewGap(delivery.event, parts_.loop.now()))
    parts_.log.error("sink_gap", {{"sink", rules_.name}, {"from_seq", gap->from}, {"to_seq", gap->to}});
}

// Only the cursor shows a follower whether the leader runs the sink.
void HookSink::watchLeader() {
  leaderTimer_.startAfter(kLeaderWatchInterval);
  std::optional<EventSeq> behindAt;
  if (phase_ == Phase::Standby && state_ != nullptr && state_->exists()) {
    const SinkCursor* cursor = state_->sinkCursors.find(rules_.name);
    if (cursor == nullptr)
      behindAt = EventSeq();
    else if (!cursor->paused && hasWorkAfter(cursor->delivered))
      behindAt = cursor->delivered;
  }
  if (leaderWatch_.sample(behindAt))
    parts_.log.warn(
        "sink_not_served",
        {{"sink", rules_.name}, {"reason", "the leader lacks this sink's section, or cannot deliver"}});
}

// A leader also saves its cursor after kSkippedPerSave events that the filter excludes.
bool HookSink::hasWorkAfter(EventSeq delivered) const {
  if (state_->nextEvent.value > delivered.value + kSkippedPerSave) return true;
  for (std::uint64_t seq = std::max(delivered.value + 1, state_->oldestEvent().value);
       seq < state_->nextEvent.value; ++seq)
    if (schedule_.wants(*state_, EventSeq(seq))) return true;
  return false;
}

}  // namespace clusterkit
