#include "controller/probes/link_survey.hpp"

#include <utility>

namespace clusterkit {

// A request that cannot be sent counts as a failed probe.
void LinkSurvey::run(const std::vector<MemberId>& members, std::size_t others, Duration timeout, Then then) {
  const std::uint64_t sequence = ++lastSequence_;
  surveys_.emplace(sequence, Survey{others, std::move(then)});
  for (const MemberId via : members)
    for (const MemberId target : members)
      if (via != target)
        (void)peers_.send(via, Lane::Control, IndirectProbe{sequence, target}, loop_.now() + timeout);
  loop_.timerAfter(timeout, lifetime_.guard([this, sequence] { end(sequence, false); }));
}

void LinkSurvey::onAnswer(MemberId from, const IndirectAnswer& response) {
  const auto survey = surveys_.find(response.sequence);
  if (survey == surveys_.end() || !response.reachable) return;
  std::set<MemberId>& reached = survey->second.reached[from];
  reached.insert(response.target);
  if (reached.size() >= survey->second.others) end(response.sequence, true);
}

void LinkSurvey::end(std::uint64_t sequence, bool connected) {
  if (auto survey = surveys_.extract(sequence)) survey.mapped().then(connected);
}

}  // namespace clusterkit
