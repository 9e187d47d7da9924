// Applies the commands that register, change and remove services, and that report the results of checks.
#include <algorithm>
#include <utility>

#include "base/utf8.hpp"
#include "cluster/apply/apply_old_results.hpp"
#include "cluster/apply/apply_step.hpp"
#include "cluster/model/service_maintenance.hpp"
#include "cluster/model/service_moves.hpp"
#include "cluster/model/services.hpp"
#include "cluster/quota/service_quota.hpp"
#include "services/spec/check_origin.hpp"
#include "services/spec/no_result.hpp"

namespace clusterkit {
namespace {

// From this level on, a check's first result replaces its placeholder output even if the status stays.
constexpr FeatureLevel kFirstResultLevel = 2;
// From this level on, `SkipNodeUpdate` keeps a node that was registered concurrently.
constexpr FeatureLevel kSkipNodeUpdateLevel = 7;

void keepStatuses(ServiceRecord& service, const ServiceRecord& before) {
  for (ServiceCheck& check : service.checks)
    for (const ServiceCheck& old : before.checks)
      if (old.spec.id == check.spec.id && isSameExceptForOrigin(old.spec, check.spec))
        check = {check.spec, old.status, old.output, old.changedAt};
}

// Returns the instances on other nodes that a registration of `service` removes.
std::vector<ServicePointer> displacedBy(const ClusterState& state, const ServiceRecord& service) {
  if (!service.clusterWide) return {};
  return instancesElsewhere(state, service.node, service.spec.service, service.spec.id);
}

// Returns the record that a registration of `service` replaces, or null.
const ServiceRecord* replacedBy(const ClusterState& state, const ServiceRecord& service) {
  if (const ServiceRecord* present = findService(state, service.node, service.spec.id)) return present;
  const std::vector<ServicePointer> others = displacedBy(state, service);
  return others.empty() ? nullptr : others.front().get();
}

Outcome isConfigured(const ServiceRecord& service) {
  return refused(OutcomeCode::NameTaken, "service " + service.spec.id + " is in the configuration of node " +
                                             service.node + ": change it there");
}

ServiceRecord withAttachedChecks(const ClusterState& state, ServiceRecord service) {
  if (const ServiceRecord* present = replacedBy(state, service))
    for (const ServiceCheck& check : present->checks)
      if (check.spec.attached && !hasCheck(service, check.spec.id)) attachCheck(service, check);
  return service;
}

// Only TTL reports show that a run is alive. A run at another address does not serve the new instance.
ServiceRecord withOtherRuns(const ClusterState& state, ServiceRecord service) {
  if (state.level < kServiceRunsLevel || service.runs.empty() || longestTtl(service) == Duration{})
    return service;
  const ServiceRecord* present = replacedBy(state, service);
  if (present == nullptr || present->spec.address != service.spec.address ||
      present->spec.port != service.spec.port)
    return service;
  for (const std::uint64_t run : std::exchange(service.runs, present->runs)) {
    if (std::ranges::contains(service.runs, run)) continue;
    if (service.runs.size() == kMaxServiceRuns) service.runs.erase(service.runs.begin());
    service.runs.push_back(run);
  }
  return service;
}

void addRun(ApplyStep& step, const NodeId& node, const SetCheckStatuses::RunChange& change) {
  const ServiceRecord* present = findService(step.state, node, change.id);
  if (present == nullptr || present->runs.size() >= kMaxServiceRuns ||
      std::ranges::contains(present->runs, change.run))
    return;
  ServiceRecord service = *present;
  service.runs.push_back(change.run);
  storeService(step, std::move(service));
}

// Returns true if `run` was the service's last one. The caller then closes or removes the service.
bool endRun(ApplyStep& step, ServiceRecord service, std::uint64_t run) {
  if (std::erase(service.runs, run) == 0) return false;
  if (service.runs.empty()) return true;
  storeService(step, std::move(service));
  return false;
}

// Returns why the service conflicts with the state, or nullopt if it does not.
std::optional<Outcome> conflict(const ClusterState& state, const ServiceRecord& service,
                                const ServiceRecord* present, const ServiceRecord* externalNode) {
  if (service.external == (state.findNode(service.node) != nullptr))
    return refused(service.external ? OutcomeCode::DuplicateNode : OutcomeCode::NotFound,
                   service.external ? "node " + service.node + " is a member of the cluster"
                                    : "there is no node " + service.node);
  const bool hasNode = externalNode != nullptr && externalNode->node == service.node;
  if (service.external && !service.ofNode() && !hasNode && findService(state, service.node, "") == nullptr)
    return refused(OutcomeCode::NotFound, "there is no node " + service.node);
  if (present != nullptr && present->fixed && !service.fixed) return isConfigured(*present);
  for (const ServicePointer& other : displacedBy(state, service))
    if (other->fixed) return isConfigured(*other);
  for (const ServiceCheck& check : service.checks) {
    const bool ofEveryNode =
        !service.external && (check.spec.id == kNodeCheck || check.spec.id == "serfHealth");
    const bool besideIt = hasNode && externalNode != &service && hasCheck(*externalNode, check.spec.id);
    if (ofEveryNode || besideIt)
      return refused(OutcomeCode::NameTaken,
                     "check " + check.spec.id + " on node " + service.node + " belongs to the node");
    const std::string* owner = state.serviceIndex.byCheck.find(keyOnNode(service.node, check.spec.id));
    if (owner != nullptr && *owner != service.spec.id)
      return refused(OutcomeCode::NameTaken, "check " + check.spec.id + " on node " + service.node +
                                                 " belongs to " +
                                                 (owner->empty() ? "the node" : "service " + *owner));
  }
  if (present == nullptr && state.services.size() >= kMaxServices)
    return refused(OutcomeCode::QuotaExceeded, "a cluster may have 100000 services");
  return std::nullopt;
}

Outcome appliedAt(LogIndex version) { return {OutcomeCode::Applied, {}, version.value, {}}; }

void takeStatus(ApplyStep& step, const NodeId& node, const SetCheckStatuses::Change& change) {
  const ServiceCheck* present = findCheck(step.state, node, change.check);
  if (present == nullptr) return;
  const bool isFirst = step.state.level >= kFirstResultLevel && present->output == kNoResultYet &&
                       change.output != kNoResultYet;
  const bool explains = isFirst || (present->output.empty() && !change.output.empty());
  const ServiceRecord& before =
      *findService(step.state, node, *step.state.serviceIndex.byCheck.find(keyOnNode(node, change.check)));
  if (present->status == change.status && !explains && !movedSince(before, change.check)) return;
  ServiceRecord service = before;
  std::erase_if(service.movedChecks, [&change](const MovedCheck& moved) { return moved.id == change.check; });
  for (ServiceCheck& check : service.checks)
    if (check.spec.id == change.check) check = {check.spec, change.status, change.output, step.index};
  storeService(step, std::move(service));
}

void takeOutput(ApplyStep& step, const NodeId& node, const SetCheckStatuses::Change& change) {
  const ServiceCheck* present = findCheck(step.state, node, change.check);
  if (present == nullptr || present->status != change.status || present->output == change.output) return;
  // The service has started again since this result. Its first new result arrives as a change of status.
  if (present->output == kNoResultYet && change.status != CheckStatus::Passing) return;
  const std::string& id = *step.state.serviceIndex.byCheck.find(keyOnNode(node, change.check));
  const ServicePointer before = *step.state.services.find(keyOnNode(node, id));
  ServiceRecord service = *before;
  for (ServiceCheck& check : service.checks)
    if (check.spec.id == change.check) check.output = change.output;
  storeOutputs(step, before, std::move(service));
}

// `node` is the record of the external node that is registered together with the service, or null.
std::optional<Outcome> whyNotApplication(const ClusterState& state, const ServiceRecord& service,
                                         const ServiceRecord* node) {
  if (std::string fault = checkService(service); !fault.empty())
    return refused(OutcomeCode::InvalidArgument, std::move(fault));
  // The output has its own limit, and must not keep a service from entering maintenance.
  std::size_t said = 0;
  for (const ServiceCheck& check : service.checks) said += check.output.size();
  if (fields::TableOf<ServiceRecord>::size(service) - said > kMaxServiceBytes)
    return refused(OutcomeCode::InvalidArgument, "service " + service.spec.id + " has more than 64 KiB");
  return conflict(state, service, findService(state, service.node, service.spec.id), node);
}

// For an external node the statuses count too, because only the registration reports them.
bool isSameRegistration(const ServiceRecord& present, const ServiceRecord& service) {
  const auto sameStatus = [](const ServiceCheck& a, const ServiceCheck& b) {
    return a.status == b.status && a.output == b.output;
  };
  return sameDefinition(present, service) && present.formerNodes == service.formerNodes &&
         present.runs == service.runs &&
         (!service.external || std::equal(present.checks.begin(), present.checks.end(),
                                          service.checks.begin(), service.checks.end(), sameStatus));
}

// Only SkipNodeUpdate registers an external node without an address. If another request has registered the
// node meanwhile, that description stays.
ServiceRecord withKnownNode(const ClusterState& state, ServiceRecord record) {
  if (state.level < kSkipNodeUpdateLevel || !record.external || !record.ofNode() ||
      !record.spec.address.empty())
    return record;
  const ServiceRecord* present = findService(state, record.node, "");
  if (present == nullptr || !present->external) return record;
  ServiceRecord node = *present;
  node.checks = std::move(record.checks);
  return node;
}

// Stores the service unless it is unchanged. Returns the index of its last change.
LogIndex take(ApplyStep& step, ServiceRecord service) {
  const ServiceRecord* present = findService(step.state, service.node, service.spec.id);
  if (present != nullptr && isSameRegistration(*present, service)) return present->changedAt;
  for (ServiceCheck& check : service.checks) check.changedAt = step.index;
  if (present != nullptr && !service.external) keepStatuses(service, *present);
  const NodeId node = service.node;
  const CheckStatus condition = conditionOf(step.state, node);
  storeService(step, std::move(service));
  nodeConditionChanged(step, node, condition);
  return step.index;
}

// Returns true if the instance stays for its maintenance. It cannot if another one uses the ID of the check.
bool closeInMaintenance(ApplyStep& step, const ServiceRecord& service) {
  if (step.state.level < kClosedInstancesLevel || !hasMaintenance(service)) return false;
  if (!isClosed(service) && findCheck(step.state, service.node, closedCheckId(service.spec.id)) != nullptr)
    return false;
  take(step, closedInstance(service));
  return true;
}

Outcome changedMeanwhile(const ServiceRecord& service, std::uint64_t version) {
  return refused(OutcomeCode::VersionConflict, "service " + service.spec.id + " has changed meanwhile",
                 version);
}

Outcome deregisterIfUnchanged(ApplyStep& step, const ServiceRecord& service, std::uint64_t expected) {
  const ServiceRecord* present = findService(step.state, service.node, service.spec.id);
  const std::uint64_t version = present ? present->changedAt.value : 0;
  if (version != expected) return changedMeanwhile(service, version);
  return applyBody(step, DeregisterService{service.node, service.spec.id});
}

}  // namespace

void returnService(ApplyStep& step, ServiceRecord parked) {
  if (!displacedBy(step.state, parked).empty()) return;  // It has registered at another node since.
  ServiceRecord service = withAttachedChecks(step.state, std::move(parked));
  if (!whyNotApplication(step.state, service, nullptr)) take(step, std::move(service));
}

Outcome applyBody(ApplyStep& step, const RegisterService& command) {
  ServiceRecord service = command.service;
  // This is the resume of a closed instance, or the end of `deregister_after`.
  if (step.state.level >= kClosedInstancesLevel && command.expected && isClosed(service) &&
      !hasMaintenance(service))
    return deregisterIfUnchanged(step, service, *command.expected);
  if (!command.expected)
    service = withOtherRuns(step.state, withAttachedChecks(step.state, withKnownNode(step.state, service)));
  std::optional<ServiceRecord> externalNode;
  if (command.externalNode)
    externalNode = withAttachedChecks(step.state, withKnownNode(step.state, *command.externalNode));
  const ServiceRecord* node = externalNode ? &*externalNode : nullptr;
  if (node != nullptr)
    if (auto refusal = whyNotApplication(step.state, *node, nullptr)) return *std::move(refusal);
  if (auto refusal = whyNotApplication(step.state, service, node)) return *std::move(refusal);
  const ServiceRecord* present = replacedBy(step.state, service);
  const std::uint64_t version = present ? present->changedAt.value : 0;
  if (command.expected.value_or(version) != version) return changedMeanwhile(service, version);
  const bool onlyMoves =
      present != nullptr && present->node != service.node && sameDefinition(*present, service);
  if (auto refusal = onlyMoves ? std::nullopt : beyondServiceQuota(step.state, service, node))
    return *std::move(refusal);
  if (service.clusterWide) step.spend(step.state.nodes.size());
  for (const ServicePointer& other : displacedBy(step.state, service)) {
    if (other.get() == present && other->clusterWide && step.state.level >= kServiceReturnsLevel)
      moveService(step, other, service);
    else
      removeService(step, other);
  }
  if (node != nullptr) take(step, *node);
  return appliedAt(take(step, service));
}

Outcome applyBody(ApplyStep& step, const DeregisterService& command) {
  const ServicePointer* known = step.state.services.find(keyOnNode(command.node, command.id));
  if (known == nullptr && !command.clusterWideOf.empty()) {
    step.spend(step.state.nodes.size());
    for (const auto& moved : instancesElsewhere(step.state, command.node, command.clusterWideOf, command.id))
      if (moved->clusterWide)
        return applyBody(step, DeregisterService{moved->node, command.id, {}, command.run});
  }
  if (known == nullptr)
    return refused(OutcomeCode::NotFound, "node " + command.node + " has no service " + command.id);
  if (command.run != 0 && (!endRun(step, **known, command.run) || closeInMaintenance(step, **known)))
    return appliedAt(step.index);
  if (const ServicePointer own = *known; own->external && own->ofNode()) {
    removeServicesOf(step, command.node);
    return appliedAt(step.index);
  }
  const CheckStatus condition = conditionOf(step.state, command.node);
  parkConfiguredChecks(step, **known);
  removeService(step, *known);
  nodeConditionChanged(step, command.node, condition);
  return appliedAt(step.index);
}

Outcome applyBody(ApplyStep& step, const SetCheckStatuses& command) {
  if (command.changes.size() + command.runs.size() + command.outputs.size() > kMaxStatusChanges)
    return refused(OutcomeCode::InvalidArgument, "more than 1000 changes of checks in one command");
  for (const auto* changes : {&command.changes, &command.outputs})
    for (const SetCheckStatuses::Change& one : *changes)
      if (one.output.size() > kMaxCheckOutput || !isUtf8(one.output))
        return refused(OutcomeCode::InvalidArgument,
                       "check " + one.check + " has said more than 4 KiB, or no UTF-8");
  const CheckStatus condition = conditionOf(step.state, command.node);
  for (const SetCheckStatuses::Change& one : command.changes) takeStatus(step, command.node, one);
  nodeConditionChanged(step, command.node, condition);
  for (const SetCheckStatuses::Change& one : command.outputs) takeOutput(step, command.node, one);
  for (const SetCheckStatuses::RunChange& one : command.runs) {
    if (one.run == 0) continue;
    if (one.hasEnded)
      applyBody(step, DeregisterService{command.node, one.id, {}, one.run});
    else
      addRun(step, command.node, one);
  }
  return appliedAt(step.index);
}

}  // namespace clusterkit
