// `clusterkit work`: joins a group, and runs a command for each partition that it is granted.
#include <signal.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <limits>
#include <utility>

#include "base/command_variables.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "cli/common/command_line.hpp"
#include "cli/run/partition_commands.hpp"
#include "cli/run/run_options.hpp"
#include "clients/cpp/client/groups/kept_worker.hpp"
#include "http/client/cluster_memory.hpp"
#include "http/client/node_url.hpp"

namespace clusterkit::cli {
namespace {

using namespace std::chrono_literals;

constexpr Duration kStopTimeout = 30s;  // This is half a group's default release_timeout.
// Wrappers such as `timeout` deliver one interrupt twice: to their child, and to the process group.
constexpr Duration kSameInterrupt = 100ms;
constexpr Duration kForcedLeaveTimeout = 500ms;

// The cluster checks the upper limits.
std::uint32_t countOfFlag(const Arguments& arguments, const std::string& flag, std::uint32_t otherwise) {
  const auto text = arguments.value(flag);
  if (!text) return otherwise;
  const std::int64_t count = parseInteger(*text).value_or(0);
  if (count < 1 || count > std::numeric_limits<std::uint32_t>::max())
    throw UsageError(flag + " " + inQuotes(*text) + ": expected a whole number from 1");
  return static_cast<std::uint32_t>(count);
}

Duration timeUpToADay(const Arguments& arguments, const std::string& flag, Duration otherwise,
                      Duration least) {
  const Duration time = parseTime(arguments, flag, otherwise);
  if (time < least || time > 24h)
    throw UsageError(flag + " '" + formatDuration(time) + "': expected " + formatDuration(least) + " to 24h");
  return time;
}

WorkerOptions parseWorkerOptions(const Arguments& arguments) {
  if (arguments.value("--id") == "") throw UsageError("--id is empty: name an id, or leave the option out");
  return {.partitions = countOfFlag(arguments, "--partitions", 0),
          .id = arguments.value("--id").value_or(""),
          .ttl = timeUpToADay(arguments, "--ttl", WorkerOptions().ttl, 1s),
          .weight = countOfFlag(arguments, "--weight", 1),
          .address = arguments.value("--advertise").value_or(""),
          .zone = arguments.value("--zone").value_or(""),
          .maxPartitions = countOfFlag(arguments, "--max-partitions", 0)};
}

KnownNodes nodesToWorkWith(const Session& session, const Arguments& arguments) {
  const http::HttpClient& client = session.client;
  std::vector<std::string> nodes{client.address()};
  for (const std::string& node : arguments.values("--node")) {
    if (!http::isAddress(node))
      throw UsageError("--node " + inQuotes(node) + ": expected an address such as 127.0.0.1:8080");
    if (node != client.address()) nodes.push_back(node);
  }
  return arguments.has("--node") ? KnownNodes{nodes} : nodesOf(session);
}

std::string warningAbout(const KnownNodes& nodes) {
  if (nodes.whyNoOthers.empty()) return {};
  return nodes.addresses.front() + " does not list the other nodes (" + nodes.whyNoOthers +
         "), so the work ends while it is away; you can name them by --node";
}

// With these credential files, a `clusterkit` inside the command connects as this process does, from any
// directory.
std::vector<std::string> variablesFor(const http::HttpClient& client, const std::string& group,
                                      const std::string& id) {
  std::vector<std::string> all{"CLUSTERKIT_GROUP=" + group, "CLUSTERKIT_WORKER=" + id};
  if (const http::ClientAccess* access = client.access().get())
    for (const AccessOption& option : accessOptions())
      if (const std::string& file = access->*option.value; !file.empty())
        all.push_back(option.variable + ("=" + std::filesystem::absolute(file).string()));
  return all;
}

// These variables describe the cluster as it is when a command starts.
std::vector<std::string> clusterVariables(const std::string& lastNode, const KnownNodes& nodes,
                                          const http::ClientAccess& access) {
  std::vector<std::string> all;
  // Without the scheme, the command might send its token in plain text.
  const auto add = [&](std::string node) {
    if (usesTls(access) && node.find("://") == std::string::npos) node.insert(0, "https://");
    if (std::ranges::find(all, node) == all.end()) all.push_back(std::move(node));
  };
  add(lastNode);
  std::ranges::for_each(access.memory->members(), add);
  std::ranges::for_each(nodes.addresses, add);
  std::string list;
  for (const std::string& node : all) list += (list.empty() ? "" : ",") + node;
  return {variables::kAddress + ("=" + all.front()), kWorkerNodes + ("=" + list),
          kWorkerCluster + ("=" + access.memory->id())};
}

// Returns false if a second interrupt has cut the leave short. The warning about `nodes` is printed only
// after the join, because a worker that is refused has a worse problem.
bool workUntilLeft(KeptWorker& worker, PartitionCommands& commands, const CommandParent& parent,
                   const KnownNodes& nodes, const http::ClientAccess& access) {
  std::string warning = warningAbout(nodes);
  MonotonicTime leavesSince = MonotonicTime::max(), exitAt = MonotonicTime::max();
  pid_t manager = 0;
  for (bool left = false; !left && bootNow() < exitAt;) {
    const KeptWorker::Updates updates = worker.next(std::min(commands.nextDue(), exitAt), parent.signals());
    const std::string node = worker.lastNode();
    if (!node.empty() && !warning.empty() && access.memory->members().empty())
      sayWithoutBlocking(std::exchange(warning, {}));
    for (const KeptWorker::Step& step : updates.steps)
      step.starts ? commands.begin(step.grant) : commands.end(step.grant.partition, manager);
    for (const CommandParent::Signal& signal : parent.takeSignals()) {
      if (signal.number != SIGTERM && signal.number != SIGINT) {
        commands.signal(signal.number);
      } else if (leavesSince == MonotonicTime::max()) {
        leavesSince = bootNow();
        manager = signal.manager;
        worker.leave();
        if (signal.typed) sayWithoutBlocking("stopping the commands; press Ctrl-C again to kill them");
      } else if (signal.number == SIGINT && bootNow() >= leavesSince + kSameInterrupt) {
        commands.signal(SIGKILL);
        exitAt = std::min(exitAt, bootNow() + kForcedLeaveTimeout);
      }
    }
    for (const std::string& partition : commands.takeEnded()) worker.stopped(partition);
    commands.extend();
    commands.checkProgress();
    if (commands.nextDue() <= bootNow()) commands.startDue(clusterVariables(node, nodes, access));
    for (const ClientError& problem : updates.problems)
      sayWithoutBlocking(problem.what() + (" (" + problem.code() + ")"));
    left = updates.left;
  }
  return exitAt == MonotonicTime::max();
}

}  // namespace

void work(const Session& session, const Arguments& arguments) {
  const std::string& group = arguments.word(0);
  const WorkerOptions options = parseWorkerOptions(arguments);
  const Duration stopTimeout = timeUpToADay(arguments, "--stop-timeout", kStopTimeout, 0s);
  const Duration progressTimeout = arguments.has("--progress-timeout")
                                       ? timeUpToADay(arguments, "--progress-timeout", {}, 1s)
                                       : Duration();
  const std::vector<std::string> command = arguments.values("--");
  requireProgram(command[0]);  // This check comes before the join, which takes partitions from others.
  const KnownNodes nodes = nodesToWorkWith(session, arguments);
  const http::ClientAccess& access = *session.client.access();
  if (!arguments.has("--node") && mayFollowMembers(access, nodes)) access.memory->followMembers();
  const CommandParent parent;
  KeptWorker worker(nodes.addresses, group, options, session.client.access(), ClientOptions().timeout);
  PartitionCommands commands(parent, {command, variablesFor(session.client, group, worker.id()), options.ttl,
                                      stopTimeout, progressTimeout});
  if (!workUntilLeft(worker, commands, parent, nodes, access)) throw CommandFailed(128 + SIGINT, "");
  try {
    worker.awaitStart({});
  } catch (const ClientError& refusal) {
    throw RequestRefused(refusal.what() + (" (" + refusal.code() + ")"));
  }
}

}  // namespace clusterkit::cli
