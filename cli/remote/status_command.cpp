// `clusterkit status` and `clusterkit plugins`: the state of one node.
#include <algorithm>
#include <chrono>
#include <utility>

#include "base/cluster_types.hpp"
#include "base/reported_state.hpp"
#include "base/text.hpp"
#include "cli/common/answers.hpp"
#include "cli/output/words.hpp"

namespace clusterkit::cli {
namespace {

// Flattens objects into names such as "leader.id". Lists are left out, because they have commands of their
// own.
void addFields(Table& table, const JsonBody& object, const std::string& prefix) {
  for (const std::string& name : object.names()) {
    if (object.isObject(name))
      addFields(table, object.requiredObject(name), prefix + name + ".");
    else if (!object.isArray(name))
      table.add({prefix + name, cell(object, name)});
  }
}

std::string millisInWords(std::uint64_t millis) { return durationInWords(std::chrono::milliseconds(millis)); }

Span leaderOf(const JsonBody& status) {
  const auto leader = status.object("leader");
  if (!leader) return {"none is known", Tone::Bad};
  const auto age = status.number("age_ms");
  if (stateIn<Role>(status, "role") == Role::Leader) return "this node, in term " + cell(status, "term");
  return cell(*leader, "id") + ", in term " + cell(status, "term") +
         (age ? ", heard " + millisInWords(*age) + " ago" : "");
}

Span logOf(const JsonBody& status) {
  const std::uint64_t applied = status.number("applied_index").value_or(0),
                      committed = status.number("commit_index").value_or(0);
  const std::string text = "applied up to index " + std::to_string(applied);
  if (committed <= applied) return text;
  return {text + ", " + counted(committed - applied, "entry", "entries") + " behind", Tone::Warning};
}

Span diskOf(const JsonBody& disk) {
  const std::string room =
      sizeInWords(disk.requiredNumber("free")) + " of " + sizeInWords(disk.requiredNumber("size")) + " free";
  return disk.flag("full") == true ? Span("full: " + room, Tone::Bad) : Span(room);
}

std::string webUiUrlOf(const std::string& address) {
  const char* scheme = address.find("://") == std::string::npos ? "http://" : "";
  return scheme + address + (address.ends_with('/') ? "ui/" : "/ui/");
}

Table statusForPeople(const JsonBody& status, const std::string& address) {
  Table table;
  const auto add = [&table](const char* name, Span value) {
    table.add({{name, Tone::Strong}, std::move(value)});
  };
  const JsonBody node = status.requiredObject("node"), cluster = status.requiredObject("cluster");
  const auto uptime = status.number("uptime_ms");
  add("node",
      cell(node, "id") + " at " + cell(node, "ip") + (uptime ? ", up for " + millisInWords(*uptime) : ""));
  add("role", stateSpan(cell(status, "role")));
  add("leader", leaderOf(status));
  if (const std::uint64_t nodes = cluster.requiredNumber("nodes"); nodes > 0) {
    add("cluster", cell(cluster, "name") + ", " + counted(nodes, "node") + ", feature level " +
                       cell(cluster, "feature_level") + ", id " + cell(cluster, "id"));
    add("health", stateSpan(cell(cluster, "health")));
  } else {
    add("cluster", {"this node is not yet part of one", Tone::Warning});
  }
  for (const char* list : {"voters", "learners", "members"})
    if (!status.texts(list).empty()) add(list, listCell(status, list));
  add("log", logOf(status));
  if (const auto disk = status.object("disk")) add("disk", diskOf(*disk));
  std::vector<std::string> plugins;
  for (const JsonBody& plugin : status.objects("plugins")) plugins.push_back(cell(plugin, "id"));
  add("plugins", joined(plugins));
  add("web UI", webUiUrlOf(address));
  if (const auto engine = status.object("engine"); engine && engine->flag("up") == false)
    add("engine",
        {cell(*engine, "name") + ": " + cell(*engine, "message", "it does not respond"), Tone::Bad});
  if (const auto forming = status.object("forming"))
    add("forming", {cell(*forming, "waits_for", "-"), Tone::Warning});
  if (const auto exposure = status.text("exposure")) add("exposure", {*exposure, Tone::Warning});
  for (const JsonBody& expiry : status.objects("expiries"))
    add("expiry", {cell(expiry, "what") + (expiry.has("port") ? " of " + cell(expiry, "port") : "") + ": " +
                       timeSpan(cell(expiry, "ends_at")).forPeople,
                   expiry.flag("soon") == true ? Tone::Warning : Tone::Plain});
  if (const auto problem = status.text("problem")) add("problem", {*problem, Tone::Bad});
  for (const std::string& warning : status.texts("warnings")) add("warning", {warning, Tone::Warning});
  return table;
}

}  // namespace

void status(const Session& session, const Arguments&) {
  const std::string body = checked(session.client.get("/v1/status"));
  const JsonBody response = answerIn(body);
  Table fields({"FIELD", "VALUE"});
  addFields(fields, response, "");
  if (shown(session, body))
    session.out.table(session.forPeople() ? statusForPeople(response, session.client.address()) : fields);
  const bool member = response.requiredObject("cluster").requiredNumber("nodes") > 0;
  if (member && !response.has("leader")) failAsCutOff(session, response);
}

void plugins(const Session& session, const Arguments&) {
  const auto response = shown(session, checked(session.client.get("/v1/plugins")));
  if (!response) return;
  const std::vector<JsonBody> all = response->objects("plugins");
  std::vector<Column> columns{{"KIND", "kind"},
                              {"PLUGIN", "id"},
                              {"VERSION", "version"},
                              {"STATE", "state", Column::State},
                              {"FILE", "file"}};
  // At a terminal, the long column comes last.
  if (std::ranges::any_of(all, [](const JsonBody& plugin) { return plugin.text("kind") == "sink"; }))
    columns.insert(columns.end() - (session.forPeople() ? 1 : 0), {"SINK", "instance"});
  session.out.table(tableOf(all, columns));
  if (!session.forPeople()) return;
  for (const JsonBody& plugin : all)
    if (const auto message = plugin.text("message"))
      session.out.line({cell(plugin, "id") + ": " + *message, Tone::Bad});
}

}  // namespace clusterkit::cli
