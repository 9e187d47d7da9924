#include "join/peer_scanner.hpp"

#include <algorithm>
#include <utility>

#include "base/cluster_generation.hpp"
#include "controller/join_check.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using Target = PeerScanRound::Target;
using ScanScope = PeerScanRound::ScanScope;

constexpr Duration kFirstScanPause = 200ms, kPause = 3s, kPauseSlack = 500ms;
constexpr Duration kRemembered = 90s;  // A caller that does not call again is forgotten after this.
constexpr std::size_t kMaxCallers = 8;
constexpr unsigned kRoundsBetweenSeeds = 20, kEagerRounds = 5;
constexpr const char* kSeparateClusters =
    ": these nodes started separate clusters, which cannot be merged. To form one, stop the node whose data "
    "you "
    "do not need, move its data directory aside, and start it with the other node as a seed. To keep both, "
    "correct cluster.seeds";

// Without a leader, no node can be removed. The voters may yet return, so the advice has a condition.
std::string remedyWithoutLeader(const std::string& stranded, const std::string& seed) {
  return ", and " + stranded +
         " has no leader. If most of its voters are lost permanently, it may have the last copy of "
         "its cluster's keys, tokens and services. To keep that data and give up the cluster at " +
         seed +
         ", see "
         "docs/operate/recovery.md. To give that data up, stop " +
         stranded + ", move its data directory aside, and start it with " + seed + " in cluster.seeds";
}

std::string refusalBeside(const std::string& seed, const std::string& cluster) {
  return "this node refuses clients, because it is a cluster of its own while the seed " + seed +
         " belongs to another cluster, " + cluster +
         ". Clusters cannot be merged. To form one, stop all nodes whose data you do not need, move their "
         "data "
         "directories aside, and start them again. To keep this node separate, correct cluster.seeds and "
         "reload";
}

std::string clusterOf(const ScannedPeer& seen) {
  return "'" + seen.clusterName + "' (" + hex64(seen.cluster.value) + ")";
}

}  // namespace

PeerScanner::PeerScanner(EventLoop& loop, Workers& workers, Coordinator& coordinator,
                         TransportPort& transport, const PeerClient& client, Log& log, Asker self,
                         std::vector<std::string> seeds, Findings findings)
    : loop_(loop),
      workers_(workers),
      coordinator_(coordinator),
      transport_(transport),
      client_(client),
      log_(log),
      self_(std::move(self)),
      round_(self_.member, self_.address, std::move(seeds)),
      findings_(std::move(findings)),
      later_(loop, [this] { runRound(); }),
      pause_(kFirstScanPause) {
  awaitsSeeds_ = round_.hasOtherSeeds();
  reportFindings();
  coordinator_.addObserver(*this);
  scheduleRound();
}

PeerScanner::~PeerScanner() { stop(); }

void PeerScanner::stop() {
  stopped_ = true;
  abort_->abort();
  later_.cancel();
}

// Findings at a former seed no longer matter, and the others will be found again.
void PeerScanner::setSeeds(std::vector<std::string> seeds) {
  round_.setSeeds(std::move(seeds));
  findingsByAddress_.clear();
  mismatched_.clear();
  std::erase_if(foreignSeeds_, [this](const auto& seed) { return !round_.isSeed(seed.first); });
  awaitsSeeds_ = awaitsSeeds_ && round_.hasOtherSeeds();
  reportFindings();
}

// With another transport, the node may need the new keys of the others to find a leader.
void PeerScanner::setPlugins(PluginNames plugins) {
  const bool sameTransport = plugins.transport == self_.plugins.transport;
  self_.plugins = std::move(plugins);
  if (sameTransport || stopped_) return;
  eagerRounds_ = kEagerRounds;
  pause_ = kFirstScanPause;
  scheduleRound();
}

// The first scan starts as soon as the other nodes are known, before nodes that a recovery has left behind
// can finish an election.
void PeerScanner::onState(const ClusterState& state, Events) {
  if (state.exists() && !hasScanned_) hasScanned_ = startScan(round_.next(state, ScanScope::All));
  if (!foreignSeeds_.empty() && !stopped_ && isOnlyNode() != !reportedProblem_.empty()) reportFindings();
  if (hasLed_ || stopped_ || !coordinator_.leading()) return;
  // The first scan may have ended before this node could judge it as a leader.
  hasLed_ = true;
  if (coordinator_.membership()->all(MemberKind::Voter).size() != 1) return;
  eagerRounds_ = kEagerRounds;
  pause_ = kFirstScanPause;
  scheduleRound();
}

bool PeerScanner::leadsAlone() const {
  const auto membership = coordinator_.membership();
  return coordinator_.leading() && membership->all(MemberKind::Voter).size() == 1 &&
         coordinator_.current().appliedTerm == membership->term;
}

// While the log is being replayed, the first node of any cluster is its only one.
bool PeerScanner::isOnlyNode() const {
  const ClusterState& state = coordinator_.current();
  return state.nodes.size() == 1 && coordinator_.leading() &&
         state.appliedTerm == coordinator_.membership()->term;
}

// During a change of the consensus, two nodes may report the indexes of different logs.
bool PeerScanner::isOutdatedBy(const ScannedPeer& seen) const {
  if (!leadsAlone() || seen.plugins.consensus != self_.plugins.consensus) return false;
  const Result<ConsensusStatus> status = coordinator_.consensus().status();
  return status && runsLaterState(seen, coordinator_.current(),
                                  std::max(status.value().lastIndex, status.value().commitIndex));
}

bool PeerScanner::reachesLeader() const {
  const MemberId leader = coordinator_.membership()->leader;
  return leader && (leader == self_.member || transport_.isUp(leader));
}

void PeerScanner::scheduleRound() { later_.startAfter(pause_, std::min(pause_, kPauseSlack)); }

void PeerScanner::runRound() {
  const bool eager = eagerRounds_ > 0 || !reachesLeader();
  if (eagerRounds_ > 0) --eagerRounds_;
  const bool everybody = eager || leadsAlone() || ++rounds_ % kRoundsBetweenSeeds == 0;
  std::vector<Target> targets =
      round_.next(coordinator_.current(), everybody ? ScanScope::All : ScanScope::DownOrSuspect);
  addCallers(targets);
  addMismatched(targets);
  startScan(std::move(targets));
  reportFindings();
  pause_ = eager ? std::min(pause_ * 3 / 2, kPause) : kPause;
  scheduleRound();
}

void PeerScanner::addCallers(std::vector<Target>& targets) {
  std::erase_if(callers_, [this](const auto& entry) {
    const bool over = entry.second.until <= loop_.now();
    if (over) findingsByAddress_.erase(entry.first);
    return over;
  });
  for (const auto& entry : callers_) {
    const auto isThere = [&entry](const Target& target) { return target.address == entry.first; };
    if (std::none_of(targets.begin(), targets.end(), isThere)) targets.push_back({entry.first});
  }
}

void PeerScanner::addMismatched(std::vector<Target>& targets) const {
  for (const auto& [address, expected] : mismatched_) {
    if (targets.size() >= PeerScanRound::kMaxTargets) return;
    const auto isThere = [&wanted = address](const Target& target) { return target.address == wanted; };
    if (std::none_of(targets.begin(), targets.end(), isThere)) targets.push_back({address, expected});
  }
}

void PeerScanner::seenBy(const Asker& asker) {
  const bool isSelf = asker.member == self_.member && asker.boot == self_.boot;
  if (stopped_ || isSelf || !asker.cluster) return;
  const NodeRecord* known = coordinator_.current().findNode(asker.member);
  const bool isWhereItWas = known != nullptr && known->spec.httpAddress == asker.address;
  if (sameCluster(asker.cluster, self_.cluster) && isWhereItWas) return;
  if (callers_.size() >= kMaxCallers && !callers_.contains(asker.address)) return;
  callers_[asker.address] = {asker.expected, loop_.now() + kRemembered};
  if (pause_ == kFirstScanPause) return;
  pause_ = kFirstScanPause;
  scheduleRound();
}

// Returns false if no scan starts: there is no target, a scan is running or was stopped, or no worker is
// free.
bool PeerScanner::startScan(std::vector<Target> targets) {
  if (scanning_ || stopped_ || targets.empty()) return false;
  auto report = lifetime_.guard([this](const std::vector<Target>& asked, const Seen& seen) {
    scanning_ = false;
    if (!stopped_) checkResponses(asked, seen);
  });
  scanning_ = workers_.tryRun([report, &loop = loop_, &client = client_, abort = abort_,
                               targets = std::move(targets), self = self_]() mutable {
    Seen seen;
    for (const Target& target : targets) {
      if (abort->aborted()) return;
      self.expected = target.expected;
      auto response = client.fetchStatus(target.address, self, abort);
      if (auto* peer = std::get_if<ScannedPeer>(&response)) seen.nodes.push_back(std::move(*peer));
      const auto* failure = std::get_if<PeerStatusFailure>(&response);
      if (failure != nullptr && failure->isUntrusted) seen.unproved[target.address] = failure->reason;
    }
    loop.post(
        [report, targets = std::move(targets), seen = std::move(seen)]() mutable { report(targets, seen); });
  });
  return scanning_;
}

void PeerScanner::checkResponses(const std::vector<Target>& targets, const Seen& seen) {
  if (const ClusterId later = successorOf(self_.cluster, seen.nodes)) {
    stop();
    return findings_.superseded(later);
  }
  for (const Target& target : targets) {
    const auto found = std::find_if(seen.nodes.begin(), seen.nodes.end(),
                                    [&](const ScannedPeer& each) { return each.address == target.address; });
    const auto unproved = seen.unproved.find(target.address);
    mismatched_.erase(target.address);
    // A seed in another cluster has its own warning, and may well be the right seed.
    const ClusterId cluster = found != seen.nodes.end() ? found->cluster : ClusterId();
    round_.noteSeed(target.address,
                    cluster && (cluster == self_.cluster || !sameCluster(cluster, self_.cluster)));
    if (cluster && !sameCluster(cluster, self_.cluster) && round_.isSeed(target.address))
      foreignSeeds_[target.address] = clusterOf(*found);
    else if (found != seen.nodes.end())
      foreignSeeds_.erase(target.address);
    if (found != seen.nodes.end())
      checkPeer(target, *found);
    else if (unproved != seen.unproved.end())
      recordUntrusted(target, unproved->second);
    else
      forget(target.address);
    if (stopped_) return;
  }
  awaitsSeeds_ = false;
  reportFindings();
}

void PeerScanner::checkPeer(const Target& target, const ScannedPeer& seen) {
  if (seen.peer.member == self_.member) return checkDuplicate(target, seen);
  if (!seen.cluster || sameCluster(seen.cluster, self_.cluster)) return checkMember(target, seen);
  const std::string other = "another cluster, " + clusterOf(seen);
  const auto caller = callers_.find(target.address);
  if (!target.expected.empty())
    recordFinding(target.address,
                  target.address + ", the address of " + target.expected + ", belongs to " + other +
                      (reachesLeader() ? ": remove " + target.expected + " here, or let it join again there"
                                       : remedyWithoutLeader("this node", target.address)));
  else if (caller == callers_.end())
    recordFinding(target.address, "the seed " + target.address + " belongs to " + other + kSeparateClusters);
  else
    checkCaller(caller->second.expected, seen);
}

void PeerScanner::checkMember(const Target& target, const ScannedPeer& seen) {
  if (isOutdatedBy(seen))
    return recordFinding(
        target.address,
        "this node runs on an old copy of its data directory, because " + seen.node + " at " +
            target.address +
            " has a later state of the cluster: stop this node, move its data directory aside, and "
            "let it join again (cluster.seeds). "
            "If the other nodes then have no leader, run clusterkit recover on " +
            seen.node + " (docs/operate/recovery.md)",
        true);
  // After a hand-over, the next round ends this warning.
  if (seen.leadsAlone && seen.cluster == self_.cluster && leadsAlone())
    return recordFinding(
        target.address,
        seen.node + " at " + target.address +
            " also leads this cluster, so one of the two runs on an old copy of its data directory: "
            "stop the node that was rolled back, and move its data directory aside");
  if (runsFromOlderCopy(seen))
    return recordFinding(target.address, "the data directory of " + seen.node + " at " + target.address +
                                             " is an older copy: it has run elsewhere since; move it aside");
  const auto membership = coordinator_.membership();
  PluginNames theirs = seen.plugins;
  const PluginNames& own = self_.plugins;
  if (!own.nextTransport.empty() && theirs.transport == own.nextTransport && theirs.nextTransport.empty() &&
      seen.runsConsensus && coordinator_.current().findNode(seen.peer.member) != nullptr)
    findings_.hasSwitched(seen.peer);
  if (!own.nextTransport.empty() && theirs.nextTransport == own.nextTransport && seen.runsConsensus)
    findings_.isPreparing(seen.peer.member);
  // The node that has missed a change of the consensus catches up over the transport.
  if (theirs.consensus == own.nextConsensus || theirs.nextConsensus == own.consensus)
    theirs.consensus.clear();
  auto mismatch = pluginMismatch(seen.node, theirs, "this node", own);
  if (!mismatch) mismatch = certificateRefusal(membership->members, seen.peer);
  if (!mismatch) follow(seen);
  // A node without a cluster learns of the mismatch when it asks to join.
  if (!mismatch || !seen.cluster) return forget(target.address);
  mismatched_[target.address] = target.expected;
  recordFinding(target.address,
                seen.node + " at " + target.address + " cannot talk with this node: " + *mismatch);
}

// The node may lack the secret or have another one. It is scanned until its configuration is changed too.
void PeerScanner::recordUntrusted(const Target& target, const std::string& reason) {
  mismatched_[target.address] = target.expected;
  const std::string who = target.expected.empty() ? "the node" : target.expected;
  recordFinding(target.address, who + " at " + target.address + " is not trusted: " + reason);
}

// Handles a node that runs from the same data directory as this one, or from a copy of it.
void PeerScanner::checkDuplicate(const Target& target, const ScannedPeer& seen) {
  if (seen.boot == self_.boot) return;  // It is this node, at another address.
  if (target.expected != coordinator_.current().nodeIdOf(self_.member)) {
    const auto caller = callers_.find(target.address);
    // The copy called once, and will not call again.
    if (caller != callers_.end()) caller->second.until = MonotonicTime::max();
    return recordFinding(target.address,
                         "a copy of this node's data directory runs at " + target.address + ": stop it");
  }
  if (!seen.runsConsensus) return;  // The other process is ending, and this one takes over.
  stop();
  findings_.isCopyOf(target.address);
}

// A node of another cluster expects one of its own nodes, or a seed, at this address.
void PeerScanner::checkCaller(const NodeId& expected, const ScannedPeer& caller) {
  const ClusterState& state = coordinator_.current();
  const std::string there = clusterOf(caller) + " at " + caller.address;
  // For a moment, the caller may still name the lost node whose address this one has taken.
  const bool hasLeader = caller.leader && caller.leader != expected;
  if (!expected.empty() && !hasLeader)
    return recordFinding(caller.address, "another cluster, " + there + ", has a node " + expected +
                                             " at this address" +
                                             remedyWithoutLeader(caller.node, self_.address));
  if (expected != state.nodeIdOf(self_.member))
    return recordFinding(caller.address, "a node of another cluster, " + there + ", looks for members here" +
                                             (expected.empty() ? kSeparateClusters : ""));
  if (state.nodes.size() > 1)
    return recordFinding(caller.address, "another cluster, " + there + ", has a node " + expected +
                                             " at this address: remove it there");
  // This node lost its data, had no seeds in its configuration, and bootstrapped a cluster of its own.
  recordFinding(
      caller.address,
      "this node bootstrapped a cluster of its own, while the one that has it as " + expected + ", " + there +
          ", is still running: stop it, name that address in cluster.seeds, move the data directory aside "
          "and "
          "start it again",
      true);
}

bool PeerScanner::runsFromOlderCopy(const ScannedPeer& seen) const {
  const NodeRecord* record = coordinator_.current().findNode(seen.peer.member);
  if (record == nullptr || seen.peer.endpoint.empty() || !seen.runsConsensus) return false;
  // The scan may be older than the record. A copy of a connected member detects the original by itself.
  if (transport_.isUp(seen.peer.member)) return false;
  NodeSpec spec;
  spec.member = seen.peer.member;
  spec.boot = seen.boot;
  spec.transportAddress = seen.peer.endpoint;
  return isOlderCopy(record->spec, spec, seen.previousBoot);
}

// Only a leader can record a member's new address, but without that member there may be no leader. So the
// transport is told the address directly.
void PeerScanner::follow(const ScannedPeer& moved) {
  const MemberId member = moved.peer.member;
  if (moved.peer.endpoint.empty() || !moved.runsConsensus || transport_.isUp(member)) return;
  const auto membership = coordinator_.membership();
  const auto known = std::find_if(membership->members.begin(), membership->members.end(),
                                  [member](const Member& each) { return each.peer.member == member; });
  if (known == membership->members.end()) return;
  if (known->peer == moved.peer) {
    followed_.erase(member);
    transport_.removeCandidate(member);
    return;
  }
  if (std::exchange(followed_[member], moved.peer) != moved.peer)
    log_.info("member_moved", {{"member", member}, {"endpoint", moved.peer.endpoint}});
  // Learners stay passive, as they do without a move. So even if all members have moved, not every node
  // connects to every other one.
  const std::vector<MemberId> learners = membership->all(MemberKind::Learner);
  const auto learns = [&](MemberId one) {
    return std::find(learners.begin(), learners.end(), one) != learners.end();
  };
  if (learns(member) || learns(self_.member))
    transport_.listenTo({moved.peer});
  else
    transport_.addCandidate(moved.peer);
}

void PeerScanner::recordFinding(const std::string& address, std::string text, bool isProblem) {
  Finding& finding = findingsByAddress_[address];
  finding.isProblem = isProblem;
  if (finding.text == text) return;
  finding.text = std::move(text);
  log_.write(isProblem ? LogLevel::Error : LogLevel::Warn, "stranger",
             std::vector<LogField>{{"address", address}, {"what", finding.text}});
}

void PeerScanner::forget(const std::string& address) {
  findingsByAddress_.erase(address);
  callers_.erase(address);
}

void PeerScanner::reportFindings() {
  const bool stale = round_.seedsAreStale(coordinator_.current());
  if (std::exchange(reportedStaleSeeds_, stale) != stale && findings_.seedsAreStale)
    findings_.seedsAreStale(stale);
  const bool doubts = awaitsSeeds_ || !foreignSeeds_.empty();
  if (std::exchange(reportedDoubt_, doubts) != doubts && findings_.doubtsSeeds) findings_.doubtsSeeds(doubts);
  const bool refuses = !foreignSeeds_.empty() && isOnlyNode();
  std::vector<std::string> warnings;
  for (const auto& [address, finding] : findingsByAddress_) {
    if (finding.isProblem)
      lastingProblem_ = finding.text;
    else if (!refuses || !foreignSeeds_.contains(address))
      warnings.push_back(finding.text);
  }
  std::string problem = lastingProblem_;
  if (problem.empty() && refuses) {
    const auto& [seed, cluster] = *foreignSeeds_.begin();
    problem = refusalBeside(seed, cluster);
    if (problem != reportedProblem_) log_.error("stranger", {{"address", seed}, {"what", problem}});
  }
  if (problem == reportedProblem_ && warnings == reportedWarnings_) return;
  reportedProblem_ = problem;
  reportedWarnings_ = warnings;
  findings_.met(std::move(problem), std::move(warnings));
}

}  // namespace clusterkit
