#include "simulation/invariants/lease_history.hpp"

#include <algorithm>

#include "simulation/invariants/linearizability.hpp"

namespace clusterkit::sim {
namespace {

constexpr const char* kExists = "exists";

std::string workerRegister(const auto& of) { return "worker " + of.worker + " of group " + of.group; }

}  // namespace

void LeaseHistory::state(const ClusterState& state, ClusterObserver::Events events) {
  if (state.nextEvent <= nextEvent_) return;  // another member was first
  bool groupsChanged = false;
  for (const auto& event : events) {
    if (event->seq < nextEvent_) continue;
    if (const auto* change = std::get_if<SessionChange>(&event->body)) take(*change);
    if (const auto* change = std::get_if<GroupChange>(&event->body)) {
      take(*change);
      groupsChanged = true;
    }
  }
  nextEvent_ = state.nextEvent;
  if (!groupsChanged) return;
  // No event says that a worker was evicted.
  for (const auto& [name, id] : workers_) {
    const WorkerRecord* worker = state.findWorker(id.first, id.second);
    const bool runs = worker != nullptr && worker->status != WorkerStatus::Absent;
    write(name, runs ? Value{worker->run, worker->status == WorkerStatus::Evicted} : Value());
  }
}

void LeaseHistory::take(const SessionChange& change) {
  switch (change.kind) {
    case SessionChange::Kind::Created: return write("session " + change.session, {kExists});
    case SessionChange::Kind::Ended: return write("session " + change.session, {});
    case SessionChange::Kind::Acquired: return write("lock " + change.key, {text(change.lock.value)});
    case SessionChange::Kind::Released: return write("lock " + change.key, {});
  }
}

void LeaseHistory::take(const GroupChange& change) {
  if (change.kind == GroupChange::Kind::Created) write("group " + change.group, {kExists});
  if (change.kind == GroupChange::Kind::Deleted) write("group " + change.group, {});
  if (change.kind == GroupChange::Kind::WorkerLeft) write(workerRegister(change), {});
  if (change.kind != GroupChange::Kind::WorkerJoined) return;
  workers_.try_emplace(workerRegister(change), change.group, change.worker);
  write(workerRegister(change), {change.run});
}

void LeaseHistory::write(const std::string& name, const Value& value) {
  Register& known = registers_[name];
  if (known.values.back() == value) return;
  const std::uint64_t invoked = tick();
  known.accesses.push_back({true, known.values.size(), invoked, tick()});
  known.values.push_back(value);
}

// A response may fit several values. If the newest was overwritten before the request, all of them were.
void LeaseHistory::read(const std::string& name, std::uint64_t invoked,
                        const std::function<bool(const Value&)>& fits) {
  Register& known = registers_[name];
  const auto newest = std::find_if(known.values.rbegin(), known.values.rend(), fits);
  const RegisterValue neverWritten = Operation::kOpen;
  const RegisterValue value = newest == known.values.rend()
                                  ? neverWritten
                                  : static_cast<RegisterValue>(known.values.rend() - newest - 1);
  known.accesses.push_back({false, value, invoked, tick()});
}

void LeaseHistory::readPresence(const std::string& name, std::uint64_t invoked, bool present) {
  read(name, invoked, [present](const Value& value) { return value.holder.empty() != present; });
}

void LeaseHistory::sessionRenewed(std::uint64_t invoked, const std::string& session,
                                  const Result<DutyResult>& result) {
  if (result || result.failure().status == Status::NotFound)
    readPresence("session " + session, invoked, result.ok());
}

void LeaseHistory::lockRequested(std::uint64_t invoked, const std::string& key, const std::string& session,
                                 const Result<DutyResult>& result) {
  if (!result) return;
  const auto code = static_cast<OutcomeCode>(result.value().outcomeCode);
  readPresence("session " + session, invoked, code != OutcomeCode::NoSession);
  if (code == OutcomeCode::LockDelayed) readPresence("lock " + key, invoked, false);
  if (code == OutcomeCode::Applied || code == OutcomeCode::Locked)
    read("lock " + key, invoked,
         [&result](const Value& value) { return value.holder == text(result.value().outcomeVersion); });
}

void LeaseHistory::workerRenewed(std::uint64_t invoked, const ReportWorker& report,
                                 const Result<DutyResult>& result) {
  if (!result) return;
  const std::string name = workerRegister(report);
  const Value running{report.run};
  switch (static_cast<OutcomeCode>(result.value().outcomeCode)) {
    case OutcomeCode::Applied:
      return read(name, invoked, [&](const Value& value) { return value == running; });
    case OutcomeCode::WorkerEnded:
      return read(name, invoked, [&](const Value& value) { return value != running; });
    case OutcomeCode::WorkerRuns:
      return read(name, invoked,
                  [&](const Value& value) { return !value.holder.empty() && value.holder != report.run; });
    case OutcomeCode::NotFound: return readPresence("group " + report.group, invoked, false);
    case OutcomeCode::GroupInUse:
    case OutcomeCode::PartitionsDiffer: return readPresence("group " + report.group, invoked, true);
    default: return;
  }
}

void LeaseHistory::judge(Verdict& verdict) const {
  for (const auto& [name, known] : registers_) {
    History history;
    for (const Access& access : known.accesses)
      history.push_back(access.writes
                            ? Operation{Kind::Write, 0, access.position, access.invoked, access.returned}
                            : Operation{Kind::Read, access.position, 0, access.invoked, access.returned});
    if (verdict.holds() && check(history) == Linearizability::Broken)
      verdict.broken("LeasesAreLinearizable", "the responses about " + name + " have no order");
  }
}

}  // namespace clusterkit::sim
