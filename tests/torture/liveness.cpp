#include "torture/liveness.hpp"

#include <algorithm>

namespace clusterkit::test {
namespace {

// The client sees an outage slightly before the node does, and the node checks its state only periodically.
constexpr std::chrono::seconds kObservationSlack{1};

std::chrono::milliseconds millisecondsBetween(Moment from, Moment to) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(to - from);
}

std::string parseOffset(FaultPeriod fault, Moment moment) {
  return std::to_string(millisecondsBetween(fault.begin, moment).count()) + " ms after the fault began";
}

std::chrono::milliseconds longestGap(const std::vector<Moment>& served, FaultPeriod fault) {
  std::chrono::milliseconds longest{0};
  Moment last = fault.begin;
  for (auto at = std::ranges::lower_bound(served, fault.begin); at != served.end() && *at < fault.end;
       last = *at++)
    longest = std::max(longest, millisecondsBetween(last, *at));
  return std::max(longest, millisecondsBetween(last, fault.end));
}

// A node that has just recovered is correctly ready while the probe's last request has yet to time out.
bool servedAround(const std::vector<Moment>& served, Moment moment) {
  const auto next = std::ranges::lower_bound(served, moment - kReadyBound - kObservationSlack);
  return next != served.end() && *next <= moment + kProbeTimeout + kObservationSlack;
}

}  // namespace

std::vector<std::string> violationsOfService(const NodeHistory& history, FaultPeriod fault) {
  std::vector<std::string> found;
  for (const auto& [kind, served] : history.served)
    if (const auto gap = longestGap(served, fault); gap > kServeBound)
      found.push_back("no " + kind + " succeeded for " + std::to_string(gap.count()) + " ms");
  for (auto lost = history.lostLeases.lower_bound(fault.begin); lost != history.lostLeases.end(); ++lost)
    found.push_back("the lease of a " + lost->second + " was lost " + parseOffset(fault, lost->first));
  return found;
}

std::vector<std::string> violationsOfReadiness(const NodeHistory& history, FaultPeriod fault) {
  std::vector<std::string> found;
  for (const std::string kind : {kWriteProbe, kReadProbe}) {
    const auto wrong = std::ranges::find_if(history.ready, [&](Moment ready) {
      return ready >= fault.begin && ready <= fault.end && !servedAround(history.served.at(kind), ready);
    });
    if (wrong != history.ready.end())
      found.push_back("ready " + parseOffset(fault, *wrong) + ", although no " + kind + " succeeds");
  }
  return found;
}

std::chrono::milliseconds longestOutage(const NodeHistory& history, FaultPeriod fault) {
  std::chrono::milliseconds longest{0};
  for (const auto& [kind, served] : history.served) longest = std::max(longest, longestGap(served, fault));
  return longest;
}

}  // namespace clusterkit::test
