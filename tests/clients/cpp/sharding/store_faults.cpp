// What goes wrong in a StoreWorld.
#include <algorithm>

#include "base/cluster_generation.hpp"
#include "clients/cpp/sharding/store_world.hpp"
#include "cluster/apply/restored_state.hpp"
#include "cluster/codec/snapshot.hpp"

namespace clusterkit {

using namespace std::chrono_literals;

void StoreWorld::nemesis() {
  if (peace_) return;
  scheduler_.after(50ms, [this] { nemesis(); });
  Node& node = *nodes_[below(nodes_.size())];
  const auto now = [this](double perSecond) { return chance(perSecond / 20); };
  if (now(1) && knowsAllNodes(state())) backups_.push_back(state());
  if (now(1)) node.image = node.store.disk();
  if (now(plan_.crashes)) {
    crashStore(node, true);
    stopNode(node, true);
  } else if (now(plan_.storesAlone)) {
    crashStore(node, true);
  } else if (now(plan_.losses) && mayLoseData(node)) {
    crashStore(node, false);
    if (chance(0.5)) stopNode(node, plan_.lostDirectories == 0 || chance(0.5));
  } else if (now(plan_.lostDirectories)) {
    if (chance(0.5)) crashStore(node, true);
    stopNode(node, false);
  } else if (now(plan_.removals) && node.runs && mayLoseData(node) &&
             commit(RemoveNode{node.member}).applied()) {
    stopNode(node, false);
  } else if (now(plan_.restores) && !backups_.empty()) {
    restore(ClusterState(backups_[below(backups_.size())]), node);
  } else if (now(plan_.recoveries) && knowsAllNodes(node.heard)) {
    restore(ClusterState(node.heard), node);
  } else if (now(plan_.newClusters)) {
    bootstrapAgain(node);
  } else if (const bool disk = now(plan_.brokenDisks); disk || now(plan_.cuts)) {
    breakForAWhile(node, disk);
  } else if (now(plan_.suspicions)) {
    setStatus(node, NodeStatus::Down);
  } else if (now(plan_.moves)) {
    beginMove();
  } else if (plan_.oneWayCuts > 0 && now(plan_.oneWayCuts)) {
    cutOneWay(node.store.member());
  } else if (plan_.isolations > 0 && now(plan_.isolations)) {
    isolate(node.store.member());
  } else if (plan_.unmounts > 0 && now(plan_.unmounts)) {
    unmount(node);
  } else if (plan_.cleanStops > 0 && now(plan_.cleanStops) && node.store.runs()) {
    node.store.rules().stop(chance(0.5) ? StoreExit::Stop : StoreExit::Close);
    exitAfterHandover(node, scheduler_.now() + 3s);
  }
}

void StoreWorld::blockConnectionsOf(MemberId name) {
  for (const auto& other : nodes_) blocked_.emplace(name, other->store.member());
}

void StoreWorld::cutOneWay(MemberId name) {
  if (chance(0.5))
    blockConnectionsOf(name);
  else
    blocked_.emplace(name, MemberId(1 + below(nodes_.size())));
  scheduler_.after(upTo(9s), [this, name] {
    std::erase_if(blocked_, [name](const auto& link) { return link.first == name; });
  });
}

void StoreWorld::isolate(MemberId name) {
  if (!blocked_.empty()) return;
  if (!whatIsWrong().empty()) return beginMove();
  blockConnectionsOf(name);
  checkIsolation(name, scheduler_.now() + upTo(9s));
}

void StoreWorld::checkIsolation(MemberId name, MonotonicTime until) {
  for (const auto& entry : state().copies)
    if (entry.value.whole == Owners{at(name).member})
      wrongIsolation_ =
          "store " + std::to_string(name.value) + " reaches nobody, and is the only in-sync owner";
  if (scheduler_.now() >= until) return heal();
  scheduler_.after(100ms, [=, this] { checkIsolation(name, until); });
}

void StoreWorld::exitAfterHandover(Node& node, MonotonicTime deadline) {
  if (!node.store.runs()) return;
  if (node.store.rules().stopProgress() == StopProgress::Done || scheduler_.now() >= deadline)
    return crashStore(node, chance(0.5) || !mayLoseData(node));
  scheduler_.after(20ms, [this, &node, deadline] { exitAfterHandover(node, deadline); });
}

void StoreWorld::crashStore(Node& node, bool withData) {
  if (!node.store.runs()) return;
  node.store.die();
  if (!withData) {
    node.store.replaceDisk(chance(0.3) ? node.image : SimulatedStore::Disk());
    ledger_.lostDisk(node.store.member(), scheduler_.now());
  }
  scheduler_.after(chance(0.5) ? Duration(50ms) : upTo(5s), [this, &node] {
    node.store.start();
    deliver(node);
  });
}

void StoreWorld::unmount(Node& node) {
  const auto hasStarted = [](const auto& one) { return !one->store.hasLostData(); };
  for (const auto& entry : state().copies)
    if (entry.value.whole.empty()) return;
  if (isUnmounted_ || !node.store.runs() || !node.store.rules().isInSync() ||
      !std::ranges::all_of(nodes_, hasStarted))
    return;
  isUnmounted_ = true;
  SimulatedStore::Disk volume = node.store.disk();
  crashStore(node, true);
  if (node.mountPoint.empty())
    node.store.replaceDisk({});
  else
    node.store.remount(std::move(node.mountPoint));
  ledger_.lostDisk(node.store.member(), scheduler_.now());
  remountLater(node, std::move(volume));
}

// Nobody brings the writes on the other disk back, so some other owner must have them.
void StoreWorld::remountLater(Node& node, SimulatedStore::Disk volume) {
  scheduler_.after(upTo(4s), [this, &node, volume = std::move(volume)]() mutable {
    bool hasLastCopy = false;
    for (const auto& entry : state().copies) hasLastCopy |= entry.value.whole == Owners{node.member};
    if (!node.store.runs() || node.store.hasLostData() || hasLastCopy)
      return remountLater(node, std::move(volume));
    crashStore(node, true);
    node.mountPoint = node.store.disk();
    node.store.remount(std::move(volume));
    for (const auto& entry : state().copies)
      if (entry.value.emptied == node.member) remounted_.insert(entry.value.partition);
    ledger_.lostDisk(node.store.member(), scheduler_.now());
    isUnmounted_ = false;
  });
}

// leader() lets it join or come back.
void StoreWorld::stopNode(Node& node, bool withDirectory) {
  if (std::exchange(node.runs, false)) node.diedAt = scheduler_.now();
  if (!withDirectory) node.member = MemberId(++lastMember_);
  if (!withDirectory) node.heard = {};
  for (auto& [index, onDone] : std::exchange(node.waiting, {})) onDone(false);
  scheduler_.after(chance(0.5) ? Duration(50ms) : upTo(3s), [this, &node, boot = ++node.boot] {
    if (node.boot != boot) return;
    node.runs = true;
    node.beatAt = scheduler_.now();
    if (isMember(node)) commit(RejoinNode{specOf(node), {}});
  });
}

void StoreWorld::stopAll(const Node* survivor) {
  for (auto& node : nodes_) {
    if (chance(0.5)) crashStore(*node, true);
    stopNode(*node, node.get() == survivor);
  }
}

void StoreWorld::breakForAWhile(Node& node, bool disk) {
  const std::pair link(node.store.member(), nodes_[below(nodes_.size())]->store.member());
  if (disk && !awaitsAdoption_) node.store.breakData(true);
  if (!disk && link.first != link.second) cuts_.insert(link);
  scheduler_.after(upTo(6s), [this, &node, link] {
    node.store.breakData(false);
    cuts_.erase(link);
  });
}

// A recovery is a restore from what the survivor has heard.
void StoreWorld::restore(const ClusterState& copy, Node& survivor) {
  const NodeRecord* known = copy.findNode(specOf(survivor).id);
  if (known == nullptr || awaitsAdoption_ || !sameCluster(copy.facts->id, state().facts->id)) return;
  stopAll(&survivor);
  survivor.member = known->spec.member;
  const ClusterId next = *nextGeneration(copy.facts->id, below(0x10000));
  const auto read = readSnapshot(writeSnapshot(copy));
  builder_ =
      StateBuilder(restoredState(std::get<ClusterState>(read), {next, survivor.member, {}, {}, wallTime()}));
  survivor.heard = state();
}

// A new cluster cannot know that its empty stores ought to have data: its first one is to be refused.
void StoreWorld::bootstrapAgain(Node& founder) {
  const auto hasValues = [](const auto& partition) {
    const auto mark = partition.second.find(markKey(partition.first));
    return mark != partition.second.end() &&
           parseMark(partition.first, mark->second.version.writer)->mark.hasData();
  };
  if (awaitsAdoption_ || founder.store.isBroken() || std::ranges::none_of(founder.store.disk(), hasValues))
    return;
  crashStore(founder, true);
  stopAll(nullptr);
  awaitsAdoption_ = true;
  found(founder);
}

// Stores that joined after the copy was made are a limit of the promise when others have lost their data.
bool StoreWorld::knowsAllNodes(const ClusterState& copy) const {
  return std::ranges::all_of(nodes_, [&](const auto& node) {
    return copy.findNode(specOf(*node).id) != nullptr || copy.stores.find(specOf(*node).id) != nullptr;
  });
}

// The guarantee needs one in-sync owner of each partition that is up and has its data. It also relies on the
// cluster's knowledge: a copy is released when enough others are in sync, so only fewer than that number may
// lose their data undetected.
bool StoreWorld::mayLoseData(const Node& node) const {
  if (awaitsAdoption_ || plan_.losesAll) return !awaitsAdoption_;
  const auto lost = std::ranges::count_if(nodes_, [](const auto& one) { return one->store.hasLostData(); });
  if (lost + 1 >= static_cast<int>(plan_.replicas)) return false;
  for (std::uint32_t p = 0; p < plan_.partitions; ++p) {
    const PartitionCopies copies = state().copiesOf(PartitionId(p));
    const bool another = std::ranges::any_of(nodes_, [&](const auto& other) {
      return other.get() != &node && copies.isWhole(other->member) && !other->store.hasLostData();
    });
    if (!another) return false;
  }
  return true;
}

}  // namespace clusterkit
