#include "explain/past.hpp"

#include <algorithm>
#include <ranges>
#include <variant>
#include <vector>

#include "cluster/codec/event_codec.hpp"
#include "cluster/quota/older_events.hpp"
#include "explain/sentences.hpp"

namespace clusterkit::explain {
namespace {

constexpr std::size_t kMaxEventsRead = 2000;

// Returns the records of the newest retained events of a type, the newest first.
std::vector<std::string_view> newestRecords(const ClusterState& state, std::size_t type) {
  std::vector<std::string_view> records, older;
  for (std::size_t back = 0; back < state.events.size() && records.size() < kMaxEventsRead; ++back) {
    const EventSeq seq(state.events.newest().value - back);
    if (state.events.typeOf(seq) == type) records.push_back(state.events.recordOf(seq));
  }
  if (records.size() == kMaxEventsRead || !isRareEvent(type)) return records;
  for (const auto& entry : state.olderEvents)
    if (entry.value.type == type) older.push_back(entry.value.record);
  records.append_range(older | std::views::reverse);
  return records;
}

// Returns the first retained event whose number is at least `seq`.
std::optional<ClusterEvent> firstEventFrom(const ClusterState& state, EventSeq seq) {
  if (const auto older = state.olderEvents.from(BigEndianKey(seq))) return decodeEvent(older->value.record);
  if (state.events.empty()) return std::nullopt;
  return decodeEvent(state.events.recordOf(std::max(seq, state.events.oldest())));
}

// Searches from the newest event back. `decide` returns true for the wanted event, false to continue, and
// nothing to give up.
template <class Event>
std::optional<WallTime> timeOfNewest(const ClusterState& state, const auto& decide) {
  for (const std::string_view record : newestRecords(state, EventBody(Event{}).index())) {
    const ClusterEvent event = decodeEvent(record);
    const std::optional<bool> wanted = decide(std::get<Event>(event.body));
    if (!wanted) break;
    if (*wanted) return event.stamp;
  }
  return std::nullopt;
}

std::string failoverInWords(const PastOwners& change, const PastOwners* before) {
  const bool known = before != nullptr && !before->owners.empty() && !change.owners.empty() &&
                     before->owners.front() != change.owners.front();
  return known ? "by a failover from " + before->owners.front() : "by a failover";
}

std::string removalInWords(const PastOwners& change, const PastOwners* before) {
  std::vector<NodeId> gone = before != nullptr ? before->owners : std::vector<NodeId>();
  std::erase_if(gone, [&change](const NodeId& id) { return std::ranges::count(change.owners, id) > 0; });
  return "when " + (gone.size() == 1 ? gone.front() : "an owner") +
         " was removed, or lost its data directory";
}

}  // namespace

std::optional<WallTime> timeOfEntry(const ClusterState& state, LogIndex index) {
  std::uint64_t low = oldestRareEvent(state).value, high = state.nextEvent.value;
  while (low < high) {
    const std::uint64_t middle = low + (high - low) / 2;
    const std::optional<ClusterEvent> event = firstEventFrom(state, EventSeq(middle));
    if (event && event->index == index) return event->stamp;
    if (event && event->index < index)
      low = event->seq.value + 1;
    else
      high = middle;
  }
  return std::nullopt;
}

std::optional<WallTime> timeOfLastAction(const ClusterState& state, std::string_view action,
                                         std::string_view subject) {
  return timeOfNewest<AdminAction>(state, [&](const AdminAction& event) -> std::optional<bool> {
    return event.action == action && event.subject == subject;
  });
}

std::optional<WallTime> timeOfLastGrantChange(const ClusterState& state, const GroupPartition& partition) {
  return timeOfNewest<GroupChange>(state, [&](const GroupChange& event) -> std::optional<bool> {
    if (event.group != partition.group) return false;
    if (event.grants.size() < event.grantsChanged) return std::nullopt;  // it may be among those not listed
    const auto isIt = [&](const GroupChange::Grant& grant) { return grant.partition == partition.name; };
    if (std::ranges::any_of(event.grants, isIt)) return true;
    // A partition that was never granted has been free since the last change that could have created it.
    return !partition.epoch &&
           (event.kind == GroupChange::Kind::Created || event.kind == GroupChange::Kind::Changed);
  });
}

std::optional<WallTime> timeOfLeaving(const ClusterState& state, const WorkerRecord& worker) {
  return worker.status == WorkerStatus::Absent ? timeOfEntry(state, worker.incarnation) : std::nullopt;
}

std::string rebalanceInWords(RebalanceTrigger trigger, const NodeId& node) {
  const std::string who = node.empty() ? "a node" : node;
  switch (trigger) {
    case RebalanceTrigger::NodeJoin: return "the rebalance that gives " + who + " its share";
    case RebalanceTrigger::NodeLeave: return "the rebalance that replaces " + who;
    case RebalanceTrigger::Manual: return "a rebalance that an operator or a changed setting caused";
    case RebalanceTrigger::Uneven: return "a rebalance that evens out the primaries";
    case RebalanceTrigger::Pin: return "the rebalance for a pin to " + who;
  }
  return "a rebalance";
}

std::string causeInWords(const PastOwners& change, const PastOwners* before) {
  if (change.mark == HistoryMark::Upgrade) return "before the upgrade with which the history begins";
  if (change.mark == HistoryMark::Restore) return "at a restore or a recovery";
  switch (change.reason) {
    case ChangeReason::InitialAssignment: return "when the cluster was bootstrapped";
    case ChangeReason::Rebalance: return "in " + rebalanceInWords(change.trigger, change.triggerNode);
    case ChangeReason::HandoffCompleted:
      if (change.trigger == RebalanceTrigger{}) return "when a copy caught up";
      return "at the end of a handoff, in " + rebalanceInWords(change.trigger, change.triggerNode);
    case ChangeReason::Failover: return failoverInWords(change, before);
    case ChangeReason::NodeRemoved: return removalInWords(change, before);
    case ChangeReason::Rejoin: return "when an owner came back that may have missed writes";
    case ChangeReason::StoreStart: return "when an application store started";
    case ChangeReason::HandoffMode: return "when the cluster changed to handoff = safe";
    case ChangeReason::StoreFailure: return "when an application store failed";
    case ChangeReason::StoreReturn: return "when an application store recovered";
    case ChangeReason::Gathering: return "when the cluster collected the data of the application stores";
  }
  return {};
}

}  // namespace clusterkit::explain
