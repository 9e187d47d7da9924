#include "events/programs/program_table.hpp"

#include <algorithm>
#include <utility>

#include "cluster/model/copy_waits.hpp"
#include "cluster/model/upgraded_cluster.hpp"
#include "events/programs/hook_failures.hpp"

namespace clusterkit {
namespace {

const HookRecord* findHook(const ClusterState& state, MemberId self, const std::string& program) {
  const NodeRecord* node = state.findNode(self);
  if (node == nullptr) return nullptr;
  const auto found = std::ranges::find(node->dataHooks, hookNameOfProgram(program), &HookRecord::name);
  return found != node->dataHooks.end() ? &*found : nullptr;
}

// Returns whether the state records a program that is down. Otherwise the table lists it for a limited time.
bool recordsAbsentPrograms(const ClusterState& state) {
  return state.tracksCopies || (recordsHooks(state) && !wasUpgraded(state));
}

FailedCalls failedCallsOf(const FailedPartitions& reported) {
  FailedCalls failed{{}, reported.count > reported.named.size()};
  for (std::size_t i = 0; i < reported.named.size(); ++i)
    if (const auto partition = parsePartitionId(reported.named[i]))
      failed.errors[*partition] = i < reported.errors.size() ? reported.errors[i] : "";
  return failed;
}

void addFailures(FailedPartitions& all, const FailedPartitions& more) {
  all.count += more.count;
  for (std::size_t i = 0; i < std::min(more.named.size(), kMaxNamedFailures); ++i) {
    if (std::ranges::count(all.named, more.named[i]) > 0) {
      --all.count;
    } else if (all.named.size() < kMaxNamedFailures) {
      all.named.push_back(more.named[i]);
      all.errors.push_back(i < more.errors.size() ? more.errors[i] : "");
    }
  }
}

}  // namespace

void ProgramTable::Program::combineRuns(MonotonicTime now) {
  if (runs.empty()) {
    downSince = now;
    return;
  }
  const EventSeq handledBefore = std::exchange(handled, runs.begin()->second.report.handled);
  const std::uint64_t callsBefore = std::exchange(pendingCalls, 0);
  failed = {};
  for (const auto& [id, run] : runs) {
    handled = std::min(handled, run.report.handled);
    pendingCalls += run.report.pendingCalls;
    addFailures(failed, run.report.failed);
  }
  position = handled < handledBefore ? handled : std::max(position, handled);
  if (handled <= handledBefore && pendingCalls >= callsBefore) return;
  ++steps;
  workedAt = now;
}

// Events that the state has dropped are skipped. The program learns of them as a gap, and reports new calls.
std::uint64_t ProgramTable::Program::advance(const ClusterState& state, MonotonicTime now) {
  const std::uint64_t end = state.nextEvent.value;
  std::uint64_t next = std::max(std::min(position.value, end - 1) + 1, state.oldestEvent().value);
  while (next < end && eventTypes()[state.events.typeOf(EventSeq(next))] != "partition_change") ++next;
  position = std::max(position, EventSeq(next - 1));
  if (next == end && pendingCalls == 0) workedAt = now;
  return end - next;
}

void ProgramTable::await(const std::string& name, MonotonicTime now) {
  if (programs_.size() < kMaxPrograms && !programs_.contains(name)) programs_[name].downSince = now;
}

ProgramTable::Admission ProgramTable::report(ProgramReport report, MonotonicTime now) {
  const auto known = programs_.find(report.program);
  if (known == programs_.end() || !known->second.runs.contains(report.run)) {
    std::size_t runs = 0;
    for (const auto& [name, program] : programs_) runs += program.runs.size();
    if (runs >= kMaxPrograms) return Admission::TooMany;
  }
  if (known == programs_.end() && programs_.size() >= kMaxPrograms) forgetLongestDown();
  Program& program = programs_[report.program];
  const bool connects = program.runs.empty();
  if (connects) program.workedAt = now;
  program.hasReported = true;
  if (report.pendingCalls == 0) program.crashes = 0;
  // This node cannot tell which events a run has seen before its first report, or before a restore.
  const auto [at, isNew] = program.runs.try_emplace(report.run);
  Run& run = at->second;
  const bool beginsHere = isNew || report.handled < run.report.handled;
  if (report.handled != kAllEvents)
    run.missed = std::max(beginsHere ? report.handled : run.missed, report.missed);
  run.failed = failedCallsOf(report.failed);
  run.report = std::move(report);
  run.reportedAt = now;
  program.combineRuns(now);
  return connects ? Admission::Connected : Admission::Known;
}

std::vector<ProgramCall> ProgramTable::exchangeCalls(const ClusterState& state, MemberId self,
                                                     const ProgramReport& report, MonotonicTime now) {
  std::optional<CallQueue>& queue = programs_.at(report.program).runs.at(report.run).queue;
  if (!queue) queue.emplace(self, report.program);
  return queue->exchange(state, report.calls.value_or(CallsReport()), now);
}

void ProgramTable::follow(const ClusterState& state, MonotonicTime now) {
  for (auto& [name, program] : programs_)
    for (auto& [id, run] : program.runs)
      if (run.queue) run.queue->follow(state, now);
}

// There are fewer runs than names, so some program is down.
void ProgramTable::forgetLongestDown() {
  programs_.erase(std::ranges::min_element(programs_, {}, [](const auto& item) {
    return item.second.runs.empty() ? item.second.downSince : MonotonicTime::max();
  }));
}

bool ProgramTable::end(const std::string& name, const std::string& run, MonotonicTime now) {
  const auto found = programs_.find(name);
  if (found == programs_.end() || found->second.runs.erase(run) == 0) return false;
  found->second.combineRuns(now);
  return found->second.runs.empty();
}

std::vector<std::string> ProgramTable::expire(MonotonicTime now, Duration lease) {
  std::erase_if(programs_,
                [now](const auto& item) { return !item.second.hasReported && !item.second.isListed(now); });
  const auto isSilent = [&](const auto& item) {
    return now - std::max(item.second.reportedAt, forgivenAt_) >= lease;
  };
  std::vector<std::string> down;
  for (auto& [name, program] : programs_) {
    for (const auto& item : program.runs)
      if (isSilent(item) && item.second.report.pendingCalls > 0) ++program.crashes;
    if (std::erase_if(program.runs, isSilent) == 0) continue;
    program.combineRuns(now);
    if (program.runs.empty()) down.push_back(name);
  }
  return down;
}

std::vector<HookRun> ProgramTable::runs() const {
  static const OrderResults kNoResults;
  std::vector<HookRun> all;
  for (const auto& [name, program] : programs_)
    for (const auto& [id, run] : program.runs)
      all.push_back({.hook = hookNameOfProgram(name),
                     .run = id,
                     .handled = run.report.handled,
                     .missed = run.missed,
                     .isBusy = run.report.pendingCalls > 0,
                     .failed = &run.failed,
                     .seenAt = run.reportedAt,
                     .results = run.queue          ? &run.queue->results()
                                : run.report.calls ? &kNoResults
                                                   : nullptr});
  return all;
}

// While the cluster tracks copies, a program is awaited exactly until the state shows whether it runs.
std::vector<SinkProgress> ProgramTable::progress(const ClusterState& state, MemberId self,
                                                 MonotonicTime now) {
  std::vector<SinkProgress> all;
  for (auto& [name, program] : programs_) {
    const HookRecord* record = findHook(state, self, name);
    if (program.runs.empty()) {
      all.push_back(inactiveSink(hookNameOfProgram(name), state));
      // Nothing may wait for a program that statuses() omits, such as one that was retired.
      const bool isForgotten = record == nullptr && recordsAbsentPrograms(state);
      all.back().awaited =
          !isForgotten && (state.tracksCopies ? !record->runs.empty() : program.isListed(now));
      continue;
    }
    const std::uint64_t lag = program.advance(state, now);
    Duration reportAge(1);
    bool isRecorded = record != nullptr;
    for (const auto& [id, run] : program.runs) {
      reportAge = std::max<Duration>(reportAge, now - run.reportedAt);
      isRecorded = isRecorded && std::ranges::count(record->runs, runNumber(state, record->name, id)) > 0;
    }
    all.push_back({.name = hookNameOfProgram(name),
                   .delivered = EventSeq(state.nextEvent.value - 1 - lag),
                   .idle = lag == 0 && program.pendingCalls == 0,
                   .acknowledged = program.steps,
                   .copiesNothing = state.tracksCopies,
                   .hasFailedCopies = program.failed.count > 0,
                   .pendingCalls = program.pendingCalls,
                   .awaited = state.tracksCopies && !isRecorded,
                   .reportAge = reportAge});
  }
  return all;
}

std::vector<ProgramStatus> ProgramTable::statuses(const ClusterState& state, MemberId self,
                                                  MonotonicTime now) {
  std::vector<ProgramStatus> all;
  if (const NodeRecord* node = state.findNode(self))
    for (const HookRecord& hook : node->dataHooks)
      if (const auto name = programOfHook(hook.name); name && !programs_.contains(*name))
        all.push_back({*name, ProgramState::Down});
  for (auto& [name, program] : programs_) {
    const bool isAwaited =
        recordsAbsentPrograms(state) ? findHook(state, self, name) != nullptr : program.isListed(now);
    if (program.runs.empty() && !isAwaited) continue;
    ProgramStatus& status = all.emplace_back(ProgramStatus{name, ProgramState::Down, program.runs.size()});
    status.failed = program.failed;
    if (program.runs.empty()) continue;
    status.lag = program.advance(state, now);
    status.pendingCalls = program.pendingCalls;
    Duration stalledFor = now - program.workedAt;
    for (const auto& [id, run] : program.runs) {
      if (!run.queue) continue;
      status.pendingCalls += run.queue->pending();
      addFailures(status.failed, namedFailures(run.queue->failedDrops()));
      stalledFor = std::max(stalledFor, run.queue->stalledFor(now));
    }
    const bool advances = stalledFor < kSinkStallTimeout && program.crashes < kStartsOfACrashLoop;
    status.state = advances ? ProgramState::Running : ProgramState::Stuck;
  }
  return all;
}

std::vector<std::string> ProgramTable::names() const {
  std::vector<std::string> all;
  all.reserve(programs_.size());
  for (const auto& [name, program] : programs_) all.push_back(name);
  return all;
}

}  // namespace clusterkit
