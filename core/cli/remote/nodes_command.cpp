// Commands about the nodes of a cluster: `nodes`, `drain`, `undrain`, `remove`, `transfer`, `upgrade`.
#include <ostream>

#include "base/text.hpp"
#include "cli/common/answers.hpp"
#include "cli/common/table.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

// "no further partitions until 2026-12-21T17:20:05Z: it went down too often"
std::string noteOf(const JsonBody& node) {
  const auto none = node.object("no_partitions");
  if (!none) return "";
  const std::string until = none->text("until").value_or("");
  return "no further partitions" + (until.empty() ? "" : " until " + until) + ": " + cell(*none, "reason");
}

std::string nodesTable(const JsonBody& answer) {
  Table table({"NODE", "STATUS", "ROLE", "ADDRESS", "ZONE", "WEIGHT"});
  for (const JsonBody& node : listIn(answer, "nodes"))
    table.add({cell(node, "id"), cell(node, "status"), cell(node, "role"), cell(node, "ip"),
               cell(node, "zone"), cell(node, "weight"), noteOf(node)});
  return table.text();
}

std::string nodeTarget(const Arguments& arguments) {
  return "/v1/nodes/" + http::percentEncode(arguments.word(0));
}

// A leader of 0.2.0 would raise the level above its own, and all nodes of that version would end.
http::ClientAnswer finishUpgrade(const Session& session) {
  const auto before = session.client.get("/v1/upgrade");
  const JsonBody levels = answerIn(before.status == 200 ? before.body : "{}");
  std::vector<std::string> older;
  for (const JsonBody& node : levels.objects("nodes"))
    if (levels.number("level") == 1u && node.number("level") < levels.number("newest"))
      older.push_back(node.requiredText("id") + " (" + node.requiredText("version") + ")");
  if (!older.empty())
    throw RequestRefused("the upgrade cannot be finished: upgrade or remove " + oneLine(joined(older)));
  return session.client.post("/v1/upgrade/finish", "");
}

}  // namespace

void nodes(const Session& session, const Arguments&) {
  const std::string body = checked(session.client.get("/nodes?limit=1000"));
  const JsonBody answer = answerIn(body);
  session.out << (session.output == Output::Json ? body + "\n" : nodesTable(answer));
  if (answer.flag("has_leader") == false) failAsCutOff(session, answer);
}

void drain(const Session& session, const Arguments& arguments) {
  const char* action = arguments.value("--dry-run") ? "/drain?dry_run=true" : "/drain";
  print(session, session.client.post(nodeTarget(arguments) + action, ""));
}

void undrain(const Session& session, const Arguments& arguments) {
  print(session, session.client.post(nodeTarget(arguments) + "/undrain", ""));
}

void removeNode(const Session& session, const Arguments& arguments) {
  print(session, session.client.del(nodeTarget(arguments)));
}

void transfer(const Session& session, const Arguments& arguments) {
  const std::string to = arguments.words().empty() ? "" : "?to=" + http::percentEncode(arguments.word(0));
  print(session, session.client.post("/v1/consensus/transfer" + to, ""));
}

void upgrade(const Session& session, const Arguments& arguments) {
  if (arguments.word(0, "finish") != "finish")
    throw UsageError("upgrade '" + arguments.word(0) + "': allowed is finish, or nothing");
  const auto answer = arguments.words().empty() ? session.client.get("/v1/upgrade") : finishUpgrade(session);
  const auto levels = shown(session, checked(answer, "feature levels"));
  if (!levels) return;
  session.out << tableOf(listIn(*levels, "nodes"),
                         {{"NODE", "id"}, {"STATUS", "status"}, {"VERSION", "version"}, {"LEVEL", "level"}})
              << "\nfeature level of the cluster: " << cell(*levels, "level")
              << ", of the newest node: " << cell(*levels, "newest") << "\n";
}

}  // namespace clusterkit::cli
