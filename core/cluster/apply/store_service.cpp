// Stores, moves and removes the records of services. It keeps their index in step, and emits their events.
#include <algorithm>
#include <map>
#include <utility>

#include "cluster/apply/apply_locks.hpp"
#include "cluster/apply/apply_step.hpp"
#include "cluster/codec/collections.hpp"
#include "cluster/consul/spelling_key.hpp"
#include "cluster/model/service_changes.hpp"
#include "cluster/model/service_moves.hpp"
#include "cluster/quota/service_quota.hpp"

namespace clusterkit {
namespace {

// From this level on, the event of a move names the previous node, and a new status has its own event.
constexpr FeatureLevel kMoveEventsLevel = 7;

ServiceChange::Kind kindOf(CheckStatus status) {
  switch (status) {
    case CheckStatus::Passing: return ServiceChange::Kind::Passing;
    case CheckStatus::Warning: return ServiceChange::Kind::Warning;
    case CheckStatus::Critical: break;
  }
  return ServiceChange::Kind::Failing;
}

void emitServiceChange(ApplyStep& step, const ServiceRecord& service, ServiceChange::Kind kind,
                       CheckStatus status, const NodeId& previousNode = {}) {
  ServiceChange change;
  change.spec = service.spec;
  // Hooks know a service of the configuration by the id of its node.
  if (service.fixed && service.spec.id == service.spec.service) change.spec.id = service.node;
  change.node = service.node;
  change.passing = status == CheckStatus::Passing ? Passing::Yes : Passing::No;
  change.warning = status == CheckStatus::Warning;
  change.kind = kind;
  change.previousNode = previousNode;
  step.emit(std::move(change));
}

CheckStatus statusOf(const ApplyStep& step, const ServiceRecord& service) {
  return worst(conditionOf(step.state, service.node), checkedStatus(service));
}

// Tells the readers of an instance's service to look again. `growth` is as for recordChanges().
void markChanged(ApplyStep& step, const ServiceRecord& service, InstanceChange change, int growth) {
  if (service.ofNode()) return;
  step.spend(2);
  recordChanges(step.state.serviceIndex, step.index, service.spec.service, {std::move(change)}, growth);
}

void markListed(ApplyStep& step, const std::string& service) {
  ServiceIndex& index = step.state.serviceIndex;
  index.listedAt = step.index;
  if (hasInstances(index, service)) return;
  index.changedAt.erase(service);
  index.vanishedAt = step.index;
  if (spellingsOf(step.state, service).empty())
    index.changedAt.erase(lostSpellingKey(service));
  else
    index.changedAt.set(lostSpellingKey(service), step.index, 0);
}

// Stores a service with the version that it has, and tells its readers to look again.
ServicePointer putRecord(ApplyStep& step, const ServiceRecord* before, ServiceRecord service) {
  ClusterState& state = step.state;
  step.spend(2 + service.checks.size());
  state.serviceIndex.checkedAt = step.index;
  fitOutputs(state, before, service);
  pruneMovedChecks(service);
  const auto record = std::make_shared<const ServiceRecord>(std::move(service));
  if (before != nullptr) dropFromIndex(state.serviceIndex, *before);
  put(state.services, step.seed(), record);
  addToIndex(state.serviceIndex, record);
  const bool staysInService = before != nullptr && before->spec.service == record->spec.service;
  if (before != nullptr) markChanged(step, *before, changeOf(*before), staysInService ? 0 : -1);
  if (!staysInService) markChanged(step, *record, additionOf(*record), 1);
  return record;
}

// Stores a new version of a service without emitting an event.
ServicePointer putService(ApplyStep& step, const ServiceRecord* before, ServiceRecord service) {
  service.createdAt = before != nullptr ? before->createdAt : step.index;
  service.changedAt = step.index;
  return putRecord(step, before, std::move(service));
}

// Emits events for the services of a node whose own condition has changed.
void emitConditionChange(ApplyStep& step, const NodeId& node, CheckStatus before, CheckStatus after) {
  if (before == after) return;
  markServicesOf(step, node);
  const std::string prefix = keyOnNode(node, "");
  for (auto at = step.state.services.from(prefix); at && at->key.starts_with(prefix); ++at) {
    const ServiceRecord& service = *at->value;
    if (service.ofNode()) continue;
    const CheckStatus own = checkedStatus(service);
    if (worst(own, before) != worst(own, after))
      emitServiceChange(step, service, kindOf(worst(own, after)), worst(own, after));
  }
}

// Ends the sessions that depend on a check that has failed or was removed.
void endSessions(ApplyStep& step, const ServiceRecord& before, const ServiceRecord* after) {
  for (const ServiceCheck& check : before.checks) {
    const auto lasts = [&check](const ServiceCheck& now) {
      return now.spec.id == check.spec.id && now.status != CheckStatus::Critical;
    };
    if (after == nullptr || std::none_of(after->checks.begin(), after->checks.end(), lasts))
      failedCheck(step, before.node, check.spec.id);
  }
}

// Removes a service without emitting its event. The pointer must not be the state's own.
void eraseService(ApplyStep& step, const ServicePointer& service) {
  ClusterState& state = step.state;
  step.spend(1 + service->checks.size());
  noteServiceChange(step, *service);
  dropFromIndex(state.serviceIndex, *service);
  state.services.erase(keyOf(service));
  markChanged(step, *service, changeOf(*service), -1);
  state.serviceIndex.checkedAt = step.index;
  endSessions(step, *service, nullptr);
}

}  // namespace

void nodeConditionChanged(ApplyStep& step, const NodeId& node, CheckStatus before) {
  emitConditionChange(step, node, before, conditionOf(step.state, node));
}

void markServicesOf(ApplyStep& step, const NodeId& node) {
  const std::string prefix = keyOnNode(node, "");
  std::map<std::string, std::vector<InstanceChange>> changes;
  for (auto at = step.state.services.after(prefix); at && at->key.starts_with(prefix); ++at) {
    step.spend();
    changes[at->value->spec.service].push_back(changeOf(*at->value));
  }
  for (auto& [service, ofService] : changes) {
    step.spend();
    recordChanges(step.state.serviceIndex, step.index, service, std::move(ofService), 0);
  }
}

void emitNewAddressOf(ApplyStep& step, const NodeId& node, const PersistentMap<ServicePointer>& before) {
  const std::string prefix = keyOnNode(node, "");
  for (auto at = step.state.services.after(prefix); at && at->key.starts_with(prefix); ++at) {
    const ServiceRecord& service = *at->value;
    const ServicePointer* earlier = before.find(at->key);
    if (service.spec.address.empty() && earlier != nullptr && !looksOther(**earlier, service))
      emitServiceChange(step, service, ServiceChange::Kind::Updated, statusOf(step, service));
  }
}

void storeService(ApplyStep& step, ServiceRecord service) {
  const auto* known = step.state.services.find(keyOnNode(service.node, service.spec.id));
  const ServicePointer before = known != nullptr ? *known : nullptr;
  const CheckStatus statusBefore = before ? statusOf(step, *before) : CheckStatus::Critical;
  if (before) noteServiceChange(step, *before);
  noteServiceChange(step, service);
  const ServicePointer record = putService(step, before.get(), std::move(service));
  if (before) endSessions(step, *before, record.get());
  if (record->external && record->ofNode()) step.state.serviceIndex.listedAt = step.index;
  if (record->ofNode())
    return markServicesOf(step, record->node);  // Their readers see the node and its checks.
  const CheckStatus status = statusOf(step, *record);
  if (!before || looksOther(*before, *record)) {
    if (before && before->spec.service != record->spec.service) markListed(step, before->spec.service);
    markListed(step, record->spec.service);
    return emitServiceChange(step, *record,
                             before ? ServiceChange::Kind::Updated : ServiceChange::Kind::Registered, status);
  }
  if (status != statusBefore) emitServiceChange(step, *record, kindOf(status), status);
}

void storeOutputs(ApplyStep& step, ServicePointer before, ServiceRecord service) {
  putRecord(step, before.get(), std::move(service));
  if (before->ofNode()) markServicesOf(step, before->node);
}

void removeService(ApplyStep& step, ServicePointer service) {
  const CheckStatus status = statusOf(step, *service);
  eraseService(step, service);
  if (service->external) step.state.serviceIndex.listedAt = step.index;
  if (service->ofNode()) return markServicesOf(step, service->node);
  markListed(step, service->spec.service);
  emitServiceChange(step, *service, ServiceChange::Kind::Deregistered, status);
}

void moveService(ApplyStep& step, ServicePointer before, ServiceRecord service) {
  for (ServiceCheck& check : service.checks) check.changedAt = step.index;
  if (step.state.level >= kMovedStatusLevel) noteMovedChecks(service, step.now);
  if (step.state.level < kServiceReturnsLevel) {
    removeService(step, std::move(before));
    return storeService(step, std::move(service));
  }
  const CheckStatus statusBefore = statusOf(step, *before);
  eraseService(step, before);
  noteServiceChange(step, service);
  const ServicePointer record = putService(step, nullptr, std::move(service));
  markListed(step, record->spec.service);
  const CheckStatus status = statusOf(step, *record);
  if (step.state.level < kMoveEventsLevel)
    return emitServiceChange(step, *record, ServiceChange::Kind::Updated, status);
  emitServiceChange(step, *record, ServiceChange::Kind::Updated, status, before->node);
  if (status != statusBefore) emitServiceChange(step, *record, kindOf(status), status);
}

void removeServicesOf(ApplyStep& step, const NodeId& node) {
  const std::string prefix = keyOnNode(node, "");
  for (auto next = step.state.services.from(prefix); next && next->key.starts_with(prefix);
       next = step.state.services.from(prefix))
    removeService(step, next->value);
}

void storeServicesOfNodes(ApplyStep& step) {
  for (const auto& node : step.state.nodes) {
    for (const ServiceSpec& spec : node.value->spec.services) {
      if (findService(step.state, node.key, idOnNode(spec)) != nullptr) continue;
      const ServicePointer record = putService(step, nullptr, fixedService(node.key, spec));
      markListed(step, record->spec.service);
    }
  }
}

}  // namespace clusterkit
