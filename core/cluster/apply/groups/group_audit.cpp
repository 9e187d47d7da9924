// The audit views of the commands of groups, for the event admin_action (audit_view.hpp).
#include <algorithm>

#include "base/units.hpp"
#include "cluster/apply/apply_step.hpp"

namespace clusterkit {

// The version shows a change even if tasks were replaced by the same number of others.
std::optional<AuditView> auditOf(const ClusterState& state, const SetGroup& command) {
  const Group* group = state.groups.find(command.group);
  if (group == nullptr) return AuditView{command.group};
  const GroupSettings& settings = group->settings;
  AuditView view{command.group,
                 {{std::string(toString(group->kind)), std::to_string(group->partitions)},
                  {"grace", formatDuration(settings.grace)},
                  {"delay", formatDuration(settings.delay)},
                  {"max_ttl", formatDuration(settings.maxTtl)},
                  {"release_timeout", formatDuration(settings.releaseTimeout)},
                  {"tolerance", std::to_string(settings.tolerance)},
                  {"version", std::to_string(group->version.value)}}};
  if (group->paused) view.facts.emplace_back("paused", "yes");
  if (settings.allowEmpty) view.facts.emplace_back("allow_empty", "yes");
  return view;
}

std::optional<AuditView> auditOf(const ClusterState& state, const DeleteGroup& command) {
  const Group* group = state.groups.find(command.group);
  if (group == nullptr) return AuditView{command.group};
  return AuditView{command.group, {{"state", group->deleting ? "deleting" : "active"}}};
}

std::optional<AuditView> auditOf(const ClusterState& state, const ControlWorker& command) {
  if (command.incarnation) return std::nullopt;
  AuditView view{command.group + "/" + command.worker};
  if (const WorkerRecord* worker = state.findWorker(command.group, command.worker))
    view.facts = {{"status", std::string(toString(worker->status))},
                  {"drained", worker->drained ? "yes" : "no"}};
  else if (const Group* group = state.groups.find(command.group);
           group != nullptr && std::ranges::count(group->drainedIds, command.worker) > 0)
    view.facts = {{"drained", "yes"}};
  return view;
}

std::optional<AuditView> auditOf(const ClusterState& state, const PinPartition& command) {
  const GroupPartition* partition = state.findPartition(command.group, command.partition);
  return AuditView{command.group + "/" + command.partition,
                   {{"pinned_to", partition != nullptr ? partition->pinnedTo : std::string()}}};
}

std::optional<AuditView> auditOf(const ClusterState& state, const ResumeGrants& command) {
  const Group* group = state.groups.find(command.group);
  return AuditView{command.group, {{"grants", group != nullptr && group->waits ? "wait" : "given"}}};
}

}  // namespace clusterkit
