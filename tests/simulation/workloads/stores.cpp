#include "simulation/workloads/stores.hpp"

#include "simulation/invariants/linearizability.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

constexpr Duration kLook = 5ms;
constexpr Duration kStoreLimit = 3s;
constexpr std::uint64_t kKeys = 3;

std::string keyOf(std::uint64_t number) { return "key-" + text(number); }

// Ends a store while its node keeps running. Stores::look() then starts it again on its disk.
void closeStore(Scheduler& scheduler, SimulatedStore& store, Duration exitAfter) {
  store.rules().stop(StoreExit::Close);
  scheduler.after(exitAfter, [&store] {
    if (store.runs()) store.die();
  });
}

}  // namespace

Stores::Stores(Cluster& cluster)
    : cluster_(cluster),
      dice_(cluster.plan().seed ^ 0x73746f72u),
      clients_(*this, {MemberId(1)}, StoreClients::Way::ByPrimary) {
  if (cluster_.plan().stores) look();
}

// A store lives and dies with its node, and hears what that has applied.
void Stores::look() {
  StoreSurroundings& around = *this;
  for (const MemberId member : cluster_.members()) {
    const bool isNew = !stores_.contains(member);
    Beside& beside = stores_[member];
    if (isNew) {
      beside.store = std::make_unique<SimulatedStore>(around, member);
      if (member != MemberId(1)) clients_.addMember(member);
    }
    SimNode* const node = cluster_.node(member);
    const bool runs = node != nullptr && node->isRunning() && beside.hasPower;
    if (beside.store->runs() && (!runs || node->boot() != beside.boot)) beside.store->die();
    if (!runs || !isSafe(node->coordinator().current())) continue;
    if (!beside.store->runs()) {
      beside.boot = node->boot();
      beside.store->start();
    }
    hear(*node);
  }
  scheduler().after(kLook, [this] { look(); });
}

void Stores::hear(SimNode& node) {
  SimulatedStore& store = *stores_.at(node.member()).store;
  const ClusterState& state = node.coordinator().current();
  if (state.topologyIndex <= store.map().index) return;
  OwnershipMap map = ownershipOf(state);
  for (std::uint32_t p = 0; p < map.partitions.size(); ++p) {
    const PartitionOwnership& known = map.partitions[p];
    if (!known.primary) continue;
    const auto [first, isNew] = primaries_.try_emplace({PartitionId(p), known.epoch}, known.primary);
    if (!isNew && first->second != known.primary)
      cluster_.verdict().broken("OnePrimaryPerEpoch",
                                "partition " + text(p) + " in epoch " + text(known.epoch.value));
  }
  store.hear(std::move(map));
}

bool Stores::arrives(MemberId from, MemberId to) {
  return from == to ||
         !(cluster_.network().isCut(from, to) || dice_.chance(cluster_.network().faults.lossPercent));
}

SimulatedStore* Stores::storeOf(MemberId member) {
  const auto found = stores_.find(member);
  return found != stores_.end() && found->second.store->runs() ? found->second.store.get() : nullptr;
}

// On no node's time: the store has its own.
void Stores::complete(MemberId member, std::shared_ptr<StorePorts::Done> onDone, bool done) {
  scheduler().after({}, [this, member, onDone = std::move(onDone), done] {
    SimNode* const node = cluster_.node(member);
    if (done && node != nullptr && node->isRunning()) hear(*node);
    (*onDone)(done);
  });
}

void Stores::propose(MemberId from, StoreReport report, StorePorts::Done onDone) {
  auto kept = std::make_shared<StorePorts::Done>(std::move(onDone));
  SimNode* const node = cluster_.node(from);
  if (node == nullptr || !node->isRunning()) return complete(from, std::move(kept), false);
  node->coordinator().propose(std::visit([](const auto& command) { return CommandBody(command); }, report),
                              {}, scheduler().now() + kStoreLimit, [this, from, kept](const WriteResult& r) {
                                complete(from, kept,
                                         r.fate == WriteResult::Fate::Applied && r.outcome.applied());
                              });
}

void Stores::catchUp(MemberId from, StorePorts::Done onDone) {
  auto kept = std::make_shared<StorePorts::Done>(std::move(onDone));
  SimNode* const node = cluster_.node(from);
  if (node == nullptr || !node->isRunning()) return complete(from, std::move(kept), false);
  node->coordinator().readBarrier(
      scheduler().now() + kStoreLimit,
      [this, from, kept](const Result<LogIndex>& index) { complete(from, kept, index.ok()); });
}

void Stores::clientTurn() {
  if (!cluster_.plan().stores || stopped_) return;
  const std::string key = keyOf(dice_.below(kKeys));
  dice_.oneIn(2) ? clients_.write(key) : clients_.read(key);
  for (auto& [member, beside] : stores_)
    if (beside.store->runs() && dice_.oneIn(400))
      closeStore(scheduler(), *beside.store, dice_.between(Duration(1ms), Duration(1s)));
  scheduler().after(dice_.between(Duration(1ms), Duration(60ms)), [this] { clientTurn(); });
}

void Stores::lastRound() {
  if (!cluster_.plan().stores) return;
  wanted_ = clients_.readsServed() + kKeys;
  askAll();
}

// Until enough are answered: a store may send its client to nobody while partitions move.
void Stores::askAll() {
  if (isIdle()) return;
  for (std::uint64_t key = 0; key < kKeys; ++key) clients_.read(keyOf(key));
  scheduler().after(1s, [this] { askAll(); });
}

void Stores::heartbeat(MemberId from, std::uint64_t run) {
  if (SimNode* const node = cluster_.node(from)) node->storeWatch().heartbeat(run);
}

void Stores::powerOff() {
  for (auto& [member, beside] : stores_) beside.hasPower = false;
}

// A client picks any store, and some are off. The reads let judge() notice a rollback.
bool Stores::serves(PartitionId partition) {
  const auto isInside = [&](const std::string& key) {
    return partitionOfKey(key, cluster_.plan().facts.partitionCount) == partition;
  };
  const bool hasServed =
      std::ranges::any_of(std::exchange(probes_[partition], {}), [this](const std::string& key) {
        return clients_.histories().at(key).front().returned != Operation::kOpen;
      });
  while (probes_[partition].size() < 4) {
    const std::string probe = "probe-" + text(++lastProbe_);
    if (!isInside(probe)) continue;
    clients_.write(probes_[partition].emplace_back(probe));
    for (std::uint64_t key = 0; key < kKeys; ++key)
      if (isInside(keyOf(key))) clients_.read(keyOf(key));
  }
  return hasServed;
}

void Stores::judge(Verdict& verdict) const {
  for (const auto& [key, history] : clients_.histories())
    if (check(history) == Linearizability::Broken)
      verdict.broken("StoresLoseNothing", "the history of " + key + " is not linearizable");
}

}  // namespace clusterkit::sim
