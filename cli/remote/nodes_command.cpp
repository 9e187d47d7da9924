// Commands about the nodes of a cluster: `nodes`, `drain`, `undrain`, `remove`, `transfer`, `upgrade`.

#include <algorithm>
#include <map>

#include "base/reported_state.hpp"
#include "base/text.hpp"
#include "cli/common/answers.hpp"
#include "cli/common/waiting.hpp"
#include "cli/output/words.hpp"
#include "cli/remote/drain_preview.hpp"
#include "cli/remote/drop_wait.hpp"
#include "cluster/model/node.hpp"
#include "http/client/error_response.hpp"
#include "http/common/query.hpp"

namespace clusterkit::cli {
namespace {

// Returns a note such as "no further partitions until 2026-12-21T17:20:05Z: it went down too often", or "".
std::string noteOf(const JsonBody& node) {
  const auto none = node.object("no_partitions");
  if (!none) return "";
  const std::string until = none->text("until").value_or("");
  return "no further partitions" + (until.empty() ? "" : " until " + until) + ": " + cell(*none, "reason");
}

// Returns the status of each active node as the check finds it. The result is empty if the node refuses the
// check, as a protected cluster does.
std::map<std::string, Span> checkedStatuses(const Session& session) {
  const http::ClientAnswer response = session.client.get("/v1/check");
  std::map<std::string, Span> statuses;
  for (const JsonBody& node : answerIn(response.status == 200 ? response.body : "{}").objects("nodes"))
    statuses.emplace(cell(node, "id"), node.flag("answers") != true ? Span("no_response", Tone::Bad)
                                       : node.has("stall")          ? Span("stalled", Tone::Bad)
                                                                    : stateSpan("active"));
  return statuses;
}

Table nodesTable(const Session& session, const JsonBody& response) {
  // Without a leader nobody marks a dead node as down.
  const bool isCutOff = response.flag("has_leader") == false;
  const auto statuses = isCutOff ? checkedStatuses(session) : std::map<std::string, Span>();
  const auto statusOf = [&](const JsonBody& node) {
    if (!isCutOff || stateIn<NodeStatus>(node, "status") != NodeStatus::Active)
      return stateSpan(cell(node, "status"));
    const auto found = statuses.find(cell(node, "id"));
    return found != statuses.end() ? found->second : Span("unknown", Tone::Warning);
  };
  Table table({"NODE", "STATUS", "ROLE", "ADDRESS", "ZONE", "WEIGHT"});
  for (const JsonBody& node : listIn(response, "nodes"))
    table.add({cell(node, "id"),
               statusOf(node),
               stateSpan(cell(node, "role")),
               cell(node, "ip"),
               {cell(node, "zone"), Tone::Plain, cell(node, "zone", "-")},
               cell(node, "weight"),
               noteOf(node).empty() && node.flag("voter") == false ? Span("node.voter = false")
                                                                   : Span(noteOf(node), Tone::Warning)});
  return table;
}

std::string nodeTarget(const Arguments& arguments) {
  return "/v1/nodes/" + http::percentEncode(arguments.word(0));
}

std::uint64_t copiesOf(const JsonBody& node) {
  const auto owned = node.object("partitions");
  return owned ? owned->texts("primary").size() + owned->texts("replica").size() : 0;
}

void awaitDrain(const Session& session, const Arguments& arguments, const http::ClientAnswer& begun,
                Duration timeout) {
  const std::string& id = arguments.word(0);
  const auto refusal = http::parseErrorResponse(begun);
  // The node may have left through an earlier drain.
  const bool mayHaveLeft = refusal && refusal->code == "illegal_transition";
  std::uint64_t most = mayHaveLeft ? 0 : copiesOf(answerIn(checked(begun)));
  const auto progressOf = [&](const http::ClientAnswer& response) -> std::optional<Pending> {
    const JsonBody node = answerIn(checked(response));
    const std::uint64_t left = copiesOf(node);
    // Leaving clears the drain request.
    const bool hasLeft = stateIn<NodeStatus>(node, "status") == NodeStatus::Left;
    if (hasLeft && left == 0) return std::nullopt;
    if (!hasLeft) checked(begun);
    if (!hasLeft && node.flag("drain_requested") == false)
      throw RequestRefused("the drain of " + id + " was cancelled");
    most = std::max(most, left);
    const std::string why = node.text("drain_waits_for")
                                .value_or(left == 0 ? "its vote or the hooks of the moves are pending" : "");
    return Pending{id + " is " + cell(node, "status") + " and has " + counted(left, "partition") +
                       (why.empty() ? "" : "; " + why),
                   most - left, most};
  };
  const auto began = std::chrono::steady_clock::now();
  const http::ClientAnswer drained =
      awaitChange(session, begun, nodeTarget(arguments), timeout, "the drain", progressOf);
  const std::string leftover =
      awaitDrops(session, drained, timeout - (std::chrono::steady_clock::now() - began));
  if (!leftover.empty()) say(leftover + "; see clusterkit check");
  printDone(session, drained.body,
            id + " has left and owns nothing" + (leftover.empty() ? ": you can stop it" : ""));
}

}  // namespace

void nodes(const Session& session, const Arguments&) {
  const std::string body = checked(session.client.get("/nodes?limit=1000"));
  const JsonBody response = answerIn(body);
  if (shown(session, body))
    session.out.table(nodesTable(session, response), "no nodes: this node is not yet part of a cluster");
  if (response.flag("has_leader") == false) failAsCutOff(session, response);
}

void drain(const Session& session, const Arguments& arguments) {
  const auto timeout = parseWait(arguments);
  if (arguments.value("--dry-run")) {
    if (timeout) arguments.refuse("only one of --dry-run and --wait is possible");
    return printDrainPreview(session,
                             checked(session.client.post(nodeTarget(arguments) + "/drain?dry_run=true", "")));
  }
  const http::ClientAnswer response = session.client.post(nodeTarget(arguments) + "/drain", "");
  if (timeout) return awaitDrain(session, arguments, response, *timeout);
  const auto node = shownUnlessForPeople(session, checked(response));
  if (!node) return;
  const std::string& id = arguments.word(0);
  session.out.line(id + " gives away " + counted(copiesOf(*node), "partition") +
                   "; to follow it: clusterkit drain " + id + " --wait");
}

void undrain(const Session& session, const Arguments& arguments) {
  // A node that has left counts as down until it responds to the leader, which takes about a second.
  constexpr std::chrono::seconds kReturnTimeout{5};
  const std::string& id = arguments.word(0);
  const auto isDown = [](const std::string& node) {
    return stateIn<NodeStatus>(answerIn(node), "status") == NodeStatus::Down;
  };
  std::string node = checked(session.client.post(nodeTarget(arguments) + "/undrain", ""));
  if (isDown(node))
    waitUntil(kReturnTimeout, [&]() -> std::optional<Pending> {
      node = checked(session.client.get(nodeTarget(arguments)));
      return isDown(node) ? std::optional(Pending{id + " has not responded yet"}) : std::nullopt;
    });
  printDone(session, node,
            id + (isDown(node) ? " is no longer drained, but it is down: the cluster is degraded until you "
                                 "start it or remove it"
                               : " takes partitions again"));
}

void removeNode(const Session& session, const Arguments& arguments) {
  const std::string consent = arguments.has("--lose-last-copies") ? "?lose_last_copies=true" : "";
  printDone(session, checked(session.client.del(nodeTarget(arguments) + consent)),
            arguments.word(0) + " is removed from the cluster");
}

void transfer(const Session& session, const Arguments& arguments) {
  const std::string to = arguments.words().empty() ? "" : "?to=" + http::percentEncode(arguments.word(0));
  if (const auto response =
          shownUnlessForPeople(session, checked(session.client.post("/v1/consensus/transfer" + to, ""))))
    session.out.line(cell(*response, "leader_id") + " leads now");
}

void upgrade(const Session& session, const Arguments& arguments) {
  if (arguments.word(0, "finish") != "finish")
    throw UsageError("upgrade '" + arguments.word(0) + "': expected finish, or nothing" +
                     didYouMean(arguments.word(0), {"finish"}));
  const auto response = arguments.words().empty() ? session.client.get("/v1/upgrade")
                                                  : session.client.post("/v1/upgrade/finish", "");
  const auto levels = shown(session, checked(response));
  if (!levels) return;
  session.out.table(tableOf(
      listIn(*levels, "nodes"),
      {{"NODE", "id"}, {"STATUS", "status", Column::State}, {"VERSION", "version"}, {"LEVEL", "level"}}));
  session.out.line();
  session.out.line("feature level of the cluster: " + cell(*levels, "level") +
                   ", of the newest node: " + cell(*levels, "newest"));
}

}  // namespace clusterkit::cli
