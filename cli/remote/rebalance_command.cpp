// `clusterkit rebalance`: starts, shows and controls rebalances.
#include <algorithm>
#include <chrono>
#include <thread>

#include "base/api_states.hpp"
#include "base/reported_state.hpp"
#include "cli/common/answers.hpp"
#include "cli/common/waiting.hpp"
#include "cli/output/words.hpp"
#include "cluster/model/rebalance.hpp"
#include "diagnosis/placement_check.hpp"
#include "http/client/error_response.hpp"

namespace clusterkit::cli {
namespace {

constexpr const char* kRebalance = "/v1/rebalance";
constexpr int kMaxPlanAttempts = 20;
constexpr Duration kPlanPause = std::chrono::milliseconds(250);

std::string movedIn(const JsonBody& rebalance) {
  const auto deferred = rebalance.number("partitions_deferred");
  return cell(rebalance, "partitions_moved") + " of " +
         counted(rebalance.requiredNumber("partitions_to_move"), "partition") + " moved" +
         (deferred ? ", " + std::to_string(*deferred) + " more in a further rebalance" : "");
}

std::string causeOf(const JsonBody& rebalance) {
  const std::string node = rebalance.text("trigger_node_id").value_or("");
  return cell(rebalance, "trigger") + (node.empty() ? "" : " of " + node);
}

void printRebalance(const Session& session, const std::string& body) {
  const auto response = shownUnlessForPeople(session, body);
  if (!response) return;
  if (const std::string wait = diagnosis::describeMassFailure(*response); !wait.empty())
    session.out.line({wait, Tone::Warning});
  for (const JsonBody& wait : response->objects("copy_waits"))
    session.out.line({cell(wait, "message"), wait.flag("problem") == true ? Tone::Warning : Tone::Plain});
  if (const auto present = response->object("rebalance")) {
    session.out.spans({"rebalance " + cell(*present, "plan") + " is ", stateSpan(cell(*response, "state")),
                       ": " + movedIn(*present) + "; it began ", timeSpan(cell(*present, "started_at")),
                       " (" + causeOf(*present) + ")"});
    if (const std::string wait = diagnosis::describeAwaitedSink(*response); !wait.empty())
      session.out.line("it " + wait);
    Table handoffs({"PARTITION", "NEW OWNERS", "WAITS FOR THE COPY OF"});
    for (const JsonBody& one : present->objects("handoffs"))
      handoffs.add({cell(one, "partition"), listCell(one, "target"), listCell(one, "waiting")});
    if (!handoffs.empty()) session.out.table(handoffs);
    return;
  }
  session.out.line("no rebalance is in progress");
  if (const auto last = response->object("last"))
    session.out.spans({"the last one was ", stateSpan(cell(*last, "outcome")), " ",
                       timeSpan(cell(*last, "finished_at")),
                       ": " + movedIn(*last) + " (" + causeOf(*last) + ")"});
}

// A plan that is too large for one log entry runs as several rebalances, with a moment of planning between
// them. The dry run tells whether a change of the nodes has made the rest unnecessary.
bool awaitsNextPart(const Session& session, const JsonBody& response) {
  const auto last = response.object("last");
  if (!last || !last->has("partitions_deferred") ||
      stateIn<RebalanceOutcome>(*last, "outcome") != RebalanceOutcome::Completed)
    return false;
  try {
    const http::ClientAnswer plan = session.client.get("/v1/rebalance?dry_run=true");
    return plan.status != 200 || answerIn(plan.body).requiredNumber("partitions_to_move") > 0;
  } catch (const http::ClientError&) {
    return true;  // The caller polls again, and reports the outage.
  }
}

std::optional<Pending> pendingMoves(const Session& session, const http::ClientAnswer& response) {
  const JsonBody answer = answerIn(checked(response));
  const auto present = answer.object("rebalance");
  if (!present && awaitsNextPart(session, answer)) return Pending{"the remaining moves are being planned"};
  if (!present) return std::nullopt;
  std::string text = movedIn(*present);
  if (stateIn<RebalanceStatus>(answer, "state") == RebalanceStatus::Paused)
    text += ", paused";
  else if (answer.has("awaited_sink"))
    text += ", " + diagnosis::describeAwaitedSink(answer);
  else if (const auto waits = answer.objects("copy_waits"); !waits.empty())
    text += ", " + cell(waits.front(), "message");
  else if (const auto handoffs = present->objects("handoffs"); !handoffs.empty())
    text +=
        ", " + cell(handoffs.front(), "partition") + " waits for " + listCell(handoffs.front(), "waiting");
  return Pending{text, present->requiredNumber("partitions_moved"),
                 present->requiredNumber("partitions_to_move")};
}

// Returns the status once no rebalance is in progress. If the awaited rebalance was cancelled, it prints the
// status and throws CommandFailed. `wasUnderWay` means that a rebalance was already in progress, so the last
// one is what the user has waited for.
std::string awaitRebalance(const Session& session, const http::ClientAnswer& begun, Duration timeout,
                           bool wasUnderWay) {
  std::string body = awaitChange(session, begun, kRebalance, timeout, "the rebalance",
                                 [&](const http::ClientAnswer& response) {
                                   auto pending = pendingMoves(session, response);
                                   wasUnderWay = wasUnderWay || pending.has_value();
                                   return pending;
                                 })
                         .body;
  const auto last = answerIn(body).object("last");
  if (!wasUnderWay || !last || stateIn<RebalanceOutcome>(*last, "outcome") != RebalanceOutcome::Cancelled)
    return body;
  printRebalance(session, body);
  throw CommandFailed(1, "the rebalance was cancelled");
}

// A conflict means that nothing needs to move, or that a rebalance is in progress.
bool isConflict(const http::ClientAnswer& response) {
  const auto refusal = http::parseErrorResponse(response);
  return refusal && refusal->code == "conflict";
}

// Owners that finish their copies change the map at any time, and so can outdate a plan before it is applied.
http::ClientAnswer requestRebalance(const Session& session) {
  for (int attempt = 1;; ++attempt) {
    http::ClientAnswer response = session.client.post(kRebalance, "");
    const auto refusal = http::parseErrorResponse(response);
    if (!refusal || refusal->code != "stale_map_epoch" || attempt == kMaxPlanAttempts) return response;
    std::this_thread::sleep_for(kPlanPause);
  }
}

// The user wants an even map, whoever has started the rebalance. One that was already in progress may have
// been planned before the latest change of nodes or settings, so a second request follows it.
void rebalanceAndWait(const Session& session, Duration timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  http::ClientAnswer response = requestRebalance(session);
  if (isConflict(response)) {
    awaitRebalance(session, response, timeout, false);
    response = requestRebalance(session);
    timeout = std::max<Duration>(
        std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now()), {});
  }
  const bool started = !isConflict(response);
  if (started) checked(response);
  printRebalance(session, awaitRebalance(session, response, timeout, started));
}

void controlRebalance(const Session& session, const std::string& action) {
  printRebalance(session, checked(session.client.post(kRebalance + ("/" + action), "")));
}

std::string copiesToMake(const JsonBody& move) {
  const std::vector<std::string> from = move.texts("from");
  std::string all;
  for (const std::string& node : move.texts("to"))
    if (std::ranges::find(from, node) == from.end()) all += (all.empty() ? "" : ", ") + node;
  return all.empty() ? "-" : all;
}

}  // namespace

void startRebalance(const Session& session, const Arguments& arguments) {
  if (const std::string what = arguments.word(0, "start"); what != "start")
    throw UsageError("rebalance '" + what + "': expected start, plan, show, pause, resume, cancel, settings" +
                     didYouMean(what, {"start", "plan", "show", "pause", "resume", "cancel", "settings"}));
  if (const auto timeout = parseWait(arguments)) return rebalanceAndWait(session, *timeout);
  const std::string body = checked(requestRebalance(session));
  if (const auto begun = shownUnlessForPeople(session, body))
    session.out.line("rebalance " + cell(*begun, "plan") +
                     " has begun; to follow it: clusterkit rebalance show --wait");
}

void planRebalance(const Session& session, const Arguments&) {
  const auto plan =
      shownUnlessForPeople(session, checked(session.client.post("/v1/rebalance?dry_run=true", "")));
  if (!plan) return;
  Table table({"PARTITION", "OWNERS NOW", "OWNERS THEN", "COPIED TO"});
  for (const JsonBody& move : listIn(*plan, "moves"))
    table.add({cell(move, "partition"), listCell(move, "from"), listCell(move, "to"), copiesToMake(move)});
  session.out.table(table, "nothing to move now");
  if (table.empty()) return;
  session.out.line();
  session.out.line(counted(plan->requiredNumber("partitions_to_move"), "partition") + " would move, with " +
                   counted(plan->requiredNumber("copies_moved"), "new copy", "new copies") + " and " +
                   counted(plan->requiredNumber("primaries_changed"), "new primary", "new primaries"));
}

void showRebalance(const Session& session, const Arguments& arguments) {
  const auto timeout = parseWait(arguments);
  if (timeout && arguments.has("--watch")) arguments.refuse("only one of --wait and --watch is possible");
  const http::ClientAnswer response = session.client.get(kRebalance);
  const std::string body = checked(response);
  printRebalance(
      session, timeout ? awaitRebalance(session, response, *timeout, answerIn(body).has("rebalance")) : body);
}

void pauseRebalance(const Session& session, const Arguments&) { controlRebalance(session, "pause"); }
void resumeRebalance(const Session& session, const Arguments&) { controlRebalance(session, "resume"); }
void cancelRebalance(const Session& session, const Arguments&) { controlRebalance(session, "cancel"); }

}  // namespace clusterkit::cli
