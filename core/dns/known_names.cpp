#include "dns/known_names.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/text.hpp"
#include "cluster/model/services.hpp"
#include "dns/name.hpp"
#include "net/address.hpp"

namespace clusterkit::dns {
namespace {

const std::vector<std::string>& findIn(
    const std::map<std::string, std::vector<std::string>, std::less<>>& all, std::string_view key) {
  static const std::vector<std::string> none;
  const auto found = all.find(key);
  return found == all.end() ? none : found->second;
}

}  // namespace

std::string addressBytes(const std::string& host) {
  std::array<char, sizeof(in6_addr)> bytes{};
  if (::inet_pton(AF_INET, host.c_str(), bytes.data()) == 1) return {bytes.data(), sizeof(in_addr)};
  if (::inet_pton(AF_INET6, host.c_str(), bytes.data()) == 1) return {bytes.data(), bytes.size()};
  return {};
}

std::string hostOfNode(const ClusterState& state, std::string_view node) {
  if (const NodeRecord* member = state.findNode(node)) {
    const auto address = parseAddress(member->spec.httpAddress);
    return address ? address->host : std::string();
  }
  const ServiceRecord* own = findService(state, node, "");
  return own != nullptr && own->external ? own->spec.address : std::string();
}

void KnownNames::followServices(const ClusterState& state) {
  const Moment now{state.facts->id, state.serviceIndex.listedAt, {}};
  if (std::exchange(servicesAt_, now) == now) return;
  byService_.clear();
  for (const ServiceSummary& service : listServices(state))
    byService_[lowered(service.service)].push_back(service.service);
}

void KnownNames::followNodes(const ClusterState& state) {
  const Moment now{state.facts->id, state.serviceIndex.listedAt, state.topologyIndex};
  if (std::exchange(nodesAt_, now) == now) return;
  byNode_.clear();
  byAddress_.clear();
  std::vector<std::string> names;
  for (const auto& node : state.nodes) names.push_back(node.key);
  for (const auto& service : state.services)
    if (service.value->external && service.value->ofNode()) names.push_back(service.value->node);
  for (const std::string& name : names) {
    byNode_.emplace(lowered(name), name);
    const std::string address = addressBytes(hostOfNode(state, name));
    if (!address.empty()) byAddress_[address].push_back(name);
  }
}

const std::vector<std::string>& KnownNames::servicesCalled(const ClusterState& state, std::string_view name) {
  followServices(state);
  return findIn(byService_, lowered(name));
}

const std::string* KnownNames::nodeCalled(const ClusterState& state, std::string_view name) {
  followNodes(state);
  const auto found = byNode_.find(lowered(name));
  return found == byNode_.end() ? nullptr : &found->second;
}

const std::vector<std::string>& KnownNames::nodesAt(const ClusterState& state, const std::string& address) {
  followNodes(state);
  return findIn(byAddress_, address);
}

}  // namespace clusterkit::dns
