#include "services/agent/output_reporter.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {
namespace {

constexpr Duration kOutputPause = std::chrono::seconds(5);

}  // namespace

OutputReporter::OutputReporter(EventLoop& loop, const Coordinator& coordinator, Log& log,
                               CheckSchedule& schedule, NodeId self, Propose propose)
    : loop_(loop),
      coordinator_(coordinator),
      log_(log),
      schedule_(schedule),
      self_(std::move(self)),
      propose_(std::move(propose)) {}

void OutputReporter::look() {
  if (const auto dueAt = schedule_.outputsDueAt(); dueAt && !isProposing_)
    timer_.startNoLaterThan(std::max(*dueAt, notBefore_));
}

void OutputReporter::proposeBatch() {
  if (coordinator_.state()->level < kOutputUpdatesLevel) {
    notBefore_ = loop_.now() + kOutputPause;
    return look();
  }
  SetCheckStatuses command{self_};
  for (CheckChange& change : schedule_.nextOutputs(loop_.now()))
    command.outputs.push_back(
        {std::move(change.check), change.result.status, std::move(change.result.output)});
  if (command.outputs.empty()) return look();
  isProposing_ = true;
  propose_(std::move(command), [this](const auto& response) { onProposed(response); });
}

void OutputReporter::onProposed(const facade::Answer<Outcome>& response) {
  const bool applied = response && response.value().applied();
  if (!applied)
    log_.debug("checks_not_told",
               {{"reason", response ? response.value().message : response.failure().message}});
  isProposing_ = false;
  notBefore_ = loop_.now() + (applied ? kOutputPause : 2 * kOutputPause);
  look();
}

}  // namespace clusterkit
