#include "services/agent/run_reporter.hpp"

#include <algorithm>
#include <utility>

#include "cluster/model/services.hpp"

namespace clusterkit {
namespace {

constexpr Duration kRunProposalPause = std::chrono::milliseconds(250);

}  // namespace

RunReporter::RunReporter(EventLoop& loop, const Coordinator& coordinator, Log& log, NodeId self,
                         InstanceReturns::Propose propose)
    : loop_(loop),
      coordinator_(coordinator),
      log_(log),
      self_(std::move(self)),
      propose_(std::move(propose)),
      timer_(loop, [this] { proposeChanges(); }) {}

void RunReporter::follow(const std::vector<ChangedService>& changes) {
  for (const auto& [before, after] : changes) {
    if (after)
      runs_.put(*after, loop_.now());
    else
      runs_.remove(before->spec.id);
  }
  schedule();
}

void RunReporter::heard(const std::string& check, std::uint64_t run) {
  const auto state = coordinator_.state();
  const std::string* id = state->serviceIndex.byCheck.find(keyOnNode(self_, check));
  if (id == nullptr || id->empty()) return;
  runs_.heard(*id, run, findCheck(*state, self_, check)->spec.interval, loop_.now());
  schedule();
}

void RunReporter::schedule() {
  if (coordinator_.state()->level >= kServiceRunsLevel)
    timer_.startNoLaterThan(std::max(runs_.nextChange(), notBefore_));
}

void RunReporter::proposeChanges() {
  SetCheckStatuses command{.node = self_, .runs = runs_.takeChanges(loop_.now(), kMaxStatusChanges)};
  if (command.runs.empty()) return schedule();
  notBefore_ = MonotonicTime::max();
  propose_(std::move(command), [this](const facade::Answer<Outcome>& response) {
    if (!response || !response.value().applied())
      log_.debug("checks_not_told",
                 {{"reason", response ? response.value().message : response.failure().message}});
    notBefore_ = loop_.now() + kRunProposalPause;
    schedule();
  });
}

}  // namespace clusterkit
