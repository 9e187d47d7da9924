#include "discovery/queries.hpp"

#include <algorithm>
#include <map>
#include <string>

#include "base/text.hpp"
#include "discovery/instances.hpp"
#include "discovery/query_template.hpp"

namespace clusterkit::discovery {
namespace {

using Meta = std::map<std::string, std::string>;

constexpr std::size_t kMaxFilledName = 512;  // a template may repeat the name hundreds of times

bool hasAllOf(const Meta& meta, const Meta& wanted) {
  return std::ranges::all_of(wanted, [&meta](const auto& entry) {
    const auto found = meta.find(entry.first);
    return found != meta.end() && found->second == entry.second;
  });
}

// Each node is in the default segment, which templates ask for with ${agent.segment}.
Meta metaOfNode(const ClusterState& state, std::string_view node) {
  Meta meta;
  if (const NodeRecord* member = state.findNode(node)) {
    if (!member->spec.zone.empty()) meta.emplace("zone", member->spec.zone);
  } else if (const ServiceRecord* own = findService(state, node, "")) {
    meta = own->spec.meta;
  }
  meta.emplace("consul-network-segment", "");
  return meta;
}

bool isSelected(const ClusterState& state, const PreparedQuery& query, const ServiceRecord& service) {
  const auto holds = [&service](std::string_view tag) {
    return tag.starts_with('!') ? !hasTag(service, tag.substr(1)) : hasTag(service, tag);
  };
  return std::ranges::all_of(query.tags, holds) && hasAllOf(service.spec.meta, query.serviceMeta) &&
         (query.nodeMeta.empty() || hasAllOf(metaOfNode(state, service.node), query.nodeMeta));
}

CheckStatus statusWithout(const ClusterState& state, const ServiceRecord& service,
                          const std::vector<std::string>& ignored) {
  const auto counts = [&ignored](std::string_view id) {
    return std::find(ignored.begin(), ignored.end(), id) == ignored.end();
  };
  const NodeRecord* member = state.findNode(service.node);
  if (member != nullptr && !isLive(member->status) && counts("serfHealth")) return CheckStatus::Critical;
  CheckStatus status = CheckStatus::Passing;
  for (const ServiceRecord* record : {&service, findService(state, service.node, "")}) {
    if (record == nullptr) continue;
    for (const ServiceCheck& check : record->checks)
      if (counts(check.spec.id)) status = worst(status, check.status);
  }
  return status;
}

}  // namespace

std::optional<PreparedQuery> findQuery(const ClusterState& state, std::string_view name) {
  const std::string lower = lowered(name);
  for (const auto* queries : {&state.queries, &state.queryIndex.byName})
    if (const QueryPointer* query = queries->find(lower); query != nullptr && !(*query)->isTemplate)
      return **query;
  if (name.size() > kMaxFilledName || state.queries.find(lower) != nullptr) return std::nullopt;
  for (std::size_t length = lower.size() + 1; length-- > 0;) {
    const QueryPointer* query = state.queryIndex.byName.find(std::string_view(lower).substr(0, length));
    if (query != nullptr && (*query)->isTemplate) return fillTemplate(**query, name);
  }
  return std::nullopt;
}

std::vector<QueryResult> executeQuery(const ClusterState& state, const PreparedQuery& query,
                                      std::string_view self) {
  const std::string_view near = query.near == "_agent" ? self : std::string_view(query.near);
  const CheckStatus worstAllowed = query.onlyPassing ? CheckStatus::Passing : CheckStatus::Warning;
  std::vector<QueryResult> results;
  for (ServiceView& instance : instancesCalled(state, query.service)) {
    const ServiceRecord& service = *instance.service;
    if (!query.ignoredChecks.empty()) instance.status = statusWithout(state, service, query.ignoredChecks);
    if (instance.status > worstAllowed || !isSelected(state, query, service)) continue;
    const std::uint32_t weight = weightOf(instance);
    const bool isNear = weight > 0 && equalsIgnoreCase(service.node, near);
    results.push_back({std::move(instance), {isNear ? 0U : 1U, weight}});
  }
  std::stable_sort(results.begin(), results.end(), [](const QueryResult& a, const QueryResult& b) {
    return standsBefore(a.standing, b.standing);
  });
  return results;
}

}  // namespace clusterkit::discovery
