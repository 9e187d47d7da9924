#include "node/running_node.hpp"

#include <sys/stat.h>

#include <filesystem>
#include <utility>

#include "base/cluster_generation.hpp"
#include "base/exit_code.hpp"
#include "base/text.hpp"
#include "base/version.hpp"
#include "controller/join_check.hpp"
#include "join/join_message.hpp"
#include "node/access_control.hpp"
#include "node/listening.hpp"
#include "node/machine_metrics.hpp"
#include "node/server_tls.hpp"
#include "node/settings_view.hpp"
#include "os/random.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// Of a transport that does not start: what its configuration says, or who else is there.
int exitCodeOf(Status status) {
  if (status == Status::Conflict) return kExitAddressInUse;
  return status == Status::Invalid ? kExitConfiguration : kExitPlugin;
}

std::string_view adviceFor(int exitCode) {
  if (exitCode == kExitStore)
    return "the node stops; nothing was acknowledged that its disk did not take; see to the disk, then start "
           "it again";
  return "the node stops";
}

// Of a store at the start. What else may be wrong with it, it says itself with what to do.
std::string withAdvice(Status status, const std::string& reason) {
  const bool disk = status == Status::Io || status == Status::NoSpace;
  return disk ? reason + "; see to the disk, then start the node again" : reason;
}

}  // namespace

RunningNode::RunningNode(Settings settings, ChosenPlugins plugins, Log& log, Ended ended, NodeExtras extras)
    : settings_(std::move(settings)),
      plugins_(std::move(plugins)),
      log_(log),
      ended_(std::move(ended)),
      questions_(clientAccessOf(settings_.http), settings_.cluster.secrets),
      refusedNodes_(log_),
      memberGate_(randomBytes(32),
                  [this](const http::Request& request, const std::string& reason) {
                    refusedNodes_.note(request, reason, std::chrono::steady_clock::now());
                  }),
      loop_({.slowTask = 100ms,
             .onSlowTask =
                 [this](Duration took) {
                   log_.warn("slow_turn", {{"took_ms", took}});
                 }}),
      storeConfig_(plugins_.store.options.config()),
      transportConfig_(plugins_.transport.options.config()),
      consensusConfig_(plugins_.consensus.options.config()),
      coordinator_(loop_, log_, [this](const std::string& reason) { fail(kExitInvariant, reason); }),
      stack_(makeStack()),
      deadLetters_(loop_, workers_, settings_.node.dataDir / "dead-letters"),
      extras_(std::move(extras)),
      createdAt_(loop_.now()),
      tls_(serverTls(settings_, log_)) {
  memberGate_.setSecrets(settings_.cluster.secrets);
  makeSinks();
  if (plugins_.folder) plugins_.folder->keep();
}

// An instance reads its options while it is created, not later. What it says of them is about the
// configuration. Called while `error` is handled.
void RunningNode::refuseOptions(const std::string& section, const std::string& origin,
                                const PluginError& error) {
  if (error.status() != Status::Invalid) throw;
  const std::string at = origin.empty() ? "" : origin + ": ";  // empty: set beside the file
  throw ConfigError(at + "[" + section + "] " + error.what());
}

PluginStack RunningNode::makeStack() try {
  return PluginStack(
      {{plugins_.store.component, storeConfig_},
       {plugins_.transport.component, transportConfig_},
       {plugins_.consensus.component, consensusConfig_}},
      {loop_, workers_, log_, metrics_}, coordinator_,
      [this](const std::string& reason, PluginExit exit) { fail(static_cast<int>(exit), reason); });
} catch (const PluginError& error) {
  const ConfigSection& section = error.kind() == "store"       ? settings_.store
                                 : error.kind() == "transport" ? settings_.transport
                                                               : settings_.consensus;
  refuseOptions(error.kind(), section.origin, error);
}

RunningNode::~RunningNode() { stop(); }

void RunningNode::addObserver(std::shared_ptr<ClusterObserver> observer) {
  loop_.post([this, observer = std::move(observer)] {
    guests_.push_back(observer);
    coordinator_.addObserver(*observer);
    observer->onState(coordinator_.current(), {});
  });
}

void RunningNode::start() {
  thread_ = std::thread([this] { loop_.run(); });
  loop_.post([this] { openStore(); });
  started_.get_future().get();  // throws what fail() put there
  sinksHandler_ = std::make_unique<http::SinksHandler>(*api_, *journalControl_);
  reloadHandler_ = std::make_unique<http::ReloadHandler>(*reload_);
  servicesHandler_ = std::make_unique<http::ServicesHandler>(*api_, *services_);
  access_ = makeAccessControl(settings_, accessMemory_->wasClosed(), log_);
  for (std::uint64_t i = 0; i < settings_.http.threads; ++i) {
    http::Api& api = apis_.emplace_back(*api_, allowedHosts(), settings_.http.ipFormat, access_);
    api.guardBy(memberGate_);
    api.measure(metrics_);
    sinksHandler_->addTo(api.router());
    reloadHandler_->addTo(api.router());
    servicesHandler_->addTo(api.router());
  }
  const auto tls = std::exchange(tls_, nullptr);
  std::vector<http::RequestHandler*> handlers;
  for (http::Api& api : apis_) handlers.push_back(&api);
  server_ = listenFor(serverOptions(settings_.http, tls), handlers);
  if (settings_.consul.listen)
    consul_ = std::make_unique<ConsulPort>(settings_, *api_, *services_, access_, allowedHosts(), tls);
  if (settings_.dns.listen) dns_ = dnsServer(settings_, coordinator_);
  for (http::Api& api : apis_) api.attach(*server_);
  server_->start();
  if (consul_) consul_->start();
  if (dns_) dns_->start();
  if (consul_) log_.info("consul_listening", {{"address", toString(*settings_.consul.listen)}});
  if (dns_) log_.info("dns_listening", {{"address", toString(*settings_.dns.listen)}});
  loop_.post([this] { enterCluster(); });
}

std::vector<std::string> RunningNode::allowedHosts() const {
  std::vector<std::string> names = settings_.http.allowedHosts;
  // Other nodes ask by the name that this one has told them.
  if (!names.empty()) names.push_back(settings_.http.advertise.value_or(settings_.http.listen).host);
  return names;
}

void RunningNode::fail(int exitCode, const std::string& reason) {
  if (std::exchange(failed_, true)) return;
  if (!std::exchange(startAnswered_, true)) {
    started_.set_exception(std::make_exception_ptr(NodeFailure(exitCode, reason)));
  } else {
    log_.error("node_failed", {{"reason", reason}, {"then", adviceFor(exitCode)}, {"exit_code", exitCode}});
    ended_(exitCode, reason);
  }
}

void RunningNode::openStore() {
  stack_.startStore([this](Result<StoreImage> image) {
    if (image)
      storeOpened(image.value());
    else
      fail(kExitStore, withAdvice(image.failure().status, image.failure().text));
  });
}

void RunningNode::storeOpened(const StoreImage& image) {
  loadIdentity(stack_.store(), [this, image](Result<std::optional<Identity>> found) {
    if (found)
      identityLoaded(image, std::move(found.value()));
    else
      fail(kExitStore, withAdvice(found.failure().status, found.failure().text));
  });
}

void RunningNode::identityLoaded(const StoreImage& image, std::optional<Identity> found) {
  if (!found && !image.empty())
    return fail(
        kExitStore,
        "the data folder " + settings_.node.dataDir.string() +
            " holds a log but no identity: remove it and join as a new member, or restore a copy made "
            "after its last stop");
  if (found && found->nodeId != settings_.node.id)
    return fail(2, "the data folder " + settings_.node.dataDir.string() + " belongs to node '" +
                       found->nodeId + "', the configuration says node.id = " + settings_.node.id);
  if (found) {
    identity_ = *found;
    // Without a log it knows no other member: it founds or joins once more, under the ids that it has. A kill
    // between the identity and the first entry would leave it deaf otherwise.
    restarted_ = identity_.cluster && (image.last || image.snapshot.index);
    lostItsLog_ = identity_.cluster && !restarted_ && image.repairing();
  }
  previousBoot_ = identity_.boot;
  while (!identity_.member) identity_.member = MemberId(loop_.random64());
  identity_.nodeId = settings_.node.id;
  identity_.boot = nextBoot(identity_.boot, loop_.wall());  // on disk before this run says anything under it
  save([this] { startTransport(); });
}

void RunningNode::save(std::function<void()> then) {
  saveIdentity(stack_.store(), identity_, [this, then = std::move(then)](CallOutcome outcome) {
    if (stopped_ && startAnswered_) return;  // the stack is being taken down: nothing may be started any more
    if (outcome.ok())
      then();
    else
      fail(kExitStore,
           "the identity of the node cannot be stored: " + withAdvice(outcome.status, outcome.text));
  });
}

void RunningNode::startTransport() {
  try {
    transport_ = stack_.startTransport(identity_.member);
  } catch (const PluginError& error) {
    return fail(exitCodeOf(error.status()), error.what());
  }
  if (rehearses_) return rehearseConsensus();
  assemble();
  try {
    startSinks();
  } catch (const PluginError& error) {
    return fail(kExitPlugin, error.what());
  }
  accessMemory_->load([this] {
    if (failed_) return;
    startAnswered_ = true;
    started_.set_value();
  });
}

// Now that the node knows who it is, everything that speaks in its name.
void RunningNode::assemble() {
  httpAddress_ = advertisedHttp(settings_.http);
  coordinator_.attach(stack_, identity_.member, identity_.boot);
  coordinator_.peers().setCluster(identity_.cluster);
  self_ = describeNode(settings_);
  metrics_.setSource([folder = settings_.node.dataDir] { return machineMetrics(folder); });
  duties_ = std::make_unique<LeaderDuties>(
      LeaderDuties::Parts{loop_, log_, coordinator_, stack_.transport(), stack_.consensus()},
      controllerOptions(settings_), LeaderDuties::Founding{describeCluster(), self_});
  gate_ = std::make_unique<LeaderGate>(coordinator_, *duties_);
  api_ = std::make_unique<NodeApi>(
      loop_, coordinator_, *gate_, metrics_, eventLines_,
      NodeApi::Self{self_.id,
                    self_.name,
                    self_.member,
                    httpAddress_,
                    {self_.member, transport_.endpoint, transport_.publicKey},
                    identity_.boot,
                    previousBoot_,
                    {{"consensus", "", plugins_.consensus.component.id, plugins_.consensus.version,
                      plugins_.consensus.file, "running", ""},
                     {"transport", "", plugins_.transport.component.id, plugins_.transport.version,
                      plugins_.transport.file, "running", ""},
                     {"store", "", plugins_.store.component.id, plugins_.store.version, plugins_.store.file,
                      "running", ""}},
                    settings_.node.dataDir});
  api_->expose(exposure());
  duties_->onNews([this](const NodeConditions& news) {
    api_->notice([&](NodeApi::Notices& notices) { notices.news = news; });
  });
  announcer_ = std::make_unique<Announcer>(loop_, coordinator_, *gate_, log_, self_);
  membershipLog_ = std::make_unique<MembershipLog>(coordinator_, *api_, log_);
  services_ = std::make_unique<ServiceAgent>(loop_, coordinator_, *api_, log_,
                                             ServiceAgent::Self{self_.id, self_.member, identity_.boot},
                                             configuredServices(settings_));
  settingsCheck_ = std::make_unique<SettingsCheck>(
      loop_, coordinator_, log_,
      SettingsCheck::Configured{clusterFacts(settings_), settings_.given, settings_.rebalance, exposure()});
  accessMemory_ = std::make_unique<AccessMemory>(coordinator_, stack_.store(), log_);
}

Exposure RunningNode::exposure() const {
  const auto listen = settings_.transport.values.find("listen");
  const std::string& transport =
      listen != settings_.transport.values.end() ? listen->second.text : transport_.endpoint;
  return {.api = settings_.http.listen,
          .transport = parseAddress(transport).value_or(Address{"localhost"}),
          .consul = settings_.consul.listen.value_or(Address{"localhost"}),
          .tls = !settings_.http.tls.certificate.empty(),
          .consulTls = settings_.consul.tls,
          .secret = !transport_.publicKey.empty()};
}

NodeSpec RunningNode::describeNode(const Settings& settings) const {
  NodeSpec spec;
  spec.id = settings.node.id;
  spec.member = identity_.member;
  spec.boot = identity_.boot;
  spec.name = settings.node.name;
  spec.httpAddress = httpAddress_;
  spec.transportAddress = transport_.endpoint;
  spec.transportKey = transport_.publicKey;
  spec.zone = settings.node.zone;
  spec.weight = settings.node.weight;
  spec.version = versionWithLevel(kVersion, kNewestLevel);
  for (const ServiceSettings& service : settings.services) spec.services.push_back(serviceSpec(service));
  return spec;
}

ClusterFacts RunningNode::describeCluster() {
  ClusterFacts facts = clusterFacts(settings_);
  facts.id = identity_.cluster;
  loop_.random(&facts.seed, sizeof facts.seed);
  return facts;
}

// A cluster of one whose log is gone would begin a new one with nothing in it.
bool RunningNode::refusesToFound() {
  if (restarted_ || !lostItsLog_ || !settings_.cluster.seeds.empty()) return false;
  fail(kExitStore, "the data folder " + settings_.node.dataDir.string() +
                       " has lost its whole log: name other members in cluster.seeds to get it from them; of "
                       "a cluster of one "
                       "restore a copy");
  return true;
}

void RunningNode::enterCluster() {
  if (failed_ || stopped_) return;
  if (identity_.supersededBy) {
    announceStart("left behind");
    standBehind();
  } else if (restarted_) {
    announceStart("restart");
    startConsensus(BootKind::Restart);
  } else if (refusesToFound()) {
    return;
  } else if (settings_.cluster.seeds.empty()) {
    foundCluster();
  } else {
    announceStart("join");
    joinCluster();
  }
}

// Always under a new id: one that the folder has, without a log, may be that of a cluster which it was about
// to join, and whoever founds is none of that.
void RunningNode::foundCluster() {
  identity_.cluster = foundingId(loop_.random64());
  announceStart("new cluster");
  duties_->setFoundingId(identity_.cluster);
  coordinator_.peers().setCluster(identity_.cluster);
  save([this] { startConsensus(BootKind::New); });
}

void RunningNode::joinCluster() {
  const auto onLoop = [this](auto then) {
    loop_.post([this, then = std::move(then)]() mutable {
      if (!failed_ && !stopped_) then();
    });
  };
  if (!lostItsLog_)
    api_->notice([this](NodeApi::Notices& notices) { notices.founder = founderAmong(seeds()); });
  joiner_ = std::make_unique<Joiner>(
      Joiner::Request{seeds(), joinQuestion(), asker(), !lostItsLog_}, questions_, log_,
      Joiner::Answers{.joined =
                          [this, onLoop](JoinAcceptance accepted) {
                            onLoop([this, accepted = std::move(accepted)]() mutable {
                              joined(accepted.cluster, std::move(accepted.members));
                            });
                          },
                      .founds = [this, onLoop] { onLoop([this] { foundCluster(); }); },
                      .waits =
                          [this, onLoop](const std::string& why) {
                            onLoop([this, why] {
                              api_->notice([&](NodeApi::Notices& notices) { notices.waitsFor = why; });
                            });
                          }});
}

void RunningNode::joined(ClusterId cluster, std::vector<Peer> members) {
  identity_.cluster = cluster;
  coordinator_.peers().setCluster(cluster);
  // Until the log brings the configuration, these are whom this node listens to.
  std::erase_if(members, [this](const Peer& member) { return member.member == identity_.member; });
  stack_.transport().listenTo(std::move(members));
  save([this] { startConsensus(BootKind::Join); });
}

void RunningNode::startConsensus(BootKind kind) {
  if (failed_ || stopped_) return;  // told to stop while the identity was being stored
  try {
    stack_.startConsensus(
        {kind, identity_.cluster, {identity_.member, transport_.endpoint, transport_.publicKey}});
  } catch (const PluginError& error) {
    return fail(kExitPlugin, error.what());
  }
  api_->notice([](NodeApi::Notices& notices) { notices = {}; });
  api_->watchConsensus();
  membershipCheck_ =
      std::make_unique<MembershipCheck>(loop_, workers_, coordinator_, stack_.transport(), questions_, log_,
                                        joinQuestion(), otherSeeds(), [this] {
                                          if (!std::exchange(failed_, true))
                                            ended_(0, "removed from the cluster");
                                        });
  lookOut();
}

void RunningNode::lookOut() {
  PeerScanner::Findings findings;
  findings.superseded = [this](ClusterId by) { leaveBehind(by); };
  findings.isCopyOf = [this](const std::string& original) { standAside(original); };
  findings.met = [this](const std::string& problem, const std::vector<std::string>& warnings) {
    api_->notice([&](NodeApi::Notices& notices) {
      notices.problem = problem;
      notices.warnings = warnings;
    });
  };
  lookout_ = std::make_unique<PeerScanner>(loop_, workers_, coordinator_, stack_.transport(), questions_,
                                           log_, asker(), seeds(), std::move(findings));
  api_->onSeen([this](const std::string& text) {
    if (const auto by = askerIn(text)) lookout_->seenBy(*by);
  });
}

std::vector<std::string> RunningNode::seeds() const {
  std::vector<std::string> all;
  for (const Address& seed : settings_.cluster.seeds) all.push_back(toString(seed));
  return all;
}

std::vector<std::string> RunningNode::otherSeeds() const {
  std::vector<std::string> others = seeds();
  std::erase(others, httpAddress_);
  return others;
}

Asker RunningNode::asker() const {
  return {httpAddress_, identity_.member, identity_.boot, identity_.cluster};
}

std::string RunningNode::joinQuestion() const {
  http::JoinRequest question;
  question.node = self_;
  if (identity_.cluster) question.claims.cluster = identity_.cluster;
  // What the configuration leaves open, the cluster has decided.
  const ClusterSettings& cluster = settings_.cluster;
  if (settings_.given.contains("cluster.name")) question.claims.clusterName = cluster.name;
  if (settings_.given.contains("cluster.partition_count"))
    question.claims.partitionCount = cluster.partitionCount;
  if (restarted_) question.claims.previousBoot = previousBoot_;
  question.claims.protocol = kProtocol;
  return http::joinRequestBody(question);
}

void RunningNode::announceStart(const char* manner) {
  const auto named = [](const ChosenPlugin& p) { return std::string(p.component.id) + " " + p.version; };
  log_.info("clusterkit",
            {{"version", kVersion}, {"node", self_.id}, {"member", self_.member}, {"start", manner}});
  log_.info("cluster", {{"name", settings_.cluster.name},
                        {"id", identity_.cluster ? hex64(identity_.cluster.value) : "not known yet"}});
  log_.info("addresses", {{"http", httpAddress_}, {"transport", transport_.endpoint}});
  std::string sinks;
  for (std::size_t i = 0; i < plugins_.sinks.size(); ++i)
    sinks += (i == 0 ? "" : ", ") + settings_.sinks[i].rules.name + ": " + named(plugins_.sinks[i]);
  log_.info("plugins", {{"consensus", named(plugins_.consensus)},
                        {"transport", named(plugins_.transport)},
                        {"store", named(plugins_.store)},
                        {"sinks", sinks}});
  log_.info("data", {{"folder", settings_.node.dataDir.string()},
                     {"started_ms", Duration(loop_.now() - createdAt_)}});
}

}  // namespace clusterkit
