#include "cli/groups/group_screen.hpp"

#include <algorithm>
#include <map>

#include "base/reported_state.hpp"
#include "base/text.hpp"
#include "cli/output/table.hpp"
#include "cluster/groups/group.hpp"

namespace clusterkit::cli {
namespace {

constexpr std::size_t kMaxRows = 64;

using LoadTexts = std::map<std::string, std::string>;

std::string nameCell(const JsonBody& object, const std::string& field) { return cell(object, field, "-"); }

std::string loadCell(const LoadTexts& loads, const std::string& name) {
  const auto found = loads.find(name);
  return found != loads.end() ? found->second : "-";
}

bool isUnusualWorker(const JsonBody& worker) {
  return stateIn<WorkerStatus>(worker, "status") != WorkerStatus::Active || worker.flag("drained") == true ||
         worker.flag("unconfirmed") == true || worker.has("held_back");
}

bool isUnusualPartition(const JsonBody& partition) {
  return stateIn<GrantState>(partition, "state") != GrantState::Held || partition.has("pinned_to") ||
         partition.has("failure");
}

Spans workerCells(const JsonBody& worker, const LoadTexts& loads) {
  std::string status = cell(worker, "status");
  const bool active = stateIn<WorkerStatus>(worker, "status") == WorkerStatus::Active;
  if (worker.flag("drained") == true) status = active ? "drained" : status + ", drained";
  if (worker.flag("unconfirmed") == true) status += ", unconfirmed";
  if (worker.has("held_back")) status += ", held back (" + cell(worker, "held_back") + ")";
  const std::string limit = worker.has("max_partitions") ? " of " + cell(worker, "max_partitions") : "";
  return {nameCell(worker, "id"),         {status, isUnusualWorker(worker) ? Tone::Warning : Tone::Good},
          cell(worker, "grants") + limit, loadCell(loads, cell(worker, "id")),
          cell(worker, "weight"),         cell(worker, "ttl"),
          nameCell(worker, "address"),    nameCell(worker, "zone")};
}

Spans partitionCells(const JsonBody& partition, const LoadTexts& loads) {
  std::string notes;
  if (partition.has("next_worker")) notes += " to " + nameCell(partition, "next_worker");
  if (partition.flag("removed") == true) notes += ", removed";
  if (partition.flag("failing") == true) notes += ", failing";
  const bool settled = stateIn<GrantState>(partition, "state") == GrantState::Held && notes.empty();
  return {nameCell(partition, "partition"),
          nameCell(partition, "worker"),
          partition.number("epoch") == 0U ? "-" : cell(partition, "epoch"),
          {cell(partition, "state") + notes, settled ? Tone::Good : Tone::Warning},
          loadCell(loads, cell(partition, "partition")),
          nameCell(partition, "pinned_to")};
}

// Describes the table of a group's workers, or that of its partitions.
struct Section {
  const char* field;
  std::vector<std::string> heading;
  Spans (*cellsOf)(const JsonBody&, const LoadTexts&);
  bool (*isUnusual)(const JsonBody&);
};

void printSection(Printer& out, const Section& section, const JsonBody& map, const JsonBody& loads,
                  Rows rows) {
  std::vector<JsonBody> all = listIn(map, section.field);
  if (all.empty()) return;
  const std::size_t count = rows == Rows::All ? all.size() : std::min(all.size(), kMaxRows);
  if (count < all.size()) std::stable_partition(all.begin(), all.end(), section.isUnusual);
  const LoadTexts known = loads.requiredObject(section.field).scalars();
  Table table(section.heading);
  for (std::size_t i = 0; i < count; ++i) table.add(section.cellsOf(all[i], known));
  out.line();
  out.table(table);
  if (count < all.size()) out.line("and " + std::to_string(all.size() - count) + " more; --all shows them");
}

void printFailures(Printer& out, const JsonBody& map, Rows rows) {
  Table table(std::vector<std::string>{"FAILED", "TIMES", "LAST ON", "REASON"});
  std::size_t count = 0;
  for (const JsonBody& partition : listIn(map, "partitions"))
    if (const auto failure = partition.object("failure");
        failure && (++count <= kMaxRows || rows == Rows::All))
      table.add({cell(partition, "partition"), cell(*failure, "count"), cell(*failure, "worker"),
                 cell(*failure, "reason")});
  if (count == 0) return;
  out.line();
  out.table(table);
}

}  // namespace

const std::vector<Column>& groupColumns() {
  static const std::vector<Column> all{{"GROUP", "name"},
                                       {"KIND", "kind"},
                                       {"STATE", "state", Column::State},
                                       {"PARTITIONS", "partition_count"},
                                       {"WORKERS", "worker_count"},
                                       {"WITHOUT WORKER", "without_worker"},
                                       {"RESERVED", "reserved"},
                                       {"RELEASING", "releasing"}};
  return all;
}

void printGroupHead(Printer& out, const JsonBody& group) {
  out.table(tableOf({group}, groupColumns()));
  out.line();
  std::string text = "settings:";
  for (const std::string name : {"grace", "delay", "max_ttl", "release_timeout", "tolerance"})
    text += " " + name + "=" + cell(group, name);
  if (group.flag("allow_empty") == true) text += " allow_empty=true";
  out.line(text);
  if (group.has("drained_ids")) out.line("drained and absent: " + joined(group.texts("drained_ids")));
  if (group.flag("by_load") == true) out.line("shares follow the loads");
  if (!group.has("splitting_from")) return;
  const std::string former = cell(group, "splitting_from");
  out.line("splitting from " + former +
           " partitions: the new ones move once all workers have confirmed the count");
  out.line("restart workers that specify " + former + " partitions with " + cell(group, "partition_count"));
}

void printGroup(Printer& out, const JsonBody& map, const JsonBody& loads, Rows rows) {
  const Section workers{"workers",
                        {"WORKER", "STATUS", "GRANTS", "LOAD", "WEIGHT", "TTL", "ADDRESS", "ZONE"},
                        workerCells,
                        isUnusualWorker};
  const Section partitions{"partitions",
                           {stateIn<GroupKind>(map, "kind") == GroupKind::Tasks ? "TASK" : "PARTITION",
                            "WORKER", "EPOCH", "STATE", "LOAD", "PINNED TO"},
                           partitionCells,
                           isUnusualPartition};
  printGroupHead(out, map);
  printSection(out, workers, map, loads, rows);
  printSection(out, partitions, map, loads, rows);
  printFailures(out, map, rows);
}

}  // namespace clusterkit::cli
