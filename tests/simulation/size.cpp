// Measures a large cluster in the simulation. clusterkit_sim_size N... prints one table row per size.
//
// All nodes start at once and join through the first; then the cluster is idle for ten seconds. The nodes are
// those of README.md, with the product's defaults. There are no faults, and sockets and disks cost nothing.
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <iostream>

#include "cluster/codec/command_codec.hpp"
#include "simulation/world/node.hpp"

namespace {

using namespace clusterkit;
using namespace clusterkit::sim;
using namespace std::chrono_literals;

constexpr Duration kTimeout = 300s, kIdle = 10s;

struct Counter final : Witness {
  void sent(MemberId member, std::uint32_t, std::string_view) override { ++messages[member]; }
  void ended(MemberId member, const std::string& reason, bool) override {
    std::cerr << "member " << member.value << " has ended: " << reason << "\n";
    std::exit(1);
  }
  std::map<MemberId, std::uint64_t> messages;
};

Plan planFor(std::size_t nodes) {
  Plan plan(1);
  plan.nodes = nodes;
  plan.raft = {};
  // Each join logs all members, so a thousand nodes with long logs would exceed a machine's memory.
  if (nodes > 300) plan.raft.snapshotEntries = 50, plan.raft.trailingEntries = 10;
  const ClusterId id = plan.facts.id;
  plan.facts = {};
  plan.facts.id = id;
  plan.facts.name = "simulated";
  plan.duties.emplace();
  plan.sinks.clear();
  plan.readsMessages = plan.mixesVersions = plan.stores = false;
  return plan;
}

class ManyNodes {
 public:
  explicit ManyNodes(std::size_t count) : plan_(planFor(count)) {
    for (std::size_t i = 1; i <= count; ++i) disks_.try_emplace(MemberId(i));
    start(kFirst);
    run([&] { return activeNodes() == 1; });
    for (std::size_t i = 2; i <= count; ++i) start(MemberId(i));
    for (std::size_t i = 2; i <= count; ++i) join(MemberId(i));
  }

  void measure() {
    const MonotonicTime begun = scheduler_.now();
    run([&] { return activeNodes() == plan_.nodes; });
    const double seconds = std::chrono::duration<double>(scheduler_.now() - begun).count();
    scheduler_.runFor(kIdle);  // what the last join has led to
    counter_.messages.clear();
    const std::clock_t before = std::clock();
    scheduler_.runFor(kIdle);
    const double spent = static_cast<double>(std::clock() - before) / CLOCKS_PER_SEC;
    const double idle = std::chrono::duration<double>(kIdle).count();
    std::uint64_t all = 0;
    for (const auto& [member, sent] : counter_.messages) all += sent;
    const auto membership = nodes_.at(kFirst)->coordinator().membership();
    const std::uint64_t ofLeader = counter_.messages[membership->leader];
    const std::uint64_t others = (all - ofLeader) / (plan_.nodes - 1);
    std::printf("| %zu | %.1f s | %llu | %.0f | %.1f | %.1f %% |\n", plan_.nodes, seconds,
                static_cast<unsigned long long>(membership->term.value), static_cast<double>(ofLeader) / idle,
                static_cast<double>(others) / idle, 100 * spent / idle);
  }

 private:
  static constexpr MemberId kFirst{1};

  void start(MemberId member) {
    const NodeParts parts{plan_,    scheduler_,         network_,   dice_,  trace_,
                          counter_, somebodyLostPower_, calmSinks_, nullptr};
    const NodeIdentity identity{member, 1, plan_.facts.id, member == kFirst ? BootKind::New : BootKind::Join};
    nodes_[member] = std::make_unique<SimNode>(parts, identity, disks_.at(member), std::span(&kFirst, 1));
  }

  void join(MemberId member) {
    Command command;
    command.origin = {kFirst, 0, 1};
    command.body = AddNode{nodeSpecOf(member, 1), {}};
    nodes_.at(kFirst)->gate().ask(JoinDuty{{}, encodeCommand(command)}, scheduler_.now() + 10s,
                                  [this, member](const Result<DutyResult>& result) {
                                    if (!result) scheduler_.after(200ms, [this, member] { join(member); });
                                  });
  }

  std::size_t activeNodes() const {
    std::size_t active = 0;
    for (const auto& entry : nodes_.at(kFirst)->coordinator().current().nodes)
      active += entry.value->status == NodeStatus::Active ? 1 : 0;
    return active;
  }

  void run(const std::function<bool()>& condition) {
    MonotonicTime nextLook = scheduler_.now();
    const auto isOver = [&] {
      if (scheduler_.now() < nextLook) return false;
      nextLook = scheduler_.now() + 10ms;
      return condition();
    };
    if (scheduler_.runUntil(isOver, kTimeout)) return;
    std::cerr << plan_.nodes << " nodes: " << activeNodes() << " are active after 300 s\n";
    std::exit(1);
  }

  const Plan plan_;
  Scheduler scheduler_{1};
  Dice dice_{1};
  Trace trace_{scheduler_, Trace::Echo::Silent};
  Counter counter_;
  Network network_{scheduler_, dice_, trace_};
  std::map<MemberId, Disk> disks_;
  bool somebodyLostPower_ = false;
  const bool calmSinks_ = false;
  std::map<MemberId, std::unique_ptr<SimNode>> nodes_;
};

}  // namespace

int main(int argc, char** argv) {
  std::puts(
      "| nodes | one cluster after | term | messages a second: the leader's | another's | work of all, of a "
      "core |");
  std::puts("| --- | --- | --- | --- | --- | --- |");
  for (int i = 1; i < argc; ++i) {
    const std::size_t nodes = std::strtoull(argv[i], nullptr, 10);
    if (nodes < 2 || nodes >= MemberSet::kIds) {
      std::cerr << "clusterkit_sim_size: '" << argv[i] << "': expected 2 to " << MemberSet::kIds - 1 << "\n";
      return 2;
    }
    ManyNodes(nodes).measure();
    std::fflush(stdout);
  }
}
