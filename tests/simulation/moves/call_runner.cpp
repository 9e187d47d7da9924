#include "simulation/moves/call_runner.hpp"

#include <algorithm>

namespace clusterkit::sim {

CallsReport CallRunner::report(LogIndex mapIndex) const {
  CallsReport report{mapIndex};
  for (const auto& [id, phase] : calls_)
    if (phase == Phase::Succeeded)
      report.finished.push_back({id});
    else if (phase == Phase::Failed)
      report.finished.push_back({id, "the call has failed"});
    else
      report.running.push_back(id);
  return report;
}

void CallRunner::apply(const CallsReport& sent, const std::vector<ProgramCall>& wanted) {
  for (const FinishedCall& finished : sent.finished) calls_.erase(finished.id);
  for (auto& [id, phase] : calls_)
    if (phase == Phase::Running && std::ranges::count(wanted, id, &ProgramCall::id) == 0)
      phase = Phase::Canceled;
  for (const ProgramCall& call : wanted)
    if (calls_.emplace(call.id, Phase::Running).second) start(call);
}

void CallRunner::start(const ProgramCall& call) {
  const auto end = [this, id = call.id](bool hasSucceeded) {
    if (calls_.at(id) == Phase::Canceled)
      calls_.erase(id);
    else
      calls_.at(id) = hasSucceeded ? Phase::Succeeded : Phase::Failed;
    callbacks_.onEnd();
  };
  const PartitionId partition = parsePartitionId(call.partition).value_or(PartitionId());
  if (call.kind == ProgramCall::Kind::Drop) return callbacks_.drop(partition, end);
  callbacks_.merge(partition, MemberId(std::stoull(call.source.substr(call.source.find(':') + 1))), end);
}

}  // namespace clusterkit::sim
