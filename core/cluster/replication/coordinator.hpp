// The facade of the replicated state: what goes to the log, what comes from it, and the published result.
//
//   propose -> LeaderForwarder -> consensus -> commit() -> BatchApplier -> publish -> observers -> done
//
// Everything [loop] unless tagged. It knows no HTTP and takes no decision about nodes or partitions.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "base/published.hpp"
#include "cluster/apply/apply.hpp"
#include "cluster/model/state.hpp"
#include "cluster/replication/batch_applier.hpp"
#include "cluster/replication/cluster_clock.hpp"
#include "cluster/replication/leader_forwarder.hpp"
#include "cluster/replication/membership.hpp"
#include "cluster/replication/peer_link.hpp"
#include "cluster/replication/read_path.hpp"
#include "cluster/replication/recent_states.hpp"
#include "cluster/replication/snapshotter.hpp"
#include "host/ports/plugin_stack.hpp"

namespace clusterkit {

class ServingMonitor;

// Who follows the replicated state: the leader's duties, the event journal. Called on the loop, in the order
// of the log.
class ClusterObserver {
 public:
  using Events = std::span<const std::shared_ptr<const ClusterEvent>>;

  virtual ~ClusterObserver() = default;
  // After a batch was applied and published. After a restore the events are empty: the journal looks at the
  // state.
  virtual void onState(const ClusterState& state, Events events) = 0;
  virtual void onRole(Role role, Term term, MemberId leader) = 0;
  virtual void onMembers(std::span<const Member> members, LogIndex index) = 0;
};

class Coordinator final : public ConsensusListener {
 public:
  // The state cannot be continued: a command that this version does not know, a snapshot that cannot be read.
  using Fatal = UniqueFunction<void(const std::string& reason)>;

  // `background` applies the batches that exceed `workPerTurn`, and frees large states. It must outlive this object
  // and must not run blocking work. Without it, that work runs as later tasks of the loop.
  Coordinator(EventLoop& loop, Log& log, Fatal fatal, Workers* background = nullptr,
              std::uint64_t workPerTurn = kWorkPerTurn);
  ~Coordinator() override;

  // Once the stack exists, before anything of it is started; `stack` outlives the use of this object. `boot`
  // rises with every start of the member's data folder.
  void attach(PluginStack& stack, MemberId self, std::uint64_t boot);
  void addObserver(ClusterObserver& observer) { observers_.push_back(&observer); }
  // Every ticket is answered; nothing is proposed after this.
  void stop();

  Published<ClusterState>::Reading state() const { return published_.read(); }          // [any]
  std::shared_ptr<const Membership> membership() const { return *membership_.read(); }  // [any] never null
  std::optional<std::uint64_t> stateHashAt(LogIndex index) const { return recent_.hashAt(index); }  // [any]

  const ClusterState& current() const { return current_; }
  MemberId self() const { return self_; }
  std::uint64_t boot() const { return boot_; }
  MonotonicTime now() const { return loop_.now(); }
  bool leading() const { return membership()->role == Role::Leader; }
  PeerLink& peers() { return *peers_; }
  LeaderForwarder& leaderPath() { return *leaderPath_; }
  ConsensusPort& consensus() { return stack_->consensus(); }
  ServingMonitor& serving() { return *serving_; }  // [any] after attach()
  ClusterClock& clock() { return clock_; }
  const ClusterClock& clock() const { return clock_; }
  bool storeIsFull() const { return stack_->store().isFull(); }

  // What needs a higher feature level than the cluster's is refused here, after a read barrier and before it is
  // sent to anybody.
  void propose(CommandBody body, CommandRequest request, MonotonicTime deadline, WriteHandler handler,
               Route route = Route::ToLeader);
  // A linearizable read point: when it comes, state() contains every write acknowledged before the call.
  void readBarrier(MonotonicTime deadline, ReadHandler done) { reads_->barrier(deadline, std::move(done)); }

  // Returns the seal that has ended the log, or null. current() is then the first state of the next log.
  const SealLog* seal() const { return seal_ ? &*seal_ : nullptr; }
  // Ignores the running consensus from now on. Writes and linearizable reads wait for a leader of the next
  // log. A seal does this by itself.
  void closeLog();
  // Follows the consensus again. Call it just before the plugin starts with the log of this number.
  void openLog(std::uint64_t log);

  // ConsensusListener
  bool commit(std::span<const Committed> entries) override;
  void role(Role role, Term term, MemberId leader) override;
  void members(std::span<const Member> members, LogIndex index) override;
  void snapshot(const SnapshotMeta& meta) override;
  void restore(const SnapshotMeta& meta, Restored restored) override;

 private:
  void stopAt(const AppliedBatch::NotUnderstood& entry);
  void replaceState(ClusterState state);
  void takeRole(Role role, Term term, MemberId leader);
  void retireCurrentState();
  void publish(std::span<const std::shared_ptr<const ClusterEvent>> events);

  EventLoop& loop_;
  Log& log_;
  Fatal fatal_;
  BackgroundWork background_;
  BatchApplier applier_;
  PluginStack* stack_ = nullptr;
  MemberId self_;
  std::uint64_t boot_ = 0;
  ClusterClock clock_;
  std::unique_ptr<PeerLink> peers_;
  std::unique_ptr<LeaderForwarder> leaderPath_;
  std::unique_ptr<ReadPath> reads_;
  std::unique_ptr<Snapshotter> snapshots_;
  std::unique_ptr<ServingMonitor> serving_;
  std::vector<ClusterObserver*> observers_;

  ClusterState current_;
  Published<ClusterState> published_;
  Published<std::shared_ptr<const Membership>> membership_;
  RecentStates recent_;
  bool broken_ = false;
  bool closed_ = false;
  std::optional<SealLog> seal_;
  LogIndex
      origin_;  // current_ equals the snapshot at this index, so that one need not be read. 0 means none.
  Lifetime lifetime_;
};

}  // namespace clusterkit
