// Reports every change by an operator as an event, even if the change has no other event (audit_view.hpp).
#include <algorithm>
#include <iterator>

#include "cluster/apply/apply_step.hpp"
#include "cluster/codec/event_json.hpp"
#include "cluster/settings/settings_group.hpp"

namespace clusterkit {
namespace {

// The event `admin_action` exists from this level on.
constexpr FeatureLevel kAdminActionLevel = 1;

using Facts = decltype(AuditView::facts);

std::string yesOrNo(bool value) { return value ? "yes" : "no"; }

// The view of an unknown node is empty, because the command will be refused.
AuditView nodeView(const ClusterState& state, MemberId member, const auto& facts) {
  const NodeRecord* node = state.findNode(member);
  return node != nullptr ? AuditView{node->spec.id, facts(*node)} : AuditView{};
}

// A node that stops and leaves by itself is not drained by an operator.
AuditView drainView(const ClusterState& state, MemberId member) {
  return nodeView(state, member, [](const NodeRecord& node) -> Facts {
    const bool drained = node.status == NodeStatus::Left || (node.drainRequested && !node.leaving);
    return {{"drained", yesOrNo(drained)}};
  });
}
std::optional<AuditView> auditOf(const ClusterState& state, const DrainNode& command) {
  return drainView(state, command.member);
}
std::optional<AuditView> auditOf(const ClusterState& state, const UndrainNode& command) {
  return drainView(state, command.member);
}

// Changes of its services have events of their own.
std::optional<AuditView> auditOf(const ClusterState& state, const UpdateNode& command) {
  return nodeView(state, command.node.member, [](const NodeRecord& node) -> Facts {
    const NodeSpec& spec = node.spec;
    return {{"name", spec.name},
            {"ip", spec.httpAddress},
            {"zone", spec.zone},
            {"weight", std::to_string(spec.weight)},
            {"voter", node.nonVoter ? "false" : "true"}};
  });
}

// A cancellation is not audited: the leader also cancels, and the end of a rebalance has its own event.
std::optional<AuditView> auditOf(const ClusterState& state, const ControlRebalance& command) {
  if (command.action == ControlRebalance::Action::Cancel) return std::nullopt;
  return AuditView{{}, {{"state", std::string(state.rebalance ? toString(state.rebalance->phase) : "idle")}}};
}

std::optional<AuditView> auditOf(const ClusterState& state, const GiveUpWaiting& command) {
  if (command.all || !state.partitions->contains(command.partition)) return AuditView{};
  const MemberId primary = state.partitions->primaryOf(command.partition);
  AuditView view{toString(command.partition), {{"primary", std::string(state.nodeIdOf(primary))}}};
  if (tracksStores(state))  // The primary may stay the same.
    view.facts.emplace_back("epoch", std::to_string(state.partitions->epochOf(command.partition).value));
  return view;
}

std::optional<AuditView> auditOf(const ClusterState&, const RetireHook& command) {
  return AuditView{command.hook, {}};
}

std::optional<AuditView> auditOf(const ClusterState&, const AdoptStores&) { return AuditView{}; }

std::optional<AuditView> auditOf(const ClusterState& state, const ResumeLocks&) {
  return AuditView{{}, {{"locks", state.lockWait > Duration{} ? "wait" : "given"}}};
}

AuditView settingsView(const ClusterState& state, const SettingsGroup& group) {
  AuditView view;
  for (std::size_t i = 0; i < group.options.size(); ++i)
    view.facts.emplace_back(group.options[i].name, group.text(state, i));
  return view;
}
std::optional<AuditView> auditOf(const ClusterState& state, const SetClusterSettings&) {
  return settingsView(state, clusterSettings());
}
// The first policy is not audited, because it comes from the leader's configuration.
std::optional<AuditView> auditOf(const ClusterState& state, const SetRebalancePolicy&) {
  return state.rebalancePolicy ? std::optional(settingsView(state, rebalanceSettings())) : std::nullopt;
}

// The view includes the creation time, so that replacing a token shows even if only its secret changes.
AuditView tokenView(const ClusterState& state, const std::string& name) {
  const AccessToken* token = state.tokens.find(name);
  if (token == nullptr) return {name};
  std::string rules;
  for (const AccessRule& rule : token->rules) rules += (rules.empty() ? "" : ", ") + textOf(rule);
  AuditView view{name, {{"rules", rules}, {"created_at", rfc3339(token->createdAt)}}};
  if (token->expiresAt != WallTime{}) view.facts.emplace_back("expires_at", rfc3339(token->expiresAt));
  if (!token->formerSecrets.empty())
    view.facts.emplace_back("overlap_ends_at", rfc3339(token->formerSecrets.front().expiresAt));
  return view;
}
std::optional<AuditView> auditOf(const ClusterState& state, const CreateToken& command) {
  return tokenView(state, command.token);
}
std::optional<AuditView> auditOf(const ClusterState& state, const RevokeToken& command) {
  return tokenView(state, command.token);
}
std::optional<AuditView> auditOf(const ClusterState& state, const SetAccess&) {
  return AuditView{{}, {{"access", std::string(toString(accessModeOf(state)))}}};
}

std::optional<AuditView> auditOf(const ClusterState& state, const RaiseLevel&) {
  return AuditView{{}, {{"level", std::to_string(state.level)}}};
}

std::optional<AuditView> auditOf(const ClusterState& state, const MigrateCluster&) {
  return auditOf(state, RaiseLevel{});
}

std::optional<AuditView> auditOf(const ClusterState& state, const TransferLeadership& command) {
  return AuditView{std::string(state.nodeIdOf(command.to))};
}

std::optional<AuditView> auditOf(const ClusterState& state, const SetSinkCursor& command) {
  if (command.change != CursorChange::Control) return std::nullopt;
  const SinkCursor* cursor = state.sinkCursors.find(command.to.sink);
  if (cursor == nullptr) return AuditView{command.to.sink};
  return AuditView{
      command.to.sink,
      {{"paused", yesOrNo(cursor->paused)}, {"delivered", std::to_string(cursor->delivered.value)}}};
}

const std::string& valueOf(const Facts& facts, const std::string& name) {
  static const std::string none;
  const auto found =
      std::find_if(facts.begin(), facts.end(), [&](const auto& fact) { return fact.first == name; });
  return found != facts.end() ? found->second : none;
}

std::vector<AdminAction::Change> difference(const Facts& before, const Facts& after) {
  std::vector<AdminAction::Change> out;
  for (const auto& [name, value] : after)
    if (const std::string& old = valueOf(before, name); old != value) out.push_back({name, old, value});
  for (const auto& [name, value] : before)
    if (valueOf(after, name).empty() && !value.empty()) out.push_back({name, value, {}});
  return out;
}

}  // namespace

std::optional<AuditView> auditView(const ClusterState& state, const CommandBody& command) {
  return std::visit(
      [&state](const auto& kind) -> std::optional<AuditView> {
        if constexpr (requires { auditOf(state, kind); }) return auditOf(state, kind);
        return std::nullopt;
      },
      command);
}

void tellAdminAction(ApplyStep& step, const CommandBody& command, const AuditView& before) {
  if (step.state.level < kAdminActionLevel) return;
  const AuditView after = auditView(step.state, command).value_or(AuditView());
  AdminAction action{std::string(commandName(command)), before.subject,
                     difference(before.facts, after.facts)};
  const bool comparable = !before.facts.empty() || !after.facts.empty();
  if (comparable && action.changed.empty()) return;  // The command changed nothing.
  step.events.insert(step.events.begin(), std::move(action));
}

// The consensus has already made the transfer, and reports the new leader itself.
Outcome applyBody(ApplyStep&, const TransferLeadership&) { return {}; }

}  // namespace clusterkit
