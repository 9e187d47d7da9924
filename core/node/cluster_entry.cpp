#include "node/cluster_entry.hpp"

#include <utility>

#include "base/cluster_generation.hpp"
#include "base/exit_code.hpp"
#include "controller/join_check.hpp"
#include "datadir/rejoin_mark.hpp"
#include "join/formation.hpp"

namespace clusterkit {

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
      formerPeers_(pendingRejoin(settings.node.dataDir).value_or(RejoinMark()).peers),
      introduction_(startup, member, settings),
      retirement_(base, startup, member, settings.node.dataDir, [this] { stopActivity(); }),
      watch_(
          base, startup.stack(), status_, peers, introduction_,
          {.removed = [this](const std::vector<std::string>& others) { retirement_.exitAsRemoved(others); },
           .superseded = [this](ClusterId by) { retirement_.retireAsSuperseded(by); },
           .isCopyOf = [this](const std::string& original) { retirement_.retireAsDuplicateOf(original); },
           .hasSwitchedTransport = [this](const Peer& peer) { swaps_.sawSwitched(peer); },
           .isPreparingTransport = [this](MemberId other) { swaps_.sawPreparing(other); }}),
      swaps_(base, startup, member, settings, [this] { watch_.onPluginsChanged(); }) {}

void ClusterEntry::enter() {
  if (base_.isEnding()) return;
  const EntryFacts facts{.isSuperseded = static_cast<bool>(identity_.supersededBy),
                         .hasLog = startup_.restarted(),
                         .hasLostLog = startup_.lostItsLog(),
                         .seeds = introduction_.seeds(),
                         .rejoin = formatAddresses(settings_.cluster.rejoin),
                         .formerPeers = formerPeers_};
  switch (chooseEntry(facts)) {
    case EntryKind::StayRetired: announce_("left behind"); return retirement_.reportRetired();
    case EntryKind::Restart: announce_("restart"); return startConsensus(BootKind::Restart);
    case EntryKind::Join: announce_("join"); return joinCluster(facts);
    case EntryKind::RejoinOrBootstrap: return joinCluster(facts);  // The kind of start is not known yet.
    case EntryKind::Bootstrap: return bootstrapCluster();
  }
}

// The cluster always gets a new id. An id in a data directory without a log may belong to a cluster that the
// node was about to join, and a bootstrapped cluster is a different one.
void ClusterEntry::bootstrapCluster() {
  if (introduction_.isNonVoter()) return base_.fail(kExitConfiguration, kNonVoterNeedsSeeds);
  identity_.cluster = foundingId(base_.loop.random64());
  announce_("new cluster");
  member_.duties().setFoundingId(identity_.cluster);
  base_.coordinator.peers().setCluster(identity_.cluster);
  startup_.save([this] { startConsensus(BootKind::New); });
}

void ClusterEntry::joinCluster(const EntryFacts& facts) {
  const auto onLoop = [this](auto then) {
    base_.loop.post([this, then = std::move(then)]() mutable {
      if (!base_.isEnding()) then();
    });
  };
  const bool rejoins = chooseEntry(facts) == EntryKind::RejoinOrBootstrap;
  Joiner::Request request = planJoin(facts, settings_.node.id);
  request.body = introduction_.joinRequest();
  request.self = introduction_.asker();
  request.tokenFile = settings_.cluster.joinTokenFile;
  const std::string founder = rejoins ? request.self.address : bootstrapSeedAmong(request.seeds);
  if (!wasMember(facts))
    status_.notice([&founder](StatusTracker::Notices& notices) { notices.founder = founder; });
  joiner_ = std::make_unique<Joiner>(
      std::move(request), peers_, base_.log,
      Joiner::Answers{
          .joined =
              [this, onLoop, rejoins](JoinAcceptance accepted) {
                if (rejoins) onLoop([this] { announce_("join"); });
                onLoop([this, accepted = std::move(accepted)]() mutable { joined(std::move(accepted)); });
              },
          .founds = [this, onLoop] { onLoop([this] { bootstrapCluster(); }); },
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
    startup_.consensusChanged(log, /*restored=*/false);
    startConsensus(BootKind::Restart);
  };
  waits("it is fetching a snapshot from another node");
  joinSnapshot_ = std::make_unique<JoinSnapshot>(startup_.swapParts(), startup_.log(), std::move(sources),
                                                 JoinSnapshot::Hooks{waits, start});
  watch_.checkForRemoval();
}

void ClusterEntry::startConsensus(BootKind kind) {
  // The node may have begun to stop while the identity was being stored.
  if (base_.isEnding()) return;
  swaps_.start();
  if (!startup_.startConsensus(kind, identity_.cluster)) return;
  status_.notice([](StatusTracker::Notices& notices) { notices = {}; });
  status_.watchConsensus();
  watch_.checkForRemoval();
  watch_.scanPeers();
  if (!formerPeers_.empty()) forgetFormerPeers();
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

void ClusterEntry::reconfigure() {
  const bool hasNewSeeds = introduction_.reloadSeeds();
  watch_.onSettingsChanged();
  if (!hasNewSeeds) return;
  if (joiner_) joiner_->setSeeds(introduction_.seeds());
  watch_.onSeedsChanged();
}

std::unique_ptr<Joiner> ClusterEntry::stop() {
  if (joiner_) joiner_->giveUp();
  stopActivity();
  return std::move(joiner_);
}

void ClusterEntry::stopActivity() {
  watch_.stop();
  swaps_.stop();
  if (joinSnapshot_) joinSnapshot_->stop();
}

}  // namespace clusterkit
