#include "services/agent/service_agent.hpp"

#include <algorithm>
#include <utility>

#include "cluster/codec/upgrade.hpp"
#include "services/agent/service_changes.hpp"
#include "services/spec/check_origin.hpp"

namespace clusterkit {
namespace {

// No quota covers the last reports. A check whose report does not fit shows its replicated output.
constexpr std::size_t kMaxReportBytes = 8 * 1024 * 1024, kBytesBesideAReport = 160;

std::size_t reportWeight(const SetCheckStatuses::Change& report) {
  return kBytesBesideAReport + 2 * report.check.size() + report.output.size();
}

}  // namespace

ServiceAgent::ServiceAgent(EventLoop& loop, Coordinator& coordinator, const facade::Cluster& api, Log& log,
                           Self self, ConfiguredServices configured)
    : loop_(loop),
      coordinator_(coordinator),
      api_(api),
      log_(log),
      self_(std::move(self)),
      configured_(std::make_unique<const ConfiguredServices>(std::move(configured))),
      relay_(loop, coordinator, api, *this, self_.node, self_.boot) {
  coordinator_.addObserver(*this);
}

ServiceAgent::~ServiceAgent() { stop(); }

void ServiceAgent::stop() {
  if (!thread_) return;
  thread_->call([this] { checks_.reset(); });
  thread_.reset();
}

void ServiceAgent::configure(ConfiguredServices configured) {
  configured_.publish(std::make_unique<const ConfiguredServices>(configured));
  if (isMigrating(coordinator_.current())) return;
  if (!thread_ && lacksConfigured(coordinator_.current())) begin();
  if (!thread_) return follow(coordinator_.current());
  thread_->loop().post([this, configured = std::move(configured)]() mutable {
    if (checks_) checks_->configure(std::move(configured));
  });
}

std::string ServiceAgent::refusalOf(const ServiceRecord& service) const {
  const auto configured = configured_.read();
  CheckRules rules = configured->rules;
  // For a service of another node, that node reports a forbidden script in the check's status.
  if (service.node != self_.node) rules.scripts = rules.registeredScripts = true;
  for (const ServiceCheck& check : service.checks) {
    std::string refusal = clusterkit::refusalOf(check.spec, service.configures(check), rules);
    if (refusal.empty() && namesForbiddenLoopback(check.spec, rules)) refusal = kLoopbackRefusal;
    if (!refusal.empty()) return "check " + check.spec.id + ": " + refusal;
  }
  return {};
}

void ServiceAgent::reportCheck(facade::CheckReport report, MonotonicTime deadline,
                               facade::Callback<CheckStatus> done) {
  done = [this, last = SetCheckStatuses::Change{report.check, report.status, checkOutput(report.output)},
          done = std::move(done)](facade::Answer<CheckStatus> response) {
    if (response) {
      const std::lock_guard guard(reportsMutex_);
      // follow() would not see the removal of the check again.
      if (findCheck(*coordinator_.state(), self_.node, last.check)) keepReport(last);
    }
    done(std::move(response));
  };
  loop_.post(lifetime_.guard([this, report = std::move(report), deadline, done = std::move(done)]() mutable {
    if (!thread_)
      return done(facade::Failure{facade::FailureKind::NotFound,
                                  "node " + self_.node + " has no check " + report.check});
    thread_->loop().post([this, report = std::move(report), deadline, done = std::move(done)] {
      if (checks_) checks_->report(report, deadline, done);
    });
  }));
}

void ServiceAgent::forwardReport(NodeId node, facade::CheckReport report,
                                 facade::Callback<CheckStatus> done) {
  loop_.post(lifetime_.guard(
      [this, node = std::move(node), report = std::move(report), done = std::move(done)]() mutable {
        relay_.forward(node, std::move(report), std::move(done));
      }));
}

void ServiceAgent::warnOfHiddenTarget(const ServiceRecord& instance, const CheckSpec& check) {
  log_.warn("check_url_incomplete",
            {{"service", instance.spec.service},
             {"id", instance.spec.id},
             {"check", check.id},
             {"advice", "the URL has *** in place of its query or credentials; register the complete URL"}});
}

void ServiceAgent::keepReport(const SetCheckStatuses::Change& report) {
  forgetReport(report.check);
  if (reportBytes_ + reportWeight(report) > kMaxReportBytes) return;
  reportBytes_ += reportWeight(report);
  reports_.emplace(report.check, report);
}

void ServiceAgent::forgetReport(const std::string& check) {
  if (const auto kept = reports_.extract(check)) reportBytes_ -= reportWeight(kept.mapped());
}

std::optional<SetCheckStatuses::Change> ServiceAgent::lastReport(const std::string& check) const {
  const std::lock_guard guard(reportsMutex_);
  const auto found = reports_.find(check);
  return found == reports_.end() ? std::nullopt : std::optional(found->second);
}

void ServiceAgent::onState(const ClusterState& state, Events) {
  if (isMigrating(state)) return;
  const NodeRecord* node = state.findNode(self_.member);
  const bool present = node != nullptr && node->spec.boot == self_.boot;
  const bool began = present && !beganAt_;
  if (began) beganAt_ = state.topologyIndex;
  const bool raised = std::exchange(level_, state.level) != state.level;
  const bool isDoubted = !std::exchange(unverified_, present && node->unverified) && unverified_;
  const LogIndex now = state.serviceIndex.checkedAt;
  if (std::exchange(seen_, now) != now || began || raised || isDoubted) follow(state);
}

void ServiceAgent::follow(const ClusterState& state) {
  bool hasChecks = false;
  for (const auto& [before, after] : serviceChanges(services_, state.services, self_.node)) {
    hasChecks = hasChecks || (after && !after->checks.empty());
    if (!before) continue;
    const std::lock_guard guard(reportsMutex_);
    for (const ServiceCheck& check : before->checks)
      if (!findCheck(state, self_.node, check.spec.id)) forgetReport(check.spec.id);
  }
  const auto earlier = std::exchange(services_, state.services);
  if (!thread_ && !hasChecks && !needsRegistration(state) &&
      instancesMovedFrom(earlier, services_, self_.node).empty())
    return;
  if (!thread_) begin();
  thread_->loop().post([this] {
    if (checks_) checks_->changed();
  });
}

// Returns true if a configured service has more than the node's own record can tell the cluster.
bool ServiceAgent::needsRegistration(const ClusterState& state) const {
  const auto configured = configured_.read();
  return std::ranges::any_of(configured->services, [&state](const ServiceRecord& service) {
    const ServiceRecord* present = findService(state, service.node, service.spec.id);
    return !service.checks.empty() || differsInWeightsOrFlags(service, {}) ||
           (present != nullptr && differsInWeightsOrFlags(service, *present));
  });
}

// Returns true if a configured service has been deregistered. A reload registers it again.
bool ServiceAgent::lacksConfigured(const ClusterState& state) const {
  const auto configured = configured_.read();
  return state.exists() && std::ranges::any_of(configured->services, [&state](const ServiceRecord& service) {
           return findService(state, service.node, service.spec.id) == nullptr;
         });
}

void ServiceAgent::begin() {
  thread_ = std::make_unique<RunningLoop>(ThreadLoopOptions{.name = "ck-checks"});
  const CheckReporter::Self self{self_.node, self_.boot, self_.dataDirectory / "check-reports", beganAt_};
  // The reporter is created by a posted task, because the node loop must not wait for another loop.
  thread_->loop().post([this, &loop = thread_->loop(), self, configured = *configured_.read()] {
    checks_ = std::make_unique<CheckReporter>(loop, coordinator_, api_, log_, self, configured);
  });
}

}  // namespace clusterkit
