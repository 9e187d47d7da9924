#include "cli/local/new_life.hpp"

#include <algorithm>

#include "base/json_text.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "cluster/codec/event_json.hpp"
#include "cluster/model/restored_owners.hpp"

namespace clusterkit::cli {
namespace {

constexpr std::size_t kMaxNamed = 20;
constexpr Duration kMaxLockWait = kMaxSessionTtl + kMaxLockDelay;

std::string someOf(std::vector<std::string> names) {
  const std::size_t more = names.size() - std::min(names.size(), kMaxNamed);
  names.resize(names.size() - more);
  return oneLine(joined(names)) + (more > 0 ? " and " + std::to_string(more) + " more" : "");
}

std::string ofTokens(const ClusterState& copy) {
  std::vector<std::string> names;
  for (const auto& token : copy.tokens) names.push_back(token.key);
  const std::string since = " since " + rfc3339Seconds(copy.lastStamp);
  return std::string(copy.accessClosed      ? "authentication is enabled"
                     : copy.accessProtected ? "the cluster is protected"
                                            : "authentication is disabled") +
         "; tokens made" + since + " are unknown" +
         (names.empty() ? "" : "; these are valid, also if they were revoked since then: " + someOf(names));
}

std::string ofLocks(const ClusterState& copy, const ClusterState& restored) {
  const std::size_t released = copy.locks.size() - restored.locks.size();
  const std::string held = released == 0 ? ""
                                         : "; of " + counted(copy.locks.size(), "held lock") + " " +
                                               counted(released, "is", "are") + " released";
  if (restored.lockWait == Duration{})
    return "locks are granted immediately, although an earlier holder may still run" + held;
  const std::string wait = formatDuration(restored.lockWait);
  return "nobody gets a lock for " + wait + " after the start, because a holder from before may still run" +
         held + ". If a holder had a ttl above " + wait + ", give --lock-wait";
}

std::string ofServices(const ClusterState& copy, const ClusterState& restored) {
  const std::string since = "services registered since " + rfc3339Seconds(copy.lastStamp) + " are unknown";
  if (restored.nodes.size() > 1) return since;
  if (restored.parkedServices.empty()) return since;
  return since + "; " + std::to_string(restored.parkedServices.size()) +
         " services of the other nodes come back when these join, and are critical until their checks pass";
}

std::string ofGroups(const ClusterState& copy, const ClusterState& restored) {
  std::vector<std::string> names;
  Duration longest{};
  for (const auto& group : restored.groups) {
    names.push_back(group.key);
    longest = std::max(longest, group.value.settings.maxTtl);
  }
  return "all workers of " + someOf(names) +
         " join again, and get nothing for their group's max_ttl (up to " + formatDuration(longest) +
         ") after the start, because a worker from before may still run. " +
         "If none does: clusterkit group resume GROUP. Groups and tasks made since " +
         rfc3339Seconds(copy.lastStamp) + " are unknown";
}

bool hadOnlyCopyHooks(const ClusterState& copy) {
  for (const auto& entry : copy.stores)
    if (reportsForItself(&entry.value)) return false;
  return usesHooks(copy);
}

std::string ofPartitions(const ClusterState& copy, const ClusterState& restored) {
  if (tracksStores(restored) && hadOnlyCopyHooks(copy))
    return "all " + std::to_string(restored.partitions->partitionCount()) +
           " are offline at first: start the nodes and servers of " + someOf(awaitedApplications(restored)) +
           ", and of nodes that joined later. Then run clusterkit adopt";
  if (tracksStores(restored))
    return "all " + std::to_string(restored.partitions->partitionCount()) +
           " wait until the application stores that have their data offer it: start the nodes and stores "
           "of " +
           someOf(awaitedApplications(restored)) +
           ", and of nodes that joined later. For stores that are lost: " +
           "clusterkit promote --all --lose-writes";
  if (restored.nodes.size() > 1)
    return "keep their owners; a node that has not joined within rebalance.grace loses its partitions";
  if (!isSafe(restored) && restored.level >= kRestoredOwnersLevel) {
    const MissingOwners missing = missingOwners(restored);
    const std::string merges = "the data of the other nodes is merged when they join under their old IDs";
    if (missing.nodes.empty()) return merges;
    return merges + "; " + counted(missing.partitions.size(), "has", "have") +
           " no copy on this node, and will begin empty unless " + someOf(missing.nodes) + " join within " +
           formatDuration(kRestoredOwnersWait) + " of its start";
  }
  const auto empty = restored.health.partitionsOffline;
  return (empty == 0 ? "" : std::to_string(empty) + " had no copy on this node, and begin empty; ") +
         "the other nodes copy from this one" +
         (isSafe(restored) ? ", and their stores drop what they have" : "");
}

}  // namespace

LifeOptions lifeOptionsOf(const Arguments& arguments) {
  LifeOptions options;
  options.keepsLevel = arguments.has("--keep-level");
  options.keepsNodes = arguments.has("--keep-nodes");
  const auto value = arguments.value("--lock-wait");
  if (!value) return options;
  options.lockWait = parseDuration(*value);
  if (!options.lockWait || *options.lockWait > kMaxLockWait)
    throw UsageError("--lock-wait " + inQuotes(*value) + ": expected a time from 0s to " +
                     formatDuration(kMaxLockWait));
  return options;
}

std::vector<Difference> differencesOf(const ClusterState& copy, const ClusterState& restored) {
  std::vector<Difference> all{{"values", "writes since " + rfc3339Seconds(copy.lastStamp) + " are gone"},
                              {"tokens", ofTokens(copy)},
                              {"locks", ofLocks(copy, restored)},
                              {"services", ofServices(copy, restored)},
                              {"partitions", ofPartitions(copy, restored)}};
  if (!restored.groups.empty()) all.push_back({"groups", ofGroups(copy, restored)});
  const bool mayKeep = restored.level > std::max(copy.level, kOldestLiveLevel);
  const char* advice = mayKeep ? "; --keep-level lets those of version 0.8 run" : "";
  if (restored.level > copy.level)
    all.push_back({"versions", "the feature level rises from " + std::to_string(copy.level) + " to " +
                                   std::to_string(restored.level) + ", so older nodes are refused" + advice});
  return all;
}

void announce(const Session& session, const std::vector<Difference>& differences, Facts& facts) {
  if (session.output == Output::Json) {
    JsonText afterwards;
    afterwards.beginObject();
    for (const auto& [subject, text] : differences) afterwards.field(subject, text);
    facts.setJson("afterwards", afterwards.endObject().take());
    return;
  }
  Printer error = standardError();
  error.line("What will be different afterwards:");
  for (const auto& [subject, text] : differences)
    error.spans(
        {"  ", {subject, Tone::Strong, std::string_view(subject) == "values" ? "keys" : ""}, ": " + text});
}

}  // namespace clusterkit::cli
