// Moves the data in the hooks of the Go library, by the rules in docs/develop/from-go.md.
#include <Poco/ActiveDispatcher.h>
#include <Poco/ActiveMethod.h>
#include <Poco/Timestamp.h>

#include <algorithm>
#include <atomic>
#include <stdexcept>

#include "server.hpp"

namespace {

constexpr int kMaxUnsent = 100'000;

// The dispatcher runs `send_` on one thread of its own.
class FastStore final : public Store, public Poco::ActiveDispatcher {
 public:
  explicit FastStore(clusterkit::NodeOptions options) {
    options.maxAge = std::chrono::seconds(2);  // A node that is cut off stops acting as a primary.
    options.hooks.onNodeRejoin = [this, id = options.nodeId](const auto& event) {
      if (event.node == id) dropUnownedPartitions(id);
    };
    options.hooks.onPartitionChange = [this, id = options.nodeId](const auto& event) {
      if (event.copyToNode != id) return;
      for (const clusterkit::ClusterNode& source : event.copyFrom)
        if (source.id != id && !copyPartition(partitionNumber(event.partition), source, table))
          throw std::runtime_error("cannot copy from " + source.id);  // The cluster orders the copy again.
    };
    node_ = std::make_unique<clusterkit::Node>(options);
    node_->start();
    if (!node_->waitReady(std::chrono::seconds(30)))
      throw clusterkit::StoreError("the cluster is not ready", 0);
  }
  ~FastStore() override {
    while (const int left = unsent_) unsent_.wait(left);
  }

  void write(const std::string& key, const std::optional<std::string>& value) override {
    const clusterkit::Partition partition = mine(key);
    const clusterkit::VersionedValue written{{partition.epoch.value, ++lastNumber_, {}}, value};
    table.keep(partition.number, key, written);
    const std::string request = Table::asJson(partition.number, {{key, written}});
    for (const clusterkit::ClusterNode& replica : node_->getReplicas(partition)) {
      if (unsent_ >= kMaxUnsent) return;
      ++unsent_;
      send_({replica, request});
    }
  }
  std::optional<std::string> read(const std::string& key) override {
    const auto value = table.read(mine(key).number, key);
    return value ? value->bytes : std::nullopt;
  }
  std::string answer(const std::string& request) override {
    table.addJson(request);
    return {};
  }

 private:
  using Unsent = std::pair<clusterkit::ClusterNode, std::string>;  // to this one, this request
  void send(const Unsent& unsent) {
    ask(unsent.first, kStorePath, unsent.second);  // a replica that does not answer copies when it is back
    --unsent_;
    unsent_.notify_one();
  }

  // An owned partition is kept, because this may be its only copy. isPrimary and isReplica cannot decide
  // that: both are false while the map is stale.
  void dropUnownedPartitions(const std::string& id) {
    const clusterkit::ClusterSummary cluster = node_->cluster();
    for (const clusterkit::Partition& partition : cluster.partitions)
      if (partition.primary != id && std::ranges::count(partition.replicas, id) == 0)
        table.drop(partition.number);
  }

  clusterkit::Partition mine(const std::string& key) const {
    if (node_->isStale()) throw clusterkit::StoreError("this node is cut off from the cluster", 0);
    clusterkit::Partition partition = node_->getPartition(key);
    if (!node_->isPrimary(partition)) throw clusterkit::NotPrimary(node_->getPrimary(partition));
    return partition;
  }

  std::unique_ptr<clusterkit::Node> node_;
  // The number starts at the current time so that it increases across a restart, which may not change the
  // partition's epoch.
  std::atomic<std::uint64_t> lastNumber_{static_cast<std::uint64_t>(Poco::Timestamp().epochMicroseconds())};
  std::atomic<int> unsent_{0};
  Poco::ActiveMethod<void, Unsent, FastStore, Poco::ActiveStarter<Poco::ActiveDispatcher>> send_{
      this, &FastStore::send};
};

}  // namespace

std::unique_ptr<Store> makeFastStore(const clusterkit::NodeOptions& ownNode) {
  return std::make_unique<FastStore>(ownNode);
}
