#include "cluster/model/services.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "net/address.hpp"
#include "net/authority.hpp"

namespace clusterkit {
namespace {

std::string hostOf(std::string_view address) { return std::string(address.substr(0, address.rfind(':'))); }

std::string hostOf(const ServiceSpec& service, const NodeSpec& node) {
  return service.address.empty() ? hostOf(node.httpAddress) : service.address;
}

// Consul's clients register addresses such as "http://host:80/path". What has no host stays as it is.
std::string bareHost(const std::string& address) {
  std::string_view host = authorityIn(address);
  if (host.starts_with('['))
    host = host.substr(1, host.find(']') - 1);
  else if (host.find(':') == host.rfind(':'))  // else it is IPv6
    host = host.substr(0, host.find(':'));
  return host.empty() ? address : std::string(host);
}

std::string registeredAddress(const ClusterState& state, const ServiceRecord& service) {
  if (const NodeRecord* node = state.findNode(service.node)) return hostOf(service.spec, node->spec);
  const ServiceRecord* own = findService(state, service.node, "");
  return service.spec.address.empty() && own != nullptr ? own->spec.address : service.spec.address;
}

std::string withPort(std::string host, std::uint32_t port) {
  if (port == 0) return host;
  const bool bareIpv6 = host.find(':') != std::string::npos && host.front() != '[';
  if (bareIpv6) host = "[" + host + "]";
  return host + ":" + std::to_string(port);
}

std::string nameKey(const ServiceRecord& service) {
  return serviceKey(service.spec.service, keyOnNode(service.node, service.spec.id));
}

std::string spellingKey(const std::string& service) { return serviceKey(lowered(service), service); }

bool hasTags(const ServiceSpec& spec, const std::vector<std::string>& wanted) {
  return std::all_of(wanted.begin(), wanted.end(), [&spec](const std::string& tag) {
    return std::find(spec.tags.begin(), spec.tags.end(), tag) != spec.tags.end();
  });
}

// Instances of one node stand side by side, so its condition is looked up once.
class Conditions {
 public:
  explicit Conditions(const ClusterState& state) : state_(state) {}
  CheckStatus of(const ServiceRecord& service) {
    if (service.node != node_) {
      node_ = service.node;
      condition_ = conditionOf(state_, service.node);
    }
    return worst(condition_, checkedStatus(service));
  }

 private:
  const ClusterState& state_;
  std::string_view node_;
  CheckStatus condition_ = CheckStatus::Critical;
};

std::optional<ServiceView> viewIfWanted(const ServicePointer& service, const ServiceQuery& query,
                                        Conditions& conditions) {
  if (!hasTags(service->spec, query.tags)) return std::nullopt;
  const CheckStatus status = conditions.of(*service);
  if (status != CheckStatus::Passing && query.want == ServiceQuery::Want::PassingOnly) return std::nullopt;
  return ServiceView{service, status};
}

}  // namespace

NodeAddress addressOf(const NodeRecord& node) {
  NodeAddress address{node.spec.id, node.spec.httpAddress, {}};
  for (const ServiceSpec& service : node.spec.services)
    address.services.emplace(service.service, withPort(hostOf(service, node.spec), service.port));
  if (!node.registeredService.empty())
    address.services.emplace(node.registeredService, node.registeredAddress);
  return address;
}

std::string serviceAddressOf(const NodeRecord& node, std::string_view service) {
  const auto declared = std::ranges::find(node.spec.services, service, &ServiceSpec::service);
  if (declared != node.spec.services.end()) return withPort(hostOf(*declared, node.spec), declared->port);
  return node.registeredService == service ? node.registeredAddress : std::string();
}

std::string missingAddress(std::string_view node, const std::string& service) {
  return std::string(node) + " has no address for the service " + service + ": add [service." + service +
         "] to its configuration, or register the service and set rebalance.follow = " + service;
}

std::map<std::string, ServiceInstance> instancesOf(const NodeRecord* node) {
  std::map<std::string, ServiceInstance> instances;
  if (!node) return instances;
  const Passing passing = isLive(node->status) ? Passing::Yes : Passing::No;
  for (const auto& spec : node->spec.services) {
    ServiceInstance instance = instanceOn(node->spec.id, spec, passing);
    instances.emplace(serviceKey(spec.service, instance.spec.id), std::move(instance));
  }
  return instances;
}

CheckStatus conditionOf(const ClusterState& state, std::string_view node) {
  const NodeRecord* member = state.findNode(node);
  const ServiceRecord* own = findService(state, node, "");
  const bool lives = member != nullptr ? isLive(member->status) : own != nullptr && own->external;
  if (!lives) return CheckStatus::Critical;
  return own != nullptr ? checkedStatus(*own) : CheckStatus::Passing;
}

const ServiceRecord* findService(const ClusterState& state, std::string_view node, std::string_view id) {
  const ServicePointer* found = state.services.find(keyOnNode(node, id));
  return found != nullptr ? found->get() : nullptr;
}

const ServiceCheck* findCheck(const ClusterState& state, std::string_view node, std::string_view check) {
  const std::string* id = state.serviceIndex.byCheck.find(keyOnNode(node, check));
  if (id == nullptr) return nullptr;
  const std::vector<ServiceCheck>& checks = findService(state, node, *id)->checks;
  return &*std::find_if(checks.begin(), checks.end(),
                        [check](const ServiceCheck& one) { return one.spec.id == check; });
}

std::vector<ServicePointer> instancesElsewhere(const ClusterState& state, std::string_view node,
                                               std::string_view name, std::string_view id) {
  std::vector<ServicePointer> found;
  for (const auto& other : state.nodes) {
    const ServicePointer* service =
        other.key != node ? state.services.find(keyOnNode(other.key, id)) : nullptr;
    if (service != nullptr && (*service)->spec.service == name) found.push_back(*service);
  }
  return found;
}

bool looksOther(const ServiceRecord& a, const ServiceRecord& b) {
  return a.spec != b.spec || a.passingWeight != b.passingWeight || a.warningWeight != b.warningWeight ||
         a.taggedAddresses != b.taggedAddresses || a.nodeUuid != b.nodeUuid;
}

bool sameDefinition(const ServiceRecord& a, const ServiceRecord& b) {
  const auto sameCheck = [](const ServiceCheck& x, const ServiceCheck& y) { return x.spec == y.spec; };
  return !looksOther(a, b) && a.fixed == b.fixed && a.enableTagOverride == b.enableTagOverride &&
         a.external == b.external && a.clusterWide == b.clusterWide &&
         a.wildcardAddress == b.wildcardAddress &&
         std::equal(a.checks.begin(), a.checks.end(), b.checks.begin(), b.checks.end(), sameCheck);
}

CheckStatus worst(CheckStatus a, CheckStatus b) { return std::max(a, b); }

CheckStatus checkedStatus(const ServiceRecord& service) {
  CheckStatus status = CheckStatus::Passing;
  for (const ServiceCheck& check : service.checks) status = worst(status, check.status);
  return status;
}

Duration longestTtl(const ServiceRecord& service) {
  Duration longest{};
  for (const ServiceCheck& check : service.checks)
    if (check.spec.kind == CheckKind::Ttl) longest = std::max(longest, check.spec.interval);
  return longest;
}

std::string hostOf(const ClusterState& state, const ServiceRecord& service) {
  return bareHost(registeredAddress(state, service));
}

std::string addressOf(const ClusterState& state, const ServiceRecord& service) {
  const std::string address = registeredAddress(state, service);
  std::uint32_t port = service.spec.port;
  if (port == 0) port = parseAddress(authorityIn(address)).value_or(Address()).port;
  return withPort(bareHost(address), port);
}

std::vector<ServiceView> findInstances(const ClusterState& state, const ServiceQuery& query) {
  std::vector<ServiceView> found;
  Conditions conditions(state);
  const std::string prefix = serviceKey(query.service, query.node.empty() ? "" : keyOnNode(query.node, ""));
  for (auto at = state.serviceIndex.byName.from(prefix); at && at->key.starts_with(prefix); ++at)
    if (auto view = viewIfWanted(at->value, query, conditions)) found.push_back(*std::move(view));
  return found;
}

std::optional<ServiceView> findInstance(const ClusterState& state, const ServiceQuery& query,
                                        std::string_view key) {
  const ServicePointer* service = state.serviceIndex.byName.find(serviceKey(query.service, key));
  if (service == nullptr || (!query.node.empty() && (*service)->node != query.node)) return std::nullopt;
  Conditions conditions(state);
  return viewIfWanted(*service, query, conditions);
}

bool hasInstances(const ServiceIndex& index, std::string_view service) {
  const std::string prefix = serviceKey(service, "");
  const auto first = index.byName.from(prefix);
  return first && first->key.starts_with(prefix);
}

std::string applicationAddress(const ClusterState& state, MemberId member) {
  const std::string prefix = serviceKey(followed(state), keyOnNode(state.nodeIdOf(member), ""));
  const auto first = state.serviceIndex.byName.from(prefix);
  return first && first->key.starts_with(prefix) ? addressOf(state, *first->value) : std::string();
}

std::vector<std::string> spellingsOf(const ClusterState& state, std::string_view service) {
  std::vector<std::string> names;
  const std::string prefix = serviceKey(lowered(service), "");
  for (auto at = state.serviceIndex.spellings.from(prefix); at && at->key.starts_with(prefix); ++at)
    names.push_back(at->value);
  return names;
}

std::vector<ServiceSummary> listServices(const ClusterState& state) {
  std::vector<ServiceSummary> services;
  Conditions conditions(state);
  for (const auto& entry : state.serviceIndex.byName) {
    const ServiceRecord& service = *entry.value;
    if (services.empty() || services.back().service != service.spec.service)
      services.push_back({service.spec.service});
    ServiceSummary& summary = services.back();
    const CheckStatus status = conditions.of(service);
    ++summary.instances;
    summary.passing += status == CheckStatus::Passing ? 1 : 0;
    summary.warning += status == CheckStatus::Warning ? 1 : 0;
    summary.tags.insert(service.spec.tags.begin(), service.spec.tags.end());
  }
  return services;
}

LogIndex changedAt(const ClusterState& state, std::string_view service) {
  const LogIndex* changed = state.serviceIndex.changedAt.find(service);
  return changed != nullptr ? *changed : state.serviceIndex.vanishedAt;
}

bool addToIndex(ServiceIndex& index, const ServicePointer& service) {
  if (!service->ofNode()) {
    index.byName.set(nameKey(*service), service, 0);
    index.spellings.set(spellingKey(service->spec.service), service->spec.service, 0);
  }
  bool allNew = true;
  for (const ServiceCheck& check : service->checks)
    allNew &= index.byCheck.set(keyOnNode(service->node, check.spec.id), service->spec.id, 0);
  return allNew;
}

void dropFromIndex(ServiceIndex& index, const ServiceRecord& service) {
  index.byName.erase(nameKey(service));
  if (!hasInstances(index, service.spec.service)) index.spellings.erase(spellingKey(service.spec.service));
  for (const ServiceCheck& check : service.checks)
    index.byCheck.erase(keyOnNode(service.node, check.spec.id));
}

void countAsChanged(ClusterState& state) {
  ServiceIndex& index = state.serviceIndex;
  index.listedAt = index.vanishedAt = index.checkedAt = state.appliedIndex;
  for (const auto& entry : index.byName)
    index.changedAt.set(entry.value->spec.service, state.appliedIndex, 0);
}

}  // namespace clusterkit
