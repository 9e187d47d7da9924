// Creates, starts and stops the public Node, and handles its failure.
#include <future>
#include <tuple>
#include <utility>

#include "base/exit_code.hpp"
#include "clients/cpp/client/thread_without_signals.hpp"
#include "clients/cpp/embedded/node_parts.hpp"
#include "config/effective_config.hpp"
#include "config/load_settings.hpp"
#include "host/loader/plugin_refused.hpp"
#include "net/lookup.hpp"
#include "os/alarm.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr Duration kFailureStopTimeout = 5s;
constexpr Duration kJoinsTimeout = 5s;
constexpr const char* kForked = "this Node belongs to the parent of this process";

std::vector<std::filesystem::path> absolute(const std::vector<std::string>& paths) {
  std::vector<std::filesystem::path> out;
  for (const std::string& path : paths) out.push_back(std::filesystem::absolute(path));
  return out;
}

Settings settingsOf(const NodeOptions& options) {
  ConfigSources sources;
  sources.workingFolder = std::filesystem::current_path();
  sources.assignmentOrigin = "NodeOptions";
  // Values may refer to the environment, but the daemon's own variables do not configure an embedded node.
  sources.environment = processEnvironment();
  std::erase_if(sources.environment,
                [](const auto& entry) { return entry.first.starts_with("CLUSTERKIT_"); });
  sources.pluginPath = absolute(options.pluginPath);
  sources.assignments = {"node.id=" + options.nodeId, "http.listen=" + options.httpListen};
  for (const auto& [key, value] : options.settings) sources.assignments.push_back(key + "=" + value);
  return loadSettings(sources).settings;
}

Duration checkedMaxAge(const NodeOptions& options) {
  const std::string problem = maxAgeProblem(options.maxAge, options.onStale != nullptr);
  if (!problem.empty()) throw NodeError(problem, kExitConfiguration);
  return options.maxAge;
}

// What the plugins and the configuration throw, as the library's one error.
template <class F>
auto translated(F&& call) {
  try {
    return call();
  } catch (const NodeFailure& error) {
    throw NodeError(error.what(), error.exitCode);
  } catch (const AddressMissing& error) {
    throw NodeError(error.what(), kExitAddressInUse);
  } catch (const ConfigError& error) {
    throw NodeError(error.what(), kExitConfiguration);
  } catch (const PluginRefused& error) {
    throw NodeError(error.what(), kExitPlugin);
  } catch (const PluginError& error) {
    throw NodeError(error.what(), kExitPlugin);
  }
}

// Returns nothing for a transport that does not listen on a network address.
std::optional<Address> transportListener(const Settings& settings, const std::string& advertised) {
  const auto given = settings.transport.values.find("listen");
  const auto listen =
      given != settings.transport.values.end() ? parseAddress(given->second.text) : std::nullopt;
  if (listen && listen->port != 0) return listen;
  auto address = parseAddress(advertised);
  if (address && listen) address->host = listen->host;
  return address;
}

std::vector<CloseOnFork::Port> listeningPorts(const Settings& settings, const std::string& transport) {
  std::vector<CloseOnFork::Port> ports;
  const auto add = [&ports](int type, const std::optional<Address>& listen) {
    if (!listen || listen->port == 0) return;
    try {
      for (const net::SocketAddress& address : net::lookUp(*listen)) ports.push_back({type, address});
    } catch (const net::LookupError&) {
      // A transport's address may be a name that only the transport understands.
    }
  };
  add(SOCK_STREAM, settings.http.boundAddress());
  add(SOCK_STREAM, transportListener(settings, transport));
  add(SOCK_STREAM, settings.consul.listen);
  add(SOCK_STREAM, settings.dns.listen);
  add(SOCK_DGRAM, settings.dns.listen);
  for (const auto* others :
       {&settings.http.alsoListen, &settings.consul.alsoListen, &settings.dns.alsoListen})
    for (const Address& address : *others) add(SOCK_STREAM, address);
  for (const Address& address : settings.dns.alsoListen) add(SOCK_DGRAM, address);
  return ports;
}

}  // namespace

Node::Parts::Parts(const NodeOptions& options)
    : maxAge(checkedMaxAge(options)),
      allowsStalePrimary(options.allowStalePrimary),
      hasDataHook(options.hooks.movesData && options.hooks.onPartitionChange),
      onFailure(options.onFailure),
      settings(settingsOf(options)),
      programLog(settings.log, options),
      catalog(findPlugins(absolute(options.pluginPath), settings.plugins)),
      libraries(settings.node.dataDir / "plugins", PluginTrust::ofThisProcess(settings.plugins.allow)),
      node(settings, choosePlugins(settings, catalog, libraries, DataFolder::Prepare, {&log}), log,
           [this](int exitCode, const std::string& reason) { fail(exitCode, reason); },
           {.hooks = options.hooks,
            .dataHooks = {},
            .shardedService = {},
            .source = {},
            .droppedLogLines = [this] { return log.lost(); }}),
      notifier([this] { return timeUntilStale().value_or(startedAt + maxAge - bootNow()); },
               changesOnly(options.onStale)) {
  logDoubts(settings, nullptr, log);
}

std::string Node::Parts::whyNotRunning() {
  if (!process.isThis()) return kForked;
  const std::lock_guard lock(mutex);
  if (!failure.empty()) return "the node has failed: " + failure;
  switch (phase) {
    case Phase::Created: return "the node is not started";
    case Phase::Stopped: return "the node is stopped";
    case Phase::Running: break;
  }
  return {};
}

bool Node::Parts::isAtRest() {
  requireOwnProcess();
  const std::lock_guard lock(mutex);
  return phase != Phase::Running && failure.empty();
}

void Node::Parts::requireOwnProcess() const {
  if (!process.isThis()) throw NodeError(kForked, kExitConfiguration);
}

void Node::Parts::requireRunning() {
  requireOwnProcess();
  const std::string why = whyNotRunning();
  const std::lock_guard lock(mutex);
  if (!why.empty()) throw NodeError(why, failure.empty() ? kExitConfiguration : failureExit);
}

void Node::Parts::fail(int exitCode, const std::string& reason) {
  // A removal is a regular exit for the daemon, but this program continues without its node.
  if (exitCode == 0)
    log.error("node_failed", {{"reason", reason}, {"then", "the node is stopping"}, {"exit_code", exitCode}});
  const std::lock_guard lock(mutex);
  hasFailed = true;
  failure = reason;
  failureExit = exitCode;
  changed.notify_all();
}

void Node::Parts::handleFailure() {
  std::unique_lock lock(mutex);
  changed.wait(lock, [this] { return phase == Phase::Stopped || !failure.empty(); });
  if (failure.empty()) return;
  const NodeError error(failure, failureExit);
  lock.unlock();
  // A hanging disk can block the stop, and the program must learn of the failure anyway.
  failureStop = std::async(std::launch::async, [this] { stopNode(); });
  failureStop.wait_for(kFailureStopTimeout);
  log.flush();
  // The function may destroy this object.
  if (const auto callback = std::move(onFailure)) callback(error);
}

void Node::Parts::stopNode() {
  std::unique_lock lock(mutex);
  const std::shared_ptr<StopHook> hook = storeStop.lock();
  lock.unlock();
  // A node that leaves keeps its store in sync until the partitions have moved.
  if (hook) (hasFailed || settings.node.leaveOnStop) ? hook->cancel() : hook->run();
  enter(Phase::Stopped);
  node.stop();
  lock.lock();
  closeOnFork.reset();
  ShardCalls* const calls = shardCalls.get();
  lock.unlock();
  if (calls == nullptr) return;
  calls->cancel();
  calls->awaitCalls();
}

Node::Node(const NodeOptions& options)
    : parts_(translated([&] { return std::make_unique<Parts>(options); })) {}

Node::~Node() {
  if (!parts_->process.isThis()) {
    std::ignore = parts_.release();  // The threads exist only in the parent.
    return;
  }
  stop();
  std::thread& thread = parts_->failureThread;
  if (thread.get_id() == std::this_thread::get_id()) thread.detach();
  if (thread.joinable()) thread.join();
  if (parts_->failureStop.valid()) parts_->failureStop.wait();
  parts_->shardCalls.reset();
  parts_->node.awaitHooks(this);
}

void Node::onDataChange(DataHook hook) {
  const auto entered = enterNode(this);
  parts_->requireOwnProcess();
  if (!hook) throw NodeError("the hook for changes of data is empty; give a function", kExitConfiguration);
  const std::lock_guard lock(parts_->mutex);
  if (parts_->phase != Parts::Phase::Created)
    throw NodeError("a hook is given before the node is started", kExitConfiguration);
  parts_->node.addDataHook(std::move(hook));
}

void Node::start() {
  const auto entered = enterNode(this);
  parts_->requireOwnProcess();
  {
    const std::lock_guard lock(parts_->mutex);
    if (parts_->phase != Parts::Phase::Created)
      throw NodeError("a node is started once; make another one to start again", kExitConfiguration);
    parts_->phase = Parts::Phase::Stopped;  // until it runs
  }
  translated([&] { parts_->node.start(); });
  parts_->startedAt = bootNow();
  parts_->started = true;
  parts_->enter(Parts::Phase::Running);
  if (parts_->maxAge > Duration()) parts_->notifier.start();
  auto ports = listeningPorts(parts_->settings, parts_->node.cluster().local.node().transportAddress);
  const std::lock_guard lock(parts_->mutex);
  if (parts_->phase == Parts::Phase::Running) {
    parts_->closeOnFork.emplace(std::move(ports), parts_->settings.node.dataDir);
    if (!parts_->shard.service.empty())
      parts_->shardCalls = std::make_unique<ShardCalls>(parts_->shard, parts_->node);
  }
  parts_->failureThread = threadWithoutSignals([parts = parts_.get()] { parts->handleFailure(); });
}

void Node::stop() {
  const auto entered = CallbackSink::enterNode(this);
  if (!entered || !parts_->process.isThis()) return;
  parts_->notifier.stop();
  parts_->stopNode();
}

bool Node::waitReady(WaitLimit limit) {
  const auto entered = enterNode(this);
  parts_->requireRunning();
  const MonotonicTime begun = std::chrono::steady_clock::now();
  for (MonotonicTime unreadyAt = begun;;) {
    if (const std::string refusal = parts_->shardRefusal(); !refusal.empty())
      throw NodeError(refusal, kExitConfiguration);
    const bool ready = health().ready && parts_->permits().asPrimary;
    const MonotonicTime now = std::chrono::steady_clock::now();
    if (!ready) unreadyAt = now;
    // Another node that never catches up must not keep this one from being ready.
    if (ready && (!parts_->node.isAbsorbingJoins() || now - unreadyAt >= kJoinsTimeout)) return true;
    if (now - begun >= limit.value) return ready;
    std::unique_lock lock(parts_->mutex);
    if (parts_->changed.wait_for(lock, 5ms, [this] { return parts_->phase != Parts::Phase::Running; }))
      return false;
  }
}

}  // namespace clusterkit
