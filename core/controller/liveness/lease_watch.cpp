#include "controller/liveness/lease_watch.hpp"

#include <algorithm>
#include <functional>
#include <utility>

namespace clusterkit {
namespace {

// All nodes lag for a moment after an election, or after a pause of their machines.
constexpr Duration kMinReportedLag = std::chrono::milliseconds(400);

bool hasHandedOver(const ClusterState& state, const NodeRecord& node) {
  const MemberId member = node.spec.member;
  const auto isPrimary = [&](PartitionId partition) {
    return state.partitions->primaryOf(partition) == member;
  };
  return node.stopping && isLive(node.status) &&
         std::ranges::none_of(state.partitions->ownedBy(member), isPrimary);
}

}  // namespace

void LeaseWatch::observe(const ClusterState& state, MonotonicTime now) {
  const auto follow = [&](Since& since, const std::function<bool(const NodeRecord&)>& applies) {
    const Since before = std::exchange(since, {});
    for (const auto& entry : state.nodes) {
      if (!applies(*entry.value)) continue;
      const auto known = before.find(entry.value->spec.member);
      since.emplace(entry.value->spec.member, known != before.end() ? known->second : now);
    }
  };
  follow(suspectSince_, [](const NodeRecord& node) { return node.status == NodeStatus::Suspect; });
  follow(handedOverSince_, [&state](const NodeRecord& node) { return hasHandedOver(state, node); });
  std::erase_if(lags_, [&state](const auto& item) { return !state.isLiveMember(item.first); });
  std::erase_if(brokenLinks_, [&state](MemberId member) { return !state.isLiveMember(member); });
}

void LeaseWatch::onAnswer(MemberId node, bool lags, MonotonicTime now) {
  if (lags)
    lags_.try_emplace(node, Lag{now, now}).first->second.last = now;
  else
    lags_.erase(node);
}

void LeaseWatch::setLinkBroken(MemberId node, bool isBroken) {
  if (isBroken)
    brokenLinks_.insert(node);
  else
    brokenLinks_.erase(node);
}

// A node that is still joining cannot become suspect, and nothing waits for it.
bool LeaseWatch::hasExpired(const ClusterState& state, const NodeRecord& node, Duration lease,
                            MonotonicTime now) const {
  if (!fencesPrimaries(state) || node.status == NodeStatus::Joining ||
      !state.partitions->ownsAny(node.spec.member))
    return true;
  const auto hasLasted = [&](const Since& since) {
    const auto found = since.find(node.spec.member);
    return found != since.end() && now - found->second >= lease;  // rule PrimaryStopsFirst
  };
  return hasLasted(suspectSince_) || hasLasted(handedOverSince_);
}

MonotonicTime LeaseWatch::nextExpiry(Duration lease, MonotonicTime now) const {
  MonotonicTime next = MonotonicTime::max();
  for (const Since* all : {&suspectSince_, &handedOverSince_})
    for (const auto& [member, since] : *all)
      if (since + lease > now) next = std::min(next, since + lease);
  return next;
}

std::set<MemberId> LeaseWatch::lagging(const ClusterState& state) const {
  std::set<MemberId> nodes = brokenLinks_;
  for (const auto& [member, lag] : lags_)
    if (lag.last - lag.first >= kMinReportedLag) nodes.insert(member);
  if (!nodes.empty() && (!fencesPrimaries(state) || nodes.size() * 2 > state.liveNodeCount())) nodes.clear();
  return nodes;
}

std::optional<ReportCopies> LeaseWatch::nextUnlisting(const ClusterState& state) const {
  if (!state.tracksCopies) return std::nullopt;
  for (const MemberId member : lagging(state)) {
    if (!ownerWorks(state, member)) continue;
    ReportCopies report{member, state.findNode(member)->spec.boot};
    for (const auto& entry : state.copies)
      if (report.missed.size() < kMaxCopiesPerCommand &&
          std::ranges::count(entry.value.filling, member, &FillingOwner::member) > 0)
        report.missed.push_back({entry.value.partition, LogIndex()});
    if (!report.missed.empty()) return report;
  }
  return std::nullopt;
}

}  // namespace clusterkit
