// How a HookSink tells its receiver about its own node, and the operator about events that do not arrive.
#include <algorithm>
#include <bit>
#include <utility>

#include "cluster/codec/event_json.hpp"
#include "events/hook_sink.hpp"
#include "os/waits.hpp"

namespace clusterkit {
namespace {

// An ordinary election is over long before this.
constexpr Duration kQuorumTimeout = std::chrono::seconds(3);
constexpr Duration kLeaderWatchInterval = std::chrono::seconds(30);
constexpr std::size_t kMaxNotices = 16;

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
  quorumLost_ = old.quorumLost_;
  for (const Notice& notice : old.notices_)
    if (notice.event->type != kSinkStart && rules_.delivery.types.contains(notice.event->type))
      notices_.push_back({notice.event});
}

void HookSink::watchQuorum() {
  const auto& types = rules_.delivery.types;
  if (!parts_.knowsLeader || !(types.contains(kQuorumLost) || types.contains(kQuorumRegained))) return;
  if (!parts_.knowsLeader()) {
    if (!quorumLost_ && !quorumTimer_.pending()) quorumTimer_.startAfter(kQuorumTimeout);
    return;
  }
  quorumTimer_.cancel();
  if (std::exchange(quorumLost_, false)) addNotice(kQuorumRegained);
}

void HookSink::loseQuorum() {
  quorumLost_ = true;
  addNotice(kQuorumLost);
}

// A state that has this run of the node is current, so the hook can read it.
void HookSink::announceStart() {
  if (startAnnounced_ || phase_ != Phase::Running || state_ == nullptr) return;
  const NodeRecord* node = state_->findNode(self_.member);
  if (node == nullptr || !self_.of(node->spec)) return;
  startAnnounced_ = true;
  addNotice(kSinkStart);
}

void HookSink::addNotice(const char* type) {
  if (!rules_.delivery.types.contains(type) || state_ == nullptr) return;
  // In a full queue, a notice replaces the waiting ones of its type.
  if (notices_.size() >= kMaxNotices)
    notices_.erase(std::remove_if(notices_.begin() + 1, notices_.end(),
                                  [type](const Notice& notice) { return notice.event->type == type; }),
                   notices_.end());
  notices_.push_back(
      {std::make_shared<const FlatEvent>(noticeOf(type, *state_, parts_.nodeId, parts_.loop))});
  waking_.startNoLaterThan(parts_.loop.now());
}

// Returns true while events must wait. A notice needs no cursor, which could not be saved without a quorum.
bool HookSink::deliverNotice() {
  if (notices_.empty()) return false;
  const SinkCursor* shared = phase_ == Phase::Standby ? state_->sinkCursors.find(rules_.name) : nullptr;
  const bool paused = paused_ || (shared != nullptr && shared->paused);
  if (stopping_ || phase_ == Phase::Failed || phase_ == Phase::Loading || paused || guilt_ || !port_->ready())
    return true;
  const Notice& notice = notices_.front();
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
                   lifetime_.guard([this](const SinkAnswer& answer) { noticeAnswered(answer); }));
  return true;
}

void HookSink::noticeAnswered(const SinkAnswer& answer) {
  underWay_.erase(DeliveryId());
  if (stopping_) return pump();
  if (answer.status == Status::Ok) {
    notices_.pop_front();
    if (schedule_.headAttempts() == 0) lastError_.clear();
    return pump();
  }
  Notice& notice = notices_.front();
  const DeliveryRules& rules = rules_.delivery;
  lastError_ = answer.text.empty() ? std::string(clusterkit::name(answer.status)) : answer.text;
  notice.notBefore =
      parts_.loop.now() +
      std::max(answer.retryAfter, backoffPause(notice.failures, rules.backoff, rules.maxBackoff));
  const bool lethal = answer.death == SinkAnswer::Death::Alone && ++notice.deaths >= Suspects::kMostDeaths;
  if (++notice.failures == rules.maxAttempts || lethal || !answer.mayRetry() || notice.skipped) {
    ++given_;
    meters_.deadLetters.add(1);
    parts_.log.error("sink_gave_up", {{"sink", rules_.name},
                                      {"seq", EventSeq()},
                                      {"type", notice.event->type},
                                      {"attempts", notice.failures},
                                      {"reason", lastError_},
                                      {"kept", false}});
    notices_.pop_front();
    return pump();
  }
  ++retries_;
  meters_.retries.add(1);
  if (std::has_single_bit(notice.failures))
    parts_.log.warn("sink_retry", {{"sink", rules_.name},
                                   {"seq", EventSeq()},
                                   {"type", notice.event->type},
                                   {"attempt", notice.failures},
                                   {"reason", lastError_}});
  pump();
}

void HookSink::reportIfGap(const Delivery& delivery) {
  const auto* gap = std::get_if<Gap>(&delivery.event->body);
  if (gap == nullptr || delivery.attempt > 1 || reportedGap_.lock() == delivery.event) return;
  reportedGap_ = delivery.event;
  ++gaps_;
  recentGaps_.add(parts_.loop.now());
  recentGapEvents_.add(parts_.loop.now(), gap->to.value - gap->from.value + 1);
  meters_.gaps.add(1);
  parts_.log.error("sink_gap", {{"sink", rules_.name}, {"from_seq", gap->from}, {"to_seq", gap->to}});
}

// Only the cursor shows a follower whether the leader runs the sink.
void HookSink::watchLeader() {
  leaderTimer_.startAfter(kLeaderWatchInterval);
  const std::optional<EventSeq> earlier = std::exchange(leaderBehindAt_, std::nullopt);
  if (phase_ == Phase::Standby && state_ != nullptr && state_->exists()) {
    const SinkCursor* cursor = state_->sinkCursors.find(rules_.name);
    if (cursor == nullptr)
      leaderBehindAt_ = EventSeq();
    else if (!cursor->paused && hasWorkAfter(cursor->delivered))
      leaderBehindAt_ = cursor->delivered;
  }
  const bool stalled = earlier && earlier == leaderBehindAt_;
  if (!std::exchange(leaderReported_, stalled) && stalled)
    parts_.log.warn(
        "sink_not_served",
        {{"sink", rules_.name}, {"reason", "the leader lacks this sink's section, or cannot deliver"}});
}

// A leader also saves its cursor after kSkippedPerSave events that the filter excludes.
bool HookSink::hasWorkAfter(EventSeq delivered) const {
  if (state_->nextEvent.value > delivered.value + kSkippedPerSave) return true;
  for (std::uint64_t seq = std::max(delivered.value + 1, state_->oldestEvent().value);
       seq < state_->nextEvent.value; ++seq)
    if (schedule_.wants(eventTypes()[state_->events.typeOf(EventSeq(seq))])) return true;
  return false;
}

}  // namespace clusterkit
