// A seeded stream of commands, sensible often enough that every kind of change happens, and nonsense in
// between.
#pragma once

#include <random>

#include "base/cluster_generation.hpp"
#include "cluster/apply/random_consul_commands.hpp"
#include "cluster/apply/random_group_commands.hpp"
#include "cluster/apply/random_hook_commands.hpp"
#include "cluster/apply/state_fixture.hpp"

namespace clusterkit {

class RandomCommands {
 public:
  // A new cluster begins at the newest level. Any other is created at level 0, and upgraded.
  explicit RandomCommands(unsigned seed, bool isNewCluster = false)
      : isNewCluster_(isNewCluster), random_(seed), groups_(seed), consul_(seed), hooks_(seed) {}

  // The next command for a cluster in this state.
  Command next(const ClusterState& state) {
    Command command;
    command.origin = {MemberId(1), 1, ++sequence_};
    stamp_ += std::chrono::milliseconds(below(2000));
    command.stamp = stamp_ - std::chrono::milliseconds(below(500));  // leaders' clocks differ
    command.body = body(state);
    if (below(4) == 0) {
      const std::uint32_t number = below(40);
      command.idempotency = Idempotency{"key-" + std::to_string(number), LogIndex(below(3) * below(100)),
                                        number % 3 == 0 ? "asked" : ""};
    }
    return command;
  }

  std::uint32_t below(std::uint32_t limit) { return static_cast<std::uint32_t>(random_() % limit); }

 private:
  CommandBody body(const ClusterState& state) {
    if (!state.exists()) return below(2) == 0 ? CommandBody(DeleteValue{key(), {}}) : create();
    if (state.level >= 2 && below(3) == 0) return groups_.next(state);
    if (state.level >= 2 && consul_.hasTurn()) return consul_.next(state);
    if (state.level >= kDataHookLevel && hooks_.hasTurn()) return hooks_.next(state);
    if (below(80) == 0) return create();
    if (below(60) == 0) return recovery(state);
    if (below(40) == 0) return RaiseLevel{below(kNewestLevel + 1)};
    if (below(30) == 0) return policy(state);
    if (below(40) == 0) return settings(state);
    if (below(30) == 0) return access();
    if (below(10) == 0) return service();
    if (below(8) == 0) return session(state);
    const std::uint32_t kind = below(21);
    if (kind < 4) return SetValue{key(), std::string(below(60), 'v'), expected(state)};
    if (kind == 4) return DeleteValue{key(), expected(state)};
    if (kind < 9) return membership(state, kind);
    if (kind < 12) return status(state);
    if (kind == 12) return DrainNode{member(state)};
    if (kind == 13) return UndrainNode{member(state)};
    if (kind == 14) return AnnounceLeader{member(state)};
    if (kind == 15) return promotion(state);
    if (kind == 20) return sinkCursor(state);
    return rebalance(state);
  }

  CommandBody service() {
    const NodeId node = "node-" + std::to_string(1 + below(5));
    const std::string id = below(4) == 0 ? "kv" : "s" + std::to_string(below(4));
    const std::string check = "c" + std::to_string(below(4));
    if (below(4) == 0) return DeregisterService{node, id};
    if (below(3) == 0)
      return SetCheckStatuses{node, {{check, static_cast<CheckStatus>(1 + below(3)), "said"}}};
    ServiceRecord service;
    service.node = node;
    service.external = below(4) == 0;
    if (below(5) > 0) service.spec = {"web-" + std::to_string(below(2)), id, "", below(3), {}, {}};
    if (below(2) == 0) service.checks.emplace_back().spec.id = check;
    return RegisterService{service};
  }

  // Some of the sessions that are asked for have ended.
  CommandBody session(const ClusterState& state) {
    if (state.sessions.size() < 3 || below(8) == 0) {
      CreateSession command;
      if (below(2) == 0) command.spec.node = "node-" + std::to_string(below(5));
      if (!command.spec.node.empty() && below(2) == 0) command.spec.checks = {"node"};
      command.spec.lockDelay = below(3) * 1s;
      command.spec.behavior = SessionBehavior(1 + below(2));
      return command;
    }
    const auto* entry = below(2) == 0 ? state.sessions.first() : state.sessions.last();
    const std::string id = below(10) == 0 ? "gone" : entry->key;
    if (below(20) == 0) return ResumeLocks{};
    if (below(4) == 0) return EndSession{id, SessionEnd(1 + below(4))};
    if (below(3) == 0) return consulValues(id);
    if (below(3) == 0) return ReleaseLock{key(), std::string(below(9), 'r'), id};
    return AcquireLock{key(), std::string(below(9), 'a'), id};
  }

  CommandBody consulValues(const std::string& session) {
    ChangeConsulValues command;
    for (std::uint32_t left = 1 + below(3); left > 0; --left) {
      ConsulChange change{ConsulChange::Kind(1 + below(7)), key(), std::string(below(30), 'c'), below(3)};
      if (below(6) == 0) change.expected = below(2);
      change.session = session;
      command.changes.push_back(std::move(change));
    }
    return command;
  }

  CommandBody sinkCursor(const ClusterState& state) {
    SetSinkCursor command{{"sink-" + std::to_string(below(3)), {}}};
    const SinkCursor* present = state.sinkCursors.find(command.to.sink);
    command.to.cursor.generation = (present ? present->generation : 0) + below(3);
    command.to.cursor.delivered = EventSeq(below(static_cast<std::uint32_t>(state.nextEvent.value)));
    if (below(3) == 0) command.to.cursor.above = {EventSeq(command.to.cursor.delivered.value + 2)};
    command.to.cursor.paused = below(4) == 0;
    if (below(3) == 0) command.change = CursorChange::Control;
    return command;
  }

  CommandBody policy(const ClusterState& state) {
    SetRebalancePolicy command;
    command.policy.maxMoves = below(20);
    command.policy.handoff = HandoffMode(1 + below(3));
    if (below(2) == 0) command.only = {1 + below(6)};
    if (below(4) == 0 && state.rebalancePolicy) command.expectedVersion = state.rebalancePolicy->version;
    return command;
  }

  CommandBody settings(const ClusterState& state) {
    SetClusterSettings command;
    command.settings = {1 + below(4), 1 + below(6), (1 + below(3)) << 20, 100 + below(100), 100 + below(100)};
    for (std::uint32_t field = 1; field <= 5; ++field)
      if (below(2) == 0) command.only.push_back(field);
    if (below(4) == 0) command.expectedVersion = state.facts->settingsVersion;
    return command;
  }

  CommandBody access() {
    const std::string name = "token-" + std::to_string(below(3));
    if (below(3) == 0) return SetAccess{below(2) == 0};
    if (below(3) == 0) return RevokeToken{name};
    const AccessRule rule{AccessArea(1 + below(6)), AccessRight(1 + below(2))};
    const std::string hash(kSecretHashBytes, static_cast<char>('a' + below(20)));
    return CreateToken{name, hash, {rule}, std::chrono::minutes(below(5)), below(2) == 0};
  }

  CommandBody recovery(const ClusterState& state) {
    const ClusterId from = below(4) == 0 ? ClusterId(below(9)) : state.facts->id;
    return RecoverCluster{from, nextGeneration(from, random_()).value_or(from), member(state), 0,
                          below(2) * 1min};
  }

  CommandBody create() {
    ClusterFacts facts = clusterFacts(8, 2);
    facts.eventsRetain = 50;
    facts.idempotencyRetain = 5;
    facts.valueQuotaBytes = 1500;
    if (!isNewCluster_) return CreateCluster{facts, nodeSpec(1)};
    NodeSpec first = nodeSpec(1);
    first.version = versionWithLevel("0.9.0", kNewestLevel);
    return CreateCluster{facts, first, kNewestLevel, RebalancePolicy(), false, true};
  }

  NodeSpec spec() {
    NodeSpec spec = nodeSpec(static_cast<int>(1 + below(5)), 1 + below(3));
    spec.member = MemberId(spec.member.value + 10 * below(4));
    if (below(20) == 0) spec.member = MemberId(1 + below(5));
    spec.version = below(20) == 0 ? "0.1.0" : versionWithLevel("0.1.0", kNewestLevel);
    if (below(2) == 0) spec.services.push_back({"kv", "", "", below(3), {}, {}});
    return spec;
  }

  CommandBody membership(const ClusterState& state, std::uint32_t kind) {
    if (kind < 7) return AddNode{spec(), stamp_ - std::chrono::milliseconds(below(9000))};
    const NodeRecord* known = state.findNode(member(state));
    NodeSpec next = known ? known->spec : spec();
    next.boot = 1 + below(3);
    next.zone = std::to_string(below(3));
    if (kind == 7) return RejoinNode{next, {}};
    if (below(3) > 0) return UpdateNode{next};
    RemoveNode remove{member(state)};
    remove.consent =
        below(2) == 0 ? RemoveNode::Consent::KeepLastCopies : RemoveNode::Consent::LoseLastCopies;
    return remove;
  }

  CommandBody status(const ClusterState& state) {
    SetNodeStatus command;
    command.member = member(state);
    command.status = static_cast<NodeStatus>(1 + below(6));
    if (below(2) == 0) command.status = NodeStatus::Active;
    command.incarnation = below(4) == 0 ? 1 + below(3) : 0;
    return command;
  }

  std::vector<OwnerChange> shuffled(const ClusterState& state) {
    std::vector<OwnerChange> changes;
    for (std::uint32_t p = 0; p < state.partitions->partitionCount(); ++p) {
      const auto owners = state.partitions->ownersOf(PartitionId(p));
      if (owners.size() < 2 || below(2) == 0) continue;
      changes.push_back({PartitionId(p), {owners.rbegin(), owners.rend()}});
    }
    return changes;
  }

  CommandBody promotion(const ClusterState& state) { return PromoteReplicas{epoch(state), shuffled(state)}; }

  // Now and then an old one.
  Epoch epoch(const ClusterState& state) { return below(10) == 0 ? Epoch(below(3)) : state.mapEpoch(); }

  CommandBody rebalance(const ClusterState& state) {
    if (!state.rebalance && isSafe(state) && below(2) == 0) return ofStores(state);
    if (!state.rebalance || below(15) == 0) return startRebalance(state);
    const LogIndex plan = below(15) == 0 ? LogIndex(1) : state.rebalance->plan;
    if (below(15) == 0) return ReportPartitionReady{PartitionId(below(9)), member(state), {}};
    if (below(3) == 0 && isSafe(state)) return ofStores(state);
    switch (below(6)) {
      case 0: return ControlRebalance{plan, static_cast<ControlRebalance::Action>(1 + below(3))};
      case 1:
        if (const auto* entry = state.handoffs.first()) return FinishHandoffs{plan, {entry->value.partition}};
        [[fallthrough]];
      case 2:
      case 3:
        if (const auto* entry = state.handoffs.last(); entry && !entry->value.waiting.empty()) {
          return ReportPartitionReady{entry->value.partition, entry->value.waiting.back(), {}};
        }
        [[fallthrough]];
      default: break;
    }
    std::vector<PartitionId> partitions;
    for (const auto& entry : state.pendingMoves) {
      if (below(2) == 0) partitions.push_back(entry.value.partition);
    }
    return BeginMoves{plan, partitions};
  }

  CommandBody ofStores(const ClusterState& state) {
    if (below(5) == 0) return StartStore{member(state), static_cast<StoredData>(1 + below(2))};
    if (tracksStores(state) && below(2) == 0) return ofTrackedStores(state);
    if (below(5) == 0) return GiveUpWaiting{PartitionId(below(9)), below(4) == 0};
    const auto* entry = state.copies.first();
    if (!entry || entry->value.filling.empty()) return StartStore{member(state), StoredData::Complete};
    const FillingOwner& copier = entry->value.filling.front();
    if (state.level >= ReportPartitionsReady::since)
      return ReportPartitionsReady{copier.member,
                                   {{entry->value.partition, copier.order}, {PartitionId(7), copier.order}}};
    return ReportPartitionReady{entry->value.partition, copier.member, copier.order};
  }

  CommandBody ofTrackedStores(const ClusterState& state) {
    if (below(5) == 0) return ReportStoreFailure{member(state), 1, StoreState(1 + below(6)), "full"};
    if (below(4) == 0) return ReportOwnerSync{member(state), member(state), below(2) == 0};
    if (below(6) == 0) return AdoptStores{Epoch(below(2) * 50)};
    const auto nodes = [this] {
      return std::vector<NodeId>(below(2), "node-" + std::to_string(1 + below(5)));
    };
    MarkList marks{.partitionCount = 8};
    const ClusterId cluster = below(8) == 0 ? ClusterId(std::uint64_t{9} << 40) : state.facts->id;
    for (std::uint32_t p = below(3); p < 8; p += 1 + below(3))
      marks.add({PartitionId(p), cluster, Epoch(below(30)), nodes(), Holding(1 + below(3)), nodes()});
    return StartStore{member(state), StoredData(1 + below(2)), 1, {}, {}, marks};
  }

  CommandBody startRebalance(const ClusterState& state) {
    std::vector<MemberId> active;
    for (const auto& entry : state.nodes) {
      if (isPlaceable(entry.value->status)) active.push_back(entry.value->spec.member);
    }
    StartRebalance command{epoch(state), RebalanceTrigger::Manual, {}, HandoffMode::Immediate, {}};
    if (below(2) == 0) command.handoff = HandoffMode::Acknowledged;
    if (state.rebalancePolicy && below(10) != 0) command.handoff = state.rebalancePolicy->handoff;
    if (active.empty()) return command;
    for (std::uint32_t p = 0; p < state.partitions->partitionCount(); ++p) {
      const std::uint32_t first = below(static_cast<std::uint32_t>(active.size()));
      Owners wanted{active[first]};
      if (active.size() > 1) wanted.push_back(active[(first + 1) % active.size()]);
      const auto present = state.partitions->ownersOf(PartitionId(p));
      if (!std::equal(present.begin(), present.end(), wanted.begin(), wanted.end())) {
        command.moves.push_back({PartitionId(p), wanted});
      }
    }
    return command;
  }

  std::string key() { return "k" + std::to_string(below(15)); }

  std::optional<std::uint64_t> expected(const ClusterState& state) {
    if (below(3) > 0) return std::nullopt;
    return below(state.appliedIndex.value > 0 ? 3 : 1);
  }

  MemberId member(const ClusterState& state) {
    if (below(10) == 0) return MemberId(99);
    auto at = state.nodesByMember.begin();
    for (std::uint32_t skip = below(static_cast<std::uint32_t>(state.nodesByMember.size())); skip > 0; --skip)
      ++at;
    return at->value->spec.member;
  }

  bool isNewCluster_;
  std::mt19937 random_;
  RandomGroupCommands groups_;
  RandomConsulCommands consul_;
  RandomHookCommands hooks_;
  std::uint64_t sequence_ = 0;
  WallTime stamp_{std::chrono::seconds(1'700'000'000)};
};

}  // namespace clusterkit
