// GET /v1/status: this node, its consensus and the hash of its state; GET /v1/plugins.
#include "api/admin/consensus_json.hpp"
#include "api/admin/expiries.hpp"
#include "api/admin/routes.hpp"
#include "api/common/access_gate.hpp"
#include "api/common/api_answers.hpp"
#include "base/api_states.hpp"
#include "base/cluster_generation.hpp"
#include "base/cluster_types.hpp"
#include "base/json_text.hpp"
#include "base/reported_state.hpp"
#include "base/text.hpp"
#include "cluster/codec/event_json.hpp"
#include "cluster/codec/upgrade.hpp"
#include "cluster/quota/quotas.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

std::string_view nameOf(ConsensusRole role) {
  switch (role) {
    case ConsensusRole::Leader: return name(Role::Leader);
    case ConsensusRole::Follower: return name(Role::Follower);
    case ConsensusRole::Candidate: return name(Role::Candidate);
    case ConsensusRole::Learner: return name(Role::Learner);
    case ConsensusRole::Removed: return name(Role::Removed);
    case ConsensusRole::NotStarted: break;
  }
  return "not_started";
}

void writeConsensus(JsonText& json, const ClusterState& state, const Membership& membership,
                    const NodeView& node) {
  json.field("role", nameOf(node.role)).field("term", node.term.value).key("leader");
  if (membership.leader) {
    json.beginObject()
        .field("id", state.nodeIdOf(membership.leader))
        .field("member", hex64(membership.leader.value))
        .endObject();
  } else {
    json.null();
  }
  json.field("commit_index", node.commitIndex.value).field("applied_index", node.appliedIndex.value);
  json.field("last_index", node.lastIndex.value).field("durable_index", node.durableIndex.value);
  json.field("config_index", membership.configIndex.value).field("first_index", node.firstIndex.value);
  json.field("snapshot_index", node.snapshotIndex.value);
  writeMembers(json.key("voters"), state, membership.all(MemberKind::Voter));
  writeMembers(json.key("learners"), state, membership.mayNotLead());
  if (membership.quorumOutside) writeMembers(json.key("members"), state, membership.mayLead());
  writeEngine(json, state, node);
}

void writeNode(JsonText& json, const NodeView& node) {
  json.key("node").beginObject().field("id", node.id).field("name", node.name);
  json.field("member", hex64(node.member.value)).field("ip", node.httpAddress);
  if (node.declinesVote) json.flag("voter", false);
  json.endObject();
  json.key("peer").beginObject().field("transport_address", node.transportAddress);
  json.field("transport_key", hexOfBytes(node.transportKey)).field("boot", hex64(node.boot));
  json.field("previous_boot", hex64(node.previousBoot)).endObject();
  if (!node.problem.empty()) json.field("problem", node.problem);
  writeWarnings(json, node);
  if (!node.exposure.empty()) json.field("exposure", node.exposure);
  if (node.staleSeeds) json.flag("stale_seeds", true);
  if (!node.addressWarnings.empty()) {
    json.key("address_warnings").beginArray();
    for (const std::string& warning : node.addressWarnings) json.string(warning);
    json.endArray();
  }
  if (node.founder)
    json.key("forming")
        .beginObject()
        .field("founder", *node.founder)
        .field("waits_for", node.waitsFor)
        .endObject();
}

void writeCluster(JsonText& json, const ClusterState& state, HealthStatus health) {
  json.beginObject().field("id", hex64(state.facts->id.value)).field("name", state.facts->name);
  json.field("generation", generationOf(state.facts->id));
  json.field("map_epoch", state.mapEpoch().value).field("nodes", state.nodes.size());
  json.field("health", toString(health)).field("feature_level", state.level);
  if (isMigrating(state)) json.flag("migrating", true);
  json.endObject();
}

void writeQuotas(JsonText& json, const ClusterState& state) {
  const auto write = [&json](const Quota& quota) {
    json.beginObject().field("of", quota.of).field("used_bytes", quota.used).field("quota_bytes", quota.most);
    if (!quota.setting.empty()) json.field("setting", quota.setting);
    json.endObject();
  };
  json.key("quotas").beginArray();
  write({"values", "value_quota", state.valueBytes(), state.facts->valueQuotaBytes});
  for (const Quota& quota : allQuotas(state)) write(quota);
  json.endArray().key("counts").beginArray();
  for (const auto& [of, count, limit] : allCountLimits(state))
    json.beginObject().field("of", of).field("count", count).field("limit", limit).endObject();
  json.endArray();
}

// The field is present while a web page could use the node by DNS rebinding.
void writeUncheckedHosts(JsonText& json, const ClusterState& state, const AccessControl& access) {
  const auto settings = access.settings.read();
  if (!state.exists() || state.accessClosed || state.checksHost || settings->listsHosts ||
      !settings->servesPlain)
    return;
  json.key("unchecked_hosts").beginObject().key("seen").beginArray();
  for (const std::string& name : access.unknownHosts.all()) json.string(name);
  json.endArray().endObject();
}

void writePlugins(JsonText& json, const std::vector<PluginView>& plugins) {
  json.key("plugins").beginArray();
  for (const PluginView& plugin : plugins) {
    json.beginObject().field("kind", plugin.kind).field("id", plugin.id).field("instance", plugin.instance);
    json.field("version", plugin.version).field("file", plugin.file).field("state", plugin.state);
    if (!plugin.message.empty()) json.field("message", plugin.message);
    json.endObject();
  }
  json.endArray();
}

Response pluginsResponse(std::vector<PluginView> plugins, const std::vector<SinkView>& sinks) {
  for (const SinkView& sink : sinks) {
    if (sink.plugin.empty()) continue;  // the functions of an embedding program
    const ReportedState<SinkState> sinkState = sink.state;
    const bool failed = sinkState == SinkState::Failed || sinkState == SinkState::Restarting;
    const PluginState state = failed                           ? PluginState::Failed
                              : sinkState == SinkState::Paused ? PluginState::Paused
                                                               : PluginState::Running;
    plugins.push_back({"sink", sink.name, sink.plugin, sink.version, sink.file, std::string(toString(state)),
                       failed ? sink.lastError : ""});
  }
  JsonText json;
  writePlugins(json.beginObject(), plugins);
  return jsonResponse(json.endObject().take());
}

class StatusHandler {
 public:
  StatusHandler(const Cluster& api, SinkApi& sinks, const AccessControl& access)
      : api_(api), sinks_(sinks), access_(access) {}
  void addTo(Router& router);

 private:
  void status(Call& call) const;
  void plugins(Call& call) const;

  const Cluster& api_;
  SinkApi& sinks_;
  const AccessControl& access_;
};

void StatusHandler::addTo(Router& router) {
  router.add({Method::get, "/v1/status", RequiredAccess::read(AccessArea::Nodes).orAnotherNode(), 0,
              [this](Call& call) { status(call); }});
  router.add({Method::get, "/v1/plugins", RequiredAccess::read(AccessArea::Admin), 0,
              [this](Call& call) { plugins(call); }});
}

void StatusHandler::status(Call& call) const {
  const Query query(call.request.query, {"index"});
  if (const std::string* asker = call.request.headers.find(kAskerHeader)) api_.local.seenBy(*asker);
  const auto wanted = query.number("index");
  const auto state = api_.reader.state();
  const auto membership = api_.reader.membership();
  const NodeView node = api_.local.node();
  const LogIndex index = wanted ? LogIndex(*wanted) : state->appliedIndex;
  const auto hash = index == state->appliedIndex ? stateHash(*state) : api_.reader.stateHashAt(index);
  if (!hash) {
    throw RequestError(ErrorCode::notFound, "the state hash at index " + std::to_string(index.value) +
                                                " is not kept here; the state is at " +
                                                std::to_string(state->appliedIndex.value));
  }
  JsonText json;
  json.beginObject();
  writeNode(json, node);
  writeConsensus(json, *state, *membership, node);
  writeServing(json, *state, *membership, node);
  json.field("state_hash", hex64(*hash)).field("state_hash_index", index.value);
  writeCluster(json.key("cluster"), *state, healthSeenBy(*state, *membership, node));
  writeLastSync(json, node);
  writeAge(json, node);
  json.key("uptime_ms").integer(node.uptime.count()).field("time", rfc3339(node.wallTime));
  if (const auto disk = api_.local.disk())
    json.key("disk")
        .beginObject()
        .field("free", disk->free)
        .field("size", disk->size)
        .flag("full", node.storeFull)
        .endObject();
  writeExpiries(json, api_.local.certificates(), *state, node.wallTime);
  writeExpiringTokens(json, access_.tokenUses.expiring(state->tokens, node.wallTime));
  if (state->exists()) json.field("access", toString(accessModeOf(*state)));
  writeUncheckedHosts(json, *state, access_);
  writePlugins(json, api_.local.plugins());
  writeQuotas(json, *state);
  json.endObject();
  Response response = jsonResponse(json.take());
  response.position = positionOf(*state);
  call.responder.respond(std::move(response));
}

void StatusHandler::plugins(Call& call) const {
  const Query none(call.request.query, {});
  sinks_.listSinks(answerTo<std::vector<SinkView>>(
      call.responder, [stack = api_.local.plugins()](const std::vector<SinkView>& sinks) {
        return pluginsResponse(stack, sinks);
      }));
}

}  // namespace

void addStatusRoutes(Router& router, const Backends& backends, const AccessGate& gate) {
  router.mount<StatusHandler>(backends.cluster, backends.sinks, gate.control());
}

}  // namespace clusterkit::http
