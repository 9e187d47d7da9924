#include "node/startup.hpp"

#include <array>
#include <chrono>
#include <utility>

#include "base/exit_code.hpp"
#include "base/node_failure.hpp"
#include "config/plugin_choice.hpp"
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

Startup::Startup(NodeBase& base, const Settings& settings, const ChosenPlugins& plugins)
    : base_(base),
      settings_(settings),
      storeConfig_(plugins.store.options.config()),
      transportConfig_(plugins.transport.options.config()),
      consensusConfig_(plugins.consensus.options.config()),
      plugins_{plugins},
      directoryKeeper_(settings, plugins_, base.diskWorker, base.log),
      stack_(makeStack(plugins)),
      standbys_(swapParts(), plugins_, standbyHooks()) {}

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
  nextStep();
}

// These are the steps of a start. They are defined below, in the same order. Before them, launch.cpp chooses
// the plugins. After them, RunningNode::start() starts the front ends and calls ClusterEntry::enter().
void Startup::nextStep() {
  static constexpr std::array kSteps{
      // READ. If the start ends here, the release that wrote the data directory can still use it.
      &Startup::takeDirectory,
      &Startup::openStore,
      &Startup::readIdentity,
      &Startup::readLogRecord,
      &Startup::readRestoreMark,
      &Startup::checkStore,
      &Startup::checkMembership,
      // WRITE. The data is this node's, and it is usable.
      &Startup::finishLogChange,
      &Startup::confirmDirectory,
      &Startup::saveBootNumber,
      &Startup::startTransport,
  };
  if (base_.hasFailed()) return;
  if (stepsBegun_ == kSteps.size()) return opened_();
  (this->*kSteps[stepsBegun_++])();
}

void Startup::takeDirectory() {
  try {
    directoryKeeper_.take();
  } catch (const NodeFailure& failure) {
    return base_.fail(failure.exitCode, failure.what());
  }
  nextStep();
}

void Startup::openStore() {
  stack_.startStore([this](Result<StoreImage> image) {
    if (!image) return storeFailed(image.failure());
    log_.image = image.value();
    nextStep();
  });
}

void Startup::readIdentity() {
  loadIdentity(stack_.store(), [this](Result<std::optional<Identity>> found) {
    if (!found) return storeFailed(found.failure());
    hasIdentity_ = found.value().has_value();
    identity_ = found.value().value_or(Identity());
    nextStep();
  });
}

void Startup::readLogRecord() {
  loadLog(stack_.store(), identity_.cluster, log_.image, [this](Result<StoredLog> log) {
    if (!log) return storeFailed(log.failure());
    log_ = log.value();
    stack_.setImage(log_.image);
    standbys_.chooseConsensus(log_);
    nextStep();
  });
}

// Only a consensus with an external engine has to know that the store was just restored.
void Startup::readRestoreMark() {
  if (!stack_.consensus().engine()) return nextStep();
  stack_.store().getMeta(kRestoreMarkName, [this](Result<std::optional<std::string>> mark) {
    if (!mark) return storeFailed(mark.failure());
    restored_ = isJustRestored(mark.value().value_or(""), log_.image);
    nextStep();
  });
}

// Refuses a store that is damaged, or that belongs to another node or consensus.
void Startup::checkStore() {
  const std::string consensus = plugins_.consensus().component.id;
  FolderRecord record = directoryKeeper_.record();
  if (!log_.name.plugin.empty()) record.consensus = log_.name.plugin;
  if (!hasIdentity_ && !log_.image.empty())
    base_.fail(
        kExitStore,
        "the data directory " + settings_.node.dataDir.string() +
            " holds a log but no identity: move it aside and join as a new member, or restore a copy made "
            "after its last stop");
  else if (!hasIdentity_ && directoryKeeper_.inDoubt())
    base_.fail(
        kExitStore,
        "store " + settings_.plugins.store + " is empty, and the data directory " +
            settings_.node.dataDir.string() +
            " holds data of store sqlite: start once with plugins.store = sqlite, then change the store");
  else if (hasIdentity_ && isMarkedDiverged(settings_.node.dataDir, identity_.cluster))
    base_.fail(kExitInvariant, divergenceAdvice(settings_.node.dataDir));
  else if (const auto mark = pendingRejoin(settings_.node.dataDir);
           mark && hasIdentity_ && mark->member == identity_.member)
    base_.fail(kExitStore, "this node was removed from the cluster, and cannot find the files of store " +
                               settings_.plugins.store +
                               ": move them aside, so that it joins as a new member");
  else if (hasIdentity_ && identity_.nodeId != settings_.node.id)
    base_.fail(kExitConfiguration, belongsToAnother(settings_.node.dataDir, identity_, settings_.node.id));
  else if (!log_.image.empty() && !record.consensus.empty() && record.consensus != consensus)
    base_.fail(kExitConfiguration, ofAnotherConsensus(settings_, record));
  // Another consensus may use the hard state differently, so its image is checked only after it has failed.
  else if (const std::string fault = faultOf(log_.image); !fault.empty() && consensus == kDefaultConsensus)
    blameStore(fault);
  else
    nextStep();
}

// Finds out whether the node resumes its membership, and keeps a single node that has lost its log from
// silently bootstrapping a new, empty cluster.
void Startup::checkMembership() {
  const StoreImage& image = log_.image;
  // A node without a log knows no other member, so it bootstraps or joins again under the ids that it has.
  // Otherwise a kill between storing the identity and the first entry would leave it isolated.
  restarted_ = identity_.cluster && (image.last || image.snapshot.index);
  lostItsLog_ = !restarted_ && (directoryKeeper_.record().member || (identity_.cluster && image.repairing()));
  if (lostItsLog_ && !identity_.supersededBy && settings_.cluster.seeds.empty() &&
      !pendingRejoin(settings_.node.dataDir)) {
    const std::string lost = image.repairing() ? " has lost its whole log"
                                               : " has been a member of a cluster, but its store " +
                                                     settings_.plugins.store + " is empty or gone";
    return base_.fail(kExitStore,
                      "the data directory " + settings_.node.dataDir.string() + lost +
                          ": name other members in cluster.seeds to get it from them; of a cluster of one "
                          "restore a copy; to bootstrap a new cluster, move the data directory aside");
  }
  if (lostItsLog_ && !image.repairing())
    base_.log.warn("store_is_empty", {{"store", settings_.plugins.store}, {"then", "the node joins again"}});
  standbys_.chooseTransport(restarted_);
  nextStep();
}

void Startup::finishLogChange() {
  if (!log_.needsAdoption) return nextStep();
  adoptLog(stack_.store(), identity_.cluster, log_, [this](Result<StoredLog> log) {
    if (!log) return storeFailed(log.failure());
    log_ = log.value();
    nextStep();
  });
}

void Startup::confirmDirectory() {
  directoryKeeper_.confirm(restarted_);
  base_.coordinator.addObserver(directoryKeeper_);
  nextStep();
}

// The boot number is on disk before this run sends anything under it.
void Startup::saveBootNumber() {
  previousBoot_ = identity_.boot;
  while (!identity_.member) identity_.member = MemberId(base_.loop.random64());
  identity_.nodeId = settings_.node.id;
  identity_.boot = nextBoot(identity_.boot, base_.loop.wall());
  directoryKeeper_.setMember(identity_.member, identity_.boot);
  save([this] { nextStep(); });
}

void Startup::startTransport() {
  try {
    plugins_.address = stack_.startTransport(identity_.member);
  } catch (const PluginError& error) {
    return base_.fail(exitCodeOf(error.status(), settings_.transport), error.what());
  }
  standbys_.startTransport(identity_.member, [this] { nextStep(); });
}

// ClusterEntry continues the start with the following functions.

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

void Startup::saveWithLog(std::uint64_t number, std::function<void()> then) {
  if (number == 0) return save(std::move(then));
  log_.name = {number, plugins_.consensus().component.id, 0};
  stack_.store().putMeta(kLogRecordName, encodeLogRecord(identity_.cluster, log_.name),
                         [this, then = std::move(then)](const CallOutcome& outcome) {
                           if (base_.stopping) return;
                           if (outcome.ok()) return save(then);
                           storeFailed({outcome.status, outcome.text});
                         });
}

// A fetched snapshot resets the vote, which this member may already have given.
bool Startup::refusesToFetch() {
  if (log_.image.empty() && !log_.image.repairing()) return false;
  base_.fail(kExitStore, "the data directory " + settings_.node.dataDir.string() +
                             " has lost its whole log: move it aside, and join as a new member");
  return true;
}

ClusterBoot Startup::bootOf(BootKind kind, ClusterId cluster) const {
  return {kind, logIdOf(cluster, log_.name.number), self(), identity_.boot, previousBoot_, restored_};
}

bool Startup::startConsensus(BootKind kind, ClusterId cluster) try {
  stack_.startConsensus(bootOf(kind, cluster));
  return true;
} catch (const PluginError& error) {
  base_.fail(kExitPlugin, error.what());
  return false;
}

void Startup::consensusChanged(const LogName& log, bool restored) {
  log_.name = log;
  restored_ = restored;
  standbys_.consensusChanged();
}

Standbys::Hooks Startup::standbyHooks() {
  return {.fail = [this](int exitCode, const std::string& reason) { base_.fail(exitCode, reason); },
          .isEnding = [this] { return base_.hasFailed() || (base_.stopping && base_.hasStarted()); },
          .droppedTransport = [this] { directoryKeeper_.confirm(restarted_); },
          .switched = [this] { directoryKeeper_.pluginsChanged(); }};
}

void Startup::storeFailed(const Failure& why) { base_.fail(kExitStore, withAdvice(why.status, why.text)); }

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
  findFault(stack_.store(), log_.image, [this, fail](const std::string& fault) {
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

}  // namespace clusterkit
