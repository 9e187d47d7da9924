#include "diagnosis/evenness.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "base/api_states.hpp"
#include "base/reported_state.hpp"
#include "cluster/model/rebalance.hpp"

namespace clusterkit::diagnosis {
namespace {

using Shares = std::map<std::string, EvennessResponse::Share>;

constexpr std::size_t kMaxNamed = 5;  // names in one finding

// Returns an empty object if the node cannot serve the resource, as a leader that was just elected cannot.
JsonBody optionalResponse(Source& client, const std::string& target) {
  const http::ClientAnswer response = client.get(target);
  return client.parse(response.status == 200 ? response.body : "{}");
}

std::vector<std::string> parseOwners(const JsonBody& partition) {
  std::vector<std::string> owners = partition.texts("replica_nodes");
  if (const std::string primary = partition.text("primary_node").value_or(""); !primary.empty())
    owners.insert(owners.begin(), primary);
  return owners;
}

void countOwners(EvennessResponse& map, const std::vector<std::string>& owners,
                 std::int64_t EvennessResponse::Share::*number) {
  if (!owners.empty()) ++(map.primaries[owners.front()].*number);
  for (const std::string& owner : owners) ++(map.copies[owner].*number);
}

// Returns "node-1 has 64 instead of 22, ...", with the largest difference first. The result is empty if each
// node has its share.
std::string differencesIn(const Shares& shares) {
  std::vector<std::pair<std::string, EvennessResponse::Share>> nodes(shares.begin(), shares.end());
  std::ranges::stable_sort(nodes, {},
                           [](const auto& node) { return -std::abs(node.second.has - node.second.wanted); });
  std::vector<std::string> parts;
  for (const auto& [node, share] : nodes)
    if (share.has != share.wanted)
      parts.push_back(node + " has " + std::to_string(share.has) + " instead of " +
                      std::to_string(share.wanted));
  return firstOf(parts);
}

std::string helpForPrimaries(const EvennessResponse& map) {
  if (map.cancelled) return "the last rebalance was cancelled, and clusterkit rebalance starts another one";
  if (map.evenAfter.empty())
    return "clusterkit rebalance spreads them now, and with clusterkit rebalance settings even_after=1m the "
           "cluster does it automatically";
  return "they go back to a node that has been up and in sync for " + map.evenAfter +
         ", or now with clusterkit rebalance";
}

}  // namespace

std::string firstOf(const std::vector<std::string>& parts) {
  std::string text;
  for (std::size_t i = 0; i < std::min(parts.size(), kMaxNamed); ++i) text += (i == 0 ? "" : ", ") + parts[i];
  return parts.size() > kMaxNamed ? text + " and " + std::to_string(parts.size() - kMaxNamed) + " more"
                                  : text;
}

EvennessResponse askEvenness(Source& client, bool mayHavePins) {
  const JsonBody rebalance = optionalResponse(client, "/v1/rebalance");
  if (stateIn<RebalanceStatus>(rebalance, "state") != RebalanceStatus::Idle || rebalance.has("mass_failure"))
    return {};
  std::map<std::string, JsonBody> moves;
  for (const JsonBody& move : optionalResponse(client, "/v1/rebalance?dry_run=true").objects("moves"))
    moves.emplace(move.requiredText("partition"), move);
  if (moves.empty() && !mayHavePins) return {};
  EvennessResponse map;
  for (const JsonBody& partition : optionalResponse(client, "/partitions").objects("partitions")) {
    const std::string id = partition.requiredText("id");
    const std::vector<std::string> owners = parseOwners(partition);
    const auto move = moves.find(id);
    if (move != moves.end() && move->second.texts("from") != owners) return {};
    countOwners(map, owners, &EvennessResponse::Share::has);
    countOwners(map, move != moves.end() ? move->second.texts("to") : owners,
                &EvennessResponse::Share::wanted);
    const std::string primary = owners.empty() ? "nobody" : owners.front();
    if (const auto pin = partition.text("pinned_to"); pin && *pin != primary)
      map.missedPins.push_back({id, *pin, primary});
  }
  map.evenAfter = optionalResponse(client, "/v1/rebalance/settings").text("even_after").value_or("");
  if (map.evenAfter == "0s") map.evenAfter.clear();
  const auto last = rebalance.object("last");
  map.cancelled = last && stateIn<RebalanceOutcome>(*last, "outcome") == RebalanceOutcome::Cancelled;
  return map;
}

std::vector<std::string> findingsOn(const EvennessResponse& map) {
  std::vector<std::string> findings;
  if (const std::string copies = differencesIn(map.copies); !copies.empty())
    findings.push_back("the copies are uneven (" + copies + "): clusterkit rebalance spreads them");
  if (const std::string primaries = differencesIn(map.primaries); !primaries.empty())
    findings.push_back("the primaries are uneven (" + primaries + "): " + helpForPrimaries(map));
  std::vector<std::string> pins;
  pins.reserve(map.missedPins.size());
  for (const auto& pin : map.missedPins)
    pins.push_back(pin.partition + " is at " + pin.primary + " instead of " + pin.node);
  if (!pins.empty())
    findings.push_back(
        "pinned primaries are elsewhere (" + firstOf(pins) +
        "): they go back when their node is active and in sync; clusterkit unpin removes a pin");
  return findings;
}

}  // namespace clusterkit::diagnosis
