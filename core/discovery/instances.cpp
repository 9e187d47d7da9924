#include "discovery/instances.hpp"

#include <algorithm>
#include <iterator>
#include <memory>

#include "base/text.hpp"
#include "net/address.hpp"

namespace clusterkit::discovery {
namespace {

constexpr std::string_view kClusterService = "consul";

ServicePointer instanceOfMember(const NodeRecord& member) {
  auto record = std::make_shared<ServiceRecord>();
  record->node = member.spec.id;
  record->spec.service = record->spec.id = kClusterService;
  record->spec.port = parseAddress(member.spec.httpAddress).value_or(Address()).port;
  record->createdAt = record->changedAt = LogIndex(1);
  return record;
}

}  // namespace

std::vector<ServiceView> instancesCalled(const ClusterState& state, std::string_view service,
                                         std::string_view node) {
  std::vector<ServiceView> found;
  if (equalsIgnoreCase(service, kClusterService))
    for (const auto& member : state.nodes)
      if (node.empty() || node == member.key)
        found.push_back({instanceOfMember(*member.value), conditionOf(state, member.key)});
  for (const std::string& spelling : spellingsOf(state, service)) {
    std::vector<ServiceView> more = findInstances(state, {spelling, {}, node});
    found.insert(found.end(), std::make_move_iterator(more.begin()), std::make_move_iterator(more.end()));
  }
  return found;
}

bool hasTag(const ServiceRecord& service, std::string_view tag) {
  return std::ranges::any_of(service.spec.tags,
                             [tag](const std::string& own) { return equalsIgnoreCase(own, tag); });
}

std::uint32_t weightOf(const ServiceView& instance) {
  const ServiceRecord& service = *instance.service;
  return instance.status == CheckStatus::Passing ? service.passingWeight : service.warningWeight;
}

}  // namespace clusterkit::discovery
