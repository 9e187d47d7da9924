#include "simulation/moves/store_program.hpp"

#include "simulation/moves/move_invariants.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

constexpr Duration kConfirmationTime = 500ms, kMaxWriteStall = 480ms, kFetchTimeout = 3s;

}  // namespace

StoreProgram::StoreProgram(MoveWorld& world, Machine& machine, MoveInvariants& invariants, std::string name,
                           Duration startDelay)
    : process_(world, machine),
      invariants_(invariants),
      kit_(process_, std::move(name),
           {[this](PartitionId partition, Owners sources, const Respond<bool>& done) {
              copy(partition, std::move(sources), done);
            },
            [this](PartitionId partition) { release(partition); },
            [this] { invariants_.checkRoles(process_.machine); }}) {
  machine.program = this;
  process_.loop.timerAfter(startDelay, [this] { kit_.start(); });
}

// Some writes wait for a lock between the lookup of the owners and the store.
void StoreProgram::write(PartitionId partition) {
  if (!kit_.isPrimary(partition)) return;
  MoveWorld& world = process_.world;
  Owners replicas = kit_.ownersOf(partition);
  std::erase_if(replicas, [this](MemberId owner) {
    return owner == process_.machine.member || !kit_.map()->isLiveMember(owner);
  });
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

}  // namespace clusterkit::sim
