#include "clients/cpp/embedded/node_link_inside.hpp"

#include <mutex>

#include "clients/cpp/embedded/public_view.hpp"
#include "cluster/codec/upgrade.hpp"
#include "facade/application_health.hpp"
#include "node/running_node.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr Duration kProposalLimit = 10s;

// Relay forwards the node's states to a store until end(). It lives as long as the node, because an observer
// cannot be removed.
class Relay final : public ClusterObserver {
 public:
  explicit Relay(NodeLink::MapListener onMap) : onMap_(std::move(onMap)) {}
  // After this call, no callback of the store runs.
  void end() {
    const std::lock_guard lock(mutex_);
    onMap_ = nullptr;
  }
  void onState(const ClusterState& state, Events) override {
    const std::lock_guard lock(mutex_);
    publishMap(state);
  }
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

  // Completes a call. The current state is forwarded first, because the node's own notification may come
  // later.
  void complete(const NodeLink::Done& onDone, RunningNode& node, bool done, const std::string& reason) {
    const std::lock_guard lock(mutex_);
    if (!onMap_) return;
    if (done) publishMap(*node.cluster().reader.state());
    onDone(done, reason);
  }

 private:
  void publishMap(const ClusterState& state) {
    if (state.topologyIndex <= publishedIndex_ || isMigrating(state) || !onMap_) return;
    publishedIndex_ = state.topologyIndex;
    map_ = ownershipOf(state, map_);
    onMap_(map_);
  }

  std::mutex mutex_;
  NodeLink::MapListener onMap_;  // guarded by mutex_
  LogIndex publishedIndex_;      // guarded by mutex_
  OwnershipMap map_;             // guarded by mutex_
};

class LinkInside final : public NodeLink {
 public:
  explicit LinkInside(RunningNode& node) : node_(node) {}
  ~LinkInside() override {
    if (relay_) relay_->end();
  }

  MemberId self() const override { return node_.coordinator().self(); }
  void follow(MapListener onMap) override {
    relay_ = std::make_shared<Relay>(std::move(onMap));
    node_.addObserver(relay_);
  }
  std::optional<ClusterNode> nodeOf(MemberId member) const override {
    const auto state = node_.cluster().reader.state();
    const NodeRecord* record = state->findNode(member);
    return record != nullptr ? std::optional(publicNode(*record)) : std::nullopt;
  }

  void report(StoreReport report, Done onDone) override {
    node_.cluster().proposer.propose(
        std::visit([](auto& command) { return CommandBody(std::move(command)); }, report),
        {node_.loop().now() + kProposalLimit, std::nullopt},
        [relay = relay_, &node = node_, onDone = std::move(onDone)](const facade::Answer<Outcome>& response) {
          relay->complete(onDone, node, response && response.value().applied(),
                          response ? response.value().message : response.failure().message);
        });
  }
  void refresh(Done onDone) override {
    relay_->complete(onDone, node_, node_.cluster().reader.state()->exists(),
                     "this node is not yet part of a cluster");
  }
  void catchUp(Duration limit, Done onDone) override {
    node_.cluster().proposer.readBarrier(
        node_.loop().now() + limit, [relay = relay_, &node = node_,
                                     onDone = std::move(onDone)](const facade::Answer<LogIndex>& response) {
          relay->complete(onDone, node, response.ok(), response ? "" : response.failure().message);
        });
  }
  void confirmInSync(Done onDone) override {
    const std::string reason =
        facade::whyApplicationIsNotInSync(*node_.cluster().reader.state(), node_.cluster().local.node());
    onDone(reason.empty(), reason);
  }
  void heartbeat(std::uint64_t run) override { node_.cluster().local.storeHeartbeat(run); }
  Log& log() override { return node_.log(); }

 private:
  RunningNode& node_;
  std::shared_ptr<Relay> relay_;
};

}  // namespace

std::unique_ptr<NodeLink> linkInside(RunningNode& node) { return std::make_unique<LinkInside>(node); }

}  // namespace clusterkit
