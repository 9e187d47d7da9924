// What one seed draws before anything runs: the size of the cluster, its options, its work, and which faults
// there are at all. Few kinds of faults at a time find more than all of them always (swarm testing, Groce et
// al., ISSTA 2012).
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "cluster/model/cluster_facts.hpp"
#include "controller/leader_duties.hpp"
#include "events/sink_rules.hpp"
#include "simulation/engine/engine_plan.hpp"
#include "simulation/world/components.hpp"
#include "simulation/world/dice.hpp"
#include "simulation/world/disk.hpp"
#include "simulation/world/network.hpp"

namespace clusterkit::sim {

enum class Fault : std::uint8_t {
  Kill,        // one node, between two events
  KillMidway,  // one node, between two of its effects
  KillMany,    // any number, at the same moment
  Corrupt,     // one node loses its power, and a bit of what it has synced
  Rot,         // a bit flips under a node that runs on
  Isolate,     // one node from all others
  CutPair,     // one pair, both ways
  CutOneWay,   // one pair, one way
  Deafen,      // one node sends and does not hear
  Split,       // two halves
  Bridge,      // two halves, joined by one node
  Flap,        // one pair comes and goes
  Depose,      // the leader, from all or all but one
  Reset,       // all connections of one node end, and begin anew
  Weather,     // loss, duplicates and delays are drawn anew
  SlowDisk,
  FullDisk,
  BrokenDisk,  // syncs fail, until the node has ended of it
  JumpClock,   // one node's wall clock
  Freeze,      // one node stands still for a while
};
constexpr std::size_t kFaults = static_cast<std::size_t>(Fault::Freeze) + 1;
std::string_view name(Fault fault);

// A hook sink of every node, and how well it does its work.
struct SinkPlan {
  SinkRules rules;
  Duration answerMax{};
  std::uint32_t failPercent = 0;
  std::uint32_t latePercent = 0;  // of its answers come when their time is over
};

enum class Backend : std::uint8_t { Raft, Etcd, Swap };

struct Plan {
  explicit Plan(std::uint64_t seed, Backend backend = Backend::Raft);

  // How many are to vote once the cluster is founded: all, or as many as the leader's duties choose.
  // On an engine, every member counts.
  std::size_t voters() const;

  std::uint64_t seed;
  std::size_t nodes = 3;
  RaftOptions raft;  // on an engine, it only sets the pace of faults
  std::optional<EnginePlan> engine;
  bool swaps = false;  // The cluster begins on Raft, and changes its plugins again and again.
  ClusterFacts facts;
  // The cluster is bootstrapped at this level. Its first members know no higher one until they restart.
  FeatureLevel level = kNewestLevel;

  std::size_t clients = 3, keys = 2;
  std::uint32_t readPercent = 40;  // of what they do
  // Of them only read, at the oldest of those who take themselves for the leader.
  std::uint32_t watchPercent = 0;
  Duration thinkMax{};
  Duration operatorPauseMax = std::chrono::milliseconds(800);
  Duration safety{};  // how long faults may happen

  std::vector<Fault> faults;
  Duration betweenFaultsMax{};
  std::uint32_t mendPercent = 40;  // of the nemesis' turns
  LinkFaults weather;              // the worst of it
  Duration restartMax{};
  bool readsMessages = false;  // what Raft sends is decoded and compared with the disks
  bool mixesVersions = false;  // each start of a member may be an upgrade, or the way back
  std::size_t snapshotPiece = std::size_t{1} << 20;  // what a store reads at once, and a message carries
  // A batch without CK_BATCH_SYNC waits this long for a later one. Without a limit, crashes lose more such
  // batches, but a node that watches its idle disk finds it hanging.
  std::optional<Duration> lazySyncDelay;
  bool changesMembers = false, transfersLeadership = false, changesOwners = false;
  // The leader has its real duties: it probes, and decides who is down, who votes and what moves. Without
  // them the operator does what they could decide, and what they never would.
  std::optional<ControllerOptions> duties;
  // The application has stores beside the nodes that lose nothing (`handoff = safe`).
  bool stores = false;
  bool hostsPrograms = false;  // Each node has a ProgramHost. That requires `duties`, and excludes `sinks`.
  bool waitsForLocks = false;  // The clients of a lock also wait in its queue. That requires `duties`.
  std::vector<SinkPlan> sinks;
  bool ordersSinks = false;  // they are held, let go, and told to repeat
  bool keepsBacklogs = false;

 private:
  void drawOptions(Dice& dice);
  void drawWork(Dice& dice);
  void drawFaults(Dice& dice);
  void drawDeposedLeaders(Dice& dice);
  void drawDuties(Dice& dice);
  void drawSinks(Dice& dice);
  void drawEngine();
  void drawSwaps(Dice& dice);
  SinkPlan someSink(Dice& dice, std::size_t number) const;
};

}  // namespace clusterkit::sim
