#include "simulation/moves/store_program.hpp"

#include "simulation/moves/move_invariants.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

constexpr Duration kConfirmationTime = 500ms, kMaxWriteStall = 480ms, kFetchTimeout = 3s;
constexpr Duration kMaxLongStall = 6s, kMaxDropTime = 20s;

}  // namespace

StoreProgram::StoreProgram(MoveWorld& world, Machine& machine, MoveInvariants& invariants, std::string name,
                           Duration startDelay)
    : process_(world, machine), invariants_(invariants), kit_(process_, std::move(name), hooks()) {
  machine.program = this;
  process_.loop.timerAfter(startDelay, [this] { kit_.start(); });
}

ClientKit::Hooks StoreProgram::hooks() {
  ClientKit::Hooks all{[this](PartitionId partition, Owners sources, const Respond<bool>& done) {
                         copy(partition, std::move(sources), done);
                       },
                       [this](PartitionId partition) { release(partition); },
                       [this] { invariants_.checkRoles(process_.machine); }};
  if (process_.world.plan.usesCallbacks)
    all.drop = [this](PartitionId partition, const Respond<bool>& done) { drop(partition, done); };
  return all;
}

Owners StoreProgram::replicasOf(PartitionId partition) const {
  Owners replicas = kit_.ownersOf(partition);
  std::erase_if(replicas, [this](MemberId owner) {
    return owner == process_.machine.member || !kit_.map()->isLiveMember(owner) ||
           (process_.world.plan.usesCallbacks && lacksDataHook(*kit_.map()->findNode(owner)));
  });
  return replicas;
}

// The replicas take any write, and the primary stores it last. It may stall before and after that.
void StoreProgram::writeByRoute(PartitionId partition) {
  const auto stall = [&world = process_.world] {
    return world.dice.oneIn(4) ? world.upTo(world.dice.oneIn(2) ? kMaxLongStall : kMaxWriteStall)
                               : Duration();
  };
  const auto routeOf = [this, partition] {
    return std::pair(kit_.map()->partitions->epochOf(partition), replicasOf(partition));
  };
  const auto route = routeOf();
  const std::size_t write = invariants_.nextWrite(partition);
  const auto finish = [this, partition, write, route, routeOf,
                       quickUntil = process_.loop.now() + kConfirmationTime] {
    store(partition).add(write);
    if (process_.loop.now() < quickUntil || (kit_.isPrimary(partition) && routeOf() == route))
      invariants_.confirmed(process_.machine, partition, write);
  };
  const auto acknowledge =
      [this, stall, finish,
       missing = std::make_shared<std::size_t>(route.second.size() + 1)](std::optional<bool> stored) {
        if (stored && --*missing == 0) process_.loop.timerAfter(stall(), finish);
      };
  const auto handler = [partition, write](StoreProgram& replica, const Respond<bool>& respond) {
    replica.store(partition).add(write);
    respond(true);
  };
  process_.loop.timerAfter(stall(), [this, route, handler, acknowledge] {
    for (const MemberId replica : route.second)
      process_.askProgram<bool>(replica, kFetchTimeout, handler, acknowledge);
    acknowledge(true);
  });
}

// Some writes wait for a lock between the lookup of the owners and the store.
void StoreProgram::write(PartitionId partition) {
  if (!kit_.isPrimary(partition)) return;
  MoveWorld& world = process_.world;
  if (world.plan.usesCallbacks) return writeByRoute(partition);
  const Owners replicas = replicasOf(partition);
  const Duration stall = world.dice.oneIn(4) ? world.upTo(kMaxWriteStall) : Duration();
  process_.loop.timerAfter(stall, [this, partition, replicas, deadline = world.now() + kConfirmationTime] {
    const std::size_t write = invariants_.nextWrite(partition);
    store(partition).add(write);
    replicate(partition, write, replicas, deadline);
  });
}

void StoreProgram::replicate(PartitionId partition, std::size_t write, const Owners& replicas,
                             MonotonicTime deadline) {
  const auto handler = [partition, write](StoreProgram& replica, const Respond<bool>& respond) {
    const bool isOwner = replica.kit_.isPrimary(partition) || replica.kit_.isReplica(partition);
    if (isOwner) replica.store(partition).add(write);
    respond(isOwner);
  };
  const auto acknowledge =
      [this, partition, write, deadline,
       missing = std::make_shared<std::size_t>(replicas.size() + 1)](std::optional<bool> stored) {
        if (stored.value_or(false) && --*missing == 0 && process_.loop.now() <= deadline)
          invariants_.confirmed(process_.machine, partition, write);
      };
  for (const MemberId replica : replicas)
    process_.askProgram<bool>(replica, kConfirmationTime, handler, acknowledge);
  acknowledge(true);
}

// A loop through two replicas would double the write in every round, so only the first to return continues.
void StoreProgram::relay(const std::shared_ptr<RelayedWrite>& write, std::size_t round) {
  if (round < write->rounds || !invariants_.mayRelay(*write) || kit_.isReplica(write->partition)) return;
  const Owners owners = kit_.ownersOf(write->partition);
  if (!kit_.isPrimary(write->partition)) return forward(write, round, owners);
  ++write->rounds;
  for (const MemberId replica : std::span(owners).subspan(1)) forward(write, write->rounds, {replica});
}

void StoreProgram::forward(const std::shared_ptr<RelayedWrite>& write, std::size_t round, Owners targets) {
  if (targets.empty()) return;
  const MemberId target = targets.front();
  targets.erase(targets.begin());
  const auto handler = [write, round](StoreProgram& other, const Respond<bool>& respond) {
    respond(!other.kit_.ownersOf(write->partition).empty());
    other.relay(write, round);
  };
  const auto tryNext = [this, write, round, targets](std::optional<bool> taken) {
    if (!taken.value_or(false)) forward(write, round, targets);
  };
  process_.askProgram<bool>(target, kConfirmationTime, handler, tryNext);
}

// A source sends what it has when the request arrives. The transfer fails if the source ends meanwhile.
void StoreProgram::copy(PartitionId partition, Owners sources, const Respond<bool>& done) {
  if (sources.empty()) return done(true);
  MoveWorld& world = process_.world;
  const MemberId source = sources.front();
  sources.erase(sources.begin());
  const Duration time =
      world.upTo(world.plan.maxCopyTime) + std::exchange(process_.machine.nextCopyDelay, {});
  const auto handler = [partition, time](StoreProgram& other, const Respond<WriteSet>& respond) {
    other.process_.loop.timerAfter(time, [respond, data = other.store(partition)] { respond(data); });
  };
  const auto merge = [this, &world, partition, source, sources, done](const std::optional<WriteSet>& data) {
    const bool fails =
        !data || process_.machine.failsCopies || world.dice.chance(world.plan.failedCopyPercent);
    world.say(process_.machine.member, fails ? "fetch_failed" : "fetched",
              toString(partition) + " from " + text(source.value));
    if (fails) return done(false);
    store(partition).merge(*data);
    copy(partition, sources, done);
  };
  process_.askProgram<WriteSet>(source, time + kFetchTimeout, handler, merge);
}

void StoreProgram::release(PartitionId partition) {
  process_.world.say(process_.machine.member, "dropped", toString(partition));
  store(partition) = {};
  invariants_.checkDrop(process_.machine, partition);
}

// A slow drop deletes the data at its end, when the partition may be on its way back.
void StoreProgram::drop(PartitionId partition, const Respond<bool>& done) {
  MoveWorld& world = process_.world;
  const Duration time = world.upTo(world.dice.oneIn(4) ? kMaxDropTime : world.plan.maxCopyTime);
  process_.loop.timerAfter(time, [this, &world, partition, done] {
    const bool fails = world.dice.chance(world.plan.failedCopyPercent);
    if (!fails) release(partition);
    done(!fails);
  });
}

}  // namespace clusterkit::sim
