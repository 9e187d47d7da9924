#include "torture/etcd_nemesis.hpp"

#include <gtest/gtest.h>
#include <signal.h>

#include <iostream>
#include <utility>

namespace clusterkit::test {
namespace {

// Elections and leases are short, so that one strike outlasts them.
EtcdServers::Wish onLastHosts(const OwnNetwork& network) {
  EtcdServers::Wish wish{.members = {}, .flags = {"--heartbeat-interval=50", "--election-timeout=500"}};
  for (std::size_t host = network.size() - EtcdNemesis::kMembers + 1; host <= network.size(); ++host)
    wish.members.push_back({network.host(host).address, network.host(host).launcher});
  return wish;
}

}  // namespace

EtcdNemesis::EtcdNemesis(OwnNetwork& network, std::size_t nodes, std::uint64_t seed)
    : network_(network), nodes_(nodes), servers_(onLastHosts(network)), dice_(~seed) {}

Settings EtcdNemesis::nodeSettings(Settings more) const {
  more.insert({{"consensus.lease", "1s"}, {"consensus.timeout", "500ms"}, {"consensus.compact", "true"}});
  return servers_.nodeSettings(std::move(more));
}

void EtcdNemesis::strike() {
  if (!dice_.oneIn(2)) return;
  ++strikes_;
  std::cout << "    and " << strikeOnce() << std::endl;
}

std::string EtcdNemesis::strikeOnce() {
  const std::size_t one = dice_.oneIn(2) ? any() : leaderOrAny();
  const bool all = dice_.oneIn(4);
  const std::string whom = all ? "all members of etcd" : "etcd's member " + std::to_string(one);
  const auto forThem = [&](const auto& act) {
    for (std::size_t member = 1; member <= kMembers; ++member)
      if (all || member == one) act(member);
  };
  switch (dice_.below(5)) {
    case 0:
      forThem([&](std::size_t member) {
        servers_.process(member).kill9();
        killed_.insert(member);
      });
      return "kill -9 of " + whom;
    case 1:
      forThem([&](std::size_t member) { servers_.process(member).signal(SIGSTOP); });
      return "SIGSTOP of " + whom;
    case 2:  // the nodes still reach it
      forThem([&](std::size_t member) {
        for (std::size_t other = 1; other <= kMembers; ++other) {
          if (other == member) continue;
          network_.cut(hostOf(member), hostOf(other));
          network_.cut(hostOf(other), hostOf(member));
        }
      });
      return whom + " cut off from the other members";
    case 3: forThem([&](std::size_t member) { network_.isolate(hostOf(member)); }); return whom + " cut off";
    default: return cutNode(!all);
  }
}

std::size_t EtcdNemesis::leaderOrAny() {
  for (std::size_t member = 1; member <= kMembers; ++member)
    if (servers_.leads(member)) return member;
  return any();
}

// With only the responses lost, a node's writes arrive and it cannot know.
std::string EtcdNemesis::cutNode(bool fromAll) {
  const std::size_t node = dice_.between(std::uint64_t(1), nodes_), one = any();
  const bool onlyResponses = dice_.oneIn(2);
  for (std::size_t member = 1; member <= kMembers; ++member) {
    if (!fromAll && member != one) continue;
    network_.cut(hostOf(member), node);
    if (!onlyResponses) network_.cut(node, hostOf(member));
  }
  return "node-" + std::to_string(node) + (onlyResponses ? " does not hear " : " cut off from ") +
         (fromAll ? "etcd" : "etcd's member " + std::to_string(one));
}

void EtcdNemesis::heal() {
  for (std::size_t member = 1; member <= kMembers; ++member) {
    servers_.process(member).signal(SIGCONT);
    if (servers_.process(member).running()) continue;
    EXPECT_TRUE(killed_.contains(member)) << "etcd's member " << member << " ended by itself";
    servers_.start(member);
  }
  killed_.clear();
}

}  // namespace clusterkit::test
