#include "consul/wire/agent_self.hpp"

#include "base/json_text.hpp"
#include "consul/wire/catalog.hpp"

namespace clusterkit::consul {
namespace {

// Clients choose their requests by this version. Nomad places a service only next to 1.8.0 or later.
constexpr std::string_view kSpokenVersion = "1.8.0";

enum class MemberStatus : std::uint8_t { Alive = 1, Left = 3, Failed = 4 };

MemberStatus memberStatusOf(NodeStatus status) {
  if (isLive(status)) return MemberStatus::Alive;
  return status == NodeStatus::Left ? MemberStatus::Left : MemberStatus::Failed;
}

std::string revisionOf(std::string_view version) {
  return "clusterkit-" + std::string(version.substr(0, version.find('+')));
}

void writeMember(JsonText& json, const CatalogNode& node, MemberStatus status, std::string_view version,
                 std::string_view datacenter) {
  json.beginObject()
      .field("Name", node.name)
      .field("Addr", node.address)
      .field("Port", std::uint64_t{node.port});
  json.key("Tags").beginObject().field("role", "consul").field("dc", datacenter).field("id", node.id);
  json.field("build", std::string(kSpokenVersion) + ':' + revisionOf(version));
  json.field("port", std::to_string(node.port)).field("segment", "").field("vsn", "2").endObject();
  json.field("Status", static_cast<std::uint64_t>(status)).endObject();
}

// All values of the statistics are strings.
void writeStatistic(JsonText& json, std::string_view name, std::uint64_t value) {
  json.field(name, std::to_string(value));
}

void writeAgentStatistics(JsonText& json, const ClusterState& state, const NodeId& node) {
  std::uint64_t services = 0, checks = 0;
  const std::string prefix = keyOnNode(node, "");
  for (auto at = state.services.from(prefix); at && at->key.starts_with(prefix); ++at) {
    services += at->value->ofNode() ? 0 : 1;
    checks += at->value->checks.size();
  }
  writeStatistic(json.key("agent").beginObject(), "services", services);
  writeStatistic(json, "checks", checks);
  json.endObject();
}

void writeLogStatistics(JsonText& json, const facade::NodeView& view) {
  json.key("raft").beginObject();
  json.field("state", view.role == facade::ConsensusRole::Leader ? "Leader" : "Follower");
  writeStatistic(json, "term", view.term.value);
  writeStatistic(json, "commit_index", view.commitIndex.value);
  writeStatistic(json, "applied_index", view.appliedIndex.value);
  writeStatistic(json, "last_log_index", view.lastIndex.value);
  writeStatistic(json, "last_log_term", view.lastTerm.value);
  writeStatistic(json, "last_snapshot_index", view.snapshotIndex.value);
  json.endObject();
}

void writeMemberStatistics(JsonText& json, const ClusterState& state) {
  std::uint64_t failed = 0, left = 0;
  for (const auto& node : state.nodes) {
    const MemberStatus status = memberStatusOf(node.value->status);
    failed += status == MemberStatus::Failed ? 1 : 0;
    left += status == MemberStatus::Left ? 1 : 0;
  }
  writeStatistic(json.key("serf_lan").beginObject(), "members", state.nodes.size());
  writeStatistic(json, "failed", failed);
  writeStatistic(json, "left", left);
  json.endObject();
}

}  // namespace

// Every top-level value is an object, because clients decode a map of maps.
std::string selfJson(const ClusterState& state, const facade::NodeView& view, std::string_view leader,
                     const Options& options) {
  constexpr std::uint64_t kSessionTtlMin = 10'000'000'000;
  const CatalogNode node = findCatalogNode(state, view.id).value_or(CatalogNode{"", view.id, "", {}});
  const std::string revision = revisionOf(options.version);
  JsonText json;
  json.beginObject().key("Config").beginObject();
  json.field("Datacenter", options.datacenter).field("NodeName", node.name).field("NodeID", node.id);
  json.flag("Server", true).field("Version", kSpokenVersion).field("Revision", revision);
  json.field("SessionTTLMin", kSessionTtlMin).endObject().key("Coord").beginObject().endObject();
  json.key("DebugConfig").beginObject().flag("ConnectEnabled", false).key("GRPCPort").integer(-1).endObject();
  writeMember(json.key("Member"), node, MemberStatus::Alive, options.version, options.datacenter);
  json.key("Meta").beginObject();
  for (const auto& [name, value] : node.meta) json.field(name, value);
  json.endObject().key("Stats").beginObject();
  writeAgentStatistics(json, state, view.id);
  json.key("build").beginObject().field("version", kSpokenVersion).field("revision", revision).endObject();
  json.key("consul").beginObject().field("server", "true").field("known_datacenters", "1");
  json.field("leader", view.role == facade::ConsensusRole::Leader ? "true" : "false");
  json.field("leader_addr", leader).endObject();
  writeLogStatistics(json, view);
  writeMemberStatistics(json, state);
  return json.endObject().endObject().take();
}

std::string membersJson(const ClusterState& state, const Options& options, bool wide) {
  JsonText json;
  json.beginArray();
  for (const auto& member : state.nodes) {
    CatalogNode node = findCatalogNode(state, member.key).value_or(CatalogNode{});
    if (wide) node.name += '.' + options.datacenter;
    writeMember(json, node, memberStatusOf(member.value->status), member.value->spec.version,
                options.datacenter);
  }
  return json.endArray().take();
}

}  // namespace clusterkit::consul
