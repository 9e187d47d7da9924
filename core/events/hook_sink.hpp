// One hook sink of this node: takes events from the replicated state in the order of its schedule, hands them
// to its port, and keeps its cursor. Its trouble is its own: it holds no thread, lock or memory of anybody
// else. Everything [loop].
//
// A sink is given no more events than it may have under way beyond what its saved cursor covers: after a
// crash it is told again only of those, and of nothing that it had acknowledged and whose cursor was saved.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "base/lifetime.hpp"
#include "cluster/quota/event_retention.hpp"
#include "events/batch_size.hpp"
#include "events/crashes/crash_record.hpp"
#include "events/crashes/suspects.hpp"
#include "events/cursor_store.hpp"
#include "events/dead_letters.hpp"
#include "events/delivery_schedule.hpp"
#include "events/recent_failures.hpp"
#include "events/running_sink.hpp"
#include "events/sink_meters.hpp"
#include "events/sink_port.hpp"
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
  SinkStatus status() const override;
  // Returns nothing if a rebalance need not wait for this sink: it takes no partition events, is paused, has
  // failed, or is served by another node.
  std::optional<SinkProgress> progress() const;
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
  void pump();
  void deliverDue();
  void measure();
  bool isRestarting() const;
  void deliver(Delivery delivery);
  std::shared_ptr<const std::string> jsonOf(const ClusterEvent& event) const;
  bool takesBatchFrom(const ClusterEvent& first) const;
  void deliverBatch(Delivery first, MonotonicTime deadline);
  void batchAnswered(const std::vector<DeliveryId>& ids, SinkAnswer answer, Duration took);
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
  bool isLethal(EventSeq seq, SinkAnswer& answer);
  void giveUp(DeliveryId id, const UnderWay& was, const SinkAnswer& answer);
  enum class Ending : std::uint8_t { Taken, GivenUp };
  void done(DeliveryId id, Ending ending);
  void watchDeadlines();
  void reportStuck();
  bool isStuck(const UnderWay& delivery) const;
  void save();
  struct Save {
    SinkCursor cursor;
    CursorChange change;
    std::size_t covered;  // deliveries done that it covers
    std::uint64_t course;
  };
  void saved(const Save& save, const CallOutcome& outcome, std::vector<Answered> answered);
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
  std::string guiltText() const;
  void forgetOldCrashes(const SinkCursor& durable);
  void eraseCrashes();

  const SinkRules rules_;
  Parts parts_;
  std::unique_ptr<SinkPort> port_;
  std::unique_ptr<CursorStore> cursors_;
  const NodeRun self_;
  SinkMeters meters_;
  DeliverySchedule schedule_;
  const ClusterState* state_ = nullptr;
  Phase phase_ = Phase::Standby;
  bool paused_ = false;
  std::uint64_t generation_ = 0;   // of the cursor that was saved or loaded last
  std::uint64_t controlling_ = 0;  // of the operator's change that is being saved; 0: none
  // Rises whenever the cursor is set from elsewhere: older saves say nothing of it.
  std::uint64_t course_ = 0;
  std::map<DeliveryId, UnderWay> underWay_;
  struct Letter {
    OutgoingEvent event;
    Answered answered;
  };
  std::optional<Letter> letter_;  // of sendAgain(); while it is under way, its id in underWay_ is 0
  struct Notice {
    std::shared_ptr<const FlatEvent> event;
    std::uint32_t failures = 0, deaths = 0;
    MonotonicTime notBefore{};
    bool skipped = false;
  };
  std::deque<Notice> notices_;  // While the first is under way, its id in underWay_ is 0.
  bool startAnnounced_ = false, quorumLost_ = false;
  BatchSize batchSize_{rules_.timeout};
  EventSeq replayEnd_;                      // The sink had come this far when an operator moved it back.
  EventSeq abandoned_;                      // An operator has skipped this event while it was being retried.
  std::optional<EventSeq> leaderBehindAt_;  // In standby: the leader's cursor, while events wait behind it.
  bool leaderReported_ = false;
  Suspects suspects_;
  std::optional<CrashHistory::Verdict> guilt_;    // holds the sink up
  std::optional<CrashHistory::Verdict> skipped_;  // by an operator
  bool removingCrashes_ = false;

  EventSeq savedUpTo_;       // by the last cursor that was handed to the store
  std::size_t unsaved_ = 0;  // deliveries done that no cursor in the store covers
  bool saving_ = false;
  bool dirty_ = false;             // something has changed since the last save was begun
  bool control_ = false;           // and an operator did it
  std::string controlledBy_;       // these
  std::vector<Answered> waiting_;  // for a control that is to be saved first
  std::vector<Answered> loading_;  // who waits for the cursor
  Task stopped_;
  bool stopping_ = false;
  bool stoppedInStandby_ = false;  // It has no position to report.

  LoopTimer waking_;
  LoopTimer stuckTimer_;
  LoopTimer quorumTimer_{parts_.loop, [this] { loseQuorum(); }};
  LoopTimer leaderTimer_{parts_.loop, [this] { watchLeader(); }};
  std::uint64_t delivered_ = 0, retries_ = 0, given_ = 0, gaps_ = 0;
  RecentFailures recentLetters_, recentGaps_, recentGapEvents_;
  std::weak_ptr<const ClusterEvent> reportedGap_;
  std::string lastError_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
