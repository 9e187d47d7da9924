#include "clients/cpp/embedded/public_view.hpp"

#include "cluster/model/services.hpp"

namespace clusterkit {

ClusterNode publicNode(const NodeRecord& record) {
  ClusterNode out;
  out.id = record.spec.id;
  out.name = record.spec.name;
  out.ip = record.spec.httpAddress;
  out.status = toString(record.status);
  out.zone = record.spec.zone;
  out.weight = record.spec.weight;
  out.incarnation = record.incarnation;
  out.services = addressOf(record).services;
  return out;
}

Partition publicPartition(const ClusterState& state, PartitionId id) {
  Partition out;
  out.id = "partition-" + std::to_string(id.value);
  out.number = id.value;
  out.epoch = state.partitions->epochOf(id);
  const auto owners = state.partitions->ownersOf(id);
  for (std::size_t i = 0; i < owners.size(); ++i) {
    std::string node(state.nodeIdOf(owners[i]));
    if (i == 0)
      out.primary = std::move(node);
    else
      out.replicas.push_back(std::move(node));
  }
  return out;
}

}  // namespace clusterkit
