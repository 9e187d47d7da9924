#include "explain/sentences.hpp"

#include <algorithm>
#include <chrono>

#include "base/text.hpp"

namespace clusterkit::explain {

std::string listOf(const std::vector<std::string>& names) {
  constexpr std::size_t kMaxNamed = 5;
  const std::size_t named = std::min(names.size(), kMaxNamed);
  std::string text;
  for (std::size_t i = 0; i < named; ++i)
    text.append(i == 0 ? "" : i + 1 == names.size() ? " and " : ", ").append(names[i]);
  return named < names.size() ? text + " and " + std::to_string(names.size() - named) + " more" : text;
}

std::string listOf(const ClusterState& state, std::span<const MemberId> members) {
  return listOf(idsOf(state, members));
}

std::string listOf(const std::vector<PartitionId>& partitions) {
  std::vector<std::string> names;
  names.reserve(partitions.size());
  for (const PartitionId partition : partitions) names.push_back(toString(partition));
  return listOf(names);
}

std::vector<NodeId> idsOf(const ClusterState& state, std::span<const MemberId> members) {
  std::vector<NodeId> ids;
  ids.reserve(members.size());
  for (const MemberId member : members) ids.emplace_back(state.nodeIdOf(member));
  return ids;
}

std::string countOf(std::size_t number, const std::string& one) {
  return std::to_string(number) + " " + one + (number == 1 ? "" : "s");
}

std::string copiesInWords(std::size_t number) {
  return std::to_string(number) + (number == 1 ? " copy" : " copies");
}

std::string whenFrom(WallTime now, WallTime then) {
  using std::chrono::ceil;
  const Duration left = then - now;
  if (left <= Duration{}) return "now";
  if (left <= std::chrono::minutes(2))
    return "in about " + std::to_string(ceil<std::chrono::seconds>(left).count()) + "s";
  if (left <= std::chrono::hours(2))
    return "in about " + std::to_string(ceil<std::chrono::minutes>(left).count()) + "m";
  return "in about " + std::to_string(ceil<std::chrono::hours>(left).count()) + "h";
}

std::string noSuch(const std::string& kind, const std::string& name, const std::vector<std::string>& names) {
  const std::string line = "there is no " + kind + " " + inQuotes(name);
  if (const std::string near = nearestName(name, names); !near.empty())
    return line + "; did you mean " + inQuotes(near) + "?";
  return line + "; the cluster has " + (names.empty() ? "none" : listOf(names));
}

std::vector<NodeId> nodeIds(const ClusterState& state) {
  std::vector<NodeId> ids;
  for (const auto& entry : state.nodes) ids.push_back(entry.key);
  return ids;
}

}  // namespace clusterkit::explain
