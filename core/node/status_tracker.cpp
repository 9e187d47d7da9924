#include "node/status_tracker.hpp"

#include <algorithm>
#include <utility>
#include "base/api_states.hpp"
#include "cluster/model/copy_waits.hpp"
#include "events/programs/hook_run.hpp"
#include "net/named_key.hpp"
#include "os/alarm.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr Duration kRefresh = 200ms;
// The heartbeats of the consensus wake the loop more often than this.
constexpr Duration kRefreshSlack = 100ms;

facade::ConsensusRole roleOf(Role role) {
  switch (role) {
    case Role::Follower: return facade::ConsensusRole::Follower;
    case Role::Candidate: return facade::ConsensusRole::Candidate;
    case Role::Leader: return facade::ConsensusRole::Leader;
    case Role::Learner: return facade::ConsensusRole::Learner;
    case Role::Removed: return facade::ConsensusRole::Removed;
  }
  return facade::ConsensusRole::Follower;
}

std::unique_ptr<const ConsensusStatus> statusBeforeStart(ConsensusPort& consensus) {
  auto status = std::make_unique<ConsensusStatus>();
  status->engine = consensus.engine();
  return status;
}

}  // namespace

StatusTracker::StatusTracker(EventLoop& loop, Coordinator& coordinator, const MetricsRegistry& metrics,
                             Self self)
    : loop_(loop),
      coordinator_(coordinator),
      metrics_(metrics),
      self_(std::move(self)),
      startedAt_(loop.now()),
      status_(statusBeforeStart(coordinator.consensus())),
      exposure_(std::make_unique<const Exposure>()),
      notices_(std::make_unique<const Notices>()),
      age_(loop, bootNow, [this](StateAge::Confirmed confirmed) { confirmState(std::move(confirmed)); }) {
  coordinator_.addObserver(*this);
}

void StatusTracker::watchConsensus() {
  consensusRuns_ = true;
  refresh();
  coordinator_.serving().start();
  age_.tick(static_cast<bool>(coordinator_.membership()->leader));
  refreshLater();
}

void StatusTracker::endConsensus(const std::string& problem) {
  notice([&](Notices& notices) { notices.problem = problem; });
  ended_ = true;
  secondCluster_ = false;
  stop();
}

void StatusTracker::notice(const std::function<void(Notices&)>& change) {
  if (ended_) return;
  change(present_);
  const Duration lease = present_.news.primaryLease;
  lease_.setDuration(lease > Duration() ? lease : kDefaultPrimaryLease);
  notices_.publish(std::make_unique<const Notices>(present_));
  secondCluster_ = !present_.problem.empty();
  doubtsSeeds_ = present_.doubtsSeeds;
}

void StatusTracker::reportOldCopy() {
  const auto now = static_cast<std::uint64_t>(loop_.wall().time_since_epoch().count());
  if (std::uint64_t none = 0; !oldCopy_.compare_exchange_strong(none, now | 1U)) return;
  loop_.post(lifetime_.guard([this] {
    if (oldCopyFound_) oldCopyFound_();
  }));
}

void StatusTracker::setPlugins(Peer peer, std::vector<facade::PluginView> plugins) {
  auto next = std::make_unique<Self>(self_);
  next->peer = std::move(peer);
  next->plugins = std::move(plugins);
  changeable_.publish(std::move(next));
}

void StatusTracker::seenBy(const std::string& asker) {
  loop_.post(lifetime_.guard([this, asker] {
    if (seen_) seen_(asker);
  }));
}

void StatusTracker::refresh() {
  storeFull_ = coordinator_.storeIsFull();
  clockAhead_ = coordinator_.clock().ahead({loop_.now(), loop_.wall()});
  Result<ConsensusStatus> status = coordinator_.consensus().status();
  if (!status) return;
  // While a batch is being handed over, the consensus does not know yet that the batch is applied.
  status.value().appliedIndex = std::max(status.value().appliedIndex, coordinator_.current().appliedIndex);
  load_.note({loop_.now(), loop_.wall(), status.value().lastIndex, status.value().appliedIndex});
  status_.publish(std::make_unique<const ConsensusStatus>(std::move(status.value())));
}

void StatusTracker::refreshLater() { refreshTimer_.startAfter(kRefresh, kRefreshSlack); }

void StatusTracker::onRefreshTimer() {
  if (!consensusRuns_) return;
  refresh();
  if (lease_.duration() < kDefaultPrimaryLease)
    age_.age();  // It would lapse between an idle node's barriers.
  age_.tick(static_cast<bool>(coordinator_.membership()->leader));
  refreshLater();
}

void StatusTracker::confirmState(StateAge::Confirmed confirmed) {
  // The other cluster has primaries too, so this node's lease must expire.
  if (!consensusRuns_ || secondCluster_) return;
  coordinator_.readBarrier(
      loop_.now() + StallDetector::kStallAfter,
      lifetime_.guard([this, began = bootNow(), done = std::move(confirmed)](const Result<LogIndex>& result) {
        if (!result.ok()) return;
        const auto state = coordinator_.state();
        lease_.confirm(began, *state);
        done(state->mapEpoch());
      }));
}

bool StatusTracker::holdsLease() const {
  age_.age();
  return lease_.isHeld(bootNow());
}

Duration StatusTracker::leaseLeft(LogIndex shown) const {
  age_.age();
  const MonotonicTime now = bootNow();
  const MonotonicTime end = lease_.endFor(shown, now);
  const auto state = coordinator_.state();
  const NodeRecord* node = state->findNode(self_.member);
  const bool showsStart = isStartRecorded(*state) && (node == nullptr || shown >= node->hooksVersion);
  return showsStart ? std::max(end, now) - now : Duration();
}

// rule StartIsRecordedFirst: programs and embedded nodes have their own means to follow it.
bool StatusTracker::isStartRecorded(const ClusterState& state) const {
  const NodeRecord* node = state.tracksCopies ? state.findNode(self_.member) : nullptr;
  return node == nullptr || std::ranges::none_of(node->dataHooks, [&](const HookRecord& hook) {
           if (!hook.counts || !isSinkHook(hook.name)) return false;
           const std::uint64_t run = runNumber(state, hook.name, runOfSinks({self_.member, self_.boot}));
           return std::ranges::count(hook.runs, run) == 0;
         });
}

facade::NodeView StatusTracker::node() const {
  facade::NodeView view;
  view.id = self_.id;
  const auto state = coordinator_.state();
  const NodeRecord* record = state->findNode(self_.member);
  // A reload may have changed the name.
  view.name = record != nullptr ? record->spec.name : self_.name;
  view.member = self_.member;
  view.httpAddress = self_.httpAddress;
  view.uptime = std::chrono::duration_cast<std::chrono::milliseconds>(loop_.now() - startedAt_);
  const auto notices = notices_.read();
  view.problem = notices->problem;
  Exposure exposure = *exposure_.read();
  exposure.access = state->exists() ? accessModeOf(*state) : exposure.access;
  view.exposure = exposure.advice();
  view.warnings = notices->warnings;
  if (oldCopy_ != 0) view.warnings.emplace_back(facade::kOldCopyAdvice);
  view.staleSeeds = notices->staleSeeds;
  view.doubtsSeeds = notices->doubtsSeeds;
  view.declinesVote = declinesVote_;
  view.addressWarnings = notices->addressWarnings;
  view.founder = notices->founder;
  view.waitsFor = notices->waitsFor;
  view.news = notices->news;
  view.clockAhead = clockAhead_;
  view.applicationRun = storeWatch_.lastHeardRun();
  const Peer peer = changeable_.read()->peer;
  view.transportAddress = peer.endpoint;
  view.transportKey = peer.publicKey;
  view.boot = self_.boot;
  view.previousBoot = self_.previousBoot;
  view.storeFull = storeFull_;
  ServingStatus serving = coordinator_.serving().status();
  view.caughtUp = serving.caughtUp;
  view.stall = std::move(serving.stall);
  view.diskDelay = serving.diskDelay;
  const auto status = status_.read();
  view.engine = status->engine;
  if (view.engine && view.engine->warning) view.warnings.push_back(view.engine->text);
  view.wallTime = loop_.wall();
  if (status->contactAt)
    view.lastSync = view.wallTime - (loop_.now() - *status->contactAt);
  else if (state->exists())
    view.lastSync = state->lastStamp;
  if (!consensusRuns_) return view;
  view.role = roleOf(status->role);
  view.term = status->term;
  view.lastTerm = Term(status->lastTerm);
  view.firstIndex = status->firstIndex;
  view.lastIndex = status->lastIndex;
  view.durableIndex = status->durableIndex;
  view.commitIndex = status->commitIndex;
  view.appliedIndex = status->appliedIndex;
  view.snapshotIndex = status->snapshotIndex;
  return view;
}

std::optional<std::chrono::milliseconds> StatusTracker::contactAge() const {
  const std::optional<MonotonicTime> contactAt = status_.read()->contactAt;
  if (!contactAt) return node().age();
  return std::chrono::duration_cast<std::chrono::milliseconds>(
      std::max(Duration(), loop_.now() - *contactAt));
}

std::optional<facade::DiskRoom> StatusTracker::disk() const {
  const auto space = sources_.diskSpace ? sources_.diskSpace() : std::nullopt;
  if (!space) return std::nullopt;
  return facade::DiskRoom{space->available, space->capacity};
}

// A transport that uses certificates reports their validity through gauges.
std::vector<facade::CertificateEnd> StatusTracker::certificates() const {
  std::vector<facade::CertificateEnd> all;
  if (sources_.httpCertificates) all = sources_.httpCertificates();
  // The gauges outlive a transport that was replaced.
  const std::string key = changeable_.read()->peer.publicKey;
  if (key != self_.peer.publicKey && !net::nameInKey(key)) return all;
  const auto parseTime = [](const MetricFamily::Sample& gauge) {
    constexpr double kYear10000 = 253'402'300'800;
    const double seconds = gauge.value > 0 ? std::min(gauge.value, kYear10000) : 0;
    return std::chrono::sys_seconds(std::chrono::seconds(static_cast<std::int64_t>(seconds)));
  };
  const auto refused = metrics_.samples("clusterkit_transport_certificate_refused");
  for (const ExpiryKind expiry : {ExpiryKind::Certificate, ExpiryKind::Authority}) {
    const std::string kind(toString(expiry));
    const auto begins = metrics_.samples("clusterkit_transport_" + kind + "_begin_seconds");
    const auto ends = metrics_.samples("clusterkit_transport_" + kind + "_end_seconds");
    if (!begins.empty() && !ends.empty())
      all.push_back({"transport", kind, "", parseTime(begins.front()), parseTime(ends.front()),
                     expiry == ExpiryKind::Certificate && !refused.empty() && refused.front().value > 0});
  }
  return all;
}

void StatusTracker::onState(const ClusterState& state, Events) {
  if (consensusRuns_) refresh();
  // A node that returns may be the primary at once, and should not wait for the next regular barrier.
  const bool renews = renewsLease(state, self_.member);
  if (!std::exchange(renewsLease_, renews) && renews) age_.probe();
}

void StatusTracker::onRole(Role, Term, MemberId leader) {
  if (consensusRuns_) refresh();
  if (leader) age_.probe();
}

}  // namespace clusterkit
