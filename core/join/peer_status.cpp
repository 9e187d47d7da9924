#include "join/peer_status.hpp"

#include <sstream>

#include "base/cluster_generation.hpp"
#include "base/json_body.hpp"
#include "base/text.hpp"
#include "http/client/http_client.hpp"
#include "http/client/node_url.hpp"

namespace clusterkit {
namespace {

std::uint64_t parseHex(const JsonBody& body, std::string_view name) {
  return parseHex64(body.text(name).value_or("")).value_or(0);
}

}  // namespace

std::optional<ScannedPeer> parsePeerStatus(const std::string& address, std::string_view status) {
  try {
    const JsonBody body(status);
    const auto node = body.object("node");
    const auto cluster = body.object("cluster");
    if (!node || !cluster) return std::nullopt;
    ScannedPeer seen;
    seen.address = address;
    seen.node = node->text("id").value_or("");
    seen.peer.member = MemberId(parseHex(*node, "member"));
    seen.cluster = ClusterId(parseHex(*cluster, "id"));
    seen.clusterName = cluster->text("name").value_or("");
    seen.level = static_cast<FeatureLevel>(cluster->number("feature_level").value_or(0));
    seen.isMigrating = cluster->flag("migrating") == true;
    const std::string role = body.text("role").value_or("");
    seen.runsConsensus = role != "not_started" && role != "removed";
    if (body.isObject("leader")) seen.leader = body.requiredObject("leader").text("id").value_or("");
    seen.commitIndex = LogIndex(body.number("commit_index").value_or(0));
    seen.leadsAlone = role == "leader" && body.texts("voters").size() == 1;
    const auto engine = body.object("engine");
    seen.nonVoter = node->flag("voter") == false && !(engine && engine->flag("quorum_outside") == true);
    if (const auto peer = body.object("peer")) {
      seen.peer.endpoint = peer->text("transport_address").value_or("");
      seen.peer.publicKey = bytesOfHex(peer->text("transport_key").value_or("")).value_or("");
      seen.boot = parseHex(*peer, "boot");
      seen.previousBoot = parseHex(*peer, "previous_boot");
    }
    if (const auto forming = body.object("forming")) seen.founder = forming->text("founder").value_or("");
    for (const JsonBody& plugin : body.objects("plugins"))
      seen.plugins.note(plugin.text("kind").value_or(""), plugin.text("id").value_or(""),
                        plugin.text("state").value_or(""));
    return seen;
  } catch (const JsonError&) {
    return std::nullopt;
  }
}

std::optional<std::string> whyNotBeside(const ScannedPeer& peer) {
  if (!peer.cluster || !peer.runsConsensus || peer.isMigrating || peer.level >= kOldestLiveLevel)
    return std::nullopt;
  return peer.node + " at " + peer.address + " runs the cluster at feature level " +
         std::to_string(peer.level) +
         ", which this version cannot join. Either stop all nodes and start them with this version, or first "
         "upgrade them to 0.8 and run 'clusterkit upgrade finish'";
}

std::string toText(const Asker& asker) {
  return asker.address + ' ' + hex64(asker.member.value) + ' ' + hex64(asker.boot) + ' ' +
         hex64(asker.cluster.value) + ' ' + asker.expected;
}

std::optional<Asker> parseAsker(const std::string& text) {
  std::istringstream words(text);
  std::string member, boot, cluster;
  Asker asker;
  words >> asker.address >> member >> boot >> cluster >> asker.expected;
  const auto memberId = parseHex64(member), bootNumber = parseHex64(boot), clusterId = parseHex64(cluster);
  if (!http::isPeerAddress(asker.address) || !memberId || !bootNumber || !clusterId) return std::nullopt;
  asker.member = MemberId(*memberId);
  asker.boot = *bootNumber;
  asker.cluster = ClusterId(*clusterId);
  return asker;
}

ClusterId successorOf(ClusterId own, std::span<const ScannedPeer> seen) {
  ClusterId latest;
  for (const ScannedPeer& each : seen)
    if (supersedes(each.cluster, latest ? latest : own)) latest = each.cluster;
  return latest;
}

}  // namespace clusterkit
