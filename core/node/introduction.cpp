#include "node/introduction.hpp"

#include <utility>

#include "controller/join_check.hpp"
#include "join/join_message.hpp"

namespace clusterkit {

std::vector<std::string> formatAddresses(const std::vector<Address>& addresses) {
  std::vector<std::string> all;
  for (const Address& address : addresses) all.push_back(toString(address));
  return all;
}

Introduction::Introduction(Startup& startup, const LocalMember& member, const Settings& settings)
    : startup_(startup),
      member_(member),
      settings_(settings),
      seeds_(formatAddresses(settings.cluster.seeds)) {}

std::string Introduction::joinRequest() const {
  facade::JoinRequest request;
  request.node = member_.self();
  if (const ClusterId id = startup_.identity().cluster) request.claims.cluster = id;
  // The node claims only what its configuration sets. For the rest it accepts the cluster's values.
  const ClusterSettings& cluster = settings_.cluster;
  if (settings_.given.contains("cluster.name")) request.claims.clusterName = cluster.name;
  if (settings_.given.contains("cluster.partition_count"))
    request.claims.partitionCount = cluster.partitionCount;
  if (startup_.restarted()) request.claims.previousBoot = startup_.previousBoot();
  request.claims.protocol = kProtocol;
  PluginNames names = plugins();
  // A member may have missed the change to its next consensus.
  if (startup_.restarted() && !names.nextConsensus.empty()) names.consensus.clear();
  return http::joinRequestBody(request, names);
}

Asker Introduction::asker() const {
  const Identity& identity = startup_.identity();
  return {.address = member_.self().httpAddress,
          .member = identity.member,
          .boot = identity.boot,
          .cluster = identity.cluster,
          .plugins = plugins(),
          .nonVoter = isNonVoter()};
}

bool Introduction::isNonVoter() const {
  return !settings_.node.voter && !startup_.stack().consensus().quorumOutside();
}

std::vector<std::string> Introduction::otherSeeds() const {
  std::vector<std::string> others = seeds_;
  std::erase(others, member_.self().httpAddress);
  return others;
}

bool Introduction::reloadSeeds() {
  const std::vector<std::string> before = std::exchange(seeds_, formatAddresses(settings_.cluster.seeds));
  return before != seeds_;
}

}  // namespace clusterkit
