#include "api/admin/consensus_json.hpp"

#include <chrono>
#include <string>

#include "base/text.hpp"

namespace clusterkit::http {

void writeMembers(JsonText& json, const ClusterState& state, const std::vector<MemberId>& members) {
  json.beginArray();
  for (const MemberId member : members) {
    const std::string_view id = state.nodeIdOf(member);
    json.string(id.empty() ? hex64(member.value) : std::string(id));
  }
  json.endArray();
}

void writeEngine(JsonText& json, const ClusterState& state, const facade::NodeView& node) {
  if (!node.engine) return;
  const EngineStatus& engine = *node.engine;
  json.key("engine").beginObject().field("name", engine.name).flag("quorum_outside", engine.quorumOutside);
  json.flag("up", !engine.stopsWrites());
  if (engine.problem != EngineProblem::None)
    json.field("problem", wordOf(engine.problem)).field("message", engine.text);
  json.key("failover_ms")
      .integer(std::chrono::duration_cast<std::chrono::milliseconds>(engine.failover).count());
  if (engine.copies != 0) json.field("disks_per_write", engine.copies);
  if (engine.maxCommand != 0) json.field("max_command_bytes", engine.maxCommand);
  if (engine.usedBytes != 0) json.field("used_bytes", engine.usedBytes);
  if (engine.quotaBytes != 0) json.field("quota_bytes", engine.quotaBytes);
  if (engine.holders) writeMembers(json.key("lease_holders"), state, *engine.holders);
  json.endObject();
}

}  // namespace clusterkit::http
