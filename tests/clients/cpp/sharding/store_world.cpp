#include "clients/cpp/sharding/store_world.hpp"

#include <algorithm>
#include <iostream>
#include <stdexcept>

#include "base/cluster_generation.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

std::vector<MemberId> namesUpTo(int count) {
  std::vector<MemberId> names;
  for (int n = 1; n <= count; ++n) names.emplace_back(static_cast<std::uint64_t>(n));
  return names;
}

MemberId nameOf(std::string_view node) { return MemberId(std::stoull(std::string(node.substr(5)))); }

// As a store sees it that asks its node by HTTP.
OwnershipMap mapByNames(const ClusterState& state) {
  OwnershipMap map = ownershipOf(state);
  const auto rename = [&state](MemberId& member) {
    member = member ? nameOf(state.nodeIdOf(member)) : member;
  };
  SharedArray<PartitionOwnership>::Changes renamed;
  for (std::uint32_t p = 0; p < map.partitions.size(); ++p) {
    PartitionOwnership& partition = renamed[p] = map.partitions[p];
    rename(partition.primary);
    for (Owners* some : {&partition.owners, &partition.whole, &partition.outOfSync, &partition.mergeFrom})
      std::ranges::for_each(*some, rename);
    for (FillingOwner& copier : partition.filling) rename(copier.member);
  }
  map.partitions = map.partitions.with(std::move(renamed));
  for (const auto& [member, store] : std::exchange(map.stores, {}))
    map.stores[nameOf(map.idOf(member))] = store;
  for (const auto& [member, id] : std::exchange(map.nodes, {})) map.nodes[nameOf(id)] = id;
  return map;
}

const bool kTraces = std::getenv("CLUSTERKIT_STORE_TRACE") != nullptr;

void trace(MonotonicTime now, std::string_view command, const ClusterState& state) {
  const OwnershipMap map = mapByNames(state);
  const auto names = [](const Owners& some) {
    std::string text;
    for (const MemberId name : some) text += std::to_string(name.value);
    return text;
  };
  std::cout << now.time_since_epoch() / 1ms << "ms " << hex64(map.cluster.value) << " " << command;
  for (std::uint32_t p = 0; p < map.partitions.size(); ++p) {
    const PartitionOwnership& partition = map.partitions[p];
    Owners filling;
    for (const FillingOwner& copier : partition.filling) filling.push_back(copier.member);
    std::cout << " | epoch " << partition.epoch.value << " owners " << names(partition.owners) << " whole "
              << names(partition.whole) << " filling " << names(filling) << " merge "
              << names(partition.mergeFrom);
  }
  std::cout << " |";
  for (const auto& [name, store] : map.stores) std::cout << " " << name.value << ":" << toString(store.state);
  std::cout << "\n";
}

}  // namespace

StoreWorld::StoreWorld(std::uint64_t seed, const StorePlan& plan)
    : scheduler_(seed),
      plan_(plan),
      clients_(*this, namesUpTo(plan.nodes), plan.clients),
      ledger_(plan.partitions) {
  StoreSurroundings& around = *this;
  for (const MemberId name : namesUpTo(plan.nodes)) nodes_.push_back(std::make_unique<Node>(around, name));
  clients_.onAnswer([this](const SimulatedStore& primary, const std::string& key, const WriteVersion& version,
                           MonotonicTime began) {
    Owners whole = primary.map().partitions[partitionOfKey(key, plan_.partitions).value].whole;
    std::erase_if(whole, [&](MemberId name) {  // it may have been released since
      return at(name).store.hasLostData() || !at(name).store.has(key, version, plan_.partitions);
    });
    if (kTraces)
      std::cout << now().time_since_epoch() / 1ms << "ms store " << primary.member().value << " answers "
                << key << " " << version.epoch << "." << version.number << version.writer << "\n";
    ledger_.answered(key, version, began, whole);
    judge();
  });
  found(*nodes_.front());
  for (std::size_t n = 1; n < nodes_.size(); ++n) {
    commit(AddNode{specOf(*nodes_[n]), {}});
    setStatus(*nodes_[n], NodeStatus::Active);
  }
  for (auto& node : nodes_) node->store.start();
  for (auto& node : nodes_) deliver(*node);
}

StoreWorld::~StoreWorld() = default;

NodeSpec StoreWorld::specOf(const Node& node) const {
  NodeSpec spec;
  spec.id = "node-" + std::to_string(node.store.member().value);
  spec.member = node.member;
  spec.boot = node.boot;
  spec.version = versionWithLevel("0.3.0", plan_.level);
  return spec;
}

void StoreWorld::found(Node& founder) {
  ClusterFacts facts;
  facts.id = foundingId(scheduler_.randomness()());
  facts.name = "stores";
  facts.partitionCount = plan_.partitions;
  facts.replicationFactor = plan_.replicas;
  RebalancePolicy policy;
  policy.handoff = HandoffMode::Safe;
  builder_ = StateBuilder(ClusterState());
  commit(CreateCluster{facts, specOf(founder), plan_.level, policy});
}

// --- What the stores are surrounded by ---

Outcome StoreWorld::commit(CommandBody body) {
  const LogIndex index(state().appliedIndex.value + 1);
  const std::string_view name = commandName(body);
  Outcome outcome = builder_.apply(index, std::max(Term(1), state().appliedTerm),
                                   {{MemberId(1), 1, ++sequence_}, wallTime(), {}, std::move(body)});
  outcome.index = index;
  builder_.takeEvents();
  if (kTraces && outcome.applied()) trace(scheduler_.now(), name, state());
  if (outcome.applied()) checkRecordedChanges();
  judge();
  for (auto& node : nodes_) deliver(*node);
  return outcome;
}

void StoreWorld::checkRecordedChanges() {
  followed_ = ownershipOf(state(), followed_);
  const OwnershipMap whole = ownershipOf(state());
  for (std::size_t p = 0; p < whole.partitions.size(); ++p)
    if (followed_.partitions[p] != whole.partitions[p])
      throw std::logic_error("a change of partition " + std::to_string(p) + " was not recorded");
}

void StoreWorld::judge() {
  for (std::uint32_t p = 0; p < plan_.partitions; ++p) {
    const PartitionCopies copies = state().copiesOf(PartitionId(p));
    for (const auto& node : nodes_) {
      const NodeRecord* record = state().findNode(node->member);
      if (copies.isWhole(node->member) && record->storeStart && !node->store.hasLostData())
        ledger_.isWhole(node->store, PartitionId(p));
    }
  }
}

// In order, some late. Of those that come together, the store hears only the newest.
void StoreWorld::deliver(Node& node) {
  if (!node.runs || node.isDeaf || !isMember(node)) return;
  node.hearsAt = std::max(node.hearsAt, scheduler_.now() + delay());
  node.newest = state().appliedIndex;
  scheduler_.at(node.hearsAt, [this, &node, boot = node.boot, state = state()] {
    if (!node.runs || node.boot != boot) return;
    if (node.hearsAt == scheduler_.now() && state.appliedIndex < node.newest) return;
    node.heard = state;
    node.store.hear(mapByNames(state));
    completeCaughtUpCalls(node);
  });
}

void StoreWorld::stopLog(MemberId name, bool stops) {
  at(name).isDeaf = stops;
  deliver(at(name));
}

void StoreWorld::completeCaughtUpCalls(Node& node) {
  std::vector<StorePorts::Done> ready;
  std::erase_if(node.waiting, [&](auto& one) {
    if (one.first > node.heard.appliedIndex || one.first > node.store.map().index) return false;
    ready.push_back(std::move(one.second));
    return true;
  });
  for (StorePorts::Done& onDone : ready) onDone(true);
}

void StoreWorld::waitFor(Node& node, LogIndex index, StorePorts::Done onDone) {
  if (!node.runs || !isMember(node) || node.store.map().cluster != state().facts->id) return onDone(false);
  node.waiting.emplace_back(index, std::move(onDone));
  scheduler_.after({}, [&node] { completeCaughtUpCalls(node); });
}

bool StoreWorld::arrives(MemberId from, MemberId to) {
  return !cuts_.contains({from, to}) && !chance(plan_.messageLoss);
}

SimulatedStore* StoreWorld::storeOf(MemberId name) {
  SimulatedStore& store = at(name).store;
  return store.runs() ? &store : nullptr;
}

// A report in flight arrives even if its store dies, and sometimes arrives again much later. Every retry is
// applied again, which is harsher than a real cluster.
void StoreWorld::propose(MemberId from, StoreReport report, StorePorts::Done onDone) {
  const auto command = [this, report, cluster = state().facts->id, boot = at(from).boot, from]() mutable {
    if (cluster != state().facts->id || boot != at(from).boot || !at(from).runs)
      return Outcome{OutcomeCode::NoCluster, {}, 0, {}};
    return std::visit(
        [this](auto body) {
          if constexpr (requires { body.member; }) body.member = at(body.member).member;
          if constexpr (requires { body.owner; })
            body = {at(body.primary).member, at(body.owner).member, body.inSync};
          return commit(body);
        },
        report);
  };
  auto response = std::make_shared<StorePorts::Done>(std::move(onDone));
  scheduler_.after(delay(), [this, from, command = command, response]() mutable {
    const Outcome outcome = command();
    if (outcome.applied() && arrives(from, from))
      return waitFor(at(from), outcome.index, std::move(*response));
    scheduler_.after(delay(), [response] { (*response)(false); });
  });
  if (!peace_ && chance(plan_.messageLoss))
    scheduler_.after(upTo(4s), [command = command]() mutable { command(); });
}

void StoreWorld::catchUp(MemberId from, StorePorts::Done onDone) {
  auto response = std::make_shared<StorePorts::Done>(std::move(onDone));
  scheduler_.after(delay(),
                   [this, from, response] { waitFor(at(from), state().appliedIndex, std::move(*response)); });
}

void StoreWorld::heartbeat(MemberId from, std::uint64_t run) {
  const StoreRecord* known = state().findStore(at(from).member);
  if (known == nullptr || known->run == run || known->state != StoreState::Running)
    at(from).beatAt = scheduler_.now();
}

void StoreWorld::clientTurn() {
  const std::string key = "key-" + std::to_string(below(static_cast<std::uint64_t>(plan_.keys)));
  chance(0.5) ? clients_.write(key) : clients_.read(key);
  if (!peace_) scheduler_.after(Duration(1ms) + delay(), [this] { clientTurn(); });
}

// --- The cluster's leader, and its operator ---

// Any owners, and now and then one more: the plans of the real leader are better.
void StoreWorld::beginMove() {
  if (state().rebalance) {
    std::vector<PartitionId> running;
    for (const auto& entry : state().handoffs) running.push_back(entry.value.partition);
    if (chance(0.2)) commit(FinishHandoffs{state().rebalance->plan, running});
    return;
  }
  const auto isAsWanted = [this](PartitionId p) {
    return state().partitions->ownersOf(p).size() == plan_.replicas;
  };
  PartitionId partition(static_cast<std::uint32_t>(below(plan_.partitions)));
  for (std::uint32_t p = 0; peace_ && p < plan_.partitions; ++p)  // then only what is not as it should be
    if (!isAsWanted(PartitionId(p))) partition = PartitionId(p);
  if ((peace_ && isAsWanted(partition)) || state().copiesOf(partition).whole().empty()) return;
  Owners target;
  for (const auto& entry : state().nodes)
    if (isPlaceable(entry.value->status)) target.push_back(entry.value->spec.member);
  std::shuffle(target.begin(), target.end(), scheduler_.randomness());
  if (target.size() < plan_.replicas) return;
  target.resize(std::min<std::size_t>(target.size(), plan_.replicas + (!peace_ && chance(0.3) ? 1 : 0)));
  const Outcome plan = commit(StartRebalance{
      state().mapEpoch(), RebalanceTrigger::Manual, {}, HandoffMode::Safe, {{partition, target}}});
  if (plan.applied()) commit(BeginMoves{plan.index, {partition}});
}

void StoreWorld::setStatus(const Node& node, NodeStatus status) {
  const NodeRecord* known = state().findNode(specOf(node).id);
  if (known != nullptr) commit(SetNodeStatus{known->spec.member, 0, status, {}, {}, {}});
}

void StoreWorld::watchStore(Node& node) {
  const StoreRecord* known = state().findStore(node.member);
  const bool isSilent = scheduler_.now() - node.beatAt > kStoreTimeoutTicks * kStoreTick;
  if (isSilent && applicationResponds(state(), node.member))
    commit(ReportStoreFailure{node.member, known->run, StoreState::Silent});
  if (state().findNode(node.member)->unverified && node.store.runs())
    commit(VerifyStore{node.member, node.boot});
}

void StoreWorld::leader() {
  for (auto& node : nodes_) {
    const NodeRecord* known = state().findNode(specOf(*node).id);
    const bool live = known != nullptr && isLive(known->status), responds = node->runs && isMember(*node);
    if (live && !responds && scheduler_.now() - node->diedAt > 1s)
      setStatus(*node, NodeStatus::Down);
    else if (responds && known->status == NodeStatus::Joining)
      setStatus(*node, NodeStatus::Active);
    else if (!live && node->runs)
      commit(AddNode{specOf(*node), {}});
    else if (responds)
      watchStore(*node);
  }
  operate();
  // In the end every partition has as many owners as it should.
  if (peace_ && !state().rebalance) beginMove();
  scheduler_.after(200ms, [this] { leader(); });
}

// Acts as the manual says: adopts when all nodes are up, and stops waiting only after all stores reported.
void StoreWorld::operate() {
  std::erase_if(remounted_, [this](PartitionId one) { return !state().copiesOf(one).emptied(); });
  if (isUnmounted_) return;
  const auto all = [this](auto is) {
    return std::ranges::all_of(nodes_, [&](const auto& node) { return is(*node); });
  };
  const auto isForeign = [this](const Node& node) {
    const StoreRecord* store = state().findStore(node.member);
    return store != nullptr && store->state == StoreState::Foreign;
  };
  if (!all(std::not_fn(isForeign)) && all([this](const Node& node) { return isMember(node); }))
    if (commit(AdoptStores{}).applied()) awaitsAdoption_ = false;
  const bool allHeard = all([this](const Node& node) {
    return node.runs && node.store.runs() && applicationResponds(state(), node.member) &&
           scheduler_.now() - state().lastStamp.time_since_epoch() > MonotonicTime(1s);
  });
  for (std::uint32_t p = 0; allHeard && p < plan_.partitions; ++p) {
    const PartitionCopies copies = state().copiesOf(PartitionId(p));
    if (copies.whole().empty() && copies.filling().empty() && !remounted_.contains(PartitionId(p)))
      promotions_ += commit(GiveUpWaiting{PartitionId(p)}).applied() ? 1 : 0;
  }
}

// --- A run ---

std::string StoreWorld::whatIsWrong() const {
  if (state().rebalance) return "a rebalance does not end";
  for (const auto& node : nodes_)
    if (!node->store.runs() || !storeWorks(state(), node->member)) return specOf(*node).id + " does not work";
  for (std::uint32_t p = 0; p < plan_.partitions; ++p) {
    const PartitionId partition(p);
    const auto owners = state().partitions->ownersOf(partition);
    if (state().copies.find(BigEndianKey(partition)))
      return toString(partition) + " has an owner that is not whole";
    if (owners.size() != plan_.replicas)
      return toString(partition) + " has " + std::to_string(owners.size()) + " owners";
  }
  return {};
}

std::string StoreWorld::comeToRest() {
  if (!std::exchange(leads_, true)) leader();
  peace_ = true;
  plan_.messageLoss = plan_.slowCopies = 0;
  scheduler_.runFor(10s);
  std::string wrong = "it never comes to rest";
  scheduler_.runUntil([&] { return scheduler_.eventsRun() % 64 == 0 && (wrong = whatIsWrong()).empty(); },
                      90s);
  return wrong;
}

std::string StoreWorld::run(Duration faults) {
  if (!std::exchange(leads_, true)) leader();
  beginMove();
  clientTurn();
  counterTurn();
  nemesis();
  scheduler_.runFor(faults);
  std::string wrong = comeToRest();
  for (std::uint32_t turn = 0; wrong.empty() && turn < plan_.replicas; ++turn) wrong = readAllAt(turn);
  if (!wrongIsolation_.empty()) return wrongIsolation_;
  return ledger_.broken().empty() ? wrong : ledger_.broken();
}

// Every owner serves for a while, so that each is seen to have everything.
std::string StoreWorld::readAllAt(std::uint32_t turn) {
  std::vector<OwnerChange> turns;
  for (std::uint32_t p = 0; p < plan_.partitions; ++p) {
    const auto present = state().partitions->ownersOf(PartitionId(p));
    Owners owners(present.begin(), present.end());
    std::sort(owners.begin(), owners.end());
    std::rotate(owners.begin(), owners.begin() + turn, owners.end());
    turns.push_back({PartitionId(p), std::move(owners)});
  }
  commit(PromoteReplicas{state().mapEpoch(), std::move(turns)});
  scheduler_.runFor(1s);
  for (const auto& [key, history] : clients_.histories()) {
    const std::uint64_t before = clients_.readsServed();
    clients_.read(key);
    scheduler_.runFor(2s);
    if (clients_.readsServed() == before) return "nobody can read " + key;
  }
  return checkCounters();
}

}  // namespace clusterkit
