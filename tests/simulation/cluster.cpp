#include "simulation/cluster.hpp"

#include <algorithm>

#include "cluster/codec/command_codec.hpp"
#include "simulation/invariants/convergence.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

constexpr Duration kStepPatience = 30s;  // for each step of founding, where nothing goes wrong
constexpr Duration kJoinLimit = 3s;
constexpr int kChangeAttempts = 100;
constexpr Duration kRetry = 100ms;
// Between two looks at what is waited for: it may take as long as many events.
constexpr Duration kBetweenLooks = 2ms;

}  // namespace

Cluster::Cluster(const Plan& plan, Trace::Echo echo)
    : plan_(plan),
      scheduler_(plan.seed),
      dice_(plan.seed),
      trace_(scheduler_, echo),
      oracle_(scheduler_, disks_, trace_, verdict_),
      network_(scheduler_, dice_, trace_) {
  if (plan.engine) {
    FakeEtcd& etcd = etcd_.emplace(scheduler_, plan.seed);
    etcd.limits = plan.engine->limits;
    if (!plan.swaps)
      oracle_.engine.emplace(etcd, etcd::Keys(plan.engine->settings.prefix, plan.facts.id.value), verdict_);
  }
  oracle_.swaps = plan.swaps;
  secondNetwork_.route = [this](MemberId from, MemberId to, std::uint32_t,
                                std::size_t) -> std::optional<MonotonicTime> {
    if (network_.isCut(from, to) || dice_.chance(network_.faults.lossPercent)) return std::nullopt;
    return scheduler_.now() + dice_.between(network_.faults.delayMin, network_.faults.delayMax);
  };
  oracle_.readsMessages = plan.readsMessages;
  oracle_.watchesSinks = !plan.sinks.empty();
  oracle_.statusOf = [this](MemberId member) -> std::optional<ConsensusStatus> {
    SimNode* const alive = node(member);
    if (alive == nullptr || !alive->isRunning()) return std::nullopt;
    const auto status = alive->coordinator().consensus().status();
    return status.ok() ? std::optional(status.value()) : std::nullopt;
  };
  watchLeaders();
}

void Cluster::watchLeaders() {
  for (SimNode* node : running())
    // As a node finds out by HTTP (join/membership_check.hpp).
    if (!node->coordinator().membership()->leader)
      for (const MemberId other : members()) node->introduce(other);
    else if (node->leads())
      oracle_.stillLeads(node->member(), node->coordinator().membership()->term, node->loop().frozenUntil(),
                         node->setup().etcd ? plan_.engine->settings.lease : 8 * plan_.raft.electionTimeout);
  scheduler_.after(plan_.raft.electionTimeout, [this] { watchLeaders(); });
}

void Cluster::found() {
  const MemberId first = add();
  if (!runUntil([&] { return node(first)->leads(); }, kStepPatience)) return;
  plan_.duties ? foundByDuties(first) : foundBy(first);
}

void Cluster::foundBy(MemberId first) {
  CreateCluster creation{plan_.facts, nodeSpecIn(plan_, first, 1), plan_.level};
  creation.checksHost = plan_.level >= kProtectionLevel;
  if (!propose(std::move(creation))) return;
  for (std::size_t i = 1; i < plan_.nodes; ++i) join(add());
  if (verdict_.holds() && voters(*leader()).size() != plan_.nodes)
    verdict_.broken("ClusterIsFounded", "not all members became voters");
}

// Whoever leads founds the cluster, and makes members, owners and voters of those who ask.
void Cluster::foundByDuties(MemberId first) {
  runUntil([&] { return isActive(first); }, kStepPatience);
  for (std::size_t i = 1; i < plan_.nodes && verdict_.holds(); ++i) {
    const MemberId member = add();
    askToJoin(member, *node(first), [](const Result<DutyResult>&) {});
    runUntil([&] { return isActive(member); }, kStepPatience);
  }
  // Until then two may have to decide together, and one lost disk is too many.
  const auto isFounded = [&] {
    return whatIsMissing(*this).empty() && voters(*leader()).size() == plan_.voters();
  };
  // Hand-overs that nobody reports end when their time is up, at worst one after the other.
  if (!runUntil(isFounded, 4 * kStepPatience) && verdict_.holds())
    verdict_.broken("ClusterIsFounded",
                    "there are not " + std::to_string(plan_.voters()) + " voters; " + whatIsMissing(*this));
}

bool Cluster::isActive(MemberId member) {
  SimNode* const leading = leader();
  const NodeRecord* known = leading == nullptr ? nullptr : leading->coordinator().current().findNode(member);
  return known != nullptr && known->status == NodeStatus::Active;
}

void Cluster::askToJoin(MemberId member, SimNode& asked, DutyAnswer answer) {
  Command command;
  command.origin = {asked.member(), 0, 1};
  command.body = AddNode{nodeSpecIn(plan_, member, boots_.at(member)), {}};
  asked.gate().ask(JoinDuty{{}, encodeCommand(command)}, scheduler_.now() + kJoinLimit, std::move(answer));
}

void Cluster::join(MemberId member) {
  propose(AddNode{nodeSpecIn(plan_, member, 1), {}});
  change(ChangeKind::AddLearner, member);
  for (int attempt = 0; attempt < kChangeAttempts && !change(ChangeKind::Promote, member); ++attempt)
    runFor(20ms);
  propose(SetNodeStatus{member, 0, NodeStatus::Active, {}, {}, {}});
}

void Cluster::appendAsOldVersion(SimNode& leader, CommandBody body) {
  const Command command{{leader.member(), 0, 1}, leader.loop().wall(), {}, std::move(body)};
  leader.coordinator().consensus().propose(encodeCommand(command), [](const CallOutcome&) {});
}

bool Cluster::propose(CommandBody body) {
  SimNode* const leading = leader();
  if (leading == nullptr) return false;
  if (runsOldVersion()) {
    const LogIndex before = leading->coordinator().current().appliedIndex;
    appendAsOldVersion(*leading, std::move(body));
    return runUntil([&] { return leading->coordinator().current().appliedIndex > before; }, kStepPatience);
  }
  auto result = std::make_shared<std::optional<WriteResult>>();
  leading->coordinator().propose(std::move(body), {}, scheduler_.now() + kStepPatience,
                                 [result](WriteResult r) { *result = std::move(r); });
  runUntil([&] { return result->has_value(); }, kStepPatience);
  return *result && (*result)->fate == WriteResult::Fate::Applied && (*result)->outcome.applied();
}

void Cluster::replaceUnreadable() {
  std::vector<MemberId> gone;
  for (const auto& [member, disk] : disks_)
    if (disk.unreadable) gone.push_back(member);
  for (const MemberId member : gone) {
    const auto isMember = [&] {
      SimNode* const leading = leader();
      if (leading == nullptr) return true;
      const auto all = consensusMembers(*leading);
      return std::find(all.begin(), all.end(), member) != all.end();
    };
    for (int attempt = 0; attempt < kChangeAttempts && isMember(); ++attempt) {
      remove(member);
      runFor(kRetry);
    }
  }
}

bool Cluster::remove(MemberId member) {
  if (!plan_.duties) return change(ChangeKind::Remove, member);
  SimNode* const leading = leader();
  if (leading == nullptr) return false;
  RemoveDuty duty{nodeSpecOf(member, 0).id, RemoveNode::Consent::LoseLastCopies, {}, {}};
  auto answered = std::make_shared<std::optional<bool>>();
  leading->gate().ask(std::move(duty), scheduler_.now() + kStepPatience,
                      [answered](const Result<DutyResult>& result) { *answered = bool(result); });
  runUntil([&] { return answered->has_value(); }, kStepPatience);
  return *answered == true;
}

bool Cluster::change(ChangeKind kind, MemberId member) {
  SimNode* const leading = leader();
  if (leading == nullptr) return false;
  auto outcome = std::make_shared<std::optional<Status>>();
  leading->coordinator().consensus().changeMembers(
      {kind, {member, "member-" + std::to_string(member.value), ""}},
      [outcome](CallOutcome o) { *outcome = o.status; });
  runUntil([&] { return outcome->has_value(); }, kStepPatience);
  return *outcome == Status::Ok;
}

bool Cluster::runUntil(const std::function<bool()>& condition, Duration limit) {
  MonotonicTime nextLook = scheduler_.now();
  const bool met = scheduler_.runUntil(
      [&] {
        oracle_.endOfEvent();
        if (somebodyLostPower_) buryTheDead();
        if (!verdict_.holds()) return true;
        if (scheduler_.now() < nextLook) return false;
        nextLook = scheduler_.now() + kBetweenLooks;
        return condition();
      },
      limit);
  return met && verdict_.holds();
}

void Cluster::runFor(Duration span) {
  const MonotonicTime end = scheduler_.now() + span;
  runUntil([] { return false; }, span);
  if (verdict_.holds()) scheduler_.runFor(end - scheduler_.now());
}

void Cluster::buryTheDead() {
  somebodyLostPower_ = false;
  std::vector<MemberId> dead;
  for (const auto& [member, node] : nodes_)
    if (node && !node->power().isOn()) dead.push_back(member);
  for (const MemberId member : dead) {
    nodes_.erase(member);
    Disk& disk = disks_.at(member);
    const std::size_t unsynced = disk.unsynced.size();
    trace_.note(Step::PowerLost, member.value, disk.losePower(dice_), unsynced);
    disk.faults = {};
    if (onLoss) onLoss(member);
  }
}

MemberId Cluster::add() {
  const MemberId member(disks_.empty() ? 1 : disks_.rbegin()->first.value + 1);
  disks_.try_emplace(member);
  for (auto& [other, node] : nodes_)
    if (node) node->introduce(member);
  start(member);
  return member;
}

void Cluster::start(MemberId member) {
  if (node(member) != nullptr || disk(member).unreadable || member == keptDown) return;
  const std::vector<MemberId> everybody = members();
  const NodeParts parts{plan_,   scheduler_,         network_,   dice_,  trace_,
                        oracle_, somebodyLostPower_, calmSinks_, etcd(), &secondNetwork_};
  const NodeIdentity identity{member,
                              ++boots_[member],
                              plan_.facts.id,
                              member == MemberId(1) ? BootKind::New : BootKind::Join,
                              plan_.mixesVersions && dice_.oneIn(2) ? Version::Other : Version::Ours,
                              plan_.swaps ? &plugins_[member] : nullptr};
  nodes_[member] = std::make_unique<SimNode>(parts, identity, disks_.at(member), everybody);
  nodes_[member]->loop().shiftWall(clockShift_);
}

void Cluster::shiftAllClocks(Duration by) {
  clockShift_ += by;
  for (auto& [member, node] : nodes_)
    if (node) node->loop().shiftWall(by);
}

void Cluster::kill(MemberId member) {
  if (SimNode* const alive = node(member)) alive->power().cut();
}

std::vector<MemberId> Cluster::members() const {
  std::vector<MemberId> all;
  for (const auto& [member, disk] : disks_) all.push_back(member);
  return all;
}

std::vector<SimNode*> Cluster::running() {
  std::vector<SimNode*> all;
  all.reserve(nodes_.size());
  for (const auto& [member, node] : nodes_)
    if (node && node->isRunning()) all.push_back(node.get());
  return all;
}

SimNode* Cluster::node(MemberId member) {
  const auto found = nodes_.find(member);
  return found == nodes_.end() ? nullptr : found->second.get();
}

SimNode* Cluster::leader() {
  SimNode* newest = nullptr;
  for (const auto& [member, node] : nodes_) {
    if (!node || !node->leads()) continue;
    if (newest == nullptr || node->term() > newest->term()) newest = node.get();
  }
  return newest;
}

std::vector<MemberId> Cluster::consensusMembers(SimNode& leader) const {
  std::vector<MemberId> all;
  for (const Member& m : leader.coordinator().membership()->members) all.push_back(m.peer.member);
  return all;
}

std::vector<MemberId> Cluster::voters(SimNode& leader) const {
  return leader.coordinator().membership()->mayLead();
}

}  // namespace clusterkit::sim
