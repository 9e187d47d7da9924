#include "simulation/applications/application_clients.hpp"

namespace clusterkit::sim {

using namespace std::chrono_literals;

SimNode* ApplicationClients::anyNode() {
  const std::vector<SimNode*> nodes = cluster_.running();
  return nodes.empty() ? nullptr : dice_.pick(nodes);
}

void ApplicationClients::begin() {
  cluster_.scheduler().after(dice_.between(Duration(), pause_), [this] { begin(); });
  SimNode* const node = anyNode();
  if (node == nullptr || !node->coordinator().current().exists()) return;
  const ClusterState& state = node->coordinator().current();
  const PartitionId partition(static_cast<std::uint32_t>(dice_.below(state.facts->partitionCount)));
  if (servers_.areFenced()) {
    const std::uint64_t client = dice_.below(2);
    const auto route = routes_.find({client, partition});
    return route != routes_.end() ? sendFenced(route->second) : lookUp(*node, client, partition);
  }
  Request write{partition, state.partitions->epochOf(partition), writeOrder(state, partition)};
  write.key = ++keys_;
  if (!write.owners.empty()) proceed(std::move(write));
}

// The connections are opened before the lookup, because a server that restarts loses its fences.
void ApplicationClients::lookUp(SimNode& node, std::uint64_t client, PartitionId partition) {
  Request route{partition, {}, {}, servers_.invariants().losses(partition), {}, client};
  for (const MemberId member : cluster_.members())
    if (servers_.at(member).runs) route.connections[member] = servers_.at(member).starts;
  node.coordinator().readBarrier(cluster_.scheduler().now() + 1s,
                                 [this, &node, route](const Result<LogIndex>& index) mutable {
                                   if (!index) return;
                                   route.epoch = node.coordinator().current().mapEpoch();
                                   route.owners = writeOrder(node.coordinator().current(), route.partition);
                                   if (!route.owners.empty())
                                     sendFenced(routes_[{route.client, route.partition}] = route);
                                 });
}

void ApplicationClients::sendFenced(Request request) {
  // Adopted keys are left out, because they appear only when the merge has fenced the former owners.
  const WrittenKeys& written = servers_.invariants().guaranteed(request.partition);
  if (dice_.oneIn(3))
    request.unread = {written.begin(), written.lower_bound(kPriorKeys)};
  else
    request.key = ++keys_;
  if (dice_.oneIn(2)) std::reverse(request.owners.begin() + 1, request.owners.end());
  proceed(std::move(request));
}

// A client can stall before any step.
void ApplicationClients::proceed(Request begun) {
  const Duration stall = dice_.between(Duration(), dice_.oneIn(10) ? Duration(2s) : Duration(2ms));
  cluster_.scheduler().after(stall, [this, request = std::move(begun)]() mutable {
    if (request.owners.empty()) return servers_.areFenced() ? succeed(request) : confirm(std::move(request));
    if (!deliver(request, request.owners.front())) {
      routes_.erase({request.client, request.partition});
      return;
    }
    request.owners.erase(request.owners.begin());
    proceed(std::move(request));
  });
}

bool ApplicationClients::deliver(Request& request, MemberId owner) {
  Server& server = servers_.at(owner);
  if (!server.responds()) return false;
  if (servers_.areFenced()) {
    if (!request.connections.contains(owner) || request.connections.at(owner) != server.starts) return false;
    if (server.fences[request.partition] > request.epoch) return false;
    if (request.key != 0) server.fence(request.partition, request.epoch);
  }
  WrittenKeys& stored = server.data[request.partition];
  if (request.key != 0) stored.insert(request.key);
  if (!std::exchange(request.hasBegun, true))
    std::erase_if(request.unread, [&stored](std::uint64_t key) { return stored.contains(key); });
  return true;
}

void ApplicationClients::confirm(Request request) {
  SimNode* const node = anyNode();
  if (node == nullptr) return;
  request.losses = servers_.invariants().losses(request.partition);
  node->coordinator().readBarrier(
      cluster_.scheduler().now() + 1s, [this, node, one = std::move(request)](const Result<LogIndex>& index) {
        if (index && node->coordinator().current().partitions->epochOf(one.partition) == one.epoch)
          succeed(one);
      });
}

void ApplicationClients::succeed(const Request& request) {
  ++acknowledged_;
  if (servers_.invariants().losses(request.partition) != request.losses)
    routes_.erase({request.client, request.partition});
  else if (request.key != 0)
    servers_.invariants().confirmed(request.partition, request.key);
  else if (!request.unread.empty())
    cluster_.verdict().broken("FencedReadsAreCurrent",
                              "a read of " + toString(request.partition) + " has missed a write");
}

}  // namespace clusterkit::sim
