#include "services/agent/check_reporter.hpp"

#include <algorithm>
#include <utility>

#include "services/agent/service_changes.hpp"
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

std::string problemOf(const facade::Answer<Outcome>& answer) {
  return answer ? answer.value().message : answer.failure().message;
}

bool hasTimeToLive(const ServiceCheck& check) {
  return check.spec.kind == CheckKind::Ttl && check.spec.interval > Duration{};
}

CheckSchedule::Known knownOf(const ClusterState& state, const ServicePointer& service,
                             const ServiceCheck& check) {
  const bool explained = !check.output.empty() && (state.level < 2 || check.output != kNoResultYet);
  return {service->spec.id,
          {service, &check.spec},
          check.status,
          service->configures(check),
          explained,
          {},
          service->clusterWide && check.output == kNoResultYet};
}

// A service that announces its start makes the earlier results void.
bool wasReset(const ServiceCheck& before, const ServiceRecord& after) {
  return std::ranges::any_of(after.checks, [&before](const ServiceCheck& check) {
    return check.spec.id == before.spec.id && check.output == kNoResultYet &&
           check.changedAt != before.changedAt;
  });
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
  registeredAt_.reset();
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
  // Below feature level 2, the previous run may have been an older version, which saves no reports. An
  // operator also cannot disable redirects there.
  const bool resumes = begins && state->level >= 2;
  runner_.keepToServers(state->level < 2);
  bool ttlsChanged = false;
  std::vector<ChangedService> changes = serviceChanges(services_, state->services, self_.node);
  // Removals come first, because a check may have moved to another service.
  for (const auto& [before, after] : changes) {
    if (!before) continue;
    for (const ServiceCheck& check : before->checks)
      if (!after || !hasCheck(*after, check.spec.id) || (present && !begins && wasReset(check, *after)))
        runner_.remove(check.spec.id);
  }
  if (begins) changes = serviceChanges(PersistentMap<ServicePointer>(), state->services, self_.node);
  for (const auto& [before, service] : changes) {
    if (!service) continue;
    for (const ServiceCheck& check : service->checks) {
      CheckSchedule::Known known = knownOf(*state, service, check);
      if (resumes && hasTimeToLive(check) && check.changedAt <= beganAt)
        known.resumed = reports_.resume(check);
      ttlsChanged = ttlsChanged || hasTimeToLive(check);
      runner_.put(known);
    }
  }
  services_ = state->services;
  if (!present) return;
  if (ttlsChanged) reports_.saveWithin(Duration{});
  registerConfigured(*state);
}

// When the cluster knows this run of the node, it also has the configured services. Only their checks are
// missing.
void CheckReporter::registerConfigured(const ClusterState& state) {
  if (std::exchange(registeredAt_, state.level) == state.level) return;
  for (const ServiceRecord& service : configured_.services) {
    const ServiceRecord* present = findService(state, self_.node, service.spec.id);
    if (present != nullptr && sameDefinition(*present, service)) continue;
    if (state.level == 0 && service.checks.empty()) continue;
    const std::string reason = whyNotYet(state, service);
    if (reason.empty()) {
      registerOne(service);
      continue;
    }
    log_.warn("service_not_registered", {{"service", service.spec.id}, {"reason", reason}});
    const auto has = [present](const ServiceCheck& check) { return hasCheck(*present, check.spec.id); };
    const bool isChecked = present != nullptr && std::ranges::all_of(service.checks, has);
    if (state.level > 0 && !isChecked) registerOne(withStandIns(service, reason));
  }
}

// A redefined check keeps its status until it has a result.
void CheckReporter::registerOne(ServiceRecord service) {
  for (ServiceCheck& check : service.checks)
    check.status = runner_.schedule().statusOf(check.spec.id).value_or(CheckStatus::Critical);
  const std::string id = service.spec.id;
  propose(RegisterService{std::move(service)}, loop_.now() + kChangeLimit, [this, id](const auto& answer) {
    if (answer && answer.value().applied()) return;
    log_.warn("service_not_registered", {{"service", id}, {"reason", problemOf(answer)}});
    if (answer) return;  // it would be refused again
    registeredAt_.reset();
    tryAgain();
  });
}

void CheckReporter::report(const SetCheckStatuses::Change& report, MonotonicTime deadline,
                           facade::Callback<CheckStatus> done) {
  if (behind_) follow();
  if (!runner_.report(report.check, {report.status, checkOutput(report.output)}))
    return done(facade::Failure{facade::FailureKind::NotFound, "node " + self_.node + " has no check " +
                                                                   report.check + " with a time to live"});
  if (begun_) reports_.saveWithin(kSaveReports);
  if (!runner_.schedule().isChanged(report.check)) return done(report.status);
  waiting_.push_back({report.check, report.status, std::move(done)});
  proposeStatuses(deadline);
}

void CheckReporter::act() {
  removeExpired();
  if (!retry_.pending()) proposeStatuses(loop_.now() + kChangeLimit);
}

void CheckReporter::proposeStatuses(MonotonicTime deadline) {
  if (!statusesInFlight_.empty()) return;
  for (CheckSchedule::Change& change : runner_.schedule().changes(kMaxAtOnce))
    statusesInFlight_.push_back({change.check, change.result.status, std::move(change.result.output)});
  if (statusesInFlight_.empty()) return;
  propose(SetCheckStatuses{self_.node, statusesInFlight_}, deadline,
          [this](const auto& answer) { onStatusesProposed(answer); });
}

void CheckReporter::onStatusesProposed(const facade::Answer<Outcome>& answer) {
  const auto changes = std::exchange(statusesInFlight_, {});
  const bool known = answer && answer.value().applied();
  if (known) follow();
  for (Waiting& one : std::exchange(waiting_, {})) {
    if (!known)
      one.done(answer ? facade::Failure{facade::FailureKind::Refused, answer.value().message}
                      : answer.failure());
    else if (runner_.schedule().isChanged(one.check))
      waiting_.push_back(std::move(one));
    else
      one.done(one.status);
  }
  if (!known) {
    log_.debug("checks_not_told", {{"reason", problemOf(answer)}});
    return tryAgain();
  }
  for (const SetCheckStatuses::Change& change : changes)
    log_.info("check_changed", {{"check", change.check},
                                {"status", toString(change.status)},
                                {"output", std::string_view(change.output).substr(0, kLoggedOutput)}});
  proposeStatuses(loop_.now() + kChangeLimit);
}

void CheckReporter::removeExpired() {
  for (const std::string& service : runner_.schedule().expired(loop_.now())) {
    if (service.empty()) continue;  // a check of the node itself, which stays
    propose(DeregisterService{self_.node, service}, loop_.now() + kChangeLimit,
            [this, service](const auto& answer) {
              if (answer && answer.value().applied())
                log_.warn("service_removed",
                          {{"service", service}, {"reason", "critical for longer than deregister_after"}});
              else  // The schedule will report the service again.
                log_.debug("checks_not_told", {{"reason", problemOf(answer)}});
            });
  }
}

void CheckReporter::propose(CommandBody command, MonotonicTime deadline, facade::Callback<Outcome> done) {
  api_.proposer.propose(
      std::move(command), {deadline, std::nullopt},
      [back = mailbox_.sender(), done = std::move(done)](facade::Answer<Outcome> answer) {
        back.post([done, answer = std::move(answer)]() mutable { done(std::move(answer)); });
      });
}

void CheckReporter::tryAgain() {
  if (!retry_.pending()) retry_.startAfter(kRetry);
}

}  // namespace clusterkit
