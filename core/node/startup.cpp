#include "node/startup.hpp"

#include <utility>

#include "base/cluster_generation.hpp"
#include "base/exit_code.hpp"

namespace clusterkit {
namespace {

// Of a transport that does not start: what its configuration says, or who else is there.
int exitCodeOf(Status status) {
  if (status == Status::Conflict) return kExitAddressInUse;
  return status == Status::Invalid ? kExitConfiguration : kExitPlugin;
}

// Of a store at the start. What else may be wrong with it, it says itself with what to do.
std::string withAdvice(Status status, const std::string& reason) {
  const bool disk = status == Status::Io || status == Status::NoSpace;
  return disk ? reason + "; see to the disk, then start the node again" : reason;
}

}  // namespace

void refuseOptions(const std::string& section, const std::string& origin, const PluginError& error) {
  if (error.status() != Status::Invalid) throw;
  const std::string at = origin.empty() ? "" : origin + ": ";  // empty: set beside the file
  throw ConfigError(at + "[" + section + "] " + error.what());
}

Startup::Startup(NodeBase& base, const Settings& settings, const ChosenPlugins& plugins)
    : base_(base),
      settings_(settings),
      storeConfig_(plugins.store.options.config()),
      transportConfig_(plugins.transport.options.config()),
      consensusConfig_(plugins.consensus.options.config()),
      stack_(makeStack(plugins)) {}

PluginStack Startup::makeStack(const ChosenPlugins& plugins) try {
  return PluginStack(
      {{plugins.store.component, storeConfig_},
       {plugins.transport.component, transportConfig_},
       {plugins.consensus.component, consensusConfig_}},
      {base_.loop, base_.workers, base_.log, base_.metrics}, base_.coordinator,
      [this](const std::string& reason, PluginExit exit) { base_.fail(static_cast<int>(exit), reason); });
} catch (const PluginError& error) {
  const ConfigSection& section = error.kind() == "store"       ? settings_.store
                                 : error.kind() == "transport" ? settings_.transport
                                                               : settings_.consensus;
  refuseOptions(error.kind(), section.origin, error);
}

void Startup::open(std::function<void()> then) {
  opened_ = std::move(then);
  stack_.startStore([this](Result<StoreImage> image) {
    if (image)
      storeOpened(image.value());
    else
      base_.fail(kExitStore, withAdvice(image.failure().status, image.failure().text));
  });
}

void Startup::storeOpened(const StoreImage& image) {
  loadIdentity(stack_.store(), [this, image](Result<std::optional<Identity>> found) {
    if (found)
      identityLoaded(image, std::move(found.value()));
    else
      base_.fail(kExitStore, withAdvice(found.failure().status, found.failure().text));
  });
}

void Startup::identityLoaded(const StoreImage& image, std::optional<Identity> found) {
  if (!found && !image.empty())
    return base_.fail(
        kExitStore,
        "the data folder " + settings_.node.dataDir.string() +
            " holds a log but no identity: remove it and join as a new member, or restore a copy made "
            "after its last stop");
  if (found && found->nodeId != settings_.node.id)
    return base_.fail(2, "the data folder " + settings_.node.dataDir.string() + " belongs to node '" +
                             found->nodeId + "', the configuration says node.id = " + settings_.node.id);
  if (found) {
    identity_ = *found;
    // Without a log it knows no other member: it founds or joins once more, under the ids that it has. A kill
    // between the identity and the first entry would leave it deaf otherwise.
    restarted_ = identity_.cluster && (image.last || image.snapshot.index);
    lostItsLog_ = identity_.cluster && !restarted_ && image.repairing();
  }
  previousBoot_ = identity_.boot;
  while (!identity_.member) identity_.member = MemberId(base_.loop.random64());
  identity_.nodeId = settings_.node.id;
  identity_.boot =
      nextBoot(identity_.boot, base_.loop.wall());  // on disk before this run says anything under it
  save([this] { startTransport(); });
}

void Startup::save(std::function<void()> then) {
  saveIdentity(stack_.store(), identity_, [this, then = std::move(then)](CallOutcome outcome) {
    if (base_.stopping && base_.hasStarted())
      return;  // the stack is being taken down: nothing may be started any more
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
    return base_.fail(exitCodeOf(error.status()), error.what());
  }
  opened_();
}

// A cluster of one whose log is gone would begin a new one with nothing in it.
bool Startup::refusesToFound() {
  if (restarted_ || !lostItsLog_ || !settings_.cluster.seeds.empty()) return false;
  base_.fail(kExitStore,
             "the data folder " + settings_.node.dataDir.string() +
                 " has lost its whole log: name other members in cluster.seeds to get it from them; of "
                 "a cluster of one "
                 "restore a copy");
  return true;
}

bool Startup::startConsensus(BootKind kind, ClusterId cluster) try {
  stack_.startConsensus({kind, cluster, self()});
  return true;
} catch (const PluginError& error) {
  base_.fail(kExitPlugin, error.what());
  return false;
}

// Within one turn of the loop: the consensus gets no time to vote or to send.
void Startup::rehearse() {
  if (refusesToFound()) return;
  base_.coordinator.attach(stack_, identity_.member, identity_.boot);
  const ClusterId cluster = identity_.cluster ? identity_.cluster : foundingId(base_.loop.random64());
  if (startConsensus(restarted_ ? BootKind::Restart : BootKind::New, cluster))
    stack_.stopConsensus([this](const CallOutcome&) { base_.started(); });
}

}  // namespace clusterkit
