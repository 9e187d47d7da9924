#include "node/cluster_entry.hpp"

#include <algorithm>
#include <utility>

#include "base/cluster_generation.hpp"
#include "base/exit_code.hpp"
#include "controller/join_check.hpp"
#include "datadir/rejoin_mark.hpp"
#include "host/ports/consensus_plugin.hpp"
#include "join/formation.hpp"
#include "join/join_message.hpp"
#include "node/swap/former_plugins.hpp"
#include "node/swap/peer_survey.hpp"

namespace clusterkit {
namespace {

std::vector<std::string> seedsOf(const Settings& settings) {
  std::vector<std::string> all;
  for (const Address& seed : settings.cluster.seeds) all.push_back(toString(seed));
  return all;
}

std::string whatToDo(ClusterId own, ClusterId by) {
  if (own == by)
    return "the data directory of this node is a copy of another's that runs: it takes no part; stop it, "
           "move its data directory aside, give it a node.id of its own and let it join the cluster "
           "(cluster.seeds)";
  return "this node is of generation " + std::to_string(generationOf(own)) + " of the cluster, generation " +
         std::to_string(generationOf(by)) +
         " has replaced it since a recovery: this node no longer takes part; stop it, move its data "
         "directory aside and let it join the recovered cluster (cluster.seeds). If that restore or recovery "
         "was a mistake, stop its node instead, and run clusterkit recover here to keep the later writes "
         "(docs/operate/recovery.md)";
}

}  // namespace

ClusterEntry::ClusterEntry(NodeBase& base, Startup& startup, LocalMember& member, PeerClient& peers,
                           const Settings& settings, std::function<void(const char*)> announce)
    : base_(base),
      startup_(startup),
      identity_(startup.identity()),
      member_(member),
      status_(member.status()),
      peers_(peers),
      settings_(settings),
      announce_(std::move(announce)),
      seeds_(seedsOf(settings)),
      formerPeers_(pendingRejoin(settings.node.dataDir).value_or(RejoinMark()).peers) {}

void ClusterEntry::enter() {
  if (base_.isEnding()) return;
  if (identity_.supersededBy) {
    announce_("left behind");
    standBehind();
  } else if (startup_.restarted()) {
    announce_("restart");
    startConsensus(BootKind::Restart);
  } else if (settings_.cluster.seeds.empty() && settings_.cluster.rejoin.empty() && formerPeers_.empty()) {
    foundCluster();
  } else {
    if (!seeds_.empty() || !formerPeers_.empty()) announce_("join");
    joinCluster();
  }
}

// The cluster always gets a new id. An id in a data directory without a log may belong to a cluster that the
// node was about to join, and a bootstrapped cluster is a different one.
void ClusterEntry::foundCluster() {
  if (isNonVoter()) return base_.fail(kExitConfiguration, kNonVoterNeedsSeeds);
  identity_.cluster = foundingId(base_.loop.random64());
  announce_("new cluster");
  member_.duties().setFoundingId(identity_.cluster);
  base_.coordinator.peers().setCluster(identity_.cluster);
  startup_.save([this] { startConsensus(BootKind::New); });
}

void ClusterEntry::joinCluster() {
  const auto onLoop = [this](auto then) {
    base_.loop.post([this, then = std::move(then)]() mutable {
      if (!base_.isEnding()) then();
    });
  };
  const bool rejoins = seeds_.empty() && formerPeers_.empty();
  const bool wasMember = startup_.lostItsLog() || !formerPeers_.empty();
  Joiner::Request request{seeds_, joinQuestion(), asker(), !wasMember && !rejoins};
  for (const std::string& peer : formerPeers_)
    if (std::ranges::count(seeds_, peer) == 0) request.seeds.push_back(peer);
  if (rejoins) {
    request.formerId = settings_.node.id;
    for (const Address& peer : settings_.cluster.rejoin) request.seeds.push_back(toString(peer));
  }
  const std::string founder = rejoins ? request.self.address : bootstrapSeedAmong(request.seeds);
  if (!wasMember) status_.notice([&founder](StatusTracker::Notices& notices) { notices.founder = founder; });
  joiner_ = std::make_unique<Joiner>(
      std::move(request), peers_, base_.log,
      Joiner::Answers{
          .joined =
              [this, onLoop, rejoins](JoinAcceptance accepted) {
                if (rejoins) onLoop([this] { announce_("join"); });
                onLoop([this, accepted = std::move(accepted)]() mutable { joined(std::move(accepted)); });
              },
          .founds = [this, onLoop] { onLoop([this] { foundCluster(); }); },
          .waits =
              [this, onLoop](const std::string& why) {
                onLoop([this, why] {
                  status_.notice([&](StatusTracker::Notices& notices) { notices.waitsFor = why; });
                });
              },
          .expects =
              [this, onLoop](const std::string& seed) {
                onLoop([this, seed] {
                  status_.notice([&](StatusTracker::Notices& notices) { notices.founder = seed; });
                });
              }});
}

void ClusterEntry::joined(JoinAcceptance accepted) {
  identity_.cluster = accepted.cluster;
  base_.coordinator.peers().setCluster(accepted.cluster);
  std::vector<Peer>& members = accepted.members;
  // The node accepts messages from these members until the log brings the configuration.
  std::erase_if(members, [this](const Peer& member) { return member.member == identity_.member; });
  std::vector<MemberId> sources;
  for (const Peer& member : members) sources.push_back(member.member);
  startup_.stack().transport().listenTo(std::move(members));
  if (accepted.needsSnapshot && startup_.refusesToFetch()) return;
  startup_.saveWithLog(accepted.log, [this, fetches = accepted.needsSnapshot, sources] {
    fetches ? fetchSnapshot(sources) : startConsensus(BootKind::Join);
  });
}

void ClusterEntry::fetchSnapshot(std::vector<MemberId> sources) {
  if (base_.isEnding()) return;
  const auto waits = [this](const std::string& why) {
    status_.notice([&](StatusTracker::Notices& notices) { notices.waitsFor = why; });
  };
  const auto start = [this](const LogName& log) {
    startup_.consensusChanged(log, false);
    startConsensus(BootKind::Restart);
  };
  waits("it is fetching a snapshot from another node");
  joinSnapshot_ =
      std::make_unique<JoinSnapshot>(SwapParts{base_.loop, base_.log, base_.coordinator, startup_.stack()},
                                     startup_.log(), std::move(sources), JoinSnapshot::Hooks{waits, start});
  checkMembership();
}

void ClusterEntry::startConsensus(BootKind kind) {
  // The node may have begun to stop while the identity was being stored.
  if (base_.isEnding()) return;
  prepareSwaps();
  if (!startup_.startConsensus(kind, identity_.cluster)) return;
  status_.notice([](StatusTracker::Notices& notices) { notices = {}; });
  status_.watchConsensus();
  checkMembership();
  lookOut();
  if (!formerPeers_.empty()) forgetFormerPeers();
}

void ClusterEntry::checkMembership() {
  if (membershipCheck_) return;
  membershipCheck_ = std::make_unique<MembershipCheck>(
      base_.loop, base_.workers, base_.coordinator, startup_.stack().transport(), peers_, base_.log,
      joinQuestion(), otherSeeds(), [this](const std::vector<std::string>& peers) { endAsRemoved(peers); });
}

// The node serves nobody any more, so the loop may wait for the disk.
void ClusterEntry::endAsRemoved(const std::vector<std::string>& peers) try {
  if (peers.empty()) return base_.end("removed from the cluster");
  markRemoved(settings_.node.dataDir, {identity_.member, peers});
  base_.end("removed from the cluster after a long absence; the next start joins as a new member");
} catch (const std::system_error& error) {
  base_.fail(kExitStore, error.what());
}

// If the worker's queue is full, the next start deletes the mark.
void ClusterEntry::forgetFormerPeers() {
  (void)base_.diskWorker.tryRun([&log = base_.log, dataDir = settings_.node.dataDir] {
    try {
      finishRejoin(dataDir);
    } catch (const std::system_error& error) {
      log.warn("folder_record_not_written", {{"reason", error.what()}});
    }
  });
}

void ClusterEntry::prepareSwaps() {
  const SwapParts parts{base_.loop, base_.log, base_.coordinator, startup_.stack()};
  ConsensusSwap::Hooks hooks;
  hooks.obstacle = [this] { return whyNoNewLog(); };
  hooks.runTrial = [this](ClusterId nextLog, const Peer& self, CallHandler done) {
    if (!trial_)
      trial_ = std::make_unique<EngineTrial>(startup_.plugins().chosen, identity_.cluster,
                                             startup_.stack().transport().maxMessage(),
                                             startup_.stack().consensus().standby()->trialKind());
    trial_->probe(base_.loop, nextLog, self, std::move(done));
  };
  hooks.start = [this](const LogName& log) {
    startup_.consensusChanged(log, consensusSwap_->takesOverEngine());
    if (!base_.isEnding()) startup_.startConsensus(BootKind::Restart, identity_.cluster);
  };
  hooks.changed = [this] { showPlugins(); };
  hooks.fail = [this](int exitCode, const std::string& reason) { base_.fail(exitCode, reason); };
  consensusSwap_ =
      std::make_unique<ConsensusSwap>(parts, startup_.log(), startup_.plugins().changesConsensus, hooks);
  if (startup_.plugins().changesTransport) prepareTransportSwap(parts);
}

void ClusterEntry::prepareTransportSwap(const SwapParts& parts) {
  TransportSwap::Hooks hooks;
  hooks.self = [this] { return member_.self(); };
  hooks.switched = [this] {
    startup_.transportChanged();
    member_.described(member_.describe(settings_));
    member_.reconfigure();
  };
  hooks.changed = [this] { showPlugins(); };
  if (startup_.plugins().chosen.ownPortOptions)
    hooks.takeOwnPort = [this](auto then) { startup_.takeOwnPort(std::move(then)); };
  hooks.mayPause = mayPauseForTransport(settings_);
  hooks.testSecondPort = [this](const std::string& first, const std::string& second, const auto& ifClosed) {
    (void)base_.workers.tryRun([&loop = base_.loop, first, second, ifClosed] {
      if (isSecondPortClosed(first, second)) loop.post(ifClosed);
    });
  };
  transportSwap_ = std::make_unique<TransportSwap>(parts, member_.gate(), settings_.plugins.transport,
                                                   startup_.nextTransport(), std::move(hooks));
}

std::string ClusterEntry::whyNoNewLog() const {
  constexpr std::uint64_t kSpareBytes = 8u << 20;
  // The seal has the members' addresses.
  if (transportSwap_ && !transportSwap_->isFinished()) return "the transport changes first";
  const ClusterState& state = base_.coordinator.current();
  const std::uint64_t needed =
      state.valueBytes() + state.services.weight() + state.events.weight() + kSpareBytes;
  if (const auto disk = status_.disk(); disk && disk->free < needed)
    return "its disk has no space for another snapshot";
  return {};
}

void ClusterEntry::showPlugins() {
  status_.setPlugins(startup_.self(), startup_.plugins().views(consensusSwap_.get(), transportSwap_.get()));
  if (scanner_) scanner_->setPlugins(startup_.plugins().names());
  if (membershipCheck_) membershipCheck_->configure(joinQuestion(), otherSeeds());
}

void ClusterEntry::stopSwaps() {
  if (consensusSwap_) consensusSwap_->stop();
  if (joinSnapshot_) joinSnapshot_->stop();
  if (trial_) trial_->cancel();
  if (transportSwap_) transportSwap_->stop();
}

void ClusterEntry::lookOut() {
  PeerScanner::Findings findings;
  findings.superseded = [this](ClusterId by) { leaveBehind(by); };
  findings.isCopyOf = [this](const std::string& original) { standAside(original); };
  findings.met = [this](const std::string& problem, const std::vector<std::string>& warnings) {
    status_.notice([&](StatusTracker::Notices& notices) {
      notices.problem = problem;
      notices.warnings = warnings;
    });
  };
  findings.seedsAreStale = [this](bool stale) {
    status_.notice([stale](StatusTracker::Notices& notices) { notices.staleSeeds = stale; });
  };
  findings.hasSwitched = [this](const Peer& peer) { transportSwap_->sawSwitched(peer); };
  findings.isPreparing = [this](MemberId member) { transportSwap_->sawPreparing(member); };
  scanner_ = std::make_unique<PeerScanner>(base_.loop, base_.workers, base_.coordinator,
                                           startup_.stack().transport(), peers_, base_.log, asker(), seeds_,
                                           std::move(findings));
  status_.onSeen([this](const std::string& text) {
    if (const auto by = parseAsker(text)) scanner_->seenBy(*by);
  });
}

void ClusterEntry::reconfigure() {
  const bool sameSeeds = std::exchange(seeds_, seedsOf(settings_)) == seedsOf(settings_);
  if (membershipCheck_) membershipCheck_->configure(joinQuestion(), otherSeeds());
  if (sameSeeds) return;
  if (joiner_) joiner_->setSeeds(seeds_);
  if (scanner_) scanner_->setSeeds(seeds_);
}

std::unique_ptr<Joiner> ClusterEntry::stop() {
  if (joiner_) joiner_->giveUp();
  // Otherwise the workers would keep waiting for the nodes that these two are asking.
  if (membershipCheck_) membershipCheck_->stop();
  if (scanner_) scanner_->stop();
  stopSwaps();
  return std::move(joiner_);
}

std::vector<std::string> ClusterEntry::otherSeeds() const {
  std::vector<std::string> others = seeds_;
  std::erase(others, member_.self().httpAddress);
  return others;
}

Asker ClusterEntry::asker() const {
  return {member_.self().httpAddress, identity_.member, identity_.boot, identity_.cluster, {},
          startup_.plugins().names(), isNonVoter()};
}

bool ClusterEntry::isNonVoter() const {
  return !settings_.node.voter && !startup_.stack().consensus().quorumOutside();
}

std::string ClusterEntry::joinQuestion() const {
  facade::JoinRequest question;
  question.node = member_.self();
  if (identity_.cluster) question.claims.cluster = identity_.cluster;
  // The node claims only what its configuration sets. For the rest it accepts the cluster's values.
  const ClusterSettings& cluster = settings_.cluster;
  if (settings_.given.contains("cluster.name")) question.claims.clusterName = cluster.name;
  if (settings_.given.contains("cluster.partition_count"))
    question.claims.partitionCount = cluster.partitionCount;
  if (startup_.restarted()) question.claims.previousBoot = startup_.previousBoot();
  question.claims.protocol = kProtocol;
  PluginNames plugins = startup_.plugins().names();
  // A member may have missed the change to its next consensus.
  if (startup_.restarted() && !plugins.nextConsensus.empty()) plugins.consensus.clear();
  return http::joinRequestBody(question, plugins);
}

// --- Superseded nodes ---
//
// A node that a recovery has left behind, or whose data directory is a copy, no longer takes part. It still
// serves reads of its last state, and reports the problem until an operator replaces its data directory.

void ClusterEntry::standAside(const std::string& original) {
  base_.log.error("copied_folder", {{"member", identity_.member}, {"runs_at", original}});
  leaveBehind(identity_.cluster);  // The cluster continues without this node, under the same id.
}

void ClusterEntry::leaveBehind(ClusterId by) {
  if (base_.isEnding()) return;
  identity_.supersededBy = by;
  // The mark is stored, so that the node does not restart as a voter when it can reach nobody to ask.
  saveIdentity(startup_.stack().store(), identity_, [this](const CallOutcome& outcome) {
    if (!outcome.ok()) base_.log.warn("superseded_not_stored", {{"reason", outcome.text}});
  });
  membershipCheck_->stop();
  stopSwaps();
  if (!startup_.stack().consensusRuns()) return standBehind();
  startup_.stack().stopConsensus([this](const CallOutcome&) {
    if (!base_.isEnding())
      base_.coordinator.role(Role::Removed, base_.coordinator.membership()->term, MemberId());
  });
  standBehind();
}

void ClusterEntry::standBehind() {
  const std::string problem = whatToDo(identity_.cluster, identity_.supersededBy);
  base_.log.error(
      "superseded",
      {{"cluster", identity_.cluster}, {"superseded_by", identity_.supersededBy}, {"what", problem}});
  member_.endConsensus(problem);
}

}  // namespace clusterkit
