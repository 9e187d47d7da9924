// Storing and forgetting node records, with the services that hang on them.
#include <algorithm>
#include <optional>
#include <set>

#include "base/utf8.hpp"
#include "cluster/apply/apply_step.hpp"
#include "cluster/codec/collections.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit {
namespace {

// From this level on, a node's new host emits an event for each instance that follows it.
constexpr FeatureLevel kAddressEventLevel = 7;

bool hasSameHost(const NodeSpec& a, const NodeSpec& b) {
  const auto hostIn = [](std::string_view address) { return address.substr(0, address.rfind(':')); };
  return hostIn(a.httpAddress) == hostIn(b.httpAddress);
}

// Instances show the address and zone of their node, and why it fails. That reason can change while the
// node's condition stays critical.
bool changesItsInstances(const NodeRecord& before, const NodeRecord& after, bool staysCritical) {
  return before.spec.httpAddress != after.spec.httpAddress || before.spec.zone != after.spec.zone ||
         (staysCritical && before.status != after.status && !(isLive(before.status) && isLive(after.status)));
}

bool isPlainText(std::string_view text, std::size_t limit) {
  const auto control = [](unsigned char c) { return c < 0x20 || c == 0x7f; };
  return text.size() <= limit && isUtf8(text) && std::none_of(text.begin(), text.end(), control);
}

// Below kServiceRecordLevel, an instance is known by its service and its id, in the whole cluster.
std::string otherNodeWith(const ClusterState& state, const NodeId& self, const std::string& instance) {
  for (const auto& node : state.nodes)
    if (node.key != self && instancesOf(node.value.get()).contains(instance)) return node.key;
  return {};
}

std::string checkServices(const ClusterState& state, const NodeSpec& spec) {
  if (spec.services.size() > kMaxServicesPerNode) return "more than 256 services";
  std::set<std::string> instances, ids;
  for (const auto& service : spec.services) {
    if (std::string fault = checkServiceSpec(service); !fault.empty()) return fault;
    const ServiceInstance instance = instanceOn(spec.id, service, Passing::Yes);
    const std::string name = "service " + service.service + " with id " + instance.spec.id;
    const std::string key = serviceKey(service.service, instance.spec.id);
    const std::string other = state.level < kServiceRecordLevel ? otherNodeWith(state, spec.id, key) : "";
    if (!other.empty()) return name + " is on node " + other + " already";
    const bool isNew = instances.insert(key).second;
    if (!isNew || (!ids.insert(idOnNode(service)).second && state.level >= kServiceRecordLevel))
      return name + " is named twice";
  }
  return {};
}

// A later leader cannot tell from a node's record whether it has changed before or after a cancellation.
void outdateCancellation(ClusterState& state, const NodeRecord& before, const NodeRecord& after) {
  auto& last = state.lastRebalance;
  if (state.level < kOutdatedCancellationLevel || !last || last->outcome != RebalanceOutcome::Cancelled)
    return;
  last->isOutdated |= before.drainRequested != after.drainRequested ||
                      before.spec.weight != after.spec.weight || before.spec.zone != after.spec.zone;
}

}  // namespace

void putNode(ApplyStep& step, std::shared_ptr<const NodeRecord> node) {
  ClusterState& state = step.state;
  const auto* known = state.nodesByMember.find(BigEndianKey(node->spec.member));
  const std::shared_ptr<const NodeRecord> before = known != nullptr ? *known : nullptr;
  const CheckStatus conditionBefore = conditionOf(state, node->spec.id);
  const ServiceRecord* external = before ? nullptr : findService(state, node->spec.id, "");
  if (external != nullptr && external->external) removeServicesOf(step, node->spec.id);
  put(state.nodes, step.seed(), node);
  state.nodesByMember.set(BigEndianKey(node->spec.member), node, 0);
  if (before) nodeConditionChanged(step, node->spec.id, conditionBefore);
  std::optional<PersistentMap<ServicePointer>> atOldAddress;
  if (before && state.level >= kAddressEventLevel && !hasSameHost(before->spec, node->spec))
    atOldAddress = state.services;
  takeFixedServices(step, before.get(), *node);
  if (atOldAddress) emitNewAddressOf(step, node->spec.id, *atOldAddress);
  const bool staysCritical =
      std::min(conditionBefore, conditionOf(state, node->spec.id)) == CheckStatus::Critical;
  if (before && changesItsInstances(*before, *node, staysCritical)) markServicesOf(step, node->spec.id);
  if (before) outdateCancellation(state, *before, *node);
  state.topologyIndex = step.index;
  step.nodesChanged = true;
}

void dropNode(ApplyStep& step, const NodeRecord& node) {
  ClusterState& state = step.state;
  const NodeId id = node.spec.id;  // `node` dies with the maps
  const MemberId member = node.spec.member;
  dropServices(step, node);
  state.nodes.erase(id);
  state.nodesByMember.erase(BigEndianKey(member));
  state.sourceAddresses.erase(BigEndianKey(member));
  state.topologyIndex = step.index;
  step.nodesChanged = true;
}

void putDeparted(ApplyStep& step, const DepartedNode& node) { put(step.state.departed, step.seed(), node); }

std::string checkNodeSpec(const ClusterState& state, const NodeSpec& spec) {
  if (spec.id.empty() || !isPlainText(spec.id, kMaxNodeIdBytes)) {
    return "a node id must have 1 to 128 bytes of UTF-8 without control characters";
  }
  if (!spec.member) return "node " + spec.id + " has no member id";
  if (!isPlainText(spec.name, kMaxAddressBytes) || !isPlainText(spec.zone, kMaxAddressBytes) ||
      !isPlainText(spec.version, kMaxAddressBytes)) {
    return "node " + spec.id +
           ": name, zone and version may have 256 bytes of UTF-8 without control characters";
  }
  if (!isPlainText(spec.httpAddress, kMaxAddressBytes) ||
      !isPlainText(spec.transportAddress, kMaxAddressBytes)) {
    return "node " + spec.id + ": an address may have 256 bytes of UTF-8 without control characters";
  }
  if (spec.transportKey.size() > kMaxTransportKeyBytes)
    return "node " + spec.id + ": the public key is too long";
  if (spec.weight > kMaxNodeWeight) return "node " + spec.id + ": a weight may be 1000000 at most";
  if (fields::TableOf<NodeSpec>::size(spec) > kMaxNodeSpecBytes)
    return "node " + spec.id + ": more than 64 KiB of services";
  const std::string fault = checkServices(state, spec);
  return fault.empty() ? fault : "node " + spec.id + ": " + fault;
}

WallTime laterSeen(const ApplyStep& step, WallTime known, WallTime told) {
  return std::min(step.now, std::max(known, told));
}

WallTime lastSign(const ApplyStep& step, const NodeRecord& node, WallTime told) {
  const bool suspected = node.status == NodeStatus::Suspect || !isLive(node.status);
  if (told == WallTime{} && !suspected) return step.now;
  return laterSeen(step, node.lastSeenAt, told);
}

OwnedPartitions ownedBy(const ClusterState& state, MemberId member) {
  OwnedPartitions owned;
  const PartitionMap& map = *state.partitions;
  for (const PartitionId partition : map.ownedBy(member))
    (map.primaryOf(partition) == member ? owned.asPrimary : owned.asReplica).push_back(partition);
  return owned;
}

std::vector<PartitionId> OwnedPartitions::all() const {
  std::vector<PartitionId> both;
  std::merge(asPrimary.begin(), asPrimary.end(), asReplica.begin(), asReplica.end(),
             std::back_inserter(both));
  return both;
}

}  // namespace clusterkit
