#include "simulation/gray/service_probes.hpp"

#include <string>

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

constexpr Duration kAttemptTimeout = 3s;  // The client library waits this long for a node.
constexpr Duration kRetryPause = 20ms;
constexpr Duration kMaxProbePause = 800ms;

}  // namespace

void ServiceProbes::begin() {
  for (const MemberId member : cluster_.members())
    for (const bool writes : {true, false}) pause(probes_.emplace_back(Probe{member, writes}));
  if (valueBytes_ == 1) return;
  // Small writes that complete must not hide large ones that do not.
  for (const MemberId member : cluster_.members()) {
    probes_.emplace_back(Probe{member, true}).small = true;
    pause(probes_.back());
  }
}

void ServiceProbes::stopAt(MemberId member) {
  for (Probe& probe : probes_)
    if (probe.member == member) probe.stopped = true;
}

void ServiceProbes::pause(Probe& probe) {
  cluster_.scheduler().after(dice_.between(Duration(1ms), kMaxProbePause), [this, &probe] {
    probe.waitsSince = cluster_.scheduler().now();
    attempt(probe);
  });
}

void ServiceProbes::attempt(Probe& probe) {
  SimNode* const node = cluster_.node(probe.member);
  if (stopped_ || probe.stopped || node == nullptr || !node->isRunning()) return;
  const MonotonicTime deadline = cluster_.scheduler().now() + kAttemptTimeout;
  if (!probe.writes)
    return node->coordinator().readBarrier(
        deadline, [this, &probe](const Result<LogIndex>& point) { finish(probe, point.ok()); });
  std::string value(probe.small ? 1 : valueBytes_, 'x');
  node->coordinator().propose(SetValue{"probe-" + text(probe.member.value), std::move(value), {}}, {},
                              deadline, [this, &probe](const WriteResult& result) {
                                finish(probe,
                                       result.fate == WriteResult::Fate::Applied && result.outcome.applied());
                              });
}

void ServiceProbes::finish(Probe& probe, bool served) {
  if (!served) return cluster_.scheduler().after(kRetryPause, [this, &probe] { attempt(probe); });
  probe.waitsSince.reset();
  pause(probe);
}

}  // namespace clusterkit::sim
