#include "swap/consensus_swap.hpp"

#include <algorithm>

#include "base/exit_code.hpp"
#include "cluster/replication/snapshotter.hpp"
#include "host/ports/consensus_plugin.hpp"
#include "swap/seal_plan.hpp"

namespace clusterkit {

namespace {

using namespace std::chrono_literals;

// Nodes that have not applied the seal may still hold elections. The new log begins above all their terms.
constexpr std::uint64_t kTermsBetweenLogs = 1'000'000;
// The leader's old plugin runs this much longer, to tell the followers that the seal is committed.
constexpr Duration kLeaderLinger = 100ms;
constexpr Duration kProbeInterval = 1s, kSealTimeout = 5s, kPluginStopTimeout = 10s;
// Each trial starts a process, and a change may wait for days. So trials become rarer: after a day they are a
// minute apart.
constexpr Duration kTrialSlowdown = 20ms;

Result<std::string> firstConfigOf(ConsensusPlugin& plugin, const SealLog& seal, LogIndex index,
                                  std::uint64_t term) {
  if (seal.shifts) {
    // A seal's ticket is the member that has bootstrapped a trial log, which all nodes then join.
    const MemberId founder = seal.ticket != 0 ? MemberId(seal.ticket) : seal.members.front().member;
    return LogShift{index.value, term, founder}.toHost({}).config;
  }
  std::vector<Member> members;
  for (const SwapMember& member : seal.members)
    members.push_back({{member.member, member.endpoint, member.key},
                       member.votes ? MemberKind::Voter : MemberKind::Learner});
  if (seal.soleFounder) return plugin.soleConfig(index, members.front().peer);
  return plugin.firstConfig(index, seal.ticket, members);
}

}  // namespace

ConsensusSwap::ConsensusSwap(SwapParts parts, LogName log, bool pending, Hooks hooks)
    : parts_(parts),
      hooks_(std::move(hooks)),
      log_(std::move(log)),
      pending_(pending),
      stopTimeout_(parts.loop, [this] {
        hooks_.fail(kExitPlugin, "consensus " + log_.plugin + " does not stop; restart the node");
      }) {
  log_.plugin = parts_.stack.consensus().instance().name().id;
  parts_.coordinator.addObserver(*this);
  parts_.coordinator.openLog(log_.number);
  PeerLink& peers = parts_.coordinator.peers();
  peers.on<LogStatus>([this](MemberId from, const LogStatus& theirs) { onStatus(from, theirs); });
  peers.on<LogSnapshotPiece>([this](MemberId from, const LogSnapshotPiece& piece) { onPiece(from, piece); });
  peers.on<LogSnapshotRequest>([this](MemberId from, const LogSnapshotRequest& request) {
    // A removed member may still be connected for a while, and must get no newer data.
    if (parts_.coordinator.current().findNode(from) == nullptr) return;
    if (stage_ == Stage::Following && request.log == log_.number) server_.serve(from, request);
  });
  if (!pending_) return;
  problem_ = whyNoSwitch(parts_.coordinator);
  tick_.startAfter({});
}

void ConsensusSwap::stop() {
  stage_ = Stage::Stopped;
  for (LoopTimer* timer : {&tick_, &linger_, &stopTimeout_}) timer->cancel();
  installer_.reset();
}

void ConsensusSwap::tick() {
  tick_.startAfter(kSwapReportInterval);
  if (parts_.loop.now() >= nextProbe_ && mayProbe()) probe();
  const auto membership = parts_.coordinator.membership();
  report(membership->leader);
  // Any member may know of a seal that this node has missed.
  if (!membership->members.empty() && !parts_.coordinator.peers().isUp(membership->leader))
    report(membership->members[round_++ % membership->members.size()].peer.member);
  fetcher_.poll();
  std::string problem = whyNotPrepared();
  if (problem.empty() && parts_.coordinator.leading()) problem = trySeal();
  setProblem(std::move(problem));
}

// A trial log that is kept needs this node's final address. A node that has missed the seal never catches up
// in the old log, so it does not write to a log that is in use.
bool ConsensusSwap::mayProbe() const {
  return !keepsTrialLog(next().trialKind()) ||
         (whyNoSwitch(parts_.coordinator).empty() && hooks_.obstacle().empty());
}

void ConsensusSwap::probe() {
  nextProbe_ = MonotonicTime::max();
  CallHandler done = lifetime_.guard([this](const CallOutcome& outcome) {
    if (next().needsTrial()) trialDelay_ += kTrialSlowdown;
    probedAt_ = parts_.loop.now();
    nextProbe_ = probedAt_ + kProbeInterval + trialDelay_;
    trialFounder_ = MemberId(outcome.value1);
    if (outcome.ok())
      ticket_ = outcome.value0;
    else
      ticket_ =
          Failure{outcome.status, outcome.text.empty() ? std::string(name(outcome.status)) : outcome.text};
  });
  const ClusterId nextLog = logIdOf(parts_.coordinator.peers().cluster(), log_.number + 1);
  if (!next().needsTrial())
    return next().probe(nextLog, parts_.stack.transport().maxMessage(), 0, std::move(done));
  const NodeRecord* self = parts_.coordinator.current().findNode(parts_.coordinator.self());
  hooks_.runTrial(nextLog, self != nullptr ? peerOf(self->spec) : Peer(), std::move(done));
}

std::string ConsensusSwap::whyNotPrepared() const {
  if (std::string why = whyNoSwitch(parts_.coordinator); !why.empty()) return why;
  return ticket_ || !mayProbe() ? hooks_.obstacle() : ticket_.failure().text;
}

LogStatus ConsensusSwap::status() const {
  if (!pending_ || !whyNotPrepared().empty())
    return {parts_.coordinator.boot(), log_.number, log_.plugin, "", 0, false};
  return {parts_.coordinator.boot(), log_.number,        log_.plugin, next().id(), ticket_.value(),
          next().needsSoleFounder(), next().needsShift()};
}

void ConsensusSwap::report(MemberId to) {
  if (to && to != parts_.coordinator.self())
    (void)parts_.coordinator.peers().send(to, Lane::Control, status(),
                                          parts_.loop.now() + kSwapReportLifetime);
}

void ConsensusSwap::onStatus(MemberId from, const LogStatus& theirs) {
  if (stage_ != Stage::Following) return;
  if (theirs.log < log_.number) return report(from);
  if (!pending_) return;
  if (theirs.log == log_.number)
    reports_[from] = {parts_.loop.now(), theirs};
  else if (theirs.plugin == next().id())
    fetcher_.offer(from, theirs.log);
}

// Returns SealPlan::conflict.
std::string ConsensusSwap::trySeal() {
  Coordinator& coordinator = parts_.coordinator;
  const auto membership = coordinator.membership();
  if (sealing_ || coordinator.current().appliedTerm != membership->term) return {};
  std::map<MemberId, LogStatus> recent{{coordinator.self(), status()}};
  for (const auto& [member, received] : reports_)
    if (parts_.loop.now() - received.first <= kSwapReportLifetime) recent.emplace(member, received.second);
  SealPlan plan = planSeal(coordinator.current(), *membership, recent);
  if (!plan.seal) return plan.conflict;
  if (next().trialKind() == TrialKind::KeptVotingLog) {
    if (coordinator.current().findNode(trialFounder_) == nullptr)
      return "the node that bootstrapped the log of " + next().id() +
             " has been removed: delete that unused log, or choose another place, such as another prefix";
    plan.seal->ticket = trialFounder_.value;
  }
  // A seal is never taken back. So the trial log must still be there, and the plugin must accept its members.
  if (next().needsTrial() && parts_.loop.now() - probedAt_ > kProbeInterval) {
    if (nextProbe_ != MonotonicTime::max()) nextProbe_ = parts_.loop.now();
    return {};
  }
  const LogIndex index = coordinator.current().appliedIndex;
  if (const auto config = firstConfigOf(next(), *plan.seal, index, membership->term.value); !config)
    return config.failure().text;
  sealing_ = true;
  coordinator.propose(*std::move(plan.seal), {}, parts_.loop.now() + kSealTimeout,
                      lifetime_.guard([this](const WriteResult&) { sealing_ = false; }), Route::HereOnly);
  return {};
}

void ConsensusSwap::onState(const ClusterState& state, Events) {
  if (stage_ != Stage::Following) return;
  if (const SealLog* seal = parts_.coordinator.seal()) return onSeal(*seal);
  introduceFounder();
  const bool switching = state.appliedTerm.value + kTermsBetweenLogs <= log_.term;
  if (std::exchange(switching_, switching) != switching) hooks_.changed();
}

void ConsensusSwap::onSeal(const SealLog& seal) {
  if (!pending_ || seal.plugin != next().id())
    return hooks_.fail(kExitConfiguration, "the cluster has changed to consensus " + seal.plugin +
                                               ": start this node with plugins.consensus = " + seal.plugin);
  const ClusterState& state = parts_.coordinator.current();
  const LogIndex index(state.appliedIndex.value + 1);
  const std::uint64_t term = state.appliedTerm.value + kTermsBetweenLogs;
  Result<std::string> config = firstConfigOf(next(), seal, index, term);
  if (!config)
    return hooks_.fail(kExitPlugin,
                       "consensus " + seal.plugin + " cannot begin its log: " + config.failure().text);
  parts_.log.info("log_sealed", {{"index", state.appliedIndex}, {"from", log_.plugin}, {"to", seal.plugin}});
  // The seal decides, because the plugin may have been upgraded to one with a probe since then.
  takesOverEngine_ = seal.soleFounder && !seal.shifts && next().hasEngine() &&
                     seal.members.front().member == parts_.coordinator.self();
  leave({log_,
         {log_.number + 1, seal.plugin, term},
         {index, term, std::move(config.value())},
         [state] { return sourceOf(state); }},
        parts_.coordinator.leading() && seal.members.size() > 1 ? kLeaderLinger : Duration());
}

void ConsensusSwap::onPiece(MemberId from, const LogSnapshotPiece& piece) {
  if (stage_ != Stage::Following || !pending_) return;
  const std::shared_ptr<const SnapshotCopy> copy = fetcher_.take(from, piece);
  if (!copy) return;
  parts_.log.info("seal_missed", {{"snapshot_index", copy->meta.index}, {"member", from}});
  takesOverEngine_ = next().hasEngine() && isSoleMemberOf(copy->meta);
  parts_.coordinator.closeLog();
  leave({log_, {piece.log, next().id(), copy->meta.term}, copy->meta, sourcesOf(copy)}, {});
}

// The node that is to begin the new log may have missed its own seal. The others then still have the first
// snapshot, and the seal has taken this node's address from the members of the old log.
bool ConsensusSwap::isSoleMemberOf(const SnapshotMeta& meta) const {
  const auto membership = parts_.coordinator.membership();
  return std::ranges::any_of(membership->members, [&](const Member& member) {
    if (member.peer.member != parts_.coordinator.self()) return false;
    const Result<std::string> config = next().soleConfig(meta.index, member.peer);
    return config && config.value() == meta.config;
  });
}

void ConsensusSwap::leave(LogInstaller::Order order, Duration delay) {
  stage_ = Stage::Leaving;
  switching_ = true;
  leftAt_ = parts_.loop.now();
  order_ = std::move(order);
  order_.marksAsRestored = takesOverEngine_;
  tick_.cancel();
  server_.clear();
  fetcher_.clear();
  problem_.clear();
  linger_.startAfter(delay);
  hooks_.changed();
}

void ConsensusSwap::stopOldPlugin() {
  stopTimeout_.startAfter(kPluginStopTimeout);
  parts_.stack.stopConsensus(lifetime_.guard([this](const CallOutcome& outcome) {
    if (stage_ != Stage::Leaving) return;
    stopTimeout_.cancel();
    if (!outcome.ok())
      return hooks_.fail(kExitPlugin, "consensus " + log_.plugin + " does not stop: " + outcome.text);
    installer_ = std::make_unique<LogInstaller>(
        parts_, std::exchange(order_, {}), [this](const std::string& why) { setProblem(why); },
        [this](StoredLog log) { enter(std::move(log)); });
  }));
}

void ConsensusSwap::enter(StoredLog log) {
  parts_.log.info(
      "consensus_changed",
      {{"from", log_.plugin}, {"to", log.name.plugin}, {"took_ms", Duration(parts_.loop.now() - leftAt_)}});
  log_ = std::move(log.name);
  stage_ = Stage::Following;
  pending_ = false;
  problem_.clear();
  parts_.stack.consensus().exchange();
  parts_.stack.setImage(std::move(log.image));
  parts_.coordinator.openLog(log_.number);
  hooks_.start(log_);
  introduceFounder();
  hooks_.changed();
}

// A plugin that joins a shifted log knows no member yet, and its founder may have missed the seal. A node
// that has joined the cluster since then has newer addresses than the state of the seal.
void ConsensusSwap::introduceFounder() {
  const ClusterState& state = parts_.coordinator.current();
  ConsensusPort& consensus = parts_.stack.consensus();
  if (!consensus.awaitedFounder() || state.findNode(parts_.coordinator.self()) == nullptr) return;
  if (const NodeRecord* founder = state.findNode(consensus.awaitedFounder()))
    consensus.introduceFounder(peerOf(founder->spec));
}

void ConsensusSwap::setProblem(std::string problem) {
  if (problem == problem_) return;
  problem_ = std::move(problem);
  if (!problem_.empty())
    parts_.log.info("plugin_change_waits", {{"kind", "consensus"}, {"reason", problem_}});
  hooks_.changed();
}

}  // namespace clusterkit
