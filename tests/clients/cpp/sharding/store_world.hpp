// Simulates a few stores on the real replicated state, from a seed. Nodes see the state late, messages are
// lost, and stores die with or without their data. Nodes are declared down rightly and wrongly, and
// partitions move. The cluster loses state through lost data directories, restores, recoveries and new
// clusters.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "clients/cpp/sharding/store_clients.hpp"
#include "clients/cpp/sharding/store_counters.hpp"
#include "clients/cpp/sharding/store_ledger.hpp"
#include "cluster/apply/apply.hpp"

namespace clusterkit {

struct StorePlan {
  int nodes = 3;
  std::uint32_t partitions = 2;
  std::uint32_t replicas = 2;
  int keys = 2;
  // These are the rates of the faults, per second.
  double crashes = 0, losses = 0, suspicions = 0, moves = 0, storesAlone = 0;
  double brokenDisks = 0, cuts = 0, lostDirectories = 0, removals = 0, restores = 0, recoveries = 0,
         newClusters = 0;
  double messageLoss = 0;
  double slowCopies = 0;  // This fraction of the keys is copied slowly.
  // Even the last in-sync owners lose their data, so only the StoreLedger can check the run.
  bool losesAll = false;
  FeatureLevel level = kNewestLevel;
  StoreClients::Way clients = StoreClients::Way::ByPrimary;
  // These are further rates: a store cannot connect to one or all others, or it restarts cleanly.
  double oneWayCuts = 0, cleanStops = 0;
  // In a healthy cluster, one store cannot connect to any other, and must not acknowledge writes alone. This
  // needs three copies, and no other faults.
  double isolations = 0;
  std::uint32_t counters = 0;
  double hastyUpdates = 0.2;  // This fraction of the updates has a short timeout.
  // At this rate, a store restarts on another disk, even with the last copy, and later on its own again.
  double unmounts = 0;
};

// Stores, their clients and their maps know node N as MemberId(N), even after it has lost its data directory.
class StoreWorld final : private StoreSurroundings {
 public:
  StoreWorld(std::uint64_t seed, const StorePlan& plan);
  ~StoreWorld() override;

  // Runs clients and faults for the time `faults`, and then continues without faults until nothing changes.
  // Returns what is wrong, or an empty string.
  std::string run(Duration faults);
  const StoreClients& clients() const { return clients_; }
  StoreClients& clients() { return clients_; }
  const StoreCounters& counters() const { return counters_; }
  int promotions() const { return promotions_; }  // Counts the promotions that the operator had to make.

  // --- For directed tests ---

  std::string comeToRest();
  void pass(Duration time) { scheduler_.runFor(time); }
  MonotonicTime now() const { return scheduler_.now(); }
  const ClusterState& state() const { return builder_.state(); }
  SimulatedStore& store(MemberId name) { return at(name).store; }
  void cut(MemberId from, MemberId to) { cuts_.emplace(from, to); }
  // The store cannot connect to the others, but still responds to their requests.
  void blockConnectionsOf(MemberId name);
  void heal() {
    cuts_.clear();
    blocked_.clear();
  }
  void stopLog(MemberId name, bool stops);  // While `stops` is true, the store's node applies no new entries.

 private:
  // Node is the node beside a store, with the part of the log that it has applied.
  struct Node {
    Node(StoreSurroundings& around, MemberId name) : store(around, name), member(name) {}
    SimulatedStore store;
    MemberId member;  // This is the member id of its data directory.
    bool runs = true, isDeaf = false;
    std::uint64_t boot = 1;
    ClusterState heard;
    LogIndex newest;  // This is the newest index that is on its way to the node.
    MonotonicTime hearsAt{}, diedAt{}, beatAt{};
    // These wait until the node has applied an index.
    std::vector<std::pair<LogIndex, StorePorts::Done>> waiting;
    SimulatedStore::Disk image;       // an older copy of the store's disk
    SimulatedStore::Disk mountPoint;  // what the store has written while its own disk was not mounted
  };

  // StoreSurroundings
  Scheduler& scheduler() override { return scheduler_; }
  Duration delay() override { return std::chrono::microseconds(100 + below(chance(0.1) ? 300'000 : 3'000)); }
  Duration copyDelay() override { return chance(plan_.slowCopies) ? upTo(std::chrono::seconds(4)) : delay(); }
  bool arrives(MemberId from, MemberId to) override;
  bool connects(MemberId from, MemberId to) override { return !blocked_.contains({from, to}); }
  SimulatedStore* storeOf(MemberId name) override;
  void propose(MemberId from, StoreReport report, StorePorts::Done onDone) override;
  void catchUp(MemberId from, StorePorts::Done onDone) override;
  void heartbeat(MemberId from, std::uint64_t run) override;
  void dropped(MemberId name, PartitionId partition) override { ledger_.dropped(name, partition); }

  Node& at(MemberId name) { return *nodes_[name.value - 1]; }
  const Node& at(MemberId name) const { return *nodes_[name.value - 1]; }
  NodeSpec specOf(const Node& node) const;
  bool isMember(const Node& node) const { return state().findNode(node.member) != nullptr; }
  void found(Node& founder);
  Outcome commit(CommandBody body);
  void checkRecordedChanges();
  void judge();
  void deliver(Node& node);
  static void completeCaughtUpCalls(Node& node);
  void waitFor(Node& node, LogIndex index, StorePorts::Done onDone);

  void clientTurn();
  void leader();
  void watchStore(Node& node);
  void operate();
  void beginMove();
  void setStatus(const Node& node, NodeStatus status);
  std::string whatIsWrong() const;
  std::string readAllAt(std::uint32_t turn);

  // store_counting.cpp
  void counterTurn();
  std::string checkCounters();

  // store_faults.cpp
  void nemesis();
  void crashStore(Node& node, bool withData);
  void unmount(Node& node);
  void remountLater(Node& node, SimulatedStore::Disk volume);
  void stopNode(Node& node, bool withDirectory);
  void stopAll(const Node* survivor);
  void breakForAWhile(Node& node, bool disk);
  void cutOneWay(MemberId name);
  void isolate(MemberId name);
  void checkIsolation(MemberId name, MonotonicTime until);
  void exitAfterHandover(Node& node, MonotonicTime deadline);
  void restore(const ClusterState& copy, Node& survivor);
  void bootstrapAgain(Node& founder);
  bool mayLoseData(const Node& node) const;
  bool knowsAllNodes(const ClusterState& copy) const;

  std::uint64_t below(std::uint64_t limit) { return scheduler_.randomness()() % limit; }
  bool chance(double probability) { return static_cast<double>(below(1'000'000)) < probability * 1e6; }
  Duration upTo(Duration most) { return Duration(below(static_cast<std::uint64_t>(most.count()))); }
  WallTime wallTime() const { return WallTime(scheduler_.now().time_since_epoch()); }

  Scheduler scheduler_;
  StorePlan plan_;
  StateBuilder builder_{ClusterState()};
  OwnershipMap followed_;  // This map is updated by changes, as an embedded store's is.
  std::uint64_t sequence_ = 0, lastMember_ = 100;
  std::vector<std::unique_ptr<Node>> nodes_;
  StoreClients clients_;
  StoreLedger ledger_;
  std::set<std::pair<MemberId, MemberId>> cuts_, blocked_;
  StoreCounters counters_{*this};
  std::string wrongIsolation_;
  std::set<PartitionId> remounted_;  // The data of these has returned, so they must resume without a command.
  std::vector<ClusterState> backups_;
  bool leads_ = false, peace_ = false, awaitsAdoption_ = false, isUnmounted_ = false;
  int promotions_ = 0;
};

}  // namespace clusterkit
