#include "events/programs/program_table.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {
namespace {

// No section can have such a name.
std::string sinkNameOf(const std::string& program) { return "(program " + program + ")"; }

void addFailures(FailedPartitions& all, const FailedPartitions& more) {
  all.count += more.count;
  for (const std::string& partition : more.named) {
    if (std::ranges::count(all.named, partition) > 0)
      --all.count;
    else if (all.named.size() < kMaxNamedFailures)
      all.named.push_back(partition);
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
  Run& run = program.runs[report.run];
  run = {std::move(report), now};
  program.combineRuns(now);
  return connects ? Admission::Connected : Admission::Known;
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

std::vector<std::string> ProgramTable::expire(MonotonicTime now) {
  std::erase_if(programs_,
                [now](const auto& item) { return !item.second.hasReported && !item.second.isListed(now); });
  const auto isSilent = [now](const auto& item) { return now - item.second.reportedAt >= kProgramLease; };
  std::vector<std::string> down;
  for (auto& [name, program] : programs_) {
    if (std::erase_if(program.runs, isSilent) == 0) continue;
    program.combineRuns(now);
    if (program.runs.empty()) down.push_back(name);
  }
  return down;
}

std::vector<SinkProgress> ProgramTable::progress(const ClusterState& state, MonotonicTime now) {
  std::vector<SinkProgress> all;
  for (auto& [name, program] : programs_) {
    if (program.runs.empty()) {
      all.push_back(inactiveSink(sinkNameOf(name), state));
      all.back().awaited = program.isListed(now);
      continue;
    }
    const std::uint64_t lag = program.advance(state, now);
    Duration reportAge(1);
    for (const auto& [id, run] : program.runs)
      reportAge = std::max<Duration>(reportAge, now - run.reportedAt);
    all.push_back({.name = sinkNameOf(name),
                   .delivered = EventSeq(state.nextEvent.value - 1 - lag),
                   .idle = lag == 0 && program.pendingCalls == 0,
                   .acknowledged = program.steps,
                   .hasFailedCopies = program.failed.count > 0,
                   .pendingCalls = program.pendingCalls,
                   .reportAge = reportAge});
  }
  return all;
}

std::vector<ProgramStatus> ProgramTable::statuses(const ClusterState& state, MonotonicTime now) {
  std::vector<ProgramStatus> all;
  for (auto& [name, program] : programs_) {
    if (!program.isListed(now)) continue;
    ProgramStatus& status = all.emplace_back(ProgramStatus{name, ProgramState::Down, program.runs.size()});
    status.failed = program.failed;
    if (program.runs.empty()) continue;
    status.lag = program.advance(state, now);
    status.pendingCalls = program.pendingCalls;
    status.state = now - program.workedAt < kSinkStallTimeout ? ProgramState::Running : ProgramState::Stuck;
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
