#include "application/partition_sink.hpp"

#include <utility>

#include "application/call_event.hpp"
#include "base/api_states.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr Duration kReportTimeout = 5s, kReportRetry = 200ms;
constexpr Duration kYield = 1ms;
// A copy whose source has failed should end by itself within this time.
constexpr Duration kDeadSourceTimeout = 30s;
constexpr Duration kLogInterval = 10s;

}  // namespace

std::uint64_t PartitionSink::LogDamper::add(MonotonicTime now) {
  ++unreported;
  if (now < quietUntil) return 0;
  quietUntil = now + kLogInterval;
  return std::exchange(unreported, 0);
}

std::unique_ptr<RunningSink> PartitionSink::make(const EventJournal::Parts& parts,
                                                 EventJournal::NewSink& sink) {
  return std::make_unique<PartitionSink>(parts, sink);
}

PartitionSink::PartitionSink(const EventJournal::Parts& parts, EventJournal::NewSink& sink)
    : parts_(parts),
      rules_(std::move(sink.rules)),
      port_(std::move(sink.port)),
      cursors_(std::move(sink.cursors)),
      crashes_(std::move(sink.crashes)),
      meters_(parts.metrics, rules_.name),
      schedule_(parts.self.member, rules_.delivery),
      wake_(parts.loop, [this] { pump(); }),
      retry_(parts.loop, [this] { pump(); }) {
  if (crashes_) watchCrashes();
  port_->onChange(lifetime_.guard([this] { pump(); }));
  port_->start();
  cursors_->load(lifetime_.guard([this](Result<std::optional<SinkCursor>> cursor) {
    if (!cursor) return fail(cursor.failure().text);
    cursor_ = cursor.value().value_or(SinkCursor());
    schedule_.reset(LogIndex(cursor_->delivered.value));
    pump();
  }));
}

void PartitionSink::watchCrashes() {
  const CrashHistory& history = crashes_->history();
  for (const auto& verdict : {history.guiltyPlugin(), history.guiltyEvent({})})
    if (verdict) fail(verdict->reason + "; set isolation = process or fix the plugin, then reload the sink");
  const auto erased = [this](std::error_code error) {
    if (error)
      parts_.log.warn("sink_crashes_not_erased", {{"sink", rules_.name}, {"reason", error.message()}});
  };
  if (history.empty()) (void)crashes_->erase(lifetime_.guard(erased));
  crashes_->watch();
}

const NodeRecord* PartitionSink::self() const {
  const NodeRecord* node = state().findNode(parts_.self.member);
  return node != nullptr && parts_.self.of(node->spec) ? node : nullptr;
}

void PartitionSink::pump() {
  const NodeRecord* node = self();
  if (!cursor_ || stopping_ || !failure_.empty() || node == nullptr) return;
  const std::string before = std::exchange(blocked_, schedule_.whyBlocked(state()));
  const bool isAllowed = blocked_.empty();
  // Missing settings are normal while a node starts, so only a shared server is logged.
  if (!isAllowed && blocked_ != before && whyNoCalls(state(), *node).empty())
    parts_.log.warn("hook_blocked", {{"sink", rules_.name}, {"reason", blocked_}});
  const StoreRecord* application = state().stores.find(node->spec.id);
  const LogIndex start =
      isAllowed && application != nullptr && application->byHooks ? node->storeStart : LogIndex();
  if (std::exchange(applicationStart_, start) != start) schedule_.reset(schedule_.droppedUpTo());
  if (start)
    work(*node);
  else if (isAllowed && isLive(node->status) && node->application == ApplicationStatus::Passing)
    propose(StartStore{.member = node->spec.member,
                       .data = StoredData::Complete,  // An empty start has been announced separately.
                       .cluster = state().facts->id,
                       .after = node->storeStart.value,
                       .byHooks = true});
  meters_.lag.set(static_cast<double>(schedule_.pending()));
  meters_.down.set(port_->ready() ? 0 : 1);
  meters_.active.set(1);
}

void PartitionSink::work(const NodeRecord& node) {
  const MonotonicTime now = parts_.loop.now();
  schedule_.update(state(), now);
  if (!schedule_.isCurrent()) return wake_.startNoLaterThan(now + kYield);
  if (auto copies = proposing_ ? std::vector<ReadyCopy>() : schedule_.finishedCopies(); !copies.empty())
    propose(ReportPartitionsReady{node.spec.member, std::move(copies)});
  if (const EventSeq dropped(schedule_.droppedUpTo().value); dropped != cursor_->delivered && !saving_) {
    cursor_->delivered = dropped;
    save(*cursor_, {}, [](const CallOutcome&) {});
  }
  const CallSchedule::Failing restarts = schedule_.restarts(now);
  if (restarts.attempts > std::max(std::exchange(restartsLogged_, restarts.attempts), 1U))
    parts_.log.warn("copies_restarted",
                    {{"sink", rules_.name}, {"times", restarts.attempts}, {"reason", restarts.error}});
  if (cursor_->paused || !port_->ready()) return;
  while (const auto call = schedule_.next(state(), now)) deliver(*call);
  wake_.startNoLaterThan(schedule_.nextWake(now));
}

void PartitionSink::deliver(const HookCall& call) {
  const std::uint64_t seq = ++begun_;
  running_.emplace(seq, Running{call, parts_.loop.now()});
  if (const std::uint64_t calls = call.isRecovery && call.attempt == 1 ? mergeLog_.add(parts_.loop.now()) : 0)
    parts_.log.warn(
        "partition_merging",
        {{"sink", rules_.name},
         {"partition", toString(call.partition)},
         {"calls", calls},
         {"reason",
          "no server is known to have every write, so the partition is offline until their data is merged"}});
  OutgoingEvent event;
  event.attempt = call.attempt;
  event.deadline = parts_.loop.now() + rules_.timeout;
  event.local = std::make_shared<const FlatEvent>(
      callEvent(state(), parts_.self.member, call, seq, parts_.loop.wall()));
  port_->deliver(std::move(event),
                 lifetime_.guard([this, seq](const SinkAnswer& response) { answered(seq, response); }));
}

void PartitionSink::answered(std::uint64_t seq, const SinkAnswer& response) {
  const Running was = running_.extract(seq).mapped();
  if (stopping_) return;
  meters_.seconds.observe(std::chrono::duration<double>(parts_.loop.now() - was.since).count());
  std::string error;
  if (response.status == Status::Ok) {
    ++succeeded_;
    meters_.delivered.add(1);
  } else {
    error = describeCall(state(), was.call) + ": " +
            (response.text.empty() ? std::string(clusterkit::name(response.status)) : response.text);
    ++failed_;
    meters_.retries.add(1);
    if (const std::uint64_t calls = failureLog_.add(parts_.loop.now()))
      parts_.log.warn(
          "hook_failed",
          {{"sink", rules_.name}, {"attempt", was.call.attempt}, {"calls", calls}, {"reason", error}});
  }
  schedule_.finish(was.call, error, response.retryAfter, parts_.loop.now());
  pump();
}

// One proposal runs at a time, so the copies that finish meanwhile share the next entry.
void PartitionSink::propose(CommandBody command) {
  if (retry_.pending() || std::exchange(proposing_, true)) return;
  auto done = [this](const WriteResult& result) {
    proposing_ = false;
    const bool applied = result.fate == WriteResult::Fate::Applied && result.outcome.applied();
    if (!applied)
      parts_.log.debug("hook_not_reported",
                       {{"sink", rules_.name}, {"reason", result.outcome.message + result.text}});
    // A node with a full disk does not see the effect of its report.
    retry_.startAfter(applied && state().appliedIndex >= result.outcome.index ? Duration() : kReportRetry);
  };
  parts_.coordinator.propose(std::move(command), {}, parts_.loop.now() + kReportTimeout,
                             lifetime_.guard(done));
}

void PartitionSink::save(const SinkCursor& cursor, const std::string& by, CallHandler done) {
  saving_ = true;
  auto saved = [this, paused = cursor.paused, then = std::move(done)](CallOutcome outcome) mutable {
    saving_ = false;
    if (outcome.ok())
      cursor_->paused = paused;
    else
      parts_.log.warn("sink_cursor_not_saved", {{"sink", rules_.name}, {"reason", outcome.text}});
    then(std::move(outcome));
    pump();
  };
  cursors_->save(cursor, CursorChange::Control, by, lifetime_.guard(std::move(saved)));
}

void PartitionSink::setPaused(bool paused, Answered responded, const std::string& by) {
  if (!cursor_ || stopping_ || saving_)
    return responded(Failure{Status::Unavailable, "the sink is busy; try again"});
  SinkCursor next = *cursor_;
  next.paused = paused;
  save(next, by, [this, then = std::move(responded)](const CallOutcome& outcome) mutable {
    outcome.ok() ? then(status()) : then(Failure{outcome.status, outcome.text});
  });
}

std::string PartitionSink::whatIsStuck() const {
  for (const auto& [seq, running] : running_) {
    const Duration age = parts_.loop.now() - running.since;
    if (age > rules_.timeout + 1s)
      return describeCall(state(), running.call) + ": it has exceeded its timeout";
    if (running.call.source && !state().canServe(running.call.source) && age > kDeadSourceTimeout)
      return describeCall(state(), running.call) + ": it is still running, although its source has failed";
  }
  return {};
}

SinkStatus PartitionSink::status() const {
  SinkStatus out;
  out.name = rules_.name;
  out.copies = true;
  out.delivered = EventSeq(succeeded_);
  out.newest = EventSeq(succeeded_ + schedule_.pending());
  out.underWay = running_.size();
  out.deliveredTotal = succeeded_;
  out.retriesTotal = failed_;
  out.kept = schedule_.kept();
  const CallSchedule::Failing worst = std::ranges::max(
      schedule_.worst(), schedule_.restarts(parts_.loop.now()), {}, &CallSchedule::Failing::attempts);
  out.attempts = worst.attempts;
  if (port_) out.process = port_->process();
  const auto with = [&out](SinkState condition, const std::string& error) {
    out.state = toString(condition);
    out.lastError = error;
    return out;
  };
  const NodeRecord* node = self();
  if (!failure_.empty()) return with(SinkState::Failed, failure_);
  if (stopping_) return with(SinkState::Stopped, {});
  if (!port_->ready() && out.process && out.process->restarts > 0)
    return with(SinkState::Restarting, out.process->lastEnd);
  out.cannotStart = !port_->startError().empty();
  if (out.cannotStart) return with(SinkState::Starting, port_->startError());
  if (!cursor_ || node == nullptr || !port_->ready()) return with(SinkState::Starting, {});
  if (!blocked_.empty()) return with(SinkState::Standby, blocked_);
  if (const std::string stuck = whatIsStuck(); !stuck.empty()) return with(SinkState::Stuck, stuck);
  return with(cursor_->paused ? SinkState::Paused : SinkState::Running, worst.error);
}

void PartitionSink::fail(const std::string& reason) {
  if (stopping_ || !failure_.empty()) return;
  failure_ = reason.empty() ? "the plugin has failed" : reason;
  meters_.down.set(1);
  parts_.log.error("sink_failed", {{"sink", rules_.name},
                                   {"reason", failure_},
                                   {"effect", "this node copies no partitions until the sink is reloaded"}});
}

void PartitionSink::stop(MonotonicTime deadline, Task done) {
  if (std::exchange(stopping_, true)) return parts_.loop.post(std::move(done));
  if (crashes_) crashes_->unwatch();
  port_->stop(deadline, std::move(done));
}

std::unique_ptr<SinkPort> PartitionSink::releasePort() {
  port_->leaveLoop();
  return std::move(port_);
}

}  // namespace clusterkit
