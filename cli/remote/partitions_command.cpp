// Commands about the owners of partitions: `partitions`, `lookup`, `move`, `unpin`.
#include <algorithm>

#include "base/json_text.hpp"
#include "base/reported_state.hpp"
#include "cli/common/answers.hpp"
#include "cli/output/words.hpp"
#include "cluster/model/rebalance.hpp"
#include "cluster/model/state.hpp"
#include "http/client/error_response.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

std::string pinTarget(const Arguments& arguments) {
  return "/v1/partitions/" + http::percentEncode(arguments.word(0)) + "/pin";
}

// A name that is invalid for a partition of the nodes may be a task's, so the error suggests the group
// command.
std::string pinResponse(const http::ClientAnswer& response, const std::string& groupCommand) {
  try {
    return checked(response);
  } catch (const RequestRefused& refusal) {
    if (http::errorKindOf(response) != http::ErrorKind::BadPartitionName) throw;
    throw RequestRefused(std::string(refusal.what()) + "; for a group, use " + groupCommand);
  }
}

struct OwnerCopy {
  std::string server;
  Span state;
};

// A lookup's `owners` has only the nodes that take writes.
OwnerCopy copyAt(const JsonBody& key, const JsonBody& node, const std::string& followed) {
  for (const JsonBody& owner : key.objects("owners"))
    if (owner.text("node") == node.text("id"))
      return {cell(owner, "address", "-"), owner.flag("in_sync") == true
                                               ? Span("in sync", Tone::Good)
                                               : Span("catching up", Tone::Warning)};
  const auto services = node.object("services");
  return {services ? services->text(followed).value_or("-") : "-", stateSpan("offline")};
}

// Returns the followed service, which may be "" with handoff = safe. Returns nothing if the cluster knows no
// more about a copy than the status of its node.
std::optional<std::string> serviceWithCopies(const Session& session) {
  const http::ClientAnswer response = session.client.get("/v1/rebalance/settings");
  const JsonBody settings = answerIn(response.status == 200 ? response.body : "{}");
  const std::string followed = settings.text("follow").value_or("");
  return followed.empty() && stateIn<HandoffMode>(settings, "handoff") != HandoffMode::Safe
             ? std::nullopt
             : std::optional(followed);
}

Table ownersOfKey(const JsonBody& key, const std::optional<std::string>& followed) {
  Table table = followed ? Table({"ROLE", "NODE", "ADDRESS", "STATUS", "SERVICE", "COPY"})
                         : Table({"ROLE", "NODE", "ADDRESS", "STATUS"});
  const auto add = [&](const char* role, const JsonBody& node) {
    Spans row{role, cell(node, "id"), cell(node, "ip"), stateSpan(cell(node, "status"))};
    const OwnerCopy copy = copyAt(key, node, followed.value_or(""));
    if (followed) row.insert(row.end(), {copy.server, copy.state});
    table.add(row);
  };
  if (const auto primary = key.object("primary"))
    add("primary", *primary);
  else
    table.add({"primary", {"none", Tone::Bad}});
  for (const JsonBody& replica : key.objects("replicas")) add("replica", replica);
  return table;
}

Spans workerOfKey(const JsonBody& key) {
  const auto worker = key.object("worker");
  if (!worker) return {{"no worker has it", Tone::Warning}, ": it is " + cell(key, "state")};
  const std::string address = worker->text("address").value_or("");
  return {"worker ",
          {cell(*worker, "id"), Tone::Strong},
          address.empty() ? "" : " at " + address,
          ", ",
          stateSpan(cell(key, "state"))};
}

// Unlike the status, the list of nodes is available to everybody who may read the partitions.
bool knowsNoLeader(const Session& session) {
  const http::ClientAnswer response = session.client.get("/nodes?limit=1");
  return response.status == 200 && answerIn(response.body).flag("has_leader") == false;
}

}  // namespace

void partitions(const Session& session, const Arguments&) {
  const auto response = shown(session, checked(session.client.get("/partitions")));
  if (!response) return;
  const std::vector<JsonBody> rows = listIn(*response, "partitions");
  constexpr std::size_t kStateColumn = 4;
  std::vector<Column> columns{{"PARTITION", "id"},
                              {"PRIMARY", "primary_node"},
                              {"REPLICAS", "replica_nodes"},
                              {"EPOCH", "epoch"},
                              {"STATE", "state", Column::State}};
  if (std::ranges::any_of(rows, [](const JsonBody& row) { return row.has("pinned_to"); }))
    columns.push_back({"PINNED TO", "pinned_to"});
  const bool isCutOff = knowsNoLeader(session);
  Table table(headingOf(columns));
  for (const JsonBody& row : rows) {
    Spans cells = rowOf(row, columns, "");
    if (isCutOff && stateIn<PartitionCondition>(row, "state") == PartitionCondition::Active)
      cells[kStateColumn] = {"unknown", Tone::Warning};
    table.add(std::move(cells));
  }
  session.out.table(table, "no partitions: this node is not yet part of a cluster");
  if (isCutOff) say(session.client.address() + " knows no leader: these are the last known owners");
}

void movePrimary(const Session& session, const Arguments& arguments) {
  JsonText body;
  body.beginObject().field("node", arguments.word(1)).endObject();
  const http::ClientAnswer response =
      session.client.put(pinTarget(arguments), body.take(), {{"Content-Type", std::string(http::kJson)}});
  const auto partition = shown(session, pinResponse(response, "clusterkit group pin GROUP PARTITION WORKER"));
  if (!partition) return;
  const std::string& node = arguments.word(1);
  session.out.line(cell(*partition, "id") + " is pinned to " + node +
                   (cell(*partition, "primary_node") == node
                        ? ", which is its primary"
                        : ", which becomes its primary with the next rebalance"));
}

void unpinPrimary(const Session& session, const Arguments& arguments) {
  const http::ClientAnswer response = session.client.del(pinTarget(arguments));
  if (const auto partition = shown(session, pinResponse(response, "clusterkit group unpin GROUP PARTITION")))
    session.out.line(cell(*partition, "id") + " is not pinned");
}

void lookup(const Session& session, const Arguments& arguments) {
  std::string target = "/v1/lookup?key=" + http::percentEncode(arguments.word(0));
  const auto group = arguments.value("--group");
  if (group) target += "&group=" + http::percentEncode(*group);
  const auto followed = !group && session.forPeople() ? serviceWithCopies(session) : std::nullopt;
  if (followed) target += "&consistency=local";
  const auto answer = shownUnlessForPeople(session, checked(session.client.get(target)));
  if (!answer) return;
  for (const JsonBody& key : listIn(*answer, "keys")) {
    session.out.spans({"'" + cell(key, "key") + "' is in ",
                       {cell(key, "partition"), Tone::Strong},
                       group ? " of group " + *group : "",
                       key.number("epoch") > 0U ? ", epoch " + cell(key, "epoch") : ""});
    group ? session.out.spans(workerOfKey(key)) : session.out.table(ownersOfKey(key, followed));
  }
}

}  // namespace clusterkit::cli
