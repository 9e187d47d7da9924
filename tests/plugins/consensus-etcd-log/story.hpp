// Nodes with the consensus "etcd" around one fake etcd. The state of a node is the list of its commands.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "host/ports/plugin_stack.hpp"
#include "log/wire/keys.hpp"
#include "runtime/line_log.hpp"
#include "runtime/workers.hpp"
#include "simulation/engine/engine_link.hpp"
#include "simulation/world/components.hpp"
#include "simulation/world/disk_store.hpp"
#include "simulation/world/network_transport.hpp"

namespace clusterkit::sim {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;

inline constexpr ClusterId kFirstLife{0xc0ffee'0001'0001}, kSecondLife{0xc0ffee'0002'0001};

struct Directory {
  MemberId member;
  ClusterId cluster = kFirstLife;
  BootKind empty = BootKind::Join;
  std::uint64_t boot = 0;
  bool restored = false, rehearsal = false;
  bool standby = false;  // The node has not changed to etcd yet, so its plugin is only probed.
  Disk disk;
};

class EtcdLog;

class StoryNode final : private ConsensusListener {
 public:
  StoryNode(EtcdLog& story, Directory& directory, Network& network);

  ConsensusPort& consensus() { return stack->consensus(); }
  bool leads() const { return reportedRole == Role::Leader; }
  EngineProblem problem() { return consensus().engine()->problem; }
  std::string problemText() { return consensus().engine()->text; }

 private:
  bool commit(std::span<const Committed> entries) override;
  void role(Role role, Term term, MemberId leader) override;
  void members(std::span<const Member>, LogIndex) override {}
  void snapshot(const SnapshotMeta& meta) override;
  void restore(const SnapshotMeta& meta, Restored restored) override;

  bool lostPower_ = false;
  Power power_{lostPower_};
  Witness witness_;
  NoLog log_;
  NoMetrics metrics_;
  const DiskStoreParts storeParts_;
  const NetworkTransportParts transportParts_;

 public:
  SimulatedLoop loop;

 private:
  const EngineLinkParts engineParts_;
  const ck_config storeConfig_, transportConfig_, consensusConfig_;
  LoopWorkers workers_;
  Instances instances_;

 public:
  std::optional<PluginStack> stack;
  std::vector<std::string> commands;
  Role reportedRole = Role::Follower;
  Term reportedTerm;
  MemberId reportedLeader;
  int restores = 0;
};

class EtcdLog : public testing::Test {
 public:
  using Pending = std::shared_ptr<std::optional<CallOutcome>>;

  // Starts `count` nodes. Node 1 bootstraps the cluster and leads; the others hold leases and have caught up.
  void found(int count);
  void add(int number);
  Directory& directory(int number);
  StoryNode& start(int number, Network* wires = nullptr);
  StoryNode& node(int number) { return *nodes.at(number); }
  void kill(int number);  // Its disk keeps everything that was written.
  void stop(int number);
  // Changes a stopped node's data directory as `clusterkit recover` does.
  void recover(int number, const std::vector<std::string>& commands, ClusterId cluster);
  // Changes a stopped node's data directory as a change to etcd does. The node is the only member.
  void seal(int number, ClusterId log, std::uint64_t ticket);
  void cutBetween(int one, const std::vector<int>& others);

  bool eventually(const std::function<bool()>& condition, Duration limit = 30s);
  void runFor(Duration span) { scheduler.runFor(span); }
  int leader();       // Returns 0 if no node leads.
  int awaitLeader();  // Fails the test if no node becomes the leader.
  bool shows(int number, EngineProblem problem);

  Pending propose(int number, std::string command);
  Pending barrier(int number);
  CallOutcome await(const Pending& pending);
  Status write(int number, std::string command) { return await(propose(number, std::move(command))).status; }
  Status read(int number) { return await(barrier(number)).status; }
  // Writes at the leader, each command in a batch of its own.
  void writeMany(int count, std::size_t bytes = 10);

  etcd::Keys keys(ClusterId cluster = kFirstLife) const { return {settings.prefix, cluster.value}; }
  std::size_t countRecords(const etcd::KeyRange& range) const { return server.recordsIn(range).size(); }

  etcd::LogSettings settings;
  Scheduler scheduler{1};
  Dice dice{1};
  Trace trace{scheduler};
  Network network{scheduler, dice, trace}, elsewhere{scheduler, dice, trace};
  FakeEtcd server{scheduler, 1};
  std::map<int, Directory> directories;
  std::map<int, std::unique_ptr<StoryNode>> nodes;

 protected:
  void TearDown() override { EXPECT_EQ(server.misuse, ""); }
};

}  // namespace clusterkit::sim
