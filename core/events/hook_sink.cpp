#include "events/hook_sink.hpp"

#include <algorithm>
#include <utility>

#include "cluster/codec/event_codec.hpp"
#include "cluster/codec/event_json.hpp"
#include "cluster/codec/upgrade.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr Duration kStuckAfter = 1s;    // past the deadline of a delivery
constexpr Duration kBusyPause = 100ms;  // before a sink that takes no more is asked again

// Attempts that are worth a line: the first ones, then ever fewer.
bool isPowerOfTwo(std::uint32_t n) { return (n & (n - 1)) == 0; }

DeliverySchedule::OlderEvents readerOf(SinkBacklog* backlog) {
  if (backlog == nullptr) return {};
  return [backlog](EventSeq after) { return backlog->next(after); };
}

}  // namespace

HookSink::HookSink(SinkRules rules, Parts parts, std::unique_ptr<SinkPort> port,
                   std::unique_ptr<CursorStore> cursors, NodeRun self)
    : rules_(std::move(rules)),
      parts_(std::move(parts)),
      port_(std::move(port)),
      cursors_(std::move(cursors)),
      self_(self),
      statistics_(parts_.metrics, rules_.name),
      schedule_(rules_.delivery, {}, readerOf(parts_.backlog.get())),
      waking_(parts_.loop, [this] { wake(); }),
      stuckTimer_(parts_.loop, [this] {
        reportStuck();
        watchDeadlines();
      }) {
  watchCrashes();
  port_->onChange(lifetime_.guard([this] { pump(); }));
  port_->start();
  if (parts_.backlog)
    parts_.backlog->attach(rules_.delivery.types, rules_.delivery.subjects.asTest(),
                           lifetime_.guard([this] { pump(); }));
  if (rules_.scope != SinkScope::Leader) return;
  watchLeader();
  // In standby, the backlog follows the inherited cursor. A failure is reported when this node leads.
  cursors_->load([](const Result<std::optional<SinkCursor>>&) {});
}

void HookSink::onState(const ClusterState& state) {
  if (state_ == nullptr && phase_ == Phase::Loading && state.exists()) addedAt_ = state.nextEvent;
  state_ = &state;
  failures_.onState(state);
  if (phase_ == Phase::WaitingForStart) awaitStart();
  if (phase_ == Phase::Running)
    if (const auto foreign = cursors_->setByOthers(saves_.newestGeneration())) adopt(*foreign);
  pump();
}

void HookSink::setActive(bool active) {
  watchQuorum();
  if (phase_ == Phase::Stopped || phase_ == Phase::Failed) return;
  if (active == (phase_ != Phase::Standby)) return;
  if (active) return load();
  phase_ = Phase::Standby;
  notices_.setStartAnnounced(false);
  adopt({});
  measure();
}

void HookSink::load() {
  phase_ = Phase::Loading;
  cursors_->load(lifetime_.guard([this](Result<std::optional<SinkCursor>> cursor) {
    if (phase_ == Phase::Loading) loaded(std::move(cursor));
    tellLoaded();
  }));
}

void HookSink::whenLoaded(Answered answered) {
  loading_.push_back(std::move(answered));
  if (phase_ != Phase::Loading) tellLoaded();
}

void HookSink::tellLoaded() {
  for (Answered& answer : std::exchange(loading_, {})) answer(status());
}

void HookSink::loaded(Result<std::optional<SinkCursor>> cursor) {
  if (!cursor) return fail(cursor.failure().text);
  if (const std::optional<SinkCursor>& known = cursor.value()) {
    const bool owedGap = cursors_->owesGap();
    begin(*known);
    if (owedGap || inheritedCursor()) save();
    return pump();
  }
  phase_ = Phase::WaitingForStart;
  if (parts_.backlog) parts_.backlog->setCursor(std::nullopt);
  awaitStart();
}

void HookSink::begin(const SinkCursor& cursor) {
  phase_ = Phase::Running;
  dropGapAfterCrash(cursor);
  forgetOldCrashes(cursor);
  adopt(cursor);
  parts_.log.info("sink_started",
                  {{"sink", rules_.name}, {"after", cursor.delivered}, {"paused", cursor.paused}});
}

void HookSink::adopt(const SinkCursor& cursor) {
  paused_ = cursor.paused;
  CursorSaves::Waiters overtaken = saves_.reset(cursor);
  moveSchedule(cursor);
  gapDue_ = cursors_->owesGap();
  if (parts_.backlog && phase_ == Phase::Running) parts_.backlog->setCursor(cursor.delivered);
  for (Answered& answer : overtaken)
    answer(Failure{Status::Conflict, "the sink's cursor was changed meanwhile"});
}

void HookSink::awaitStart() {
  if (state_ == nullptr || !state_->exists()) return;
  const auto inherited = inheritedCursor();
  if (inherited && parts_.backlog) parts_.backlog->setCursor(inherited->delivered);
  const auto start = ownStart();
  if (!start || (inherited && !knowsOwnRun())) return;
  begin(inherited.value_or(SinkCursor{EventSeq(start->value - 1), {}, false, 0}));
  // Without a cursor the next run would begin later, so nothing is delivered until this one is safe.
  if (rules_.start != SinkStart::Oldest) saves_.holdSlots(rules_.delivery.concurrency);
  save();
  pump();
}

void HookSink::pump() {
  deliverDue();
  measure();
  if (isDataHook() && parts_.onProgress) parts_.onProgress();
}

// Of a sink that is paused or failed too, since its events wait. In standby another node serves it.
void HookSink::measure() {
  const bool serves = phase_ == Phase::Running || phase_ == Phase::Failed;
  const std::uint64_t newest = state_ != nullptr && serves ? state_->nextEvent.value - 1 : 0;
  const bool cannotStart = !stopping_ && !port_->startError().empty();
  statistics_.setGauges(
      {.lag = newest - std::min(newest, schedule_.delivered().value),
       .down = phase_ == Phase::Failed || crashHold_.active() || isRestarting() || cannotStart,
       .active = !stopping_ && phase_ != Phase::Standby,
       .standby = phase_ == Phase::Standby});
}

bool HookSink::isRestarting() const {
  if (stopping_ || port_->ready()) return false;
  const auto process = port_->process();
  return process && process->restarts != 0;
}

void HookSink::deliverDue() {
  // A hook may call its node, which refuses that during a migration.
  if (removingCrashes_ || (state_ != nullptr && isMigrating(*state_))) return;
  if (letter_) deliverLetter();
  announceStart();
  if (letter_ || deliverNotice() || !scheduleFirstGap()) return;
  if (phase_ != Phase::Running || paused_ || crashHold_.active() || state_ == nullptr || !port_->ready())
    return;
  if (!schedule_.hasPostponedGap()) suspects_.forgetUpTo(schedule_.delivered());
  const std::size_t limit = suspects_.any() ? 1 : rules_.delivery.concurrency;
  const std::size_t room = limit - std::min(limit, saves_.unsaved() + schedule_.running());
  for (Delivery& delivery : schedule_.next(*state_, parts_.loop.now(), room)) deliver(std::move(delivery));
  // What is due already waits for an answer or a cursor, not for a time.
  if (const MonotonicTime next = schedule_.nextWake(); next > parts_.loop.now())
    waking_.startNoLaterThan(next);
  // A backlog that ends with filtered events is freed only when the saved cursor has passed them.
  const bool freesBacklog = parts_.backlog && parts_.backlog->bytes() != 0 &&
                            schedule_.delivered().value + 1 == state_->nextEvent.value;
  if (schedule_.delivered().value >= saves_.submitted().value + (freesBacklog ? 1 : kSkippedPerSave)) save();
}

void HookSink::deliver(Delivery delivery) {
  const MonotonicTime now = parts_.loop.now();
  const MonotonicTime deadline = now + timeoutFor(*delivery.event);
  if (const auto* gap = std::get_if<Gap>(&delivery.event->body)) missed_ = std::max(missed_, gap->to);
  underWay_.emplace(delivery.id, UnderWay{delivery.event, delivery.attempt, deadline});
  reportIfGap(delivery);
  const CrashHold::Verdict* crash = crashHold_.skipped(delivery.event->seq);
  if (crash != nullptr || abandoned_ == delivery.event->seq)
    return parts_.loop.post(
        lifetime_.guard([this, id = delivery.id, why = crash != nullptr ? crash->reason : lastError_] {
          answered(id, {Status::Invalid, "skipped by an operator: " + why, {}});
        }));
  watchDeadlines();
  if (parts_.crashes) parts_.crashes->begun(delivery.event->seq);
  if (takesBatchFrom(*delivery.event)) return deliverBatch(std::move(delivery), deadline);
  auto line = jsonOf(*delivery.event);
  port_->deliver({delivery.event, std::move(line), delivery.attempt, deadline},
                 lifetime_.guard([this, id = delivery.id, now](SinkAnswer answer) {
                   statistics_.addDuration(parts_.loop.now() - now);
                   answered(id, std::move(answer));
                 }));
}

// Nobody shares the lines of a sink that is far behind, so they would only fill the cache.
std::shared_ptr<const std::string> HookSink::jsonOf(const ClusterEvent& event) const {
  if (event.seq.value + CK_SINK_MAX_BATCH >= state_->nextEvent.value) return parts_.line(event);
  return std::make_shared<const std::string>(eventJson(event));
}

void HookSink::answered(DeliveryId id, SinkAnswer answer) {
  const UnderWay was = underWay_.extract(id).mapped();
  const EventSeq seq = was.event->seq;
  if (parts_.crashes) parts_.crashes->ended(seq);
  const AfterDelivery next = decideAfterDelivery(answer, factsOf(was));
  switch (next.suspicion) {
    using enum AfterDelivery::Suspicion;
    case Unchanged: break;
    case Dismiss: suspects_.dismiss(seq); break;
    case Add: suspects_.add(seq); break;
    case Blame: suspects_.blame(seq); break;
  }
  if (next.isLethal) answer.text += "; " + std::to_string(suspects_.deaths(seq)) + " times at this event";
  const std::string error = answer.text.empty() ? std::string(clusterkit::name(answer.status)) : answer.text;
  switch (next.action) {
    using enum AfterDelivery::Action;
    case Finish: noteCall(*was.event, answer); return done(id, Ending::Taken);
    case LeaveForNextRun: return schedule_.retry(id, parts_.loop.now(), {});
    case PutBack: schedule_.putBack(id, parts_.loop.now(), kBusyPause); return pump();
    case PassOrder: lastError_ = error; return passFailedOrder(id, was, answer);
    case GiveUp: lastError_ = error; return giveUp(id, was, answer);
    case Retry:
    case PostponeGap: lastError_ = error; return retry(id, was, answer, next);
  }
}

DeliveryFacts HookSink::factsOf(const UnderWay& was) const {
  const auto& types = rules_.delivery.types;
  const bool runs = phase_ == Phase::Running;  // A stopped sink may no longer have a current state.
  return {.attempt = was.attempt,
          .earlierDeaths = suspects_.deaths(was.event->seq),
          .sinkRuns = runs,
          .skippedByOperator = abandoned_ == was.event->seq,
          .isTrackedOrder = runs && isTrackedOrder(*was.event),
          .isRejoinGap = isFirstGap(*was.event),
          .filterOmitsGaps = !types.empty() && !types.contains("gap"),
          .hasPostponedGap = schedule_.hasPostponedGap()};
}

void HookSink::retry(DeliveryId id, const UnderWay& was, const SinkAnswer& answer,
                     const AfterDelivery& next) {
  const auto fate = next.action == AfterDelivery::Action::PostponeGap
                        ? schedule_.postponeGap(id, parts_.loop.now(), answer.retryAfter)
                        : schedule_.fail(id, parts_.loop.now(), answer.retryAfter);
  if (fate == DeliverySchedule::Fate::GivenUp) return giveUp(id, was, answer);
  if (next.isOptionalGap)
    statistics_.addRetryOfPostponedGap();
  else
    statistics_.addRetry();
  if (isPowerOfTwo(was.attempt))
    parts_.log.warn("sink_retry", {{"sink", rules_.name},
                                   {"seq", was.event->seq},
                                   {"type", eventType(was.event->body)},
                                   {"attempt", was.attempt},
                                   {"reason", lastError_}});
  pump();
}

void HookSink::giveUp(DeliveryId id, const UnderWay& was, const SinkAnswer& answer) {
  suspects_.dismiss(was.event->seq);
  noteCall(*was.event, answer);
  const bool isLoss = !isFirstGap(*was.event), keeps = isLoss && rules_.deadLetter;
  if (isLoss) statistics_.addGivenUp();
  parts_.log.error("sink_gave_up", {{"sink", rules_.name},
                                    {"seq", was.event->seq},
                                    {"type", eventType(was.event->body)},
                                    {"attempts", was.attempt},
                                    {"reason", lastError_},
                                    {"kept", keeps}});
  if (!keeps) return done(id, Ending::GivenUp);
  statistics_.addKeptLetter(parts_.loop.now());
  parts_.deadLetters.keep(
      {rules_.name, was.event, parts_.line(*was.event), was.attempt, answer.text, parts_.loop.wall()},
      lifetime_.guard([this, id](SinkAnswer kept) {
        if (kept.status == Status::Ok) return done(id, Ending::GivenUp);
        parts_.log.error("dead_letter_not_kept", {{"sink", rules_.name}, {"reason", kept.text}});
        schedule_.retry(id, parts_.loop.now(), kSaveRetry);
        pump();
      }));
}

void HookSink::done(DeliveryId id, Ending ending) {
  const bool taken = ending == Ending::Taken;
  if (schedule_.finish(id)) {
    if (taken) statistics_.addDelivered(1);
    saves_.addDelivery();
    save();
  }
  // An event that waits for its next attempt keeps its error, whatever other lanes deliver.
  if (taken && underWay_.empty() && schedule_.headAttempts() == 0 && notices_.empty()) lastError_.clear();
  pump();
}

bool HookSink::isStuck(const UnderWay& delivery) const {
  return parts_.loop.now() >= delivery.deadline + kStuckAfter;
}

void HookSink::watchDeadlines() {
  if (stuckTimer_.pending()) return;
  auto first = MonotonicTime::max();
  for (const auto& [id, delivery] : underWay_)
    if (!delivery.reported) first = std::min(first, delivery.deadline);
  if (first != MonotonicTime::max()) stuckTimer_.startAt(first + kStuckAfter);
}

void HookSink::reportStuck() {
  for (auto& [id, delivery] : underWay_) {
    if (delivery.reported || !isStuck(delivery)) continue;
    delivery.reported = true;
    const ClusterEvent* event = delivery.event.get();
    parts_.log.error("sink_stuck",
                     {{"sink", rules_.name},
                      {"seq", event != nullptr ? event->seq : EventSeq()},
                      {"type", event != nullptr ? eventType(event->body) : notices_.front().event->type},
                      {"effect", "its further events wait; other sinks and the node do not"}});
  }
}

void HookSink::wake() {
  if (saves_.dirty()) save();
  pump();
}

void HookSink::fail(const std::string& reason) {
  if (phase_ == Phase::Stopped || phase_ == Phase::Failed) return;
  phase_ = Phase::Failed;
  lastError_ = reason;
  parts_.log.error("sink_failed",
                   {{"sink", rules_.name},
                    {"reason", reason},
                    {"effect", "it gets no more events until it is reloaded or the node is started again"}});
  measure();
}

// What ends well meanwhile is still written down, as far as the time goes.
void HookSink::stop(MonotonicTime deadline, Task done) {
  if (std::exchange(stopping_, true)) return parts_.loop.post(std::move(done));
  stoppedInStandby_ = phase_ == Phase::Standby;
  if (phase_ != Phase::Failed) phase_ = Phase::Stopped;
  if (letter_) deliverLetter();  // refuses one that waits
  if (parts_.crashes) parts_.crashes->unwatch();
  port_->stop(deadline, [this, alive = lifetime_.watch(), deadline, d = std::move(done)]() mutable {
    if (alive.expired() || !saves_.saving()) return d();
    stopped_ = std::move(d);
    parts_.loop.timerAt(deadline, lifetime_.guard([this] { endStop(); }));
  });
}

std::unique_ptr<SinkPort> HookSink::releasePort() {
  port_->leaveLoop();
  return std::move(port_);
}

void HookSink::endStop() {
  if (stopped_) std::exchange(stopped_, nullptr)();
}

}  // namespace clusterkit
