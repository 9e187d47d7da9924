#include "clients/cpp/embedded/node_link_inside.hpp"

#include <mutex>

#include "clients/cpp/embedded/public_view.hpp"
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
  explicit Relay(NodeLink::News news) : news_(std::move(news)) {}
  // After this call, no callback of the store runs.
  void end() {
    const std::lock_guard lock(mutex_);
    news_ = nullptr;
  }
  void onState(const ClusterState& state, Events) override {
    const std::lock_guard lock(mutex_);
    publishMap(state);
  }
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

  // Completes a call. The current state is forwarded first, because the node's own notification may come
  // later.
  void answer(const NodeLink::Told& told, RunningNode& node, bool done, const std::string& reason) {
    const std::lock_guard lock(mutex_);
    if (!news_) return;
    if (done) publishMap(*node.cluster().reader.state());
    told(done, reason);
  }

 private:
  void publishMap(const ClusterState& state) {
    if (state.topologyIndex <= publishedIndex_ || !news_) return;
    publishedIndex_ = state.topologyIndex;
    map_ = ownershipOf(state, map_);
    news_(map_);
  }

  std::mutex mutex_;
  NodeLink::News news_;      // guarded by mutex_
  LogIndex publishedIndex_;  // guarded by mutex_
  OwnershipMap map_;         // guarded by mutex_
};

class LinkInside final : public NodeLink {
 public:
  explicit LinkInside(RunningNode& node) : node_(node) {}
  ~LinkInside() override {
    if (relay_) relay_->end();
  }

  MemberId self() const override { return node_.coordinator().self(); }
  void follow(News news) override {
    relay_ = std::make_shared<Relay>(std::move(news));
    node_.addObserver(relay_);
  }
  std::optional<ClusterNode> nodeOf(MemberId member) const override {
    const auto state = node_.cluster().reader.state();
    const NodeRecord* record = state->findNode(member);
    return record != nullptr ? std::optional(publicNode(*record)) : std::nullopt;
  }

  void report(StoreReport report, Told told) override {
    std::optional<Idempotency> idempotency;
    if (std::string key = startKey_->of(report); !key.empty()) idempotency = {std::move(key), {}};
    const auto key = idempotency ? startKey_ : nullptr;
    node_.cluster().proposer.propose(
        std::visit([](auto& command) { return CommandBody(std::move(command)); }, report),
        {node_.loop().now() + kProposalLimit, std::move(idempotency)},
        [relay = relay_, &node = node_, told = std::move(told),
         key](const facade::Answer<Outcome>& response) {
          if (response && key) key->decided();
          relay->answer(told, node, response && response.value().applied(),
                        response ? response.value().message : response.failure().message);
        });
  }
  void refresh(Told told) override {
    relay_->answer(told, node_, node_.cluster().reader.state()->exists(),
                   "this node is not yet part of a cluster");
  }
  void catchUp(Duration limit, Told told) override {
    node_.cluster().proposer.readBarrier(
        node_.loop().now() + limit,
        [relay = relay_, &node = node_, told = std::move(told)](const facade::Answer<LogIndex>& response) {
          relay->answer(told, node, response.ok(), response ? "" : response.failure().message);
        });
  }
  void confirmInSync(Told told) override {
    const std::string reason =
        facade::whyApplicationIsNotInSync(*node_.cluster().reader.state(), node_.cluster().local.node());
    told(reason.empty(), reason);
  }
  void heartbeat(std::uint64_t run) override { node_.cluster().local.storeHeartbeat(run); }
  Log& log() override { return node_.log(); }

 private:
  RunningNode& node_;
  const std::shared_ptr<StartKey> startKey_ = std::make_shared<StartKey>();
  std::shared_ptr<Relay> relay_;
};

}  // namespace

std::unique_ptr<NodeLink> linkInside(RunningNode& node) { return std::make_unique<LinkInside>(node); }

}  // namespace clusterkit
