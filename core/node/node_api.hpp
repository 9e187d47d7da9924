// What the HTTP API needs of this node (http/cluster_api.hpp), made of the coordinator, the leader gate and
// the published state. Calls come from the HTTP loop and are posted to the node loop; answers leave from the
// node loop.
#pragma once

#include <atomic>
#include <filesystem>
#include <map>
#include <memory>
#include <vector>

#include "cluster/codec/event_lines.hpp"
#include "controller/leader_gate.hpp"
#include "controller/store_watch.hpp"
#include "facade/cluster_api.hpp"
#include "node/exposure.hpp"
#include "runtime/metrics_registry.hpp"

namespace clusterkit {

class NodeApi final : public http::ClusterApi, public ClusterObserver {
 public:
  struct Self {
    NodeId id;
    std::string name;
    MemberId member;
    std::string httpAddress;
    Peer peer;
    std::uint64_t boot = 0, previousBoot = 0;
    std::vector<http::PluginView> plugins;
    std::filesystem::path dataDir;
  };

  // Registers itself with the coordinator; everything given outlives this object.
  NodeApi(EventLoop& loop, Coordinator& coordinator, LeaderGate& gate, MetricsRegistry& metrics,
          EventLines& lines, Self self);
  ~NodeApi() override;
  NodeApi(const NodeApi&) = delete;
  NodeApi& operator=(const NodeApi&) = delete;

  // [loop] From now on consensus runs: its numbers are published, at once when they change with the state and
  // soon after otherwise. Before and after, the role is NotStarted.
  void watchConsensus();
  void stop();  // [loop] what waits is answered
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

  Published<ClusterState>::Reading state() const override { return coordinator_.state(); }
  std::shared_ptr<const Membership> membership() const override { return coordinator_.membership(); }
  http::NodeView node() const override;
  std::optional<http::DiskRoom> disk() const override;
  std::vector<http::PluginView> plugins() const override { return self_.plugins; }
  std::vector<MetricFamily> metrics() const override { return metrics_.families(); }
  bool caughtUp() const { return caughtUp_; }  // see http::NodeView
  std::optional<std::uint64_t> stateHashAt(LogIndex index) const override {
    return coordinator_.stateHashAt(index);
  }

  EventLines& eventLines() override { return lines_; }
  void onEvents(std::function<void()> notice) override;
  void onChanges(std::function<void()> notice) override;
  void seenBy(const std::string& asker) override;
  void storeHeartbeat(std::uint64_t run) override { storeWatch_.heartbeat(run); }

  void propose(CommandBody body, http::WriteOptions options, http::Callback<Outcome> done) override;
  void readBarrier(MonotonicTime deadline, http::Callback<LogIndex> done) override;
  void acquireLocks(CommandBody wish, http::WriteOptions options, http::Callback<Outcome> done) override;
  void renewSession(std::string session, MonotonicTime deadline, http::Callback<LogIndex> done) override;
  void join(http::JoinRequest request, MonotonicTime deadline,
            http::Callback<http::JoinAccepted> done) override;
  void removeNode(NodeId node, RemoveNode::Consent consent, http::WriteOptions options,
                  http::Callback<Outcome> done) override;
  void transferLeadership(std::optional<NodeId> to, http::WriteOptions options,
                          http::Callback<MemberId> done) override;
  void finishUpgrade(http::WriteOptions options, http::Callback<Outcome> done) override;
  void previewRebalance(MonotonicTime deadline, http::Callback<RebalancePlan> done) override;
  void startRebalance(http::WriteOptions options, http::Callback<Outcome> done) override;

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role role, Term term, MemberId leader) override;
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  struct Waiting {
    MonotonicTime deadline;
    Task ready;
  };
  using DutyDone = std::function<void(Result<DutyResult>)>;

  // What a change that goes through the leader waits for before its answer is passed on: that it can be seen
  // here too. A node that is removed sees no more of the log, so its own removal does not wait.
  enum class Wait : std::uint8_t { UntilApplied, NotAtAll };
  void ask(Duty duty, MonotonicTime deadline, DutyDone done, Wait wait = Wait::UntilApplied);
  DutyDone answerWith(http::Callback<Outcome> done);  // with the outcome of the leader's command
  // Runs `ready` once this node has applied `index`, or when the time is over: then the change is true, only
  // not here yet.
  void whenApplied(LogIndex index, MonotonicTime deadline, Task ready);
  void observe(Timing& timing, MonotonicTime since);
  void refresh();
  void watchCommits(const ConsensusStatus& status);
  void refreshLater();
  void catchUp();

  EventLoop& loop_;
  Coordinator& coordinator_;
  LeaderGate& gate_;
  StoreWatch storeWatch_{loop_, coordinator_};
  const MetricsRegistry& metrics_;
  Timing &writeSeconds_, &readSeconds_;
  EventLines& lines_;
  const Self self_;
  const MonotonicTime startedAt_;
  Published<ConsensusStatus> status_;
  std::atomic<bool> consensusRuns_{false};
  std::atomic<bool> storeFull_{false};
  std::atomic<bool> caughtUp_{false};
  std::atomic<bool> commitsWait_{false};
  std::atomic<Duration> clockAhead_{Duration()};
  LogIndex committed_;
  MonotonicTime waitsSince_{};
  bool catchingUp_ = false;
  MonotonicTime lookedAt_{};
  Published<Exposure> exposure_;
  Published<Notices> notices_;
  Notices present_;     // the loop's own copy of it
  bool ended_ = false;  // what it says as its problem stays
  std::function<void(const std::string&)> seen_;
  std::multimap<LogIndex, Waiting> waiting_;
  std::function<void()> eventNotice_, changeNotice_;
  EventSeq noticedEvent_;  // the next one when the last notice was given
  TimerId refreshing_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
