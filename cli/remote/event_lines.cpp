#include "cli/remote/event_lines.hpp"

#include <algorithm>
#include <chrono>
#include <set>

#include "base/reported_state.hpp"
#include "cli/common/answers.hpp"
#include "cli/output/words.hpp"
#include "cluster/model/event.hpp"
#include "cluster/model/node.hpp"

namespace clusterkit::cli {
namespace {

constexpr std::size_t kNumberColumns = 5, kTypeColumns = 21;

std::string ownFieldsOf(const JsonBody& event) {
  static const std::set<std::string> common = {"seq", "timestamp", "type", "id", "index", "epoch"};
  std::string out;
  for (const std::string& name : event.names())
    if (!common.contains(name)) out += " " + name + "=" + event.scalar(name).value_or("null");
  return out;
}

// Returns `before` and the field's value, or "" if the field is absent or empty.
std::string ifThere(const JsonBody& event, const char* before, const char* field) {
  const std::string value = event.scalar(field).value_or("");
  return value.empty() ? value : before + value;
}

std::string nodeOfEvent(const JsonBody& event) {
  return event.isObject("node") ? cell(event.requiredObject("node"), "id") : cell(event, "node");
}

std::string partitionChangeOf(const JsonBody& event) {
  const std::string before = cell(event, "old_primary"), after = cell(event, "new_primary", "nobody");
  return cell(event, "partition_id") + ": primary " + after +
         (before.empty() || before == after ? "" : " after " + before) +
         ifThere(event, ", copy to ", "copy_to_node") + " (" + cell(event, "change_reason") + ")";
}

std::string adminActionOf(const JsonBody& event) {
  std::string text = cell(event, "action") + ifThere(event, " ", "subject"), changes;
  const JsonBody changed = event.object("changed").value_or(JsonBody("{}"));
  for (const std::string& name : changed.names()) {
    if (!changed.isObject(name) || name == "version") continue;
    const JsonBody one = changed.requiredObject(name);
    const std::string before = ifThere(one, " (was ", "from");
    changes += (changes.empty() ? ": " : ", ") + name + " " + cell(one, "to", "none") +
               (before.empty() ? "" : before + ")");
  }
  return text + changes;
}

Span healthChangeOf(const JsonBody& event) {
  const auto partitions = [&event](const char* field, const char* state) {
    const std::uint64_t count = event.number(field).value_or(0);
    return count == 0 ? "" : ", " + counted(count, "partition") + state;
  };
  return {cell(event, "status") + ": " + cell(event, "healthy_nodes") + " of " +
              counted(event.number("total_nodes").value_or(0), "node") + " well" +
              partitions("partitions_offline", " offline") +
              partitions("partitions_under_replicated", " short of copies"),
          stateSpan(cell(event, "status")).tone};
}

// The text is empty for a type that this version does not know.
Span sentenceOf(const JsonBody& event) {
  const std::string type = cell(event, "type"), change = cell(event, "change");
  const auto field = [&event](const char* name) { return cell(event, name); };
  if (type == "node_join") return {nodeOfEvent(event) + " has joined", Tone::Good};
  if (type == "node_rejoin")
    return {nodeOfEvent(event) + " is back after " +
                durationInWords(std::chrono::milliseconds(event.number("offline_duration_ms").value_or(0))),
            Tone::Good};
  if (type == "node_leave")
    return {
        nodeOfEvent(event) + " is out (" + field("reason") + ")",
        stateIn<LeaveReason>(event, "reason") == LeaveReason::HealthCheckFailure ? Tone::Bad : Tone::Warning};
  if (type == "leader_change")
    return field("leader_id") + " leads in term " + field("term") +
           ifThere(event, ", after ", "previous_leader_id");
  if (type == "rebalance_start")
    return counted(event.number("partitions_to_move").value_or(0), "partition") + " to move (" +
           field("trigger") + ifThere(event, " of ", "trigger_node_id") + ")";
  if (type == "rebalance_complete")
    return field("outcome") + " after " +
           durationInWords(std::chrono::milliseconds(event.number("duration_ms").value_or(0)));
  if (type == "partition_change") return partitionChangeOf(event);
  if (type == "partition_ready") return field("partition_id") + ": " + nodeOfEvent(event) + " has its copy";
  if (type == "partition_released")
    return field("partition_id") + ": " + nodeOfEvent(event) + " is no longer an owner";
  if (type == "cluster_health_change") return healthChangeOf(event);
  if (type == "value_change")
    return field("key") + " " + change +
           (stateIn<ValueChange::Kind>(event, "change") == ValueChange::Kind::Set
                ? ", " + sizeInWords(event.number("size").value_or(0))
                : "");
  if (type == "session_change")
    return "session " + cell(event, "name", field("session").c_str()) + " " + change +
           ifThere(event, " ", "key") + ifThere(event, ": ", "reason");
  if (type == "group_change") return field("group") + " " + change + ifThere(event, ", worker ", "worker");
  if (type == "service_change")
    return {field("service") + " (" + field("service_id") + " at " + field("node") + ") " + change +
                ifThere(event, ", moved from ", "previous_node"),
            stateIn<ServiceChange::Kind>(event, "change") == ServiceChange::Kind::Failing
                ? Tone::Bad
                : stateSpan(change).tone};
  return type == "admin_action" ? adminActionOf(event) : "";
}

}  // namespace

std::string eventFields(const JsonBody& event) {
  return cell(event, "seq") + " " + cell(event, "timestamp") + " " + cell(event, "type") + ownFieldsOf(event);
}

Spans eventForPeople(const JsonBody& event, WallTime now) {
  std::string number = cell(event, "seq"), type = cell(event, "type");
  number.insert(0, kNumberColumns - std::min(kNumberColumns, number.size()), ' ');
  type.resize(std::max(kTypeColumns, type.size()), ' ');
  const auto time = timeOf(cell(event, "timestamp"));
  Spans line{{number + "  " + (time ? clockTimeOf(*time, now) : "-") + "  ", Tone::Faint},
             {type, Tone::Strong},
             " "};
  const Span sentence = sentenceOf(event);
  if (sentence.text.empty())
    line.emplace_back(ownFieldsOf(event));
  else
    line.insert(line.end(), {" ", sentence, {ifThere(event, ", by ", "by"), Tone::Faint}});
  return line;
}

}  // namespace clusterkit::cli
