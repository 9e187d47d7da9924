// One hook sink of this node: takes events from the replicated state in the order of its schedule, hands them
// to its port, and keeps its cursor. Its trouble is its own: it holds no thread, lock or memory of anybody
// else. Everything [loop].
//
// A sink is given no more events than it may have under way beyond what its saved cursor covers: after a
// crash it is told again only of those, and of nothing that it had acknowledged and whose cursor was saved.
//
// HookSink connects the port, the cursor store and the timers to parts that own their state and do not know
// it: DeliverySchedule, CursorSaves, NoticeQueue, BatchSize, Suspects, CrashHold, LeaderWatch, SinkStatistics.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "base/lifetime.hpp"
#include "cluster/quota/event_retention.hpp"
#include "events/after_delivery.hpp"
#include "events/batch_size.hpp"
#include "events/crashes/crash_hold.hpp"
#include "events/crashes/crash_record.hpp"
#include "events/crashes/suspects.hpp"
#include "events/cursor_saves.hpp"
#include "events/cursor_store.hpp"
#include "events/dead_letters.hpp"
#include "events/delivery_schedule.hpp"
#include "events/leader_watch.hpp"
#include "events/notice_queue.hpp"
#include "events/programs/hook_failures.hpp"
#include "events/running_sink.hpp"
#include "events/sink_port.hpp"
#include "events/sink_statistics.hpp"
#include "events/sink_status.hpp"
#include "runtime/event_loop.hpp"
#include "runtime/log.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

class HookSink final : public RunningSink {
 public:
  struct Parts {
    EventLoop& loop;
    Log& log;
    MetricsSink& metrics;
    DeadLetters& deadLetters;
    // The JSON line of an event, the same object for all who ask.
    std::function<std::shared_ptr<const std::string>(const ClusterEvent&)> line;
    std::shared_ptr<CrashRecord> crashes = {};  // null: its crashes are not noted
    std::shared_ptr<SinkBacklog> backlog = {};  // null: what the state drops is lost
    std::function<bool()> knowsLeader = {};     // setActive() is called whenever its result changes
    std::string nodeId = {};
    std::function<void()> onProgress = {};  // It is called often, and whenever hookRun() may have changed.
  };

  // Throws PluginError when the port does not start.
  HookSink(SinkRules rules, Parts parts, std::unique_ptr<SinkPort> port, std::unique_ptr<CursorStore> cursors,
           NodeRun self);
  HookSink(const HookSink&) = delete;
  HookSink& operator=(const HookSink&) = delete;

  const std::string& name() const override { return rules_.name; }
  HookSink* ofEvents() override { return this; }
  // The state that is current from now on; it lives until the next call.
  void onState(const ClusterState& state) override;
  // May this node deliver? A sink of the leader's stands by elsewhere. Its cursor is loaded anew each time.
  void setActive(bool active);
  // Takes over the quorum notices and the replay of the stopped instance that a reload replaces.
  void continueFrom(const HookSink& old);
  // The plugin has called for its own end.
  void fail(const std::string& reason) override;
  // Once it has been stopped, a further stop is done at once.
  void stop(MonotonicTime deadline, Task done) override;
  // Of a sink that was stopped: its port, to be destroyed where that may block.
  std::unique_ptr<SinkPort> releasePort() override;

  // What an operator does; `by` says who.
  void pause(Answered answered, const std::string& by = {}) override;
  void resume(Answered answered, const std::string& by = {}) override;
  // Goes on with the event after `seq`, back or forwards; what is kept no more is told as a gap.
  void replay(EventSeq seq, Answered answered, const std::string& by = {});
  // Gives up the event that is being retried, or at which the sink has crashed the node twice, and goes on.
  void skip(Answered answered);
  // Delivers an event that was given up: once, alone, and before the events that wait. The cursor stays.
  void sendAgain(OutgoingEvent letter, Answered answered);
  // Forgets the failures that caused dead letters. Call it when the last stored one has been delivered.
  void settleLetters();
  SinkStatus status() const override;
  // Returns nothing if a rebalance need not wait for this sink: it takes no partition events, is paused, has
  // failed, or is served by another node.
  std::optional<SinkProgress> progress() const;
  // Returns nothing unless the sink is a data hook.
  std::optional<HookRun> hookRun() const;
  // Returns true if the sink gets the partition_change events that tell its own node to copy.
  bool takesOwnOrders() const;
  // Returns the cursor with which the sink will begin if it has none of its own.
  std::optional<SinkCursor> inheritedCursor() const { return cursors_->inherited(); }
  // Answers with the status once the cursor is known.
  void whenLoaded(Answered answered) override;

 private:
  // A cursor or a dead letter that could not be saved is tried again after this time.
  static constexpr Duration kSaveRetry = std::chrono::seconds(1);
  static constexpr std::uint64_t kSkippedPerSave = 256;  // events that the filter held back

  enum class Phase : std::uint8_t { Standby, Loading, WaitingForStart, Running, Stopped, Failed };

  struct UnderWay {
    std::shared_ptr<const ClusterEvent> event;  // the first of a batch; null for a notice
    std::uint32_t attempt;
    MonotonicTime deadline;
    bool reported = false;  // as stuck
  };

  void load();
  void loaded(Result<std::optional<SinkCursor>> cursor);
  void begin(const SinkCursor& cursor);
  void tellLoaded();
  void awaitStart();
  std::optional<EventSeq> ownStart() const;
  bool knowsOwnRun() const;
  bool scheduleFirstGap();
  bool isFirstGap(const ClusterEvent& event) const;
  void dropGapAfterCrash(const SinkCursor& cursor);
  void pump();
  void deliverDue();
  void measure();
  bool isRestarting() const;
  bool mayBeCopying() const;
  void deliver(Delivery delivery);
  std::shared_ptr<const std::string> jsonOf(const ClusterEvent& event) const;
  bool takesBatchFrom(const ClusterEvent& first) const;
  void deliverBatch(Delivery first, MonotonicTime deadline);
  using Batch = std::vector<std::shared_ptr<const ClusterEvent>>;
  void batchAnswered(const std::vector<DeliveryId>& ids, const Batch& batch, SinkAnswer answer,
                     Duration took);
  // hook_sink_orders.cpp has the next four.
  bool isDataHook() const;
  bool isTrackedOrder(const ClusterEvent& event) const;
  Duration timeoutFor(const ClusterEvent& event) const;
  void noteCall(const ClusterEvent& event, const SinkAnswer& answer);
  void passFailedOrder(DeliveryId id, const UnderWay& was, const SinkAnswer& answer);
  void watchQuorum();
  void loseQuorum();
  void announceStart();
  void addNotice(const char* type);
  bool deliverNotice();
  void noticeAnswered(const SinkAnswer& answer);
  void reportIfGap(const Delivery& delivery);
  void watchLeader();
  bool hasWorkAfter(EventSeq delivered) const;
  bool skipRetried();
  std::optional<Failure> cannotSendAgain() const;
  void deliverLetter();
  void answered(DeliveryId id, SinkAnswer answer);
  DeliveryFacts factsOf(const UnderWay& was) const;
  void retry(DeliveryId id, const UnderWay& was, const SinkAnswer& answer, const AfterDelivery& next);
  void giveUp(DeliveryId id, const UnderWay& was, const SinkAnswer& answer);
  enum class Ending : std::uint8_t { Taken, GivenUp };
  void done(DeliveryId id, Ending ending);
  void watchDeadlines();
  void reportStuck();
  bool isStuck(const UnderWay& delivery) const;
  void save();
  void saved(const CursorSaves::Save& save, const CallOutcome& outcome, CursorSaves::Waiters answered);
  void reload();
  void endStop();
  void wake();
  using Edit = std::function<void(SinkCursor&)>;
  void change(const Edit& edit, const std::string& by, Answered answered);
  void changeElsewhere(const Edit& edit, const std::string& by, Answered answered);
  void moveSchedule(const SinkCursor& cursor);
  void adopt(const SinkCursor& cursor);
  SinkCursor cursor() const;
  void watchCrashes();
  void judge();  // after the cursor was set
  void tellGuilt(const CrashHistory::Verdict& verdict, const std::string& remedy);
  std::string guiltText(const CrashHistory::Verdict& verdict) const;
  void forgetOldCrashes(const SinkCursor& durable);
  void eraseCrashes();

  const SinkRules rules_;
  Parts parts_;
  std::unique_ptr<SinkPort> port_;
  std::unique_ptr<CursorStore> cursors_;
  const NodeRun self_;
  SinkStatistics statistics_;
  DeliverySchedule schedule_;
  const ClusterState* state_ = nullptr;
  Phase phase_ = Phase::Standby;
  bool paused_ = false;
  bool gapDue_ = false;              // The sink must begin with a gap, which the schedule does not have yet.
  std::optional<EventSeq> addedAt_;  // This was the next event when the sink was added, unless in standby.
  CursorSaves saves_;
  std::map<DeliveryId, UnderWay> underWay_;
  struct Letter {
    OutgoingEvent event;
    Answered answered;
  };
  std::optional<Letter> letter_;  // of sendAgain(); while it is under way, its id in underWay_ is 0
  NoticeQueue notices_;           // While the first is under way, its id in underWay_ is 0.
  BatchSize batchSize_{rules_.timeout};
  EventSeq replayEnd_;  // The sink had come this far when an operator moved it back.
  EventSeq abandoned_;  // An operator has skipped this event while it was being retried.
  HookFailures failures_{parts_.nodeId};
  EventSeq missed_;  // See HookRun::missed.
  // Each doubles whenever a copy exceeds it. A shared one would explode while a source is frozen.
  std::map<PartitionId, Duration> orderTimeouts_;
  LeaderWatch leaderWatch_;
  Suspects suspects_;
  CrashHold crashHold_;
  bool removingCrashes_ = false;

  std::vector<Answered> loading_;  // who waits for the cursor
  Task stopped_;
  bool stopping_ = false;
  bool stoppedInStandby_ = false;  // It has no position to report.

  LoopTimer waking_;
  LoopTimer stuckTimer_;
  LoopTimer quorumTimer_{parts_.loop, [this] { loseQuorum(); }};
  LoopTimer leaderTimer_{parts_.loop, [this] { watchLeader(); }};
  std::string lastError_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
