#include "cli/local/running_cluster.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "base/cluster_generation.hpp"
#include "cli/common/answers.hpp"
#include "cli/common/node_access.hpp"

namespace clusterkit::cli {
namespace {

constexpr http::ClientTimeouts kGlance{std::chrono::milliseconds(500), std::chrono::seconds(1),
                                       std::chrono::seconds(2)};

// Whether a node listens there that asks for TLS or a token.
bool isGuardedNode(const std::string& address) try {
  const http::ClientAnswer answer = http::HttpClient(address, kGlance).get("/v1/status");
  return (answer.status == 400 || answer.status == 401) && answer.body.starts_with(R"({"error":{"code":)");
} catch (const http::ClientError&) {
  return false;  // nobody is there
}

// Says which node of the copy's cluster takes part, or may do so; empty when there is none.
// The seeds matter where the nodes have been replaced since the backup.
std::string runningOf(const ClusterState& copy, const std::vector<std::string>& seeds,
                      const std::shared_ptr<const http::ClientAccess>& access) {
  std::vector<std::pair<std::string, std::string>> asked;  // Each address comes with its description.
  for (const auto& entry : copy.nodes)
    asked.emplace_back(entry.value->spec.httpAddress,
                       "node " + entry.key + " at " + entry.value->spec.httpAddress);
  for (const std::string& seed : seeds)
    if (std::ranges::none_of(asked, [&seed](const auto& known) { return known.first == seed; }))
      asked.emplace_back(seed, "the seed " + seed);
  for (const auto& [address, who] : asked) {
    try {
      const JsonBody status = answerIn(clientFor(address, access, kGlance)->get("/v1/status").body);
      if (const auto cluster = status.object("cluster")) {
        const ClusterId id(std::stoull(cluster->requiredText("id"), nullptr, 16));
        if (!status.has("problem") && sameCluster(id, copy.facts->id))
          return who + " of this cluster still runs";
        continue;
      }
    } catch (const std::exception&) {
      // nobody there, somebody else, or a node that does not trust this command
    }
    if (isGuardedNode(address))
      return "without a token or a CA that it accepts, " + who +
             " does not tell its cluster: it may be one of this cluster that still runs";
  }
  return {};
}

bool respondsToStatus(const Session& session) try {
  return clientFor(session.client.address(), session.client.access(), kGlance)->get("/v1/status").status ==
         200;
} catch (const http::ClientError&) {
  return false;
}

}  // namespace

std::string findRunningNode(const Session& session, const StoppedNode& stopped, const ClusterState& state) {
  std::vector<std::string> seeds = stopped.configuredPeers();
  // The CLI's own address is only a guess, so a node there that hides its cluster is no reason to refuse.
  if (seeds.empty() && respondsToStatus(session)) seeds.push_back(session.client.address());
  return runningOf(state, seeds, session.client.access());
}

}  // namespace clusterkit::cli
