// One run of one member: the real plugin stack with the real consensus plugin, the real coordinator and
// apply, on simulated time, wires and disk. Its destruction is its crash.
#pragma once

#include <optional>

#include "cluster/replication/coordinator.hpp"
#include "controller/announcer.hpp"
#include "controller/store_watch.hpp"
#include "host/ports/plugin_stack.hpp"
#include "runtime/workers.hpp"
#include "simulation/engine/engine_link.hpp"
#include "simulation/moves/program_host.hpp"
#include "simulation/plan.hpp"
#include "simulation/swap/node_plugins.hpp"
#include "simulation/workloads/sinks.hpp"
#include "simulation/world/components.hpp"
#include "simulation/world/disk_store.hpp"
#include "simulation/world/network_transport.hpp"
#include "swap/consensus_swap.hpp"
#include "swap/join_snapshot.hpp"
#include "swap/transport_swap.hpp"

namespace clusterkit::sim {

// What a run needs of its simulation; outlives it.
struct NodeParts {
  const Plan& plan;
  Scheduler& scheduler;
  Network& network;
  Dice& dice;
  Trace& trace;
  Witness& witness;
  bool& somebodyLostPower;
  const bool& calmSinks;
  FakeEtcd* etcd;  // only with Plan::engine
  Network* secondNetwork = nullptr;
};

// Who it is; the disk outlives the run.
struct NodeIdentity {
  MemberId member;
  std::uint64_t boot = 1;  // rises with every run
  ClusterId cluster;
  BootKind empty = BootKind::Join;  // what it does with an empty disk
  Version version = Version::Ours;
  NodePlugins* plugins = nullptr;  // only with Plan::swaps
};

// What it says of itself when it joins, or comes back.
NodeSpec nodeSpecOf(MemberId member, std::uint64_t boot);
// Applies Plan::level, and adds the service of the plan's programs. Its port is the number of the member.
NodeSpec nodeSpecIn(const Plan& plan, MemberId member, std::uint64_t boot);

class SimNode final : private ConsensusListener, private ClusterObserver {
 public:
  SimNode(const NodeParts& parts, const NodeIdentity& identity, Disk& disk,
          std::span<const MemberId> everybody);
  ~SimNode() override;
  SimNode(const SimNode&) = delete;
  SimNode& operator=(const SimNode&) = delete;

  MemberId member() const { return identity_.member; }
  std::uint64_t boot() const { return identity_.boot; }
  Power& power() { return power_; }
  SimulatedLoop& loop() { return loop_; }
  Coordinator& coordinator() { return coordinator_; }
  const Coordinator& coordinator() const { return coordinator_; }
  StoreWatch& storeWatch() { return duties_->storeWatch; }  // only with Plan::duties
  LeaderGate& gate() { return duties_->gate; }              // only with Plan::duties
  SimSinks& sinks() { return *sinks_; }                     // only with Plan::sinks, of a running one
  ProgramHost& programs() { return *programs_; }  // This requires Plan::hostsPrograms, and a running node.
  bool isRunning() const { return running_ && power_.isOn(); }  // its consensus has been started
  bool leads() const { return isRunning() && role_ == Role::Leader; }
  Term term() const { return term_; }  // in which it has its role
  void introduce(MemberId peer);

  const PluginSetup& setup() const { return plugins_.recorded; }  // These plugins run now.
  void scan(const SimNode& other);                                // It stands for join/peer_scanner.

 private:
  // To the trace, when every step of it is shown.
  struct TracedLog final : public Log {
    TracedLog(Trace& out, MemberId of) : trace(out), member(of) {}
    bool enabled(LogLevel) const override { return trace.echoes(); }
    void write(LogLevel level, std::string_view event, Fields fields) override {
      trace.say(member.value, level, event, fields);
    }
    Trace& trace;
    const MemberId member;
  };

  struct Duties {
    Duties(const LeaderDuties::Parts& parts, const ControllerOptions& options,
           LeaderDuties::Founding founding, const NodeSpec& self);
    LeaderDuties leader;
    LeaderGate gate;
    Announcer announcer;
    StoreWatch storeWatch;
  };

  void takeDuties(const ControllerOptions& options);
  void takeSinks();
  void start();
  void startWith(const StoreImage& image, const LogName& log);
  void startConsensus(BootKind kind, std::uint64_t log);
  NodeSpec spec() const;
  NetworkTransportParts transportParts(bool second, const Disk& disk);
  void fatal(const std::string& reason, PluginExit exit);

  // swap/node_swaps.cpp
  bool awaitsTransport() const { return plugins_.configured.secondTransport != setup().secondTransport; }
  void addStandbys();
  void openLog(const StoreImage& image);
  void fetchSnapshot(const LogName& log);
  void takeSwaps(const LogName& log);
  void recordSetupSoon();
  void harmSwitch();
  bool commitUpToSeal(std::span<const Committed> entries);

  // ConsensusListener: told to the witness, then to the coordinator.
  bool commit(std::span<const Committed> entries) override;
  void role(Role role, Term term, MemberId leader) override;
  void members(std::span<const Member> members, LogIndex index) override;
  void snapshot(const SnapshotMeta& meta) override;
  void restore(const SnapshotMeta& meta, Restored restored) override;
  // ClusterObserver
  void onState(const ClusterState& state, Events events) override;
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

  const NodeParts parts_;
  const NodeIdentity identity_;
  NodePlugins plugins_;
  Disk& disk_;
  Power power_;
  const DiskStoreParts storeParts_;
  const NetworkTransportParts transportParts_;
  const ck_config storeConfig_, transportConfig_;
  TracedLog log_;
  NoMetrics metrics_;
  SimulatedLoop loop_;
  EngineLinkParts engineParts_;
  const ck_config consensusConfig_;
  LoopWorkers workers_;
  Coordinator coordinator_;
  LogIndex offered_;  // the last entry that the consensus has handed over
  Instances instances_;
  std::optional<PluginStack> stack_;
  std::optional<Duties> duties_;
  std::optional<SimSinks> sinks_;
  std::optional<ProgramHost> programs_;
  std::optional<JoinSnapshot> joinSnapshot_;
  std::optional<ConsensusSwap> consensusSwap_;
  std::optional<TransportSwap> transportSwap_;
  bool running_ = false;
  Role role_ = Role::Follower;
  Term term_;
};

}  // namespace clusterkit::sim
