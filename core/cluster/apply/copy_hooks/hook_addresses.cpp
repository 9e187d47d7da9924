// Finds the nodes that have begun to publish the server of another node. Writes to their partitions would be
// stranded on that server, so their own counts as failed.
#include "cluster/apply/apply_copies.hpp"
#include "cluster/model/published_server.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit {
namespace {

NodeId ownerOfAddress(const ApplyStep& step, const NodeRecord& node) {
  const auto own = publishedServer(step.state, node);
  if (!own) return {};
  step.spend(step.state.nodes.size() / 4);
  for (const auto& entry : step.state.nodes)
    if (const auto other = publishedServer(step.state, *entry.value);
        other && !conflictOf(*own, *other).empty())
      return entry.key;
  return {};
}

// A server keeps its address while it is deregistered, as during a restart.
bool isDeregistered(const ClusterState& state, const NodeId& id) {
  const NodeRecord* node = state.findNode(id);
  return node != nullptr && node->application == ApplicationStatus::Failed &&
         applicationAddress(state, node->spec.member).empty();
}

void review(ApplyStep& step, const NodeRecord& node) {
  NodeRecord next = node;
  next.sharesServerWith = ownerOfAddress(step, node);
  if (next.sharesServerWith == node.sharesServerWith) return;
  step.changedApplications.try_emplace(node.spec.id, applicationAddress(step.state, node.spec.member));
  putNode(step, std::make_shared<const NodeRecord>(std::move(next)));
}

}  // namespace

void reviewAddress(ApplyStep& step, const NodeId& id, const std::string& before) {
  const NodeRecord* node = step.state.findNode(id);
  if (step.state.level < kServerGuardsLevel || node == nullptr) return;
  const StoreRecord* application = step.state.stores.find(id);
  if (application != nullptr && application->byHooks &&
      applicationAddress(step.state, node->spec.member) != before)
    review(step, *node);
}

void reviewSharedAddresses(ApplyStep& step) {
  if (step.state.level < kServerGuardsLevel) return;
  const auto nodes = step.state.nodes;
  for (const auto& entry : nodes)
    if (const NodeId& other = entry.value->sharesServerWith;
        !other.empty() && !isDeregistered(step.state, other))
      review(step, *entry.value);
}

}  // namespace clusterkit
