#include "node/startup.hpp"

#include <chrono>
#include <utility>

#include "base/cluster_generation.hpp"
#include "base/exit_code.hpp"
#include "base/node_failure.hpp"
#include "datadir/diverged_mark.hpp"
#include "datadir/rejoin_mark.hpp"
#include "datadir/store_faults.hpp"
#include "host/ports/restore_mark.hpp"
#include "net/listening.hpp"
#include "net/lookup.hpp"
#include "node/store_choice.hpp"

namespace clusterkit {
namespace {

constexpr std::chrono::seconds kFaultSearchTimeout{10};

// A transport reports an address that this machine does not have as invalid. The address may still appear, if
// the network comes up late.
bool lacksAddressOf(const ConfigSection& transport) {
  const auto listen = transport.values.find("listen");
  const auto address = listen != transport.values.end() ? parseAddress(listen->second.text) : std::nullopt;
  try {
    if (address) net::listenOn({address->host, 0}, 1);
    return false;
  } catch (const net::LookupError&) {
    return true;
  } catch (const std::system_error& error) {
    return error.code() == std::errc::address_not_available;
  }
}

// Chooses the exit code for a transport that does not start: wrong configuration, address unavailable, or a
// fault of the plugin.
int exitCodeOf(Status status, const ConfigSection& transport) {
  if (status == Status::Conflict || (status == Status::Invalid && lacksAddressOf(transport)))
    return kExitAddressInUse;
  return status == Status::Invalid ? kExitConfiguration : kExitPlugin;
}

// Adds advice to a disk error of the store during the start. The store's other errors contain their own
// advice.
std::string withAdvice(Status status, const std::string& reason) {
  const bool disk = status == Status::Io || status == Status::NoSpace;
  return disk ? reason + "; check the disk, then restart the node" : reason;
}

}  // namespace

void refuseOptions(const std::string& section, const std::string& origin, const PluginError& error) {
  if (error.status() != Status::Invalid) throw;
  // An empty origin means that the section was not set in the file.
  const std::string at = origin.empty() ? "" : origin + ": ";
  const std::string reason = error.whyNotCreated().empty() ? error.what() : error.whyNotCreated();
  throw ConfigError(at + "[" + section + "] " + reason);
}

Startup::Startup(NodeBase& base, const Settings& settings, const ChosenPlugins& plugins)
    : base_(base),
      settings_(settings),
      storeConfig_(plugins.store.options.config()),
      transportConfig_(plugins.transport.options.config()),
      consensusConfig_(plugins.consensus.options.config()),
      plugins_{plugins},
      directoryKeeper_(settings, plugins_, base.diskWorker, base.log),
      stack_(makeStack(plugins)) {
  addFormerPlugins();
}

// Until the store shows otherwise, the former plugins are the ones to run.
void Startup::addFormerPlugins() {
  if (const auto& former = plugins_.chosen.formerConsensus) {
    try {
      stack_.consensus().addStandby(former->component, former->options.config());
    } catch (const PluginError& error) {
      refuseOptions(std::string("consensus.") + former->component.id, "", error);
    }
    stack_.consensus().exchange();
    plugins_.changesConsensus = true;
  }
  if (const auto& former = plugins_.chosen.formerTransport) {
    plugins_.changesTransport = true;
    try {
      stack_.transport().addStandby(former->component, former->options.config());
    } catch (const PluginError& error) {
      dropFormerTransport(error);
    }
  }
}

void Startup::dropFormerTransport(const PluginError& why) {
  base_.log.warn("former_transport_not_started",
                 {{"transport", plugins_.transport().component.id}, {"reason", why.what()}});
  plugins_.changesTransport = false;
}

PluginStack Startup::makeStack(const ChosenPlugins& plugins) try {
  return PluginStack({{plugins.store.component, storeConfig_},
                      {plugins.transport.component, transportConfig_},
                      {plugins.consensus.component, consensusConfig_}},
                     {base_.loop, base_.workers, stackLog_, base_.metrics}, base_.coordinator,
                     [this](const std::string& reason, PluginExit exit) { pluginFailed(reason, exit); });
} catch (const PluginError& error) {
  const ConfigSection& section = error.kind() == "store"       ? settings_.store
                                 : error.kind() == "transport" ? settings_.transport
                                                               : settings_.consensus;
  refuseOptions(error.kind(), section.origin, error);
}

void Startup::open(std::function<void()> then) {
  opened_ = std::move(then);
  try {
    directoryKeeper_.take();
  } catch (const NodeFailure& failure) {
    return base_.fail(failure.exitCode, failure.what());
  }
  stack_.startStore([this](Result<StoreImage> image) {
    if (image)
      storeOpened(image.value());
    else
      base_.fail(kExitStore, withAdvice(image.failure().status, image.failure().text));
  });
}

// If the consensus fails at a restart, the store may have given it damaged data. Then the store is blamed.
void Startup::pluginFailed(const std::string& reason, PluginExit exit) {
  if (exit == PluginExit::InvariantBroken && showsDivergence(reason)) {
    try {
      markDiverged(settings_.node.dataDir, identity_.cluster);
    } catch (const std::system_error& error) {
      base_.log.error("diverged_not_stored", {{"reason", error.what()}});
    }
    return base_.fail(kExitInvariant, reason + "; " + divergenceAdvice(settings_.node.dataDir));
  }
  const auto fail = [this, reason, exit] { base_.fail(static_cast<int>(exit), reason); };
  if (exit == PluginExit::StoreFailed || !restarted_ || base_.coordinator.current().exists()) return fail();
  base_.loop.timerAfter(kFaultSearchTimeout, fail);
  findFault(stack_.store(), image_, [this, fail](const std::string& fault) {
    if (fault.empty() || base_.stopping)
      fail();
    else
      blameStore(fault);
  });
}

void Startup::blameStore(const std::string& fault) {
  base_.fail(
      kExitStore,
      "store " + settings_.plugins.store + " is at fault in the data directory " +
          settings_.node.dataDir.string() + ": " + fault +
          ". Move the directory aside and join as a new member, or restore a copy made after its last stop");
}

void Startup::storeOpened(const StoreImage& image) {
  image_ = image;
  loadIdentity(stack_.store(), [this](Result<std::optional<Identity>> found) {
    if (found)
      chooseConsensus(std::move(found.value()));
    else
      base_.fail(kExitStore, withAdvice(found.failure().status, found.failure().text));
  });
}

// The store decides, because folder.json is written only after a switch.
void Startup::chooseConsensus(std::optional<Identity> found) {
  const ClusterId cluster = found ? found->cluster : ClusterId();
  loadLog(stack_.store(), cluster, image_, [this, found = std::move(found)](Result<StoredLog> log) mutable {
    if (!log) return base_.fail(kExitStore, withAdvice(log.failure().status, log.failure().text));
    log_ = log.value().name;
    image_ = log.value().image;
    stack_.setImage(image_);
    if (plugins_.changesConsensus && (image_.empty() || log_.plugin == settings_.plugins.consensus)) {
      stack_.consensus().exchange();
      plugins_.changesConsensus = false;
    }
    loadRestoreMark(std::move(found));
  });
}

void Startup::loadRestoreMark(std::optional<Identity> found) {
  if (!stack_.consensus().engine()) return identityLoaded(std::move(found));
  stack_.store().getMeta(
      kRestoreMarkName, [this, found = std::move(found)](Result<std::optional<std::string>> mark) mutable {
        if (!mark) return base_.fail(kExitStore, withAdvice(mark.failure().status, mark.failure().text));
        restored_ = isJustRestored(mark.value().value_or(""), image_);
        identityLoaded(std::move(found));
      });
}

bool Startup::refusesStore(const std::optional<Identity>& found) {
  const std::string consensus = plugins_.consensus().component.id;
  FolderRecord record = directoryKeeper_.record();
  if (!log_.plugin.empty()) record.consensus = log_.plugin;
  if (!found && !image_.empty())
    base_.fail(
        kExitStore,
        "the data directory " + settings_.node.dataDir.string() +
            " holds a log but no identity: move it aside and join as a new member, or restore a copy made "
            "after its last stop");
  else if (!found && directoryKeeper_.inDoubt())
    base_.fail(
        kExitStore,
        "store " + settings_.plugins.store + " is empty, and the data directory " +
            settings_.node.dataDir.string() +
            " holds data of store sqlite: start once with plugins.store = sqlite, then change the store");
  else if (found && isMarkedDiverged(settings_.node.dataDir, found->cluster))
    base_.fail(kExitInvariant, divergenceAdvice(settings_.node.dataDir));
  else if (const auto mark = pendingRejoin(settings_.node.dataDir);
           mark && found && mark->member == found->member)
    base_.fail(kExitStore, "this node was removed from the cluster, and cannot find the files of store " +
                               settings_.plugins.store +
                               ": move them aside, so that it joins as a new member");
  else if (found && found->nodeId != settings_.node.id)
    base_.fail(kExitConfiguration, belongsToAnother(settings_.node.dataDir, *found, settings_.node.id));
  else if (!image_.empty() && !record.consensus.empty() && record.consensus != consensus)
    base_.fail(kExitConfiguration, ofAnotherConsensus(settings_, record));
  // Another consensus may use the hard state differently, so its image is checked only after it has failed.
  else if (const std::string fault = faultOf(image_); !fault.empty() && consensus == kDefaultConsensus)
    blameStore(fault);
  return base_.hasFailed();
}

void Startup::identityLoaded(std::optional<Identity> found) {
  if (refusesStore(found)) return;
  if (found) identity_ = *found;
  // A node without a log knows no other member, so it bootstraps or joins again under the ids that it has.
  // Otherwise a kill between storing the identity and the first entry would leave it isolated.
  restarted_ = identity_.cluster && (image_.last || image_.snapshot.index);
  lostItsLog_ =
      !restarted_ && (directoryKeeper_.record().member || (identity_.cluster && image_.repairing()));
  if (refusesToBootstrap()) return;
  if (lostItsLog_ && !image_.repairing())
    base_.log.warn("store_is_empty", {{"store", settings_.plugins.store}, {"then", "the node joins again"}});
  plugins_.changesTransport = plugins_.changesTransport && restarted_;
  directoryKeeper_.confirm(restarted_);
  base_.coordinator.addObserver(directoryKeeper_);
  previousBoot_ = identity_.boot;
  while (!identity_.member) identity_.member = MemberId(base_.loop.random64());
  identity_.nodeId = settings_.node.id;
  // The boot number is on disk before this run sends anything under it.
  identity_.boot = nextBoot(identity_.boot, base_.loop.wall());
  directoryKeeper_.setMember(identity_.member, identity_.boot);
  save([this] { startTransport(); });
}

void Startup::save(std::function<void()> then) {
  saveIdentity(stack_.store(), identity_, [this, then = std::move(then)](CallOutcome outcome) {
    if (base_.stopping && base_.hasStarted())
      return;  // The plugins are being stopped, so nothing may be started any more.
    if (outcome.ok())
      then();
    else
      base_.fail(kExitStore,
                 "the identity of the node cannot be stored: " + withAdvice(outcome.status, outcome.text));
  });
}

void Startup::startTransport() {
  try {
    transport_ = stack_.startTransport(identity_.member);
  } catch (const PluginError& error) {
    return base_.fail(exitCodeOf(error.status(), settings_.transport), error.what());
  }
  if (plugins_.changesTransport) startFormerTransport();
  if (base_.hasFailed()) return;
  if (plugins_.changesTransport || !plugins_.chosen.ownPortOptions) return opened_();
  // The former transport has not started, so its port is free.
  takeOwnPort([this](const TransportAddress&) {
    transportChanged();
    opened_();
  });
}

void Startup::startFormerTransport() try {
  nextTransport_ = std::exchange(transport_, stack_.transport().startStandby(identity_.member));
  stack_.transport().exchange();
} catch (const PluginError& error) {
  if (error.status() == Status::Conflict) return base_.fail(kExitAddressInUse, error.what());
  dropFormerTransport(error);
  directoryKeeper_.confirm(restarted_);
}

void Startup::transportChanged() {
  transport_ = nextTransport_;
  plugins_.changesTransport = false;
  directoryKeeper_.pluginsChanged();
}

void Startup::consensusChanged(const LogName& log, bool restored) {
  log_ = log;
  restored_ = restored;
  plugins_.changesConsensus = false;
  directoryKeeper_.pluginsChanged();
}

// The step may destroy the standby, so it runs in a turn of its own.
void Startup::afterStandbyStops(std::function<void()> step) {
  stack_.transport().stopStandby([this, step = std::move(step)] {
    base_.loop.post([this, step] {
      try {
        if (!base_.hasFailed() && !(base_.stopping && base_.hasStarted())) step();
      } catch (const PluginError& error) {
        transportChanged();  // The next start needs only the configured transport.
        base_.fail(error.status() == Status::Conflict ? kExitAddressInUse : kExitPlugin, error.what());
      }
    });
  });
}

// An instance starts only once, so a new one replaces the standby.
void Startup::takeOwnPort(std::function<void(const TransportAddress&)> then) {
  plugins_.atOwnPort = true;
  afterStandbyStops([this, then = std::move(then)] {
    const ChosenPlugins& chosen = plugins_.chosen;
    stack_.transport().addStandby(chosen.transport.component, chosen.ownPortOptions.value().config());
    stack_.transport().exchange();
    afterStandbyStops([this, then] {
      nextTransport_ = stack_.transport().start(identity_.member);
      then(nextTransport_);
    });
  });
}

void Startup::saveWithLog(std::uint64_t number, std::function<void()> then) {
  if (number == 0) return save(std::move(then));
  log_ = {number, plugins_.consensus().component.id, 0};
  stack_.store().putMeta(kLogRecordName, encodeLogRecord(identity_.cluster, log_),
                         [this, then = std::move(then)](const CallOutcome& outcome) {
                           if (base_.stopping) return;
                           if (outcome.ok()) return save(then);
                           base_.fail(kExitStore, withAdvice(outcome.status, outcome.text));
                         });
}

// Keeps a single node that has lost its log from silently bootstrapping a new, empty cluster.
bool Startup::refusesToBootstrap() {
  if (!lostItsLog_ || identity_.supersededBy || !settings_.cluster.seeds.empty()) return false;
  if (pendingRejoin(settings_.node.dataDir)) return false;
  const std::string lost = image_.repairing() ? " has lost its whole log"
                                              : " has been a member of a cluster, but its store " +
                                                    settings_.plugins.store + " is empty or gone";
  base_.fail(kExitStore, "the data directory " + settings_.node.dataDir.string() + lost +
                             ": name other members in cluster.seeds to get it from them; of a cluster of one "
                             "restore a copy; to bootstrap a new cluster, move the data directory aside");
  return true;
}

// A fetched snapshot resets the vote, which this member may already have given.
bool Startup::refusesToFetch() {
  if (image_.empty() && !image_.repairing()) return false;
  base_.fail(kExitStore, "the data directory " + settings_.node.dataDir.string() +
                             " has lost its whole log: move it aside, and join as a new member");
  return true;
}

bool Startup::startConsensus(BootKind kind, ClusterId cluster) try {
  stack_.startConsensus(
      {kind, logIdOf(cluster, log_.number), self(), identity_.boot, previousBoot_, restored_, trialStart_});
  return true;
} catch (const PluginError& error) {
  base_.fail(kExitPlugin, error.what());
  return false;
}

// Start and stop happen in one turn of the loop, so the consensus has no time to vote or to send.
void Startup::rehearse() {
  trialStart_ = true;
  base_.coordinator.attach(stack_, identity_.member, identity_.boot);
  const ClusterId cluster = identity_.cluster ? identity_.cluster : foundingId(base_.loop.random64());
  if (startConsensus(restarted_ ? BootKind::Restart : BootKind::New, cluster))
    stack_.stopConsensus([this](const CallOutcome&) { base_.started(); });
}

}  // namespace clusterkit
