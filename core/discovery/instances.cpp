#include "discovery/instances.hpp"

#include <algorithm>
#include <iterator>
#include <memory>
#include <tuple>

#include "base/text.hpp"
#include "net/address.hpp"

namespace clusterkit::discovery {

ServiceRecord ownInstance(const NodeRecord& member) {
  ServiceRecord record;
  record.node = member.spec.id;
  record.spec.service = record.spec.id = kOwnService;
  record.spec.port = parseAddress(member.spec.httpAddress).value_or(Address()).port;
  record.createdAt = record.changedAt = LogIndex(1);
  return record;
}

std::vector<ServiceView> instancesCalled(const ClusterState& state, std::string_view service,
                                         std::string_view node) {
  std::vector<ServiceView> found;
  if (equalsIgnoreCase(service, kOwnService))
    for (const auto& member : state.nodes)
      if (node.empty() || node == member.key)
        found.push_back({std::make_shared<const ServiceRecord>(ownInstance(*member.value)),
                         conditionOf(state, member.key)});
  for (const std::string& spelling : spellingsOf(state, service)) {
    std::vector<ServiceView> more = findInstances(state, {spelling, {}, node});
    const auto added =
        found.insert(found.end(), std::make_move_iterator(more.begin()), std::make_move_iterator(more.end()));
    std::inplace_merge(found.begin(), added, found.end(), [](const ServiceView& a, const ServiceView& b) {
      return std::tie(a.service->node, a.service->spec.id) < std::tie(b.service->node, b.service->spec.id);
    });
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
