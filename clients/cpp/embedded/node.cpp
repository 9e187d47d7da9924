// The library's Node: the daemon's parts behind the public header.
#include <clusterkit/node.hpp>

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <utility>

#include "base/exit_code.hpp"
#include "base/text.hpp"
#include "clients/cpp/embedded/answered.hpp"
#include "clients/cpp/embedded/node_parts.hpp"
#include "clients/cpp/embedded/public_view.hpp"
#include "config/load_settings.hpp"
#include "facade/cluster_health.hpp"
#include "facade/leader_calls.hpp"
#include "host/loader/plugin_refused.hpp"
#include "os/alarm.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

Settings settingsOf(const NodeOptions& options) {
  ConfigSources sources;
  sources.workingFolder = std::filesystem::current_path();
  sources.assignments = {"node.id=" + options.nodeId, "http.listen=" + options.httpListen};
  for (const auto& [key, value] : options.settings) sources.assignments.push_back(key + "=" + value);
  return loadSettings(sources).settings;
}

std::vector<std::filesystem::path> absolute(const std::vector<std::string>& paths) {
  std::vector<std::filesystem::path> out;
  for (const std::string& path : paths) out.push_back(std::filesystem::absolute(path));
  return out;
}

Duration checkedMaxAge(const NodeOptions& options) {
  const std::string problem = maxAgeProblem(options.maxAge, options.onStale != nullptr);
  if (!problem.empty()) throw NodeError(problem, kExitConfiguration);
  return options.maxAge;
}

bool hasPrimary(const Partition& partition, const std::string& nodeId) { return partition.primary == nodeId; }

bool hasReplica(const Partition& partition, const std::string& nodeId) {
  return std::ranges::find(partition.replicas, nodeId) != partition.replicas.end();
}

// What the plugins and the configuration throw, as the library's one error.
template <class F>
auto translated(F&& call) {
  try {
    return call();
  } catch (const NodeFailure& error) {
    throw NodeError(error.what(), error.exitCode);
  } catch (const ConfigError& error) {
    throw NodeError(error.what(), kExitConfiguration);
  } catch (const PluginRefused& error) {
    throw NodeError(error.what(), kExitPlugin);
  } catch (const PluginError& error) {
    throw NodeError(error.what(), kExitPlugin);
  }
}

}  // namespace

Node::Parts::Parts(const NodeOptions& options)
    : maxAge(checkedMaxAge(options)),
      settings(settingsOf(options)),
      log({settings.log.format,
           settings.log.level,
           settings.log.file ? settings.log.file->string() : "",
           {}}),
      catalog(findPlugins(absolute(options.pluginPath), settings.plugins)),
      libraries(settings.node.dataDir / "plugins", PluginTrust::ofThisProcess(settings.plugins.allow)),
      node(settings, choosePlugins(settings, catalog, libraries, DataFolder::Prepare, {&log}), log,
           [this](int exitCode, const std::string& reason) {
             const std::lock_guard lock(mutex);
             failure = reason;
             failureExit = exitCode;
           },
           {.hooks = options.hooks,
            .dataHooks = {},
            .source = {},
            .droppedLogLines = [this] { return log.lost(); }}),
      notifier([this] { return timeUntilStale().value_or(startedAt + maxAge - bootNow()); },
               changesOnly(options.onStale)) {}

std::optional<Duration> Node::Parts::timeUntilStale() {
  const auto age = started ? node.cluster().local.stateAge(std::nullopt) : std::nullopt;
  return age ? std::optional(maxAge - *age) : std::nullopt;
}

// The age says nothing about `partition`, which the caller may have read while the map was stale.
bool Node::Parts::mayAct(const Partition& partition, bool (*hasRole)(const Partition&, const std::string&)) {
  if (maxAge == Duration()) return true;
  if (timeUntilStale().value_or(Duration()) <= Duration()) return false;
  const auto state = node.coordinator().state();
  return partition.number < state->partitions->partitionCount() &&
         hasRole(publicPartition(*state, PartitionId(partition.number)), settings.node.id);
}

std::string Node::Parts::whyNotRunning() {
  const std::lock_guard lock(mutex);
  if (!failure.empty()) return "the node has failed: " + failure;
  switch (phase) {
    case Phase::Created: return "the node is not started";
    case Phase::Stopped: return "the node is stopped";
    case Phase::Running: break;
  }
  return {};
}

void Node::Parts::requireRunning() {
  const std::string why = whyNotRunning();
  const std::lock_guard lock(mutex);
  if (!why.empty()) throw NodeError(why, failure.empty() ? kExitConfiguration : failureExit);
}

RunningNode& Node::running() const {
  const auto entered = enterNode(this);
  return parts_->node;
}

Node::Node(const NodeOptions& options)
    : parts_(translated([&] { return std::make_unique<Parts>(options); })) {}

Node::~Node() {
  stop();
  parts_->node.awaitHooks(this);
}

void Node::onDataChange(DataHook hook) {
  const auto entered = enterNode(this);
  if (!hook) throw NodeError("the hook for changes of data is empty; give a function", kExitConfiguration);
  const std::lock_guard lock(parts_->mutex);
  if (parts_->phase != Parts::Phase::Created)
    throw NodeError("a hook is given before the node is started", kExitConfiguration);
  parts_->node.addDataHook(std::move(hook));
}

void Node::start() {
  const auto entered = enterNode(this);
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
}

void Node::stop() {
  const auto entered = CallbackSink::enterNode(this);
  if (!entered) return;
  parts_->notifier.stop();
  parts_->enter(Parts::Phase::Stopped);
  parts_->node.stop();
}

bool Node::waitReady(Duration limit) {
  const auto entered = enterNode(this);
  parts_->requireRunning();
  const MonotonicTime until = parts_->node.loop().now() + limit;
  std::mutex mutex;
  std::condition_variable never;
  std::unique_lock lock(mutex);
  while (!health().ready || isStale()) {
    if (parts_->node.loop().now() >= until) return false;
    never.wait_for(lock, 5ms);
  }
  return true;
}

std::string Node::myNodeId() const {
  const auto entered = enterNode(this);
  return parts_->settings.node.id;
}

Partition Node::getPartition(std::string_view key) const {
  const auto entered = enterNode(this);
  const auto state = parts_->node.coordinator().state();
  if (!state->exists()) throw NodeError("this node is not part of a cluster yet", 0);
  return publicPartition(*state, state->partitions->partitionOf(key));
}

std::optional<ClusterNode> Node::getPrimary(const Partition& partition) const {
  const auto entered = enterNode(this);
  const auto state = parts_->node.coordinator().state();
  const NodeRecord* record = state->findNode(partition.primary);
  return record != nullptr ? std::optional(publicNode(*record)) : std::nullopt;
}

std::vector<ClusterNode> Node::getReplicas(const Partition& partition) const {
  const auto entered = enterNode(this);
  const auto state = parts_->node.coordinator().state();
  std::vector<ClusterNode> out;
  for (const std::string& id : partition.replicas)
    if (const NodeRecord* record = state->findNode(id)) out.push_back(publicNode(*record));
  return out;
}

std::vector<ClusterNode> Node::getNodes() const { return cluster().nodes; }

std::vector<ClusterNode> Node::getNodes(const Partition& partition) const {
  std::vector<ClusterNode> owners = getReplicas(partition);
  if (auto primary = getPrimary(partition)) owners.insert(owners.begin(), *std::move(primary));
  return owners;
}

bool Node::isPrimary(const Partition& partition) const {
  const auto entered = enterNode(this);
  return hasPrimary(partition, myNodeId()) && parts_->mayAct(partition, hasPrimary);
}

bool Node::isReplica(const Partition& partition) const {
  const auto entered = enterNode(this);
  return hasReplica(partition, myNodeId()) && parts_->mayAct(partition, hasReplica);
}

bool Node::isStale() const {
  const auto entered = enterNode(this);
  return parts_->maxAge > Duration() && parts_->timeUntilStale().value_or(Duration()) <= Duration();
}

ClusterSummary Node::cluster() const {
  const auto entered = enterNode(this);
  const auto state = parts_->node.coordinator().state();
  ClusterSummary out;
  out.id = hex64(state->facts->id.value);
  out.name = state->facts->name;
  out.partitionCount = state->facts->partitionCount;
  out.replicationFactor = state->facts->replicationFactor;
  out.epoch = state->mapEpoch();
  out.index = state->appliedIndex;
  for (const auto& entry : state->nodes) out.nodes.push_back(publicNode(*entry.value));
  for (std::uint32_t i = 0; i < state->partitions->partitionCount(); ++i)
    out.partitions.push_back(publicPartition(*state, PartitionId(i)));
  return out;
}

NodeMetrics Node::metrics() const {
  const auto entered = enterNode(this);
  parts_->requireRunning();
  const facade::NodeView view = parts_->node.cluster().local.node();
  const auto state = parts_->node.coordinator().state();
  NodeMetrics out;
  out.nodeCount = state->nodes.size();
  out.partitionCount = state->partitions->partitionCount();
  const http::HttpStats& stats = parts_->node.httpStats();
  out.requestCount = stats.requests;
  out.errorCount = stats.byClass[4] + stats.byClass[5];
  out.isLeader = view.role == facade::ConsensusRole::Leader;
  out.raftState = facade::raftStateName(view.role);
  out.uptime = view.uptime;
  return out;
}

NodeHealth Node::health() const {
  const auto entered = enterNode(this);
  NodeHealth out;
  if (const std::string why = parts_->whyNotRunning(); !why.empty()) {
    out.clusterHealth = toString(HealthStatus::Critical);
    out.reasons.push_back(why);
    return out;
  }
  const facade::Cluster& api = parts_->node.cluster();
  const auto state = api.reader.state();
  const auto membership = api.reader.membership();
  const facade::NodeView view = api.local.node();
  out.clusterHealth = toString(facade::healthSeenBy(*state, *membership, view));
  out.reasons = facade::healthReasons(*state, *membership, view);
  out.ready = !facade::whyNotReady(*state, facade::livePrimariesOf(*state), *membership, view);
  return out;
}

std::uint32_t Node::rebalance() {
  const auto entered = enterNode(this);
  parts_->requireRunning();
  Answered<Outcome> answered;
  facade::startRebalance(parts_->node.cluster(), {parts_->deadline(), std::nullopt}, answered.callback());
  const Outcome outcome = answered.wait();
  if (!outcome.applied()) throw NodeError(outcome.message, 0);
  const auto state = parts_->node.coordinator().state();
  if (state->rebalance) return state->rebalance->partitionsToMove;
  return state->lastRebalance ? state->lastRebalance->rebalance.partitionsToMove : 0;
}

}  // namespace clusterkit
