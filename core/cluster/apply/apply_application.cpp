// Makes ownership follow the application: the followed service fails, enters maintenance, restarts and
// returns independently of its node. The entry that changes the service also changes the partitions.
#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "cluster/apply/apply_copies.hpp"
#include "cluster/apply/apply_moves.hpp"
#include "cluster/apply/apply_old_results.hpp"
#include "cluster/apply/apply_tracking.hpp"
#include "cluster/codec/collections.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit {
namespace {

ApplicationStatus statusByChecks(const ServiceRecord& service) {
  ApplicationStatus status = ApplicationStatus::Passing;
  for (const ServiceCheck& check : service.checks)
    if (check.status == CheckStatus::Critical)
      status = std::max(
          status, isMaintenance(check.spec.id) ? ApplicationStatus::Maintenance : ApplicationStatus::Failed);
  return status;
}

// Returns None if the node has no instance now.
ApplicationStatus statusOfInstances(const ClusterState& state, const NodeId& node) {
  ApplicationStatus status = ApplicationStatus::None;
  for (const ServiceView& instance : findInstances(state, {.service = followed(state), .node = node}))
    status = std::max(status, statusByChecks(*instance.service));
  if (status != ApplicationStatus::None && !state.findNode(node)->sharesServerWith.empty())
    return ApplicationStatus::Failed;  // rule SharedAddressIsAFailure
  const ServiceRecord* own = findService(state, node, "");
  return status == ApplicationStatus::None || own == nullptr ? status
                                                             : std::max(status, statusByChecks(*own));
}

// A store in maintenance is Failing: it gets no writes, but serves and can be copied where it has the last
// copy.
void updateApplicationOfHooks(ApplyStep& step, const NodeRecord& node) {
  const StoreRecord* known = step.state.stores.find(node.spec.id);
  if (known == nullptr || !known->byHooks) return;
  StoreRecord application = *known;
  application.state = node.application == ApplicationStatus::Failed        ? StoreState::Silent
                      : node.application == ApplicationStatus::Maintenance ? StoreState::Failing
                                                                           : StoreState::Running;
  put(step.state.stores, step.seed(), application);
}

// The leader would promote them a moment later. Until then, discovery would name no primary.
void promoteOtherOwners(ApplyStep& step, MemberId member) {
  std::vector<OwnerChange> changes;
  for (const PartitionId partition : ownedBy(step.state, member).asPrimary) {
    Owners owners = presentOwners(step.state, partition);
    const auto successor =
        std::ranges::find_if(owners, [&](MemberId owner) { return step.state.canServe(owner); });
    if (successor == owners.end()) continue;
    std::rotate(owners.begin(), successor, owners.end());
    preferService(step.state, partition, owners);
    changes.push_back({partition, std::move(owners)});
  }
  promote(step, changes);
}

void applicationWentAway(ApplyStep& step, MemberId member, ApplicationStatus status) {
  step.spendOnPartitionsOf(member);
  if (isSafe(step.state))
    trackedApplicationWentAway(step, member);
  else if (status == ApplicationStatus::Maintenance)
    promoteOtherOwners(step, member);
  dropMovesTo(step, member);
  completeIfDone(step);
}

void setApplication(ApplyStep& step, const NodeRecord& old, ApplicationStatus status) {
  if (old.application == status) return;
  const auto node = std::make_shared<NodeRecord>(old);
  const ApplicationStatus before = std::exchange(node->application, status);
  const MemberId member = node->spec.member;
  putNode(step, node);
  updateApplicationOfHooks(step, *node);
  if (!isLive(node->status) || reportsForItself(step.state.findStore(member))) return;
  if (step.state.tracksCopies) return;  // followDataHooks() does the rest.
  if (isOutOfService(status))
    applicationWentAway(step, member, status);
  else if (isOutOfService(before))
    applicationCatchesUp(step, member);
}

void forgetData(ApplyStep& step, MemberId member) {
  CopyChanges changes(step, ChangeReason::StoreStart);
  for (const PartitionId partition : ownedBy(step.state, member).all()) {
    PartitionCopies& copies = changes.of(partition);
    copies.returned(member, StoredData::Incomplete, step.index);  // rule AnnouncedStartIsEmpty
    changes.gatheringOf(partition).started(member, StoredData::Incomplete, nullptr);
    // An outdated owner would take over, although this server may still have the newer writes.
    if (changes.byHooks() && copies.mayHaveLostWrites())
      changes.gatheringOf(partition).mergeOwners(member);  // rule MergeBeforeTakeover
  }
  changes.commit();
  // A cluster that promotes automatically has no operator who would adopt the server after each outage.
  if (step.state.rebalancePolicy->noWholeOwner == NoWholeOwner::Promote) forgetLeftBehind(step, member);
}

// While no service is followed, the first one that announces itself is taken for the one that will be.
bool isTheApplication(const ClusterState& state, const NodeRecord& node, const std::string& service) {
  if (!followed(state).empty()) return service == followed(state);
  return node.announcedService.empty() || node.announcedService == service;
}

StartVerdict judgeStart(const NodeRecord& node, const AnnounceStart& start) {
  if (start.data == StoredData::Complete) return StartVerdict::Complete;
  const auto known = std::ranges::find(node.startMarkers, start.service, &StartMarker::service);
  if (known == node.startMarkers.end()) return StartVerdict::NoRecord;
  if (known->token == start.nextMarker) return known->verdict;  // rule RepeatedStartKeepsVerdict
  if (start.marker == 0) return StartVerdict::NoMarker;
  return known->token == start.marker ? StartVerdict::Complete : StartVerdict::OtherMarker;
}

// A start without a marker ends the record, because the server may then write to any volume.
void recordMarker(ApplyStep& step, const AnnounceStart& start, StartVerdict verdict) {
  const NodeRecord& known = *step.state.findNode(start.node);
  const auto node = std::make_shared<NodeRecord>(known);
  std::vector<StartMarker>& markers = node->startMarkers;
  std::erase_if(markers, [&start](const StartMarker& marker) { return marker.service == start.service; });
  if (start.nextMarker != 0) markers.push_back({start.service, start.nextMarker, verdict});
  if (markers.size() > kMaxStartMarkers)
    markers.erase(markers.begin() + (markers.front().service == followed(step.state) ? 1 : 0));
  if (markers != known.startMarkers) putNode(step, node);
}

void startApplication(ApplyStep& step, const AnnounceStart& start, StoredData data) {
  const ClusterState& state = step.state;
  const auto node = std::make_shared<NodeRecord>(*state.findNode(start.node));
  node->announcedService = start.service;
  const MemberId member = node->spec.member;
  putNode(step, node);
  if (node->serverData == ServerData::Unset && !node->storeStart) {
    const bool isRestored = state.restoredAt != WallTime() && state.findStore(member) != nullptr;
    // A server whose marker is missing or wrong may still have data that no other server has.
    const bool isEmpty = data == StoredData::Incomplete && !isRestored && start.nextMarker == 0;
    if (isEmpty || isSafe(state))
      setServerData(step, member, isEmpty ? ServerData::Known : ServerData::Unknown);
  }
  followApplications(step);
  const StoreRecord* application = state.findStore(member);
  if (reportsForItself(application) || (followed(state).empty() && application == nullptr)) return;
  if (isSafe(state) && data == StoredData::Incomplete)
    forgetData(step, member);
  else
    applicationCatchesUp(step, member);  // A service with a check does so only when that passes.
}

// The map and the events show a node's services from its record, which has only the declared ones by itself.
void recordRegisteredAddress(ApplyStep& step, const NodeRecord& known) {
  const std::string_view name = followed(step.state);
  const bool isDeclared = std::ranges::count(known.spec.services, name, &ServiceSpec::service) > 0;
  std::string address = name.empty() || isDeclared ? "" : applicationAddress(step.state, known.spec.member);
  const std::string_view service = address.empty() ? "" : name;
  if (known.registeredService == service && known.registeredAddress == address) return;
  const auto node = std::make_shared<NodeRecord>(known);
  node->registeredService = service;
  node->registeredAddress = std::move(address);
  putNode(step, node);
}

void recordRegisteredAddresses(ApplyStep& step) {
  if (step.state.level < kDataHookLevel) return;
  const auto nodes = step.state.nodes;
  if (step.nodesChanged) {
    for (const auto& entry : nodes) recordRegisteredAddress(step, *entry.value);
    return;
  }
  for (const auto& [id, oldAddress] : step.changedApplications)
    if (const auto* node = nodes.find(id)) recordRegisteredAddress(step, **node);
}

void updateChangedApplications(ApplyStep& step) {
  for (const auto& [id, oldAddress] : std::exchange(step.changedApplications, {})) {
    const NodeRecord* node = step.state.findNode(id);
    if (node == nullptr) continue;
    step.spend();
    const ApplicationStatus status = statusOfInstances(step.state, id);
    const bool isGone = status == ApplicationStatus::None && node->application != ApplicationStatus::None;
    const MemberId member = node->spec.member;
    if (status != ApplicationStatus::Passing || status != node->application)
      setApplication(step, *node, isGone ? ApplicationStatus::Failed : status);
    else if (applicationAddress(step.state, member) != oldAddress &&
             !reportsForItself(step.state.findStore(member)))
      applicationCatchesUp(step, member, ServerIdentity::MayDiffer);
  }
}

}  // namespace

void preferService(const ClusterState& state, PartitionId partition, std::span<MemberId> successors) {
  if (state.level < kServicePreferenceLevel ||
      state.findNode(successors.front())->application != ApplicationStatus::None)
    return;
  const OwnerChange* unproven = state.unproven.find(BigEndianKey(partition));
  const auto preferred = std::ranges::find_if(successors, [&](MemberId owner) {
    const NodeRecord& node = *state.findNode(owner);
    return node.application == ApplicationStatus::Passing && isPlaceable(node.status) && !node.heldBack &&
           (unproven == nullptr || !contains(unproven->owners, owner));
  });
  if (preferred != successors.end()) std::rotate(successors.begin(), preferred, std::next(preferred));
}

void noteServiceChange(ApplyStep& step, const ServiceRecord& service) {
  const std::string_view name = followed(step.state);
  if (step.state.level < kApplicationLevel || name.empty() ||
      (!service.ofNode() && service.spec.service != name))
    return;
  if (const NodeRecord* node = step.state.findNode(service.node))
    step.changedApplications.try_emplace(service.node, applicationAddress(step.state, node->spec.member));
}

void followApplications(ApplyStep& step) {
  if (step.changedApplications.empty() && !step.nodesChanged) return;
  recordRegisteredAddresses(step);
  for (const auto& [id, oldAddress] : step.changedApplications) reviewAddress(step, id, oldAddress);
  updateChangedApplications(step);
  reviewSharedAddresses(step);
  updateChangedApplications(step);
}

void followAnotherService(ApplyStep& step) {
  if (step.state.level < kApplicationLevel) return;
  const auto nodes = step.state.nodes;
  step.spend(nodes.size());
  const bool needsServers = usesHooks(step.state) && !followed(step.state).empty();
  for (const auto& entry : nodes) {
    const ApplicationStatus status = statusOfInstances(step.state, entry.key);
    const StoreRecord* application = step.state.stores.find(entry.key);
    const bool isGone =
        status == ApplicationStatus::None && needsServers && application != nullptr && application->byHooks;
    setApplication(step, *entry.value, isGone ? ApplicationStatus::Failed : status);
  }
}

void applicationCatchesUp(ApplyStep& step, MemberId member, ServerIdentity server) {
  if (step.state.tracksCopies) {
    followDataHooks(step);
    return trackStart(step, member, TrackedCopies::Start::Again);
  }
  if (!storeWorks(step.state, member)) return;
  if (!isSafe(step.state)) return serveAfterOthers(step, member);
  CopyChanges changes(step, ChangeReason::StoreReturn);
  for (const PartitionId partition : ownedBy(step.state, member).all()) {
    PartitionCopies& copies = changes.of(partition);
    const auto isAnother = [&](MemberId owner) { return owner != member && storeWorks(step.state, owner); };
    if (step.state.level >= kVerifiedApplicationsLevel && server == ServerIdentity::Same)
      copies.markOutgoing(member);
    else if (std::ranges::any_of(copies.whole(), isAnother))
      copies.fallBehind(member);
    copies.returned(member, StoredData::Complete, step.index);
  }
  changes.commit();
}

Outcome applyBody(ApplyStep& step, const AnnounceStart& command) {
  const ClusterState& state = step.state;
  const NodeRecord* known = state.findNode(command.node);
  if (known == nullptr) return refused(OutcomeCode::NotFound, "there is no node " + inQuotes(command.node));
  const ServiceRecord* instance = findService(state, command.node, command.id);
  const bool isRegistered = instance != nullptr && instance->spec.service == command.service;
  if (command.service.empty() || (!isRegistered && command.service != followed(state)))
    return refused(OutcomeCode::NotFound, "service " + inQuotes(command.service) +
                                              " is neither followed nor registered on node " + command.node);
  const StartVerdict verdict = judgeStart(*known, command);
  const bool isApplication = isTheApplication(state, *known, command.service);
  if (isRegistered) forgetCheckResults(step, *instance);
  recordMarker(step, command, verdict);
  if (isApplication)
    startApplication(step, command,
                     verdict == StartVerdict::Complete ? StoredData::Complete : StoredData::Incomplete);
  Outcome outcome;
  if (command.nextMarker != 0) outcome.version = static_cast<std::uint64_t>(verdict);
  return outcome;
}

Outcome applyBody(ApplyStep& step, const AnnounceStop& command) {
  const NodeRecord* known = step.state.findNode(command.member);
  if (known == nullptr || known->spec.boot != command.boot || !isLive(known->status))
    return refused(OutcomeCode::StaleNode, "this run of the node is not up");
  if (known->stopping) return {};
  const auto node = std::make_shared<NodeRecord>(*known);
  node->stopping = true;
  step.spendOnPartitionsOf(command.member);
  if (handsOverPrimaries(step.state, *node) && !node->drainRequested)
    node->primariesBeforeDrain = ownedBy(step.state, command.member).asPrimary;
  putNode(step, node);
  return {};
}

}  // namespace clusterkit
