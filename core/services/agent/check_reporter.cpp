#include "services/agent/check_reporter.hpp"

#include <algorithm>
#include <utility>

#include "cluster/model/service_maintenance.hpp"
#include "cluster/model/service_moves.hpp"
#include "services/agent/service_changes.hpp"
#include "services/spec/check_origin.hpp"
#include "services/spec/no_result.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr Duration kGather = 10ms;  // Changes within this time are handled together.
constexpr Duration kRetry = 500ms;
constexpr Duration kChangeLimit = 10s;  // This is the timeout of a proposal.
constexpr Duration kSaveReports = 1s;
constexpr std::size_t kLoggedOutput = 200;
constexpr std::size_t kMaxAtOnce = 200;  // One proposal has this many changes, of up to 4 KiB each.

std::string problemOf(const facade::Answer<Outcome>& response) {
  return response ? response.value().message : response.failure().message;
}

bool hasTimeToLive(const ServiceCheck& check) {
  return check.spec.kind == CheckKind::Ttl && check.spec.interval > Duration{};
}

// A check that has moved here from another machine is remote, although its registration was local there.
std::shared_ptr<const CheckSpec> specToRun(const ClusterState& state, const ServicePointer& service,
                                           const CheckSpec& spec) {
  if (isRemote(spec) || !isRemoteOn(state, service->node, spec)) return {service, &spec};
  const auto remote = std::make_shared<CheckSpec>(spec);
  remote->origin = kRemoteOrigin;
  return remote;
}

CheckSchedule::Known knownOf(const ClusterState& state, const ServicePointer& service,
                             const ServiceCheck& check) {
  const bool explained = !check.output.empty() && check.output != kNoResultYet;
  std::optional<Duration> unconfirmedFor;
  if (const auto since = movedSince(*service, check.spec.id))
    unconfirmedFor = std::max<Duration>(state.lastStamp - *since, 0s);
  return {service->spec.id,
          specToRun(state, service, check.spec),
          check.status,
          service->configures(check),
          explained,
          {},
          service->clusterWide && check.output == kNoResultYet,
          unconfirmedFor,
          hasMaintenance(*service),
          {service, &check.output}};
}

// A service that announces its start makes the earlier results void.
bool wasReset(const ServiceCheck& before, const ServiceRecord& after) {
  return std::ranges::any_of(after.checks, [&before](const ServiceCheck& check) {
    return check.spec.id == before.spec.id && check.output == kNoResultYet &&
           check.changedAt != before.changedAt;
  });
}

// An instance that has moved here may be critical only because it and this node cannot reach each other. A
// check that has never passed here therefore does not remove it while its former node is expected back. A
// check that this node may not run says nothing about the instance, however long that node is away.
bool isLeftToFormerNode(const ClusterState& state, const CheckSchedule& schedule,
                        const ServiceRecord& service, WallTime now) {
  if (!awaitsFormerNode(state, service)) return false;
  const bool isExpected = expectsFormerNode(state, service, now);
  return std::ranges::all_of(service.checks, [&schedule, isExpected](const ServiceCheck& check) {
    const std::string& id = check.spec.id;
    return !schedule.hasExpired(id) || schedule.isForbidden(id) ||
           (isExpected && !schedule.hasEverPassed(id));
  });
}

// Closing removes the instance only if it is unchanged, so a maintenance that has just begun keeps it.
CommandBody removalOf(const ClusterState& state, const ServiceRecord& service) {
  if (state.level < kClosedInstancesLevel) return DeregisterService{service.node, service.spec.id};
  return RegisterService{closedInstance(service), service.changedAt.value};
}

}  // namespace

CheckReporter::CheckReporter(EventLoop& loop, const Coordinator& coordinator, const facade::Cluster& api,
                             Log& log, Self self, ConfiguredServices configured)
    : loop_(loop),
      coordinator_(coordinator),
      api_(api),
      log_(log),
      self_(std::move(self)),
      configured_(std::move(configured)),
      runner_(loop, log, [this] { act(); }),
      reports_(loop, log, runner_.schedule(), self_.reportsFile),
      returns_(loop, coordinator, log, self_.node, self_.boot, proposer()),
      runs_(loop, coordinator, log, self_.node, proposer()),
      outputs_(loop, coordinator, log, runner_.schedule(), self_.node, proposer()),
      pause_(loop, [this] { proposeStatuses(loop_.now() + kChangeLimit); }),
      retry_(loop,
             [this] {
               follow();
               proposeStatuses(loop_.now() + kChangeLimit);
             }),
      mailbox_(loop) {
  runner_.limit(configured_.rules, configured_.otherFiles);
}

void CheckReporter::configure(ConfiguredServices configured) {
  configured_ = std::move(configured);
  runner_.limit(configured_.rules, configured_.otherFiles);
  registered_ = false;
  changed();
}

void CheckReporter::changed() {
  if (std::exchange(behind_, true)) return;
  loop_.timerAfter(kGather, lifetime_.guard([this] {
    if (behind_) follow();
  }));
}

void CheckReporter::follow() {
  behind_ = false;
  const auto state = coordinator_.state();
  const NodeRecord* node = state->findNode(self_.node);
  // Until the cluster knows of this run, the log may not be replayed yet, and the statuses may be old.
  const bool present = node != nullptr && node->spec.boot == self_.boot;
  const bool begins = present && !std::exchange(begun_, true);
  const LogIndex beganAt = self_.beganAt.value_or(state->topologyIndex);
  bool ttlsChanged = false;
  std::vector<ChangedService> changes = serviceChanges(services_, state->services, self_.node);
  // Removals come first, because a check may have moved to another service.
  for (const auto& [before, after] : changes) {
    if (!before) continue;
    // A removal may free the ID of a check, or the quota, that a configured service needs.
    const auto stays = [&service = after](const ServiceCheck& check) {
      return hasCheck(*service, check.spec.id);
    };
    if ((!after || !std::ranges::all_of(before->checks, stays)) && std::exchange(wasRefused_, false))
      registered_ = false;
    for (const ServiceCheck& check : before->checks)
      if (!after || !hasCheck(*after, check.spec.id) || (present && !begins && wasReset(check, *after)))
        runner_.remove(check.spec.id);
  }
  runs_.follow(changes);
  if (begins) changes = serviceChanges(PersistentMap<ServicePointer>(), state->services, self_.node);
  for (const auto& [before, service] : changes) {
    if (!service || isClosed(*service)) continue;  // The checks of a closed instance take no reports.
    for (const ServiceCheck& check : service->checks) {
      CheckSchedule::Known known = knownOf(*state, service, check);
      if (begins && hasTimeToLive(check) && check.changedAt <= beganAt)
        known.resumed = reports_.resume(check);
      ttlsChanged = ttlsChanged || hasTimeToLive(check);
      runner_.put(known);
    }
  }
  returns_.add(instancesMovedFrom(services_, state->services, self_.node));
  services_ = state->services;
  if (!present) return;
  verifyFollowedService();
  if (ttlsChanged) reports_.saveWithin(Duration{});
  registerConfigured(*state);
}

// When the cluster knows this run of the node, it also has the configured services. Only their checks are
// missing.
void CheckReporter::registerConfigured(const ClusterState& state) {
  if (std::exchange(registered_, true)) return;
  awaitsCheckIds_ = false;
  for (const ServiceRecord& wanted : configured_.services) {
    const ServiceRecord service = withoutHeldChecks(state, configured_, wanted);
    awaitsCheckIds_ = awaitsCheckIds_ || service.checks != wanted.checks;
    const ServiceRecord* present = findService(state, self_.node, service.spec.id);
    if (present != nullptr) reportInitialStatuses(*present, service);
    if (present == nullptr || !sameDefinition(*present, service)) registerOne(service);
  }
}

// A registration cannot set the status of a check that is defined exactly like the pending one.
void CheckReporter::reportInitialStatuses(const ServiceRecord& present, const ServiceRecord& service) {
  for (const ServiceCheck& check : service.checks)
    for (const ServiceCheck& stored : present.checks)
      if (check.status != CheckStatus::Critical && stored.spec == check.spec && isPendingCheck(stored)) {
        runner_.report(check.spec.id, {check.status, {}});
        tryAgain();
      }
}

// A redefined check keeps its status until it has a result. A new one has its configured status.
void CheckReporter::registerOne(ServiceRecord service) {
  const auto state = coordinator_.state();
  for (ServiceCheck& check : service.checks)
    if (const ServiceCheck* stored = findCheck(*state, self_.node, check.spec.id);
        stored != nullptr && !isPendingCheck(*stored))
      check.status = runner_.schedule().statusOf(check.spec.id).value_or(CheckStatus::Critical);
  const std::string id = service.spec.id;
  propose(RegisterService{std::move(service)}, loop_.now() + kChangeLimit, [this, id](const auto& response) {
    const bool applied = response && response.value().applied();
    if (applied && !awaitsCheckIds_) return;
    if (!applied) log_.warn("service_not_registered", {{"service", id}, {"reason", problemOf(response)}});
    if (response && !applied) {
      wasRefused_ = true;  // It would be refused again until something is removed.
      return;
    }
    registered_ = false;
    tryAgain();
  });
}

void CheckReporter::report(const facade::CheckReport& report, MonotonicTime deadline,
                           facade::Callback<CheckStatus> done) {
  if (behind_) follow();
  if (!runner_.report(report.check, {report.status, checkOutput(report.output)}))
    return done(facade::Failure{facade::FailureKind::NotFound, "node " + self_.node + " has no check " +
                                                                   report.check + " with a time to live"});
  if (begun_) reports_.saveWithin(kSaveReports);
  if (report.run != 0) runs_.heard(report.check, report.run);
  if (!runner_.schedule().isChanged(report.check)) return done(report.status);
  waiting_.push_back({report.check, report.status, std::move(done)});
  proposeStatuses(deadline);
}

void CheckReporter::act() {
  verifyFollowedService();
  removeExpired();
  if (!retry_.pending()) proposeStatuses(loop_.now() + kChangeLimit);
  outputs_.look();
}

// The replicated status may be from before a power cut, and a result that confirms it is not proposed.
void CheckReporter::verifyFollowedService() {
  if (verified_ || !begun_) return;
  const auto state = coordinator_.state();
  if (followed(*state).empty()) return;
  const auto instances = findInstances(*state, {.service = followed(*state), .node = self_.node});
  const auto passes = [this](const ServiceCheck& check) {
    return check.spec.interval == Duration{} || runner_.schedule().hasSucceeded(check.spec.id);
  };
  verified_ = !instances.empty() && std::ranges::all_of(instances, [&](const ServiceView& instance) {
    return !isClosed(*instance.service) && std::ranges::all_of(instance.service->checks, passes);
  });
  if (verified_) api_.local.storeHeartbeat(0);
}

void CheckReporter::proposeStatuses(MonotonicTime deadline) {
  if (!statusesInFlight_.empty()) return;
  if (loop_.now() < nextStatusesAt_) return pause_.startAt(nextStatusesAt_);
  for (CheckChange& change : runner_.schedule().changes(kMaxAtOnce))
    statusesInFlight_.push_back({change.check, change.result.status, std::move(change.result.output)});
  if (statusesInFlight_.empty()) return respondToWaiting();  // A later report may have undone a change.
  nextStatusesAt_ = loop_.now() + configured_.minStatusInterval;
  propose(SetCheckStatuses{self_.node, statusesInFlight_}, deadline,
          [this](const auto& response) { onStatusesProposed(response); });
}

void CheckReporter::onStatusesProposed(const facade::Answer<Outcome>& response) {
  const auto changes = std::exchange(statusesInFlight_, {});
  if (!response || !response.value().applied()) {
    for (Waiting& one : std::exchange(waiting_, {}))
      one.done(response ? facade::Failure{facade::FailureKind::Refused, response.value().message}
                        : response.failure());
    log_.debug("checks_not_told", {{"reason", problemOf(response)}});
    return tryAgain();
  }
  follow();
  respondToWaiting();
  for (const SetCheckStatuses::Change& change : changes)
    log_.info("check_changed", {{"check", change.check},
                                {"status", toString(change.status)},
                                {"output", std::string_view(change.output).substr(0, kLoggedOutput)}});
  proposeStatuses(loop_.now() + kChangeLimit);
}

void CheckReporter::respondToWaiting() {
  for (Waiting& one : std::exchange(waiting_, {})) {
    if (runner_.schedule().isChanged(one.check))
      waiting_.push_back(std::move(one));
    else
      one.done(one.status);
  }
}

void CheckReporter::removeExpired() {
  for (const std::string& service : runner_.schedule().expired(loop_.now())) {
    if (service.empty()) continue;  // a check of the node itself, which stays
    const auto state = coordinator_.state();
    const ServiceRecord* record = findService(*state, self_.node, service);
    if (record == nullptr || hasMaintenance(*record) ||
        isLeftToFormerNode(*state, runner_.schedule(), *record, loop_.wall()))
      continue;
    propose(removalOf(*state, *record), loop_.now() + kChangeLimit, [this, service](const auto& response) {
      if (response && response.value().applied())
        log_.warn("service_removed",
                  {{"service", service}, {"reason", "critical for longer than deregister_after"}});
      else  // The schedule will report the service again.
        log_.debug("checks_not_told", {{"reason", problemOf(response)}});
    });
  }
}

void CheckReporter::propose(CommandBody command, MonotonicTime deadline, facade::Callback<Outcome> done) {
  api_.proposer.propose(
      std::move(command), {deadline, std::nullopt},
      [back = mailbox_.sender(), done = std::move(done)](facade::Answer<Outcome> response) {
        back.post([done, response = std::move(response)]() mutable { done(std::move(response)); });
      });
}

InstanceReturns::Propose CheckReporter::proposer() {
  return [this](CommandBody command, facade::Callback<Outcome> done) {
    propose(std::move(command), loop_.now() + kChangeLimit, std::move(done));
  };
}

void CheckReporter::tryAgain() {
  if (!retry_.pending()) retry_.startAfter(kRetry);
}

}  // namespace clusterkit
