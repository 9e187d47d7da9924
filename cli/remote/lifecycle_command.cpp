// The commands of a deploy: `clusterkit service maintenance`, `resume` and `starting`.
#include "base/reported_state.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "cli/common/answers.hpp"
#include "cli/common/waiting.hpp"
#include "cli/output/words.hpp"
#include "cli/remote/marker_file.hpp"
#include "cli/remote/service_instance.hpp"
#include "cluster/model/node.hpp"
#include "http/client/error_response.hpp"
#include "http/common/query.hpp"
#include "os/random.hpp"

namespace clusterkit::cli {
namespace {

// This is below the 90 s that systemd allows for a start.
constexpr std::chrono::minutes kAnnounceTimeout{1};

// Which of several nodes responds is a matter of chance, and a start announced for the wrong one loses data.
std::string targetOnOneNode(const Session& session, const Arguments& arguments, const std::string& action) {
  if (session.nodes.size() > 1 && !arguments.has("--node"))
    throw UsageError("with several addresses, name the instance's node with --node");
  return serviceTarget(arguments, action);
}

using NodeProgressOf = std::optional<Pending> (*)(const JsonBody& node);

std::optional<Pending> whilePrimary(const JsonBody& node) {
  const std::size_t left = node.requiredObject("partitions").texts("primary").size();
  if (left == 0) return std::nullopt;
  return Pending{cell(node, "id") + " is the primary of " + counted(left, "partition") +
                 " that no other owner has taken over"};
}

std::optional<Pending> whileCatchingUp(const JsonBody& node) {
  if (const auto application = stateIn<ApplicationStatus>(node, "application");
      (!application.empty() && application != ApplicationStatus::Passing) ||
      stateIn<NodeStatus>(node, "status") == NodeStatus::Down)
    return Pending{"the service is not passing on " + cell(node, "id")};
  const std::uint64_t left = node.number("partitions_not_in_sync").value_or(0);
  if (left == 0) return std::nullopt;
  return Pending{cell(node, "id") + " is catching up on " + counted(left, "partition")};
}

// Partitions do not depend on a service that is not followed, so there is nothing to wait for then.
void finishChange(const Session& session, const http::ClientAnswer& change, std::optional<Duration> wait,
                  NodeProgressOf progressOf, const std::string& result) {
  const JsonBody instance = answerIn(checked(change));
  if (wait && instance.flag("followed") == true)
    awaitChange(session, change, "/v1/nodes/" + http::percentEncode(cell(instance, "node")), *wait,
                "the handoff",
                [progressOf](const http::ClientAnswer& node) { return progressOf(answerIn(checked(node))); });
  printDone(session, change.body, instanceOf(instance) + result);
}

// The node may be starting at the same time, so the command waits for it. The key keeps a late attempt from
// taking effect after the service has started.
http::ClientAnswer postStart(const Session& session, const std::string& target, Duration timeout) {
  const http::Header key{"Idempotency-Key", "starting-" + hex64(random64())};
  http::ClientAnswer response;
  const Waited waited = waitUntil(timeout, [&]() -> std::optional<Pending> {
    try {
      response = session.client.post(target, "", {key});
      if (response.status == 429 || response.status >= 502) checked(response);
      return std::nullopt;
    } catch (const http::ClientError& error) {
      return Pending{error.what()};
    } catch (const RequestRefused& error) {
      return Pending{error.what()};
    }
  });
  if (!waited.done)
    throw RequestRefused("the start is not announced after " + formatDuration(timeout) + ": " + waited.last);
  return response;
}

std::string verdictIn(const JsonBody& response, const std::string& path, bool wasCopy) {
  if (response.flag("complete") == true) return "complete";
  if (wasCopy) return "incomplete: " + path + " was a copy";
  const std::string reason = cell(response, "reason");
  if (reason == toString(StartVerdict::NoMarker)) return "incomplete: " + path + " was missing or damaged";
  if (reason == toString(StartVerdict::OtherMarker))
    return "incomplete: " + path + " was not the marker that the previous start left";
  if (reason == toString(StartVerdict::NoRecord)) return "incomplete: the cluster had no marker on record";
  return "incomplete: " + reason;
}

void announceWithMarker(const Session& session, std::string target, Duration timeout,
                        const std::string& path) {
  const MarkerFile file(path);
  const MarkerTokens tokens = file.beginStart();
  target += (target.find('?') == std::string::npos ? "?next_marker=" : "&next_marker=") + hex64(tokens.next);
  if (tokens.current != 0) target += "&marker=" + hex64(tokens.current);
  const std::string body = checked(postStart(session, target, timeout));
  const JsonBody response = answerIn(body);
  const std::string sentence =
      instanceOf(response) + " may start now, and counts as " + verdictIn(response, path, tokens.wasCopy);
  file.finishStart(tokens);
  printDone(session, body, sentence);
  if (response.flag("complete") == true) return;
  const std::string cause = tokens.wasCopy ? ", because the marker was a copy, and so the data may be older"
                                           : ", so make sure that the server's volume is mounted";
  say("the start is incomplete" + cause +
      "; once the server runs, clusterkit check says whether its partitions need a command");
}

}  // namespace

void beginMaintenance(const Session& session, const Arguments& arguments) {
  const auto wait = parseWait(arguments);
  finishChange(session, session.client.put(targetOnOneNode(session, arguments, "/maintenance"), ""), wait,
               whilePrimary, " is in maintenance");
}

void endMaintenance(const Session& session, const Arguments& arguments) {
  const auto wait = parseWait(arguments);
  finishChange(session, session.client.del(targetOnOneNode(session, arguments, "/maintenance")), wait,
               whileCatchingUp, " is out of maintenance");
}

void announceStart(const Session& session, const Arguments& arguments) {
  const Duration timeout = parseWait(arguments).value_or(kAnnounceTimeout);
  const std::string target = targetOnOneNode(session, arguments, "/starting");
  if (const auto path = arguments.value("--marker"))
    return announceWithMarker(session, target, timeout, *path);
  const std::string body = checked(postStart(session, target, timeout));
  printDone(session, body, instanceOf(answerIn(body)) + " may start now");
}

}  // namespace clusterkit::cli
