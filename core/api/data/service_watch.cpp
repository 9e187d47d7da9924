#include "api/data/service_watch.hpp"

#include <utility>

#include "api/common/list_size.hpp"
#include "api/common/service_message.hpp"
#include "base/siphash.hpp"
#include "cluster/model/service_changes.hpp"

namespace clusterkit::http {
namespace {

// The last part of a cursor is a hash of the filter, with this bit set if the service had no instance. Such a
// service has no index of its own, so the bit is what keeps its watchers quiet while other services vanish.
constexpr std::uint64_t kWasAbsent = 1;

}  // namespace

std::string ServiceFilter::key() const {
  std::string text = percentEncode(service) + (want == ServiceQuery::Want::All ? "/all/" : "/passing/");
  text += percentEncode(node);
  for (const std::string& tag : tags) text.append("/").append(percentEncode(tag));
  return text;
}

ServiceWatch::ServiceWatch(ServiceFilter filter, std::optional<MapCursor> since)
    : filter_(std::move(filter)), key_(filter_.key()), filterHash_(sipHash({}, key_) & ~kWasAbsent) {
  if (since && (since->nodes & ~kWasAbsent) == filterHash_) since_ = *since;
}

// The index is that of the last change, and not the applied one, so that watchers have the same cursor.
MapCursor ServiceWatch::cursorAt(const ClusterState& state) const {
  return {state.facts->id, changedAt(state, service()),
          filterHash_ | (hasInstances(state.serviceIndex, service()) ? 0 : kWasAbsent)};
}

bool ServiceWatch::isCurrent(const ClusterState& state) const {
  if (since_.cluster != state.facts->id) return false;
  if (changedAt(state, service()) <= since_.index) return true;
  return (since_.nodes & kWasAbsent) != 0 && !hasInstances(state.serviceIndex, service());
}

bool ServiceWatch::needsFullList(const ClusterState& state) const {
  return !isCurrent(state) &&
         (since_.cluster != state.facts->id || logSince(state, service(), since_.index) == nullptr);
}

std::vector<InstanceChange> ServiceWatch::changesIn(const ClusterState& state) const {
  const auto* log = logSince(state, service(), since_.index);
  return log != nullptr ? log->since(since_.index) : std::vector<InstanceChange>();
}

bool ServiceWatch::hasManyChanges(const ClusterState& state) const {
  const auto* log = logSince(state, service(), since_.index);
  return log != nullptr && log->hasMoreThan(kMaxInlineEntries, since_.index);
}

bool ServiceWatch::hasNews(const ClusterState& state) {
  if (isCurrent(state)) return false;
  const bool takesAll =
      filter_.tags.empty() && filter_.node.empty() && filter_.want == ServiceQuery::Want::All;
  if (takesAll || needsFullList(state) || hasManyChanges(state) ||
      !deltaOf(state, filter_.query(), changesIn(state)).empty())
    return true;
  since_ = cursorAt(state);
  hasMoved_ = true;
  return false;
}

bool ServiceWatch::isLarge(const ClusterState& state) const {
  if (needsFullList(state)) return isLargeService(state, service());
  if (hasManyChanges(state)) return true;
  std::size_t bytes = 0;
  for (const InstanceChange& change : changesIn(state))
    if (const auto* entry = state.services.findEntry(change.key)) bytes += entry->weight;
  return bytes > kMaxInlineBytes;
}

std::string ServiceWatch::responseKey(const ClusterState& state) const {
  return (needsFullList(state) ? "full" : std::to_string(since_.index.value)) + " " + key_;
}

std::string ServiceWatch::json(const ClusterState& state) const {
  const bool isFull = needsFullList(state);
  const InstanceDelta delta = isFull ? InstanceDelta{findInstances(state, filter_.query()), {}}
                                     : deltaOf(state, filter_.query(), changesIn(state));
  JsonText json;
  json.beginObject().field("service", service()).field("cursor", cursorAt(state).text()).flag("full", isFull);
  json.key("instances").beginArray();
  for (const ServiceView& instance : delta.instances) writeService(json, state, instance);
  json.endArray().key("removed").beginArray();
  for (const auto& [node, id] : delta.removed)
    json.beginObject().field("node", node).field("id", id).endObject();
  return json.endArray().endObject().take();
}

}  // namespace clusterkit::http
