#include "simulation/gray/service_probes.hpp"

#include <string>

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

constexpr Duration kAttemptTimeout = 3s;  // The client library waits this long for a node.
constexpr Duration kServerTimeout = 10s;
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
    sendAlongside(probe, cluster_.scheduler().now());
    attempt(probe);
  });
}

void ServiceProbes::attempt(Probe& probe) {
  send(probe, kAttemptTimeout, [this, &probe](bool served) { finish(probe, served); });
}

// One unlucky request does not show that a node is stalled. So while it waits, more patient clients try too.
void ServiceProbes::sendAlongside(Probe& probe, MonotonicTime waitsSince) {
  cluster_.scheduler().after(probe.writes ? kMaxProbePause : Duration(100ms), [this, &probe, waitsSince] {
    if (stopped_ || probe.waitsSince != waitsSince) return;
    send(probe, kServerTimeout, [](bool) {});
    sendAlongside(probe, waitsSince);
  });
}

void ServiceProbes::send(Probe& probe, Duration timeout, const std::function<void(bool)>& done) {
  SimNode* const node = cluster_.node(probe.member);
  if (stopped_ || probe.stopped || node == nullptr || !node->isRunning()) return;
  const MonotonicTime deadline = cluster_.scheduler().now() + timeout;
  const auto end = [this, &probe, done](bool served) {
    if (served) probe.servedAt = cluster_.scheduler().now();
    done(served);
  };
  if (!probe.writes)
    return node->coordinator().readBarrier(deadline,
                                           [end](const Result<LogIndex>& point) { end(point.ok()); });
  std::string value(probe.small ? 1 : valueBytes_, 'x');
  node->coordinator().propose(SetValue{"probe-" + text(probe.member.value), std::move(value), {}}, {},
                              deadline, [end](const WriteResult& result) {
                                end(result.fate == WriteResult::Fate::Applied && result.outcome.applied());
                              });
}

void ServiceProbes::finish(Probe& probe, bool served) {
  if (!served) return cluster_.scheduler().after(kRetryPause, [this, &probe] { attempt(probe); });
  probe.waitsSince.reset();
  pause(probe);
}

}  // namespace clusterkit::sim
