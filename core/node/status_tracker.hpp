// The status of this node, for readers on any thread.
#pragma once

#include <atomic>
#include <functional>
#include <vector>

#include "cluster/replication/lease_clock.hpp"
#include "cluster/replication/serving_monitor.hpp"
#include "cluster/replication/state_age.hpp"
#include "controller/store_watch.hpp"
#include "datadir/disk_space.hpp"
#include "facade/load_history.hpp"
#include "facade/local_node.hpp"
#include "node/exposure.hpp"
#include "runtime/metrics_registry.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

// StatusTracker collects the node's status on the node loop and publishes it. The functions of
// facade::LocalNode and caughtUp() may be called on any thread. Call all others on the node loop.
class StatusTracker final : public facade::LocalNode, public ClusterObserver {
 public:
  // Self holds the facts that are known when the node starts.
  struct Self {
    NodeId id;
    std::string name;
    MemberId member;
    std::string httpAddress;
    Peer peer;
    std::uint64_t boot = 0, previousBoot = 0;
    std::vector<facade::PluginView> plugins;
  };

  // Registers the object as an observer of `coordinator`. All references must outlive it.
  StatusTracker(EventLoop& loop, Coordinator& coordinator, const MetricsRegistry& metrics, Self self);
  StatusTracker(const StatusTracker&) = delete;
  StatusTracker& operator=(const StatusTracker&) = delete;

  // Begins to publish the status of the consensus, which must be running. It is refreshed with each new state
  // or role, and otherwise every 200 to 300 ms. Before this call and after stop(), the role is NotStarted.
  void watchConsensus();
  void stop() { consensusRuns_ = false; }
  // Works like stop(), and reports `problem`, which an operator has to fix. Later notices are ignored.
  void endConsensus(const std::string& problem);
  // Notices are what /ready and the status report in addition to the state. facade::NodeView describes the
  // fields.
  struct Notices {
    std::string problem;  // While the consensus runs, the only problem is that of a second cluster.
    std::vector<std::string> warnings;
    std::optional<std::string> founder;
    std::string waitsFor;
    NodeConditions news;
    bool staleSeeds = false, doubtsSeeds = false;
    std::vector<std::string> addressWarnings;
  };
  // Lets `change` edit the notices, and publishes the result.
  void notice(const std::function<void(Notices&)>& change);
  // Publishes `exposure`. Its field `access` applies only until the node has a state.
  void expose(const Exposure& exposure) { exposure_.publish(std::make_unique<const Exposure>(exposure)); }
  // Publishes whether the configuration has node.voter = false.
  void setDeclinesVote(bool declines) { declinesVote_ = declines; }
  // Replaces Self::peer and Self::plugins, while the node changes its plugins.
  void setPlugins(Peer peer, std::vector<facade::PluginView> plugins);
  // Sets a callback that runs on the loop whenever another node asks for this node's status.
  void onSeen(std::function<void(const std::string& asker)> seen) { seen_ = std::move(seen); }
  // Sets a callback that runs on the loop after the first reportOldCopy().
  void onOldCopy(std::function<void()> found) { oldCopyFound_ = std::move(found); }
  // Sources supply the parts of the status that others own. They are called on any thread, and may be empty.
  struct Sources {
    std::function<std::vector<facade::CertificateEnd>()> httpCertificates;
    std::function<facade::LoopPulse()> pulse;
    DiskSpaceReader diskSpace;
  };
  // Sets the sources. Call it before the first request can arrive.
  void readFrom(Sources sources) { sources_ = std::move(sources); }

  facade::NodeView node() const override;
  std::optional<facade::DiskRoom> disk() const override;
  std::vector<facade::PluginView> plugins() const override { return changeable_.read()->plugins; }
  std::vector<MetricFamily> metrics() const override { return metrics_.families(); }
  std::vector<facade::LoadSample> recentLoad() const override { return load_.samples(); }
  std::vector<facade::CertificateEnd> certificates() const override;
  facade::LoopPulse pulse() const override { return sources_.pulse ? sources_.pulse() : facade::LoopPulse{}; }
  bool isStalled() const override { return coordinator_.serving().isStalled(); }
  std::optional<Duration> stateAge(std::optional<Epoch> shown) const override { return age_.age(shown); }
  bool holdsLease() const override;
  Duration leaseLeft(LogIndex shown) const override;
  bool isStartRecorded(const ClusterState& state) const override;
  std::pair<std::string_view, MemberId> identity() const override { return {self_.id, self_.member}; }
  const LeaseClock& lease() const { return lease_; }
  std::optional<std::chrono::milliseconds> contactAge() const override;
  // See facade::NodeView::caughtUp.
  bool caughtUp() const { return coordinator_.serving().status().caughtUp; }
  facade::Lineage lineage() const override { return {secondCluster_, ended_, oldCopy_, doubtsSeeds_}; }
  void reportOldCopy() override;
  void seenBy(const std::string& asker) override;
  void storeHeartbeat(std::uint64_t run) override { storeWatch_.heartbeat(run); }

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role role, Term term, MemberId leader) override;
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  void refresh();
  void refreshLater();
  void onRefreshTimer();
  void confirmState(StateAge::Confirmed confirmed);

  EventLoop& loop_;
  Coordinator& coordinator_;
  StoreWatch storeWatch_{loop_, coordinator_};
  const MetricsRegistry& metrics_;
  facade::LoadHistory load_{metrics_};
  const Self self_;
  // This is self_ with the current peer and plugins.
  Published<Self> changeable_{std::make_unique<const Self>(self_)};
  const MonotonicTime startedAt_;
  Published<ConsensusStatus> status_;
  std::atomic<bool> consensusRuns_{false};
  std::atomic<bool> storeFull_{false};
  std::atomic<bool> declinesVote_{false};
  std::atomic<Duration> clockAhead_{Duration()};
  Published<Exposure> exposure_;
  Published<Notices> notices_;
  // This is the loop's own copy of notices_.
  Notices present_;
  // Once this is set, the notices no longer change.
  std::atomic<bool> ended_{false};
  std::atomic<bool> secondCluster_{false}, doubtsSeeds_{false};
  std::atomic<std::uint64_t> oldCopy_{0};
  std::function<void()> oldCopyFound_;
  std::function<void(const std::string&)> seen_;
  Sources sources_;
  mutable StateAge age_;
  mutable LeaseClock lease_{self_.member};
  bool renewsLease_ = false;  // This is renewsLease() for the last state.
  LoopTimer refreshTimer_{loop_, [this] { onRefreshTimer(); }};
  Lifetime lifetime_;
};

}  // namespace clusterkit
