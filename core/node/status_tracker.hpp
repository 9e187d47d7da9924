// What this node says of itself, kept current on the node loop so that any thread can read it.
#pragma once

#include <atomic>
#include <functional>
#include <vector>

#include "cluster/replication/serving_monitor.hpp"
#include "controller/store_watch.hpp"
#include "datadir/disk_space.hpp"
#include "facade/load_history.hpp"
#include "facade/local_node.hpp"
#include "node/exposure.hpp"
#include "runtime/metrics_registry.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

class StatusTracker final : public facade::LocalNode, public ClusterObserver {
 public:
  struct Self {
    NodeId id;
    std::string name;
    MemberId member;
    std::string httpAddress;
    Peer peer;
    std::uint64_t boot = 0, previousBoot = 0;
    std::vector<facade::PluginView> plugins;
  };

  // Registers itself with the coordinator; everything given outlives this object.
  StatusTracker(EventLoop& loop, Coordinator& coordinator, const MetricsRegistry& metrics, Self self);
  StatusTracker(const StatusTracker&) = delete;
  StatusTracker& operator=(const StatusTracker&) = delete;

  // [loop] From now on consensus runs: its numbers are published, at once when they change with the state and
  // soon after otherwise. Before and after, the role is NotStarted.
  void watchConsensus();
  void stop() { consensusRuns_ = false; }  // [loop]
  // [loop] It runs no longer, for a reason that an operator has to see to.
  void endConsensus(const std::string& problem);
  // [loop] What /ready and the status say beside the state.
  struct Notices {
    std::string problem;
    std::vector<std::string> warnings;
    std::optional<std::string> founder;
    std::string waitsFor;
    NodeConditions news;
  };
  void notice(const std::function<void(Notices&)>& change);
  // [loop] Whether access is closed, the state says.
  void expose(const Exposure& exposure) { exposure_.publish(std::make_unique<const Exposure>(exposure)); }
  // [loop] `seen` hears of each node that asks for this one's status.
  void onSeen(std::function<void(const std::string& asker)> seen) { seen_ = std::move(seen); }
  // [loop] Before the first request. All are called on any thread.
  struct Sources {
    std::function<std::vector<facade::CertificateEnd>()> httpCertificates;
    std::function<facade::LoopPulse()> pulse;
    DiskSpaceReader diskSpace;
  };
  void readFrom(Sources sources) { sources_ = std::move(sources); }

  facade::NodeView node() const override;
  std::optional<facade::DiskRoom> disk() const override;
  std::vector<facade::PluginView> plugins() const override { return self_.plugins; }
  std::vector<MetricFamily> metrics() const override { return metrics_.families(); }
  std::vector<facade::LoadSample> recentLoad() const override { return load_.samples(); }
  std::vector<facade::CertificateEnd> certificates() const override;
  facade::LoopPulse pulse() const override { return sources_.pulse ? sources_.pulse() : facade::LoopPulse{}; }
  bool isStalled() const override { return coordinator_.serving().isStalled(); }
  bool caughtUp() const { return coordinator_.serving().status().caughtUp; }  // see facade::NodeView
  void seenBy(const std::string& asker) override;
  void storeHeartbeat(std::uint64_t run) override { storeWatch_.heartbeat(run); }

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role role, Term term, MemberId leader) override;
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  void refresh();
  void refreshLater();
  void onRefreshTimer();

  EventLoop& loop_;
  Coordinator& coordinator_;
  StoreWatch storeWatch_{loop_, coordinator_};
  const MetricsRegistry& metrics_;
  facade::LoadHistory load_{metrics_};
  const Self self_;
  const MonotonicTime startedAt_;
  Published<ConsensusStatus> status_;
  std::atomic<bool> consensusRuns_{false};
  std::atomic<bool> storeFull_{false};
  std::atomic<Duration> clockAhead_{Duration()};
  Published<Exposure> exposure_;
  Published<Notices> notices_;
  Notices present_;     // the loop's own copy of it
  bool ended_ = false;  // what it says as its problem stays
  std::function<void(const std::string&)> seen_;
  Sources sources_;
  LoopTimer refreshTimer_{loop_, [this] { onRefreshTimer(); }};
  Lifetime lifetime_;
};

}  // namespace clusterkit
