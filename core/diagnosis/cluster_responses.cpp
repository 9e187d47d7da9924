#include "diagnosis/cluster_responses.hpp"

#include <Poco/DateTimeFormat.h>
#include <Poco/DateTimeParser.h>

#include <algorithm>
#include <functional>
#include <future>
#include <utility>

#include "base/api_states.hpp"
#include "base/cluster_generation.hpp"
#include "base/reported_state.hpp"
#include "base/text.hpp"
#include "cluster/model/copy_waits.hpp"
#include "cluster/model/node.hpp"
#include "cluster/model/state.hpp"
#include "cluster/model/stores.hpp"
#include "cluster/serving/serving_status.hpp"
#include "diagnosis/cluster_queries.hpp"
#include "diagnosis/placement_check.hpp"
#include "http/common/query.hpp"
#include "services/spec/service_check.hpp"

namespace clusterkit::diagnosis {
namespace {

using std::chrono::duration_cast;
using std::chrono::milliseconds;

constexpr std::size_t kAtOnce = 128;

// Returns an empty object if the node cannot serve the resource, for example because it has no cluster.
JsonBody askIfThere(Source& client, const std::string& target) {
  const http::ClientAnswer response = client.get(target);
  // checked() throws here: the resource exists, but this token may not read it.
  if (response.status == 401 || response.status == 403) checked(response);
  return client.parse(response.status == 200 ? response.body : "{}");
}

// Returns how far a clock is ahead of ours, given that it showed `time` between `before` and `after`.
std::optional<milliseconds> aheadOfUs(const std::string& time, WallTime before, WallTime after) {
  Poco::DateTime parsed;
  int zone = 0;
  if (!Poco::DateTimeParser::tryParse(Poco::DateTimeFormat::ISO8601_FRAC_FORMAT, time, parsed, zone))
    return std::nullopt;
  const std::chrono::microseconds theirs(parsed.timestamp().epochMicroseconds());
  return duration_cast<milliseconds>(theirs - (before + (after - before) / 2).time_since_epoch());
}

std::optional<EngineResponse> parseEngine(const JsonBody& status) {
  const auto engine = status.object("engine");
  if (!engine) return std::nullopt;
  return EngineResponse{textIn(*engine, "name"),
                        engine->flag("quorum_outside") == true,
                        engine->flag("up") == true,
                        textIn(*engine, "problem"),
                        textIn(*engine, "message"),
                        engine->number("disks_per_write").value_or(0),
                        engine->number("used_bytes").value_or(0),
                        engine->number("quota_bytes").value_or(0)};
}

ServingResponse parseServing(const JsonBody& status) {
  const auto serving = status.object("serving");
  if (!serving) return {};
  const auto waits = serving->objects("waits_for");
  return {serving->flag("stalled") == true, waits.empty() ? "" : stateIn<WaitCause>(waits.front(), "cause"),
          textIn(*serving, "message"), milliseconds(serving->number("disk_delay_ms").value_or(0))};
}

void readStateHash(const JsonBody& status, NodeResponse& node) {
  if (const std::uint64_t index = status.number("state_hash_index").value_or(0); index != 0)
    node.stateHashes[index] = textIn(status, "state_hash");
}

void readStatus(const JsonBody& status, WallTime before, WallTime after, NodeResponse& node) {
  node.problem = textIn(status, "problem");
  node.warnings = status.texts("warnings");
  node.staleSeeds = status.flag("stale_seeds") == true;
  if (const auto self = status.object("node"); self && self->flag("voter") == false) node.declinesVote = true;
  node.addressWarnings = status.texts("address_warnings");
  node.appliedIndex = status.number("applied_index").value_or(0);
  node.engine = parseEngine(status);
  node.serving = parseServing(status);
  for (const JsonBody& one : status.objects("plugins"))
    node.plugins.push_back(
        {textIn(one, "kind"), textIn(one, "id"), stateIn<PluginState>(one, "state"), textIn(one, "message")});
  for (const JsonBody& one : status.objects("expiries"))
    node.expiries.push_back({stateIn<ExpiryKind>(one, "what"), textIn(one, "port"), textIn(one, "name"),
                             one.requiredNumber("seconds_left"), one.flag("soon") == true,
                             one.flag("renewal_refused") == true});
  for (const JsonBody& one : status.objects("expiring_tokens"))
    node.expiringTokens.push_back(
        {textIn(one, "name"), one.flag("former_secret") == true, one.requiredNumber("seconds_left")});
  if (const auto forming = status.object("forming")) node.waitsFor = textIn(*forming, "waits_for");
  node.access = textIn(status, "access");
  node.exposure = textIn(status, "exposure");
  if (const auto hosts = status.object("unchecked_hosts")) node.uncheckedHosts = hosts->texts("seen");
  if (const auto cluster = status.object("cluster")) node.clusterId = textIn(*cluster, "id");
  readStateHash(status, node);
  node.responseTime = duration_cast<milliseconds>(after - before);
  node.clock = aheadOfUs(textIn(status, "time"), before, after);
  if (const auto disk = status.object("disk"))
    node.disk =
        DiskResponse{disk->requiredNumber("free"), disk->requiredNumber("size"), disk->flag("full") == true};
}

FailedPartitions parseFailures(const JsonBody& hooks) {
  return {hooks.texts("failed_partitions"), hooks.number("failed_count").value_or(0), hooks.texts("errors")};
}

void askNode(NodeResponse& node, const Connect& connect) {
  try {
    const auto client = connect(node);
    const WallTime before = std::chrono::system_clock::now();
    const http::ClientAnswer response = client->get("/v1/status");
    const WallTime after = std::chrono::system_clock::now();
    readStatus(parseResponse(checked(response)), before, after, node);
    const JsonBody sinks = askIfThere(*client, "/v1/sinks");
    node.sinksKnown = sinks.has("sinks");
    for (const JsonBody& one : sinks.objects("programs"))
      node.programs.push_back({textIn(one, "name"), stateIn<ProgramState>(one, "state"), parseFailures(one)});
    for (const JsonBody& one : sinks.objects("missing"))
      node.missingSinks.push_back({.name = textIn(one, "name"),
                                   .lag = one.requiredNumber("lag"),
                                   .hadUndelivered = one.flag("had_undelivered") == true,
                                   .secondsLeft = one.requiredNumber("seconds_left"),
                                   .backlogError = one.text("backlog_error").value_or("")});
    for (const JsonBody& sink : sinks.objects("sinks")) {
      node.sinks.push_back(
          {textIn(sink, "name"), stateIn<SinkState>(sink, "state"), textIn(sink, "last_error"),
           sink.requiredNumber("lag"), sink.number("restarts_total").value_or(0),
           sink.number("crashed_at").value_or(0), sink.number("delivered").value_or(0),
           sink.number("attempts").value_or(0), sink.number("recent_restarts").value_or(0),
           sink.number("recent_dead_letters").value_or(0), sink.number("recent_gaps").value_or(0),
           sink.number("recent_gap_events").value_or(0), sink.text("backlog_error").value_or(""),
           sink.flag("cannot_start") == true});
      node.sinks.back().hasDelivered = sink.number("delivered_total") != 0U;
      node.sinks.back().failed = parseFailures(sink);
      node.sinks.back().retriedType = sink.text("retried_type").value_or("");
      node.sinks.back().movesData = sink.flag("moves_data") == true;
      node.sinks.back().storedLetters = sink.number("dead_letters_stored");
      node.sinks.back().retrying = sink.flag("retrying") == true;
      node.sinks.back().failing = sink.flag("failing") == true;
      if (sink.flag("copies") != true) continue;
      node.sinks.back().kept = sink.number("kept").value_or(0);
      node.copyHook = node.sinks.back();
      node.sinks.pop_back();
    }
  } catch (const JsonError& error) {
    node.silence = std::string("its response cannot be read: ") + error.what();
  } catch (const std::exception& error) {
    node.silence = error.what();
  }
}

// Returns 0 for a node that knows no cluster yet.
ClusterId parseClusterId(const std::string& text) { return ClusterId(parseHex64(text).value_or(0)); }

// A machine that was rebuilt responds at a member's address, but has neither that member's data nor its vote.
// Only its problem is kept, because that may say how it joins again.
void silenceIfRebuilt(NodeResponse& node, const NodeResponse& listed, ClusterId own) {
  const ClusterId theirs = parseClusterId(node.clusterId);
  const bool isForeign = theirs && !sameCluster(theirs, own);
  const bool isEmpty = !theirs && !node.waitsFor.empty() && node.status != NodeStatus::Joining;
  if (!own || (!isForeign && !isEmpty)) return;
  const NodeResponse stranger = std::exchange(node, listed);
  node.problem = stranger.problem;
  node.silence = "the node at " + node.address +
                 (isForeign ? " belongs to another cluster" : " has no data, and waits to join");
}

void askAll(std::vector<NodeResponse>& nodes, const std::function<void(NodeResponse&)>& ask) {
  for (std::size_t first = 0; first < nodes.size(); first += kAtOnce) {
    std::vector<std::future<void>> asked;
    for (std::size_t i = first; i < std::min(first + kAtOnce, nodes.size()); ++i)
      asked.push_back(std::async(std::launch::async, ask, std::ref(nodes[i])));
    for (std::future<void>& one : asked) one.get();
  }
}

// While clients write, each node reports its hash at a different index. A node keeps its last few hashes, so
// most nodes have the one at the median index.
void askForCommonHash(std::vector<NodeResponse>& nodes, const Connect& connect) {
  std::vector<std::uint64_t> indexes;
  for (const NodeResponse& node : nodes)
    if (!node.stateHashes.empty()) indexes.push_back(node.stateHashes.begin()->first);
  if (indexes.empty()) return;
  std::sort(indexes.begin(), indexes.end());
  const std::uint64_t middle = indexes[(indexes.size() - 1) / 2];
  askAll(nodes, [&](NodeResponse& node) {
    if (node.stateHashes.empty() || node.stateHashes.contains(middle)) return;
    try {
      const auto client = connect(node);
      readStateHash(askIfThere(*client, "/v1/status?index=" + std::to_string(middle)), node);
    } catch (const std::exception& error) {
      node.silence = error.what();
    }
  });
}

std::string leaderIn(const JsonBody& status) {
  const auto leader = status.object("leader");
  return leader ? textIn(*leader, "id") : "";
}

void readConsensus(const JsonBody& status, ClusterResponse& cluster) {
  cluster.leader = leaderIn(status);
  cluster.term = status.requiredNumber("term");
  cluster.commitIndex = status.requiredNumber("commit_index");
  cluster.voters = status.texts("voters");
  cluster.engine = parseEngine(status);
  cluster.quotas.clear();
  for (const JsonBody& quota : status.objects("quotas"))
    cluster.quotas.push_back({textIn(quota, "of"), textIn(quota, "setting"),
                              quota.requiredNumber("used_bytes"), quota.requiredNumber("quota_bytes")});
  cluster.counts.clear();
  for (const JsonBody& one : status.objects("counts"))
    cluster.counts.push_back({textIn(one, "of"), one.requiredNumber("count"), one.requiredNumber("limit")});
}

void readPartitions(Source& client, ClusterResponse& cluster) {
  std::map<std::string, std::string> zones;
  for (const NodeResponse& node : cluster.nodes) zones[node.id] = node.zone;
  for (const JsonBody& partition : askIfThere(client, "/partitions").objects("partitions")) {
    const ReportedState<PartitionCondition> state = partition.requiredText("state");
    ++cluster.partitions;
    cluster.offline +=
        state == PartitionCondition::Offline || state == PartitionCondition::Unassigned ? 1 : 0;
    cluster.withFewCopies += state == PartitionCondition::UnderReplicated ? 1 : 0;
    const std::vector<std::string> replicas = partition.texts("replica_nodes");
    std::set<std::string> owners(replicas.begin(), replicas.end());
    owners.insert(textIn(partition, "primary_node"));
    for (const std::string& node : partition.texts("left_behind"))
      cluster.leftBehind[node].push_back(textIn(partition, "id"));
    noteZoneRisk(cluster, zones, textIn(partition, "id"), owners);
    cluster.hasPins = cluster.hasPins || partition.has("pinned_to");
    cluster.owners.insert(std::move(owners));
    const std::vector<std::string> inSync = partition.texts("whole");
    cluster.safe = partition.has("whole");
    if (cluster.safe) cluster.inSync.emplace(inSync.begin(), inSync.end());
    for (const JsonBody& owner : partition.objects("filling"))
      cluster.catchingUp.insert(textIn(owner, "node"));
    if (cluster.safe && inSync.empty())
      ++cluster.withoutWhole;
    else
      for (std::string& id : partition.texts("waits_for")) cluster.awaited.insert(std::move(id));
  }
  const JsonBody applications = askIfThere(client, "/v1/stores");
  cluster.applicationProblems = applications.texts("problems");
  for (const JsonBody& rollback : applications.objects("rolled_back")) {
    cluster.rolledBack.push_back(textIn(rollback, "partition"));
    cluster.lastRollback = std::max(cluster.lastRollback, textIn(rollback, "at"));
  }
  for (const JsonBody& application : applications.objects("stores")) {
    cluster.hasApplications = cluster.safe;
    const auto state = stateIn<StoreState>(application, "state");
    if (state == StoreState::Awaited || state == StoreState::Removed) continue;
    (application.flag("hooks") == true ? cluster.hasHookApplications : cluster.hasOwnApplications) =
        cluster.safe;
  }
  cluster.replicationFactor =
      askIfThere(client, "/v1/cluster/settings").number("replication_factor").value_or(0);
  const JsonBody rebalance = askIfThere(client, "/v1/rebalance");
  cluster.rebalance = stateIn<RebalanceStatus>(rebalance, "state");
  cluster.massFailure = describeMassFailure(rebalance);
  cluster.awaitedSink = describeAwaitedSink(rebalance);
  for (const JsonBody& wait : rebalance.objects("copy_waits"))
    cluster.copyWaits.push_back({.node = textIn(wait, "node"),
                                 .message = textIn(wait, "message"),
                                 .isCopying = textIn(wait, "kind") == toString(CopyWaitKind::Copying),
                                 .isProblem = wait.flag("problem") == true});
}

std::vector<JsonBody> instancesOf(Source& client, const std::string& service) {
  return askIfThere(client, "/v1/services/" + http::percentEncode(service)).objects("instances");
}

void readRebalanceSettings(Source& client, ClusterResponse& cluster) {
  const JsonBody settings = askIfThere(client, "/v1/rebalance/settings");
  cluster.strictZones = settings.flag("strict_zones") == true;
  cluster.followed = textIn(settings, "follow");
  if (cluster.followed.empty()) return;
  for (const JsonBody& instance : instancesOf(client, cluster.followed)) {
    const std::string node = textIn(instance, "node");
    cluster.registeredAt.insert(node);
    if (instance.objects("checks").empty()) cluster.uncheckedAt.insert(node);
    const auto status = stateIn<CheckStatus>(instance, "status");
    if (status == CheckStatus::Critical) cluster.failingAt.insert(node);
    if (status == CheckStatus::Warning) cluster.warningAt.insert(node);
  }
}

void readVersions(Source& client, ClusterResponse& cluster) {
  const JsonBody upgrade = askIfThere(client, "/v1/upgrade");
  cluster.level = upgrade.number("level").value_or(0);
  cluster.newestLevel = upgrade.number("newest").value_or(0);
  for (const JsonBody& node : upgrade.objects("nodes"))
    if (node.requiredNumber("level") < cluster.newestLevel) cluster.notUpgraded.push_back(textIn(node, "id"));
}

// Reads the replicated data from one node.
void readCluster(Source& client, ClusterResponse& cluster) {
  readConsensus(parseResponse(checked(client.get("/v1/status"))), cluster);
  readPartitions(client, cluster);
  readRebalanceSettings(client, cluster);
  readVersions(client, cluster);
}

// Silent nodes take seconds, in which the leader may be lost. Returns true if `client` now names another one
// than in `before`, and then updates the cluster.
bool readNewLeader(Source& client, const JsonBody& before, ClusterResponse& cluster) {
  if (silentNodes(cluster).empty()) return false;
  const JsonBody status = parseResponse(checked(client.get("/v1/status")));
  if (leaderIn(status) == leaderIn(before)) return false;
  readConsensus(status, cluster);
  return true;
}

// The leader makes the plan, so a request without a leader would only wait.
void askLeaderForEvenness(NodeResponse& leader, const Connect& connect, ClusterResponse& cluster) {
  if (!leader.silence.empty()) return;
  try {
    cluster.evenness = askEvenness(*connect(leader), cluster.hasPins);
  } catch (const std::exception& error) {
    leader.silence = error.what();
  }
}

// Returns false if the node gives no valid response; askAll() reports that later.
bool tryCluster(const NodeResponse& node, const Connect& connect, ClusterResponse& cluster) {
  ClusterResponse updated = cluster;
  try {
    readCluster(*connect(node), updated);
  } catch (const std::exception&) {
    return false;
  }
  cluster = std::move(updated);
  return true;
}

}  // namespace

ClusterResponse askCluster(Source& client, const Connect& connect, Topology topology) {
  const JsonBody status = parseResponse(checked(client.get("/v1/status")));
  ClusterResponse cluster;
  for (const JsonBody& node : askIfThere(client, "/nodes?limit=1000").objects("nodes")) {
    NodeResponse& listed = cluster.nodes.emplace_back();
    listed.id = textIn(node, "id");
    listed.address = textIn(node, "ip");
    listed.status = stateIn<NodeStatus>(node, "status");
    listed.zone = textIn(node, "zone");
    listed.weight = node.number("weight").value_or(1);
    listed.application = stateIn<ApplicationStatus>(node, "application");
    listed.announcedService = textIn(node, "announced_service");
    listed.declinesVote = node.flag("voter") == false;
    listed.unknownData = node.flag("unknown_data") == true;
    listed.markerMissing = node.flag("marker_missing") == true;
  }
  if (cluster.nodes.empty()) {
    NodeResponse& alone = cluster.nodes.emplace_back();
    alone.id = textIn(status.requiredObject("node"), "id");
    alone.address = client.address();
  }
  readConsensus(status, cluster);
  const auto summary = status.object("cluster");
  cluster.migrating = summary && summary->flag("migrating") == true;
  const ClusterId clusterId = parseClusterId(summary ? textIn(*summary, "id") : "");
  // The leader has the newest data. Its index is read before those of the others, so a node with a lower one
  // lags.
  const auto leader = std::find_if(cluster.nodes.begin(), cluster.nodes.end(),
                                   [&](const NodeResponse& node) { return node.id == cluster.leader; });
  const auto leaderAt = static_cast<std::size_t>(leader - cluster.nodes.begin());
  if (topology == Topology::OfFirstNode || leader == cluster.nodes.end() ||
      !tryCluster(*leader, connect, cluster))
    readCluster(client, cluster);
  askAll(cluster.nodes, [&](NodeResponse& node) {
    const NodeResponse listed = node;
    askNode(node, connect);
    silenceIfRebuilt(node, listed, clusterId);
  });
  askForCommonHash(cluster.nodes, connect);
  if (readNewLeader(client, status, cluster) || leaderAt >= cluster.nodes.size()) return cluster;
  // The request for the leader's plan might only time out.
  if (std::ranges::any_of(cluster.nodes, [](const NodeResponse& node) { return node.serving.stalled; }))
    return cluster;
  if (topology == Topology::OfLeader)
    askLeaderForEvenness(cluster.nodes[leaderAt], connect, cluster);
  else if (cluster.nodes[leaderAt].silence.empty())
    cluster.evenness = askEvenness(client, cluster.hasPins);
  return cluster;
}

}  // namespace clusterkit::diagnosis
