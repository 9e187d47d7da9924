// Where partitions are, and how they move: `partitions`, `lookup`, `rebalance`, `move`, `unpin`.
#include <algorithm>
#include <ostream>

#include "base/json_text.hpp"
#include "cli/common/answers.hpp"
#include "cli/groups/group_responses.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

std::string pinTarget(const Arguments& arguments) {
  return "/v1/partitions/" + http::percentEncode(arguments.word(0)) + "/pin";
}

// A name that no partition of the nodes can have may be that of a task.
std::string pinResponse(const http::ClientAnswer& response, const std::string& groupCommand) {
  try {
    return checked(response);
  } catch (const RequestRefused& refusal) {
    const std::string message = refusal.what();
    if (!message.starts_with("a partition is named like")) throw;
    throw RequestRefused(message + "; for a group, use " + groupCommand);
  }
}

}  // namespace

void partitions(const Session& session, const Arguments&) {
  const auto answer = shown(session, checked(session.client.get("/partitions")));
  if (!answer) return;
  const std::vector<JsonBody> rows = listIn(*answer, "partitions");
  std::vector<Column> columns{{"PARTITION", "id"},
                              {"PRIMARY", "primary_node"},
                              {"REPLICAS", "replica_nodes"},
                              {"EPOCH", "epoch"},
                              {"STATE", "state"}};
  if (std::ranges::any_of(rows, [](const JsonBody& row) { return row.has("pinned_to"); }))
    columns.push_back({"PINNED TO", "pinned_to"});
  session.out << tableOf(rows, columns);
}

void movePrimary(const Session& session, const Arguments& arguments) {
  JsonText body;
  body.beginObject().field("node", arguments.word(1)).endObject();
  const http::ClientAnswer response =
      session.client.put(pinTarget(arguments), body.take(), {{"Content-Type", std::string(http::kJson)}});
  const auto partition = shown(session, pinResponse(response, "clusterkit group pin GROUP PARTITION WORKER"));
  if (!partition) return;
  const std::string& node = arguments.word(1);
  session.out << cell(*partition, "id") << " is pinned to " << node
              << (cell(*partition, "primary_node") == node
                      ? ", which is its primary\n"
                      : ", which becomes its primary with the next rebalance\n");
}

void unpinPrimary(const Session& session, const Arguments& arguments) {
  const http::ClientAnswer response = session.client.del(pinTarget(arguments));
  if (const auto partition = shown(session, pinResponse(response, "clusterkit group unpin GROUP PARTITION")))
    session.out << cell(*partition, "id") << " is not pinned\n";
}

void lookup(const Session& session, const Arguments& arguments) {
  std::string target = "/v1/lookup?key=" + http::percentEncode(arguments.word(0));
  if (const auto group = arguments.value("--group")) target += "&group=" + http::percentEncode(*group);
  session.out << printable(checked(session.client.get(target))) << "\n";
}

void rebalance(const Session& session, const Arguments& arguments) {
  const std::string what = arguments.word(0, "start");
  if (what == "show")
    print(session, session.client.get("/v1/rebalance"));
  else if (what == "start" || what == "plan")
    print(session, session.client.post(what == "plan" ? "/v1/rebalance?dry_run=true" : "/v1/rebalance", ""));
  else if (what == "pause" || what == "resume" || what == "cancel")
    print(session, session.client.post("/v1/rebalance/" + what, ""));
  else
    throw UsageError("rebalance '" + what +
                     "': allowed are start, plan, show, pause, resume, cancel, settings");
}

}  // namespace clusterkit::cli
