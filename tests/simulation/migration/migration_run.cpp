#include "simulation/migration/migration_run.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "cluster/codec/upgrade.hpp"
#include "controller/migration.hpp"
#include "simulation/invariants/convergence.hpp"
#include "simulation/workloads/clients.hpp"
#include "simulation/workloads/operator.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

constexpr Duration kMigrationTimeout = 60s;
constexpr int kMaxServingRounds = 5;

// The old version has no duties: the operator changes the owners in their place.
Plan planOfOldCluster(std::uint64_t seed, Backend backend, Dice& dice) {
  Plan plan(seed, backend == Backend::Etcd ? backend : Backend::Raft);
  plan.level = static_cast<FeatureLevel>(dice.below(kOldestLiveLevel));
  plan.duties.reset();
  plan.sinks.clear();
  plan.facts.maxVoters = 5;
  plan.stores = plan.changesMembers = false;
  plan.changesOwners = true;
  std::erase_if(plan.faults, [](Fault fault) { return fault == Fault::Corrupt || fault == Fault::Rot; });
  plan.faults.insert(plan.faults.end(), {Fault::KillMidway, Fault::Split});
  return plan;
}

class MigrationRun {
 public:
  MigrationRun(std::uint64_t seed, Backend backend, Trace::Echo echo)
      : dice_(seed ^ 0x6d696772u), plan_(planOfOldCluster(seed, backend, dice_)), cluster_(plan_, echo) {}

  SeedResult run(std::ostream& out) {
    for (const auto phase : {&MigrationRun::runOldVersion, &MigrationRun::startNewVersion,
                             &MigrationRun::migrateAmidFaults, &MigrationRun::serve, &MigrationRun::finish})
      if (cluster_.verdict().holds()) (this->*phase)();
    SeedResult result;
    result.tooHard = clients_.judge(cluster_.verdict());
    result.histories = plan_.keys;
    result.seed = plan_.seed;
    result.violation = cluster_.verdict().violation();
    result.traceHash = cluster_.trace().hash();
    result.events = cluster_.scheduler().eventsRun();
    result.simulated = cluster_.scheduler().now().time_since_epoch();
    result.answered = clients_.answered();
    result.migrations = result.violation ? 0 : 1;
    if (result.violation) cluster_.trace().printLast(out);
    return result;
  }

 private:
  void runOldVersion() {
    cluster_.found();
    operator_.begin();
    for (std::uint64_t count = dice_.between(10, 200); count > 0; --count) {
      if (SimNode* const leader = cluster_.leader())
        cluster_.appendAsOldVersion(*leader, SetValue{"old-" + text(count), "value", {}});
      cluster_.runFor(dice_.between(Duration(1ms), Duration(30ms)));
    }
    operator_.stop();
    for (const SimNode* node : cluster_.running())
      for (const auto& entry : node->coordinator().current().values) oldKeys_.insert(entry.key);
    if (oldKeys_.empty()) cluster_.verdict().broken("ClusterIsFounded", "the old version stored no value");
  }

  // One member may be overlooked and keep running the old version for a while. It may then stay down.
  void startNewVersion() {
    const MemberId last = dice_.pick(cluster_.members());
    const bool isOverlooked = dice_.oneIn(3);
    for (const MemberId member : cluster_.members())
      if (member != last || !isOverlooked) cluster_.kill(member);
    cluster_.runFor(100ms);

    ControllerOptions& options = plan_.duties.emplace();
    options.finishUpgradeAfter = 1s;
    options.rebalance.delay = 100ms;
    options.rebalance.handoffTimeout = options.rebalance.grace = 2s;
    options.damping.hold = options.damping.maxHold = 1s;
    if (dice_.oneIn(2)) options.rebalance.handoff = HandoffMode::Acknowledged;
    if (dice_.oneIn(2)) cluster_.keptDown = last;
    for (const MemberId member : cluster_.members()) cluster_.start(member);

    nemesis_.emplace(cluster_);
    if (!isOverlooked) return;
    const auto anyHasMigrated = [this] { return std::ranges::any_of(cluster_.running(), hasMigrated); };
    if (cluster_.runUntil(anyHasMigrated, 3 * Migration::kMemberTimeout))
      cluster_.verdict().broken("OldMemberHoldsTheLevel", "member " + text(last.value) + " is reachable");
    cluster_.kill(last);
  }

  void migrateAmidFaults() {
    nemesis_->begin();
    clients_.begin();
    cluster_.runFor(plan_.safety);
    clients_.stop();
    nemesis_->heal();
    expect("all running members migrate", [this] {
      const std::vector<SimNode*> all = cluster_.running();
      return cluster_.leader() != nullptr && all.size() == plan_.nodes - (cluster_.keptDown ? 1 : 0) &&
             std::ranges::all_of(all, hasMigrated) && clients_.isIdle();
    });
  }

  // A change of the voters or of the leader may refuse the first rounds.
  void serve() {
    for (int round = 0; round < kMaxServingRounds; ++round) {
      clients_.lastRound(cluster_.running());
      expect("every request gets a response", [this] { return clients_.isIdle(); });
      if (clients_.refusedInLastRound() == 0) return;
      cluster_.runFor(1s);
    }
    cluster_.verdict().broken("Migrates", "writes or reads are refused after the migration");
  }

  void finish() {
    if (const MemberId late = std::exchange(cluster_.keptDown, {})) cluster_.start(late);
    expect("all members reach the newest level and the same state", [this] {
      if (!whatIsMissing(cluster_).empty()) return false;
      const ClusterState& state = cluster_.leader()->coordinator().current();
      return state.level == kNewestLevel && state.rebalancePolicy;
    });
    if (!cluster_.verdict().holds()) return;
    for (const SimNode* node : cluster_.running()) clients_.judge(*node, cluster_.verdict());
    for (const std::string& key : oldKeys_)
      if (cluster_.leader()->coordinator().current().findValue(key) == nullptr)
        cluster_.verdict().broken("NoAcknowledgedWriteLost", key + " has not survived the migration");
  }

  static bool hasMigrated(SimNode* node) { return node->coordinator().current().level >= kOldestLiveLevel; }

  void expect(const std::string& what, const std::function<bool()>& condition) {
    if (!cluster_.runUntil(condition, kMigrationTimeout))
      cluster_.verdict().broken("Migrates", "not within a minute: " + what + "; " + whatIsMissing(cluster_));
  }

  Dice dice_;
  Plan plan_;  // It gets its duties when the new version is installed.
  Cluster cluster_;
  std::set<std::string> oldKeys_;  // The old version has applied these.
  Clients clients_{cluster_};
  Operator operator_{cluster_};
  std::optional<Nemesis> nemesis_;  // It restarts every member that stops, so it comes after the outage.
};

}  // namespace

SeedResult simulateMigration(std::uint64_t seed, std::ostream& out, Trace::Echo echo, Backend backend) {
  return MigrationRun(seed, backend, echo).run(out);
}

}  // namespace clusterkit::sim
