// A facade::Cluster without consensus, store or transport: the real state and the real apply, driven by a test.
// Like the real one, it answers writes and barriers from a thread of its own, unless it is told to answer at
// once.
#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "api/common/backends.hpp"
#include "cluster/apply/apply.hpp"
#include "cluster/codec/event_lines.hpp"
#include "cluster/replication/value_history.hpp"

namespace clusterkit::http::test {

class FakeCluster : public StateReader, public Proposer, public LocalNode, public LeaderRequests {
 public:
  // ThreeNodes: node-1 (member 1, leader), node-2 (member 2), node-3 (member 3, learner); 4 partitions, 2
  // copies; the last 200 events.
  // NewCluster has the same nodes, and is protected and checks Host. Call upgrade() before anything else.
  enum class Start { Empty, ThreeNodes, NewCluster };
  // AtOnce: before the call returns; holdBack() then holds nothing.
  enum class Answers { OnItsThread, AtOnce };
  explicit FakeCluster(Start start = Start::ThreeNodes, Answers answers = Answers::OnItsThread);
  ~FakeCluster() override;

  operator const Cluster&() const { return parts_; }

  // Applies a command as if the log had brought it.
  Outcome apply(CommandBody body, std::optional<Idempotency> idempotency = {});
  // The cluster has acknowledged this command, and this node applies it only when it has to.
  void applyAtNextBarrier(CommandBody body);
  // Raises all nodes and the cluster from kOldestLiveLevel to kNewestLevel.
  void upgrade();
  // From now on every call is answered with this; nothing is applied.
  void fail(std::optional<Failure> failure);
  // From now on the node reports this stall. Waiting requests are told, as by a real node.
  void stall(std::optional<Stall> stall);
  void setMembership(Membership membership);
  // The next write or barrier is held back until release().
  void holdBack();
  void release();

  // What reached the interface.
  std::vector<JoinRequest> joins() const;
  std::vector<WriteOptions> writes() const;
  int barriers() const;
  // A request for a held lock is reported as queued, but the test has to grant it.
  std::vector<AcquireLockDuty> lockRequests() const;
  std::vector<AbandonLockDuty> abandonedLocks() const;

  NodeView view;
  std::optional<DiskRoom> room;
  std::vector<PluginView> loaded;
  std::vector<MetricFamily> families;
  std::vector<LoadSample> load;
  RebalancePlan plan;
  std::vector<PartitionLoad> loads;  // the last ones that a worker has reported
  std::optional<NodeId> transferredTo;
  EventLines lines;

  Published<ClusterState>::Reading state() const override { return state_.read(); }
  std::shared_ptr<const Membership> membership() const override;
  NodeView node() const override;
  bool holdsLease() const override { return leaseLeft({}) > Duration(); }
  Duration leaseLeft(LogIndex) const override { return lease; }
  std::pair<std::string_view, MemberId> identity() const override { return {"node-1", node().member}; }
  std::atomic<Duration> lease{std::chrono::milliseconds(1500)};
  std::optional<DiskRoom> disk() const override { return room; }
  std::vector<PluginView> plugins() const override { return loaded; }
  std::vector<MetricFamily> metrics() const override { return families; }
  std::vector<LoadSample> recentLoad() const override { return load; }
  std::optional<std::uint64_t> stateHashAt(LogIndex index) const override;

  EventLines& eventLines() override { return lines; }
  ValueHistory& valueHistory() override { return valueHistory_; }
  void onChanges(const void* owner, std::function<void()> notice) override;

  void propose(CommandBody body, WriteOptions options, Callback<Outcome> done) override;
  void readBarrier(MonotonicTime deadline, Callback<LogIndex> done) override;
  void ask(Duty duty, MonotonicTime deadline, Callback<DutyResult> done) override;
  void seenBy(const std::string&) override {}
  void storeHeartbeat(std::uint64_t) override {}

 private:
  // Runs `work` on the fake's thread, after what was given before; or here and now.
  void post(std::function<void()> work);
  void run();
  void notifyListeners() const;
  template <class T>
  bool failed(const Callback<T>& done);
  // As the leader, on the fake's thread.
  Answer<DutyResult> carryOut(const JoinDuty& duty);
  Answer<DutyResult> carryOut(const AnnounceDuty& duty);
  Answer<DutyResult> carryOut(const RemoveDuty& duty);
  Answer<DutyResult> carryOut(const TransferDuty& duty);
  Answer<DutyResult> carryOut(const RebalanceDuty& duty);
  Answer<DutyResult> carryOut(const PreviewDuty& duty) const;
  Answer<DutyResult> carryOut(const FinishUpgradeDuty& duty);
  Answer<DutyResult> carryOut(const RenewSessionDuty& duty) const;
  Answer<DutyResult> carryOut(const AcquireLockDuty& duty);
  Answer<DutyResult> carryOut(const AbandonLockDuty& duty);
  Answer<DutyResult> carryOut(const RenewWorkerDuty& duty);
  Answer<DutyResult> carryOut(const GroupLoadsDuty& duty) const;
  static Answer<DutyResult> carryOut(const StopCheckDuty& duty);
  DutyResult write(CommandBody body, const WriteOptions& options);

  const Cluster parts_{*this, *this, *this, *this};
  const Answers answers_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<std::function<void()>> queue_;
  bool stopping_ = false;
  bool held_ = false;
  std::optional<Failure> failure_;
  Published<std::optional<Stall>> stall_{std::make_unique<const std::optional<Stall>>()};
  std::shared_ptr<const Membership> membership_;
  std::vector<JoinRequest> joins_;
  std::vector<WriteOptions> writes_;
  std::vector<AcquireLockDuty> lockRequests_;
  std::vector<AbandonLockDuty> abandonedLocks_;
  int barriers_ = 0;
  std::vector<CommandBody> unapplied_;
  std::map<const void*, std::function<void()>> listeners_;
  std::mutex applying_;
  StateBuilder builder_;
  ValueHistory valueHistory_;
  Published<ClusterState> state_;
  std::thread thread_;
};

NodeSpec specOf(std::uint64_t number);  // node-<number>

}  // namespace clusterkit::http::test
