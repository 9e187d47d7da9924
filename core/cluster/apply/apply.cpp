#include "cluster/apply/apply.hpp"

#include <algorithm>
#include <stdexcept>

#include "base/utf8.hpp"
#include "cluster/apply/apply_step.hpp"
#include "cluster/apply/apply_tracking.hpp"
#include "cluster/changes/map_baseline.hpp"
#include "cluster/codec/command_codec.hpp"
#include "cluster/codec/event_codec.hpp"
#include "cluster/codec/upgrade.hpp"
#include "cluster/model/services.hpp"
#include "cluster/quota/event_retention.hpp"
#include "cluster/quota/older_events.hpp"
#include "cluster/quota/quotas.hpp"

namespace clusterkit {
namespace {

// From this level on, the event of a partition has the addresses of the nodes to copy from and to.
constexpr FeatureLevel kCopyAddressesLevel = 1;
// Below this level, a change of the handoff mode may have left the health's counts wrong. All versions must
// correct them at the same entry, so every change of a node counts all partitions.
constexpr FeatureLevel kExactHealthLevel = 3;
constexpr std::uint32_t kPartitionsPerWorkUnit = 16;

Outcome dispatch(ApplyStep& step, const CommandBody& body) {
  const bool creates = std::holds_alternative<CreateCluster>(body);
  if (creates && step.state.exists()) {
    return refused(OutcomeCode::ClusterExists, "the cluster exists already");
  }
  if (!creates && !step.state.exists()) {
    return refused(OutcomeCode::NoCluster, "there is no cluster yet");
  }
  if (auto refusal = notYet(step.state, body)) return *std::move(refusal);
  const std::optional<AuditView> before = auditView(step.state, body);
  Outcome outcome = std::visit([&step](const auto& command) { return applyBody(step, command); }, body);
  followApplications(step);
  followDataHooks(step);
  if (before && outcome.applied()) tellAdminAction(step, body, *before);
  return outcome;
}

Outcome applyOnce(ApplyStep& step, const Command& command) {
  if (!command.idempotency || !step.state.exists()) {
    Outcome outcome = dispatch(step, command.body);
    outcome.index = step.index;
    return outcome;
  }
  const std::string& request = command.idempotency->request;
  const std::uint64_t digest =
      request.empty() ? bodyDigest(step.seed(), command.body) : requestDigest(step.seed(), request);
  if (auto repeated = findRepeated(step.state, *command.idempotency, digest)) {
    if (!repeated->index) repeated->index = step.index;
    return *std::move(repeated);
  }
  Outcome outcome = dispatch(step, command.body);
  outcome.index = step.index;
  if (step.state.level >= kQuotaLevel && outcome.message.size() > kMaxRememberedMessageBytes)
    outcome.message = cutUtf8(outcome.message, kMaxRememberedMessageBytes - 3) + "...";
  rememberOutcome(step, *command.idempotency, digest, outcome);
  return outcome;
}

// Copies that come back one after the other are not worth an event each: that more are missing is, and that none is.
bool isNews(const ClusterHealth& before, const ClusterHealth& after) {
  const std::uint32_t were = before.partitionsUnderReplicated, are = after.partitionsUnderReplicated;
  return after.status != before.status || after.unhealthyNodeIds != before.unhealthyNodeIds ||
         after.partitionsOffline != before.partitionsOffline || are > were || (are == 0 && were > 0);
}

// It emits the last event of the step. `changed` is null if all partitions must be counted.
void updateHealth(ApplyStep& step, const ClusterHealth& before, const MapBaseline& mapBefore,
                  const std::vector<PartitionId>* changed) {
  ClusterHealth& health = step.state.health;
  const std::uint32_t count = step.state.partitions->partitionCount();
  if (step.nodesChanged && changed != nullptr && changed->size() <= count / 2) {
    step.spend(changed->size());
    health = mapBefore.healthOf(step.state, before, *changed);
  } else if (step.nodesChanged) {
    step.spend(count / kPartitionsPerWorkUnit);
    health = computeHealth(step.state);
  }
  if (changed == nullptr || !changed->empty() || health != before)
    health.status = healthStatus(health, step.state);
  if (isNews(before, health)) step.emit(ClusterHealthChange{health});
}

// Whoever copies needs to know where.
void addAddresses(const ClusterState& state, PartitionChange& change) {
  std::vector<NodeId> ids = change.copyFromNodes;
  if (!change.copyToNode.empty()) ids.push_back(change.copyToNode);
  for (const NodeId& id : ids) {
    const NodeRecord* node = state.findNode(id);
    change.addresses.push_back(node != nullptr ? addressOf(*node) : NodeAddress{id, {}, {}});
  }
}

void storeEvents(ApplyStep& step, std::vector<std::shared_ptr<const ClusterEvent>>& out) {
  ClusterState& state = step.state;
  const std::uint64_t room = roomForEvents(state, state.events.weight());
  for (EventBody& body : step.events) {
    if (auto* change = std::get_if<PartitionChange>(&body); change && state.level >= kCopyAddressesLevel)
      addAddresses(state, *change);
    const EventSeq seq = state.nextEvent;
    state.nextEvent = EventSeq(seq.value + 1);
    auto event = std::make_shared<const ClusterEvent>(
        ClusterEvent{{seq, step.index, state.mapEpoch(), step.now, std::string(step.by)},
                     eventId(state.facts->idAt(seq), seq),
                     std::move(body)});
    state.events.append(seq, event->body.index(), encodeEvent(*event));
    out.push_back(std::move(event));
  }
  while (hasSurplusEvents(state) || state.events.weight() > room) dropOldestEvent(state);
}

}  // namespace

Outcome StateBuilder::apply(LogIndex index, Term term, const Command& command, WorkBudget* budget) {
  if (index <= state_.appliedIndex || term < state_.appliedTerm) {
    throw std::logic_error("entry " + std::to_string(index.value) + " of term " + std::to_string(term.value) +
                           " applied after entry " + std::to_string(state_.appliedIndex.value) + " of term " +
                           std::to_string(state_.appliedTerm.value));
  }
  state_.appliedIndex = index;
  state_.appliedTerm = term;
  state_.lastStamp = std::max(state_.lastStamp, command.stamp);
  told_.clear();
  ApplyStep step{state_, index, term, state_.lastStamp, told_};
  step.by = command.by;
  step.budget = budget;
  const MapBaseline mapBefore(state_);
  step.stamp = command.stamp;
  const ClusterHealth healthBefore = state_.health;
  const bool wasExact = state_.level >= kExactHealthLevel;
  Outcome outcome = applyOnce(step, command);
  if (!wasExact && state_.level >= kExactHealthLevel) step.nodesChanged = true;
  auto changed = mapBefore.changesIn(state_);
  if (state_.exists()) {
    forgetOutcomes(step);
    updateHealth(step, healthBefore, mapBefore, wasExact && changed ? &*changed : nullptr);
  }
  storeEvents(step, events_);
  recordMapChanges(state_, std::move(changed));
  return outcome;
}

std::vector<std::shared_ptr<const ClusterEvent>> StateBuilder::takeEvents() {
  return std::exchange(events_, {});
}

std::optional<Outcome> outcomeOfRepeated(const ClusterState& state, const Idempotency& request) {
  auto repeated = findRepeated(state, request, requestDigest(state.facts->seed, request.request));
  if (repeated && !repeated->index) repeated->index = state.appliedIndex;
  return repeated;
}

ApplyResult apply(const ClusterState& state, LogIndex index, Term term, const Command& command) {
  StateBuilder builder(state);
  Outcome outcome = builder.apply(index, term, command);
  return {builder.state(), std::move(outcome), builder.takeEvents()};
}

}  // namespace clusterkit
