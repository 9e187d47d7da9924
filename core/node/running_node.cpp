#include "node/running_node.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/cluster_generation.hpp"
#include "base/exit_code.hpp"
#include "base/text.hpp"
#include "base/version.hpp"
#include "cluster/model/copy_waits.hpp"
#include "datadir/disk_space.hpp"
#include "datadir/rejoin_mark.hpp"
#include "facade/cluster_health.hpp"
#include "join/formation.hpp"
#include "node/frontends/loop_pulse.hpp"
#include "node/machine_metrics.hpp"
#include "node/settings_view.hpp"
#include "node/swap/trial_start.hpp"

namespace clusterkit {
namespace {

constexpr Duration kMinReadyPause = std::chrono::milliseconds(10), kMaxReadyPause = std::chrono::seconds(1);

}  // namespace

RunningNode::RunningNode(Settings settings, ChosenPlugins plugins, Log& log, Ended ended, NodeExtras extras)
    : settings_(std::move(settings)),
      plugins_(std::move(plugins)),
      extras_(std::move(extras)),
      peers_(clientAccessOf(settings_.http), settings_.cluster.secrets, log),
      base_(log, std::move(ended)),
      startup_(base_, settings_, plugins_),
      sinks_(base_, startup_.stack(), settings_, plugins_.sinks,
             plugins_.folder ? SinkUse::Run : SinkUse::Check),
      createdAt_(base_.loop.now()),
      frontends_(settings_, log) {
  if (plugins_.folder) plugins_.folder->keep();
}

RunningNode::~RunningNode() { stop(); }

void RunningNode::addObserver(std::shared_ptr<ClusterObserver> observer) {
  base_.loop.post([this, observer = std::move(observer)] {
    guests_.push_back(observer);
    base_.coordinator.addObserver(*observer);
    observer->onState(base_.coordinator.current(), {});
  });
}

void RunningNode::start() {
  open([this] { assemble(); });
  frontends_.start({{member_->cluster(), member_->services(), sinks_.api(), *reload_, *programs_},
                    base_.coordinator,
                    base_.metrics,
                    peers_.filter,
                    peers_.client,
                    member_->accessMemory().lastMode().value_or(settings_.cluster.access),
                    [this](std::string_view address) { return member_->machines().machineOf(address); }});
  base_.loop.post([this] { entry_->enter(); });
}

void RunningNode::rehearse() {
  open([this] {
    const bool bootstraps = !startup_.restarted() && !startup_.identity().supersededBy &&
                            settings_.cluster.seeds.empty() && settings_.cluster.rejoin.empty() &&
                            !pendingRejoin(settings_.node.dataDir);
    if (bootstraps && !settings_.node.voter && !startup_.stack().consensus().quorumOutside())
      return base_.fail(kExitConfiguration, kNonVoterNeedsSeeds);
    const ClusterId known = startup_.identity().cluster;
    const ClusterBoot boot = startup_.bootOf(startup_.restarted() ? BootKind::Restart : BootKind::New,
                                             known ? known : foundingId(base_.loop.random64()));
    try {
      rehearseConsensus(startup_.swapParts(), boot, [this](const CallOutcome&) { base_.started(); });
    } catch (const PluginError& error) {
      base_.fail(kExitPlugin, error.what());
    }
  });
}

// Returns when `then`, on the loop, has said that the node has started.
void RunningNode::open(std::function<void()> then) {
  thread_ = std::thread([this] { base_.loop.run(); });
  base_.loop.post([this, then = std::move(then)] { startup_.open(then); });
  base_.awaitStart();
}

void RunningNode::assemble() {
  const Identity& identity = startup_.identity();
  base_.coordinator.attach(startup_.stack(), identity.member, identity.boot);
  base_.coordinator.peers().setCluster(identity.cluster);
  const DiskSpaceReader diskSpace = watchDiskSpace(base_.loop, base_.diskWorker, settings_.node.dataDir);
  base_.metrics.setSource(
      [diskSpace, dropped = extras_.droppedLogLines] { return machineMetrics(diskSpace(), dropped()); });
  member_ = std::make_unique<LocalMember>(base_, startup_, settings_);
  member_->status().readFrom(
      {[this] { return frontends_.certificates(); }, watchPulseOf(base_.loop), diskSpace});
  addressWatch_ =
      std::make_unique<AddressWatch>(base_.loop, base_.coordinator, member_->status(), base_.log, settings_);
  entry_ = std::make_unique<ClusterEntry>(base_, startup_, *member_, peers_.client, settings_,
                                          [this](const char* manner) { announceStart(manner); });
  Reload::Steps steps;
  if (extras_.source.read)
    steps = {[this] { return prepareReload(); },
             [this](Reload::Prepared& prepared, facade::Callback<facade::ReloadView> done) {
               takeReload(prepared, std::move(done));
             }};
  reload_ = std::make_unique<Reload>(base_.loop, base_.workers, base_.log, reloadTurns_, std::move(steps));
  assembleHooks();
}

std::string RunningNode::embeddedHook() const {
  return extras_.shardedService.empty() ? kCallbacks : hookNameOfProgram(extras_.shardedService);
}

void RunningNode::assembleHooks() {
  const Identity& identity = startup_.identity();
  const LeaseClock& lease = member_->status().lease();
  const auto runs = [this] {
    std::vector<HookRun> all = sinks_.hookRuns();
    std::ranges::move(programs_->hookRuns(), std::back_inserter(all));
    return all;
  };
  copyAgent_ =
      std::make_unique<CopyAgent>(CopyAgent::Parts{base_.loop,
                                                   base_.log,
                                                   base_.coordinator,
                                                   {identity.member, identity.boot},
                                                   runs,
                                                   [&lease] { return programLeaseFor(lease.duration()); },
                                                   embeddedHook()});
  programs_ = std::make_unique<Programs>(base_, startup_.stack().store(), *copyAgent_, lease);
  try {
    sinks_.start({identity.member, identity.boot}, reloadTurns_, extras_.source.readSink,
                 std::move(extras_.hooks), std::move(extras_.dataHooks), [this] { copyAgent_->wake(); });
  } catch (const PluginError& error) {
    copyAgent_->stop();
    return base_.fail(kExitPlugin, error.what());
  }
  member_->duties().readSinksFrom([this] {
    std::vector<SinkProgress> all = sinks_.progress();
    std::ranges::move(programs_->progress(), std::back_inserter(all));
    return all;
  });
  programs_->load([this] { member_->loadMarks([this] { base_.started(); }); });
}

void RunningNode::announceStart(const char* manner) {
  const NodeSpec& self = member_->self();
  const ClusterId cluster = startup_.identity().cluster;
  const auto named = [](const ChosenPlugin& p) { return std::string(p.component.id) + " " + p.version; };
  base_.log.info("clusterkit",
                 {{"version", kVersion}, {"node", self.id}, {"member", self.member}, {"start", manner}});
  base_.log.info("cluster", {{"name", settings_.cluster.name},
                             {"id", cluster ? hex64(cluster.value) : "not known yet"}});
  // A node that set out to join, and then bootstraps the cluster, has logged the rest already.
  if (std::exchange(announced_, true)) return;
  if (!kIsOptimized) base_.log.info("unoptimized_build", {{"advice", kUnoptimizedAdvice}});
  base_.log.info("addresses", {{"http", self.httpAddress}, {"transport", self.transportAddress}});
  std::string sinks;
  for (std::size_t i = 0; i < plugins_.sinks.size(); ++i)
    sinks += (i == 0 ? "" : ", ") + settings_.sinks[i].rules.name + ": " + named(plugins_.sinks[i]);
  base_.log.info("plugins", {{"consensus", named(startup_.plugins().consensus())},
                             {"transport", named(startup_.plugins().transport())},
                             {"store", named(plugins_.store)},
                             {"sinks", sinks}});
  base_.log.info("data", {{"folder", settings_.node.dataDir.string()},
                          {"started_ms", (base_.loop.now() - createdAt_) / std::chrono::milliseconds(1)}});
  announceWhenReady(kMinReadyPause);
}

// Readiness has many inputs and no notification, so it is polled until it is first reached.
void RunningNode::announceWhenReady(Duration pause) {
  base_.loop.timerAfter(pause, [this, pause] {
    if (base_.isEnding()) return;
    const ClusterState& state = base_.coordinator.current();
    if (facade::whyNotReady(state, facade::livePrimariesOf(state), *base_.coordinator.membership(),
                            member_->status().node()))
      return announceWhenReady(std::min(pause + pause / 4, kMaxReadyPause));
    const NodeSpec& self = member_->self();
    const std::string scheme = settings_.http.tls.certificate.empty() ? "http://" : "https://";
    base_.log.info("ready", {{"node", self.id}, {"web_ui", scheme + self.httpAddress + "/ui/"}});
  });
}

}  // namespace clusterkit
