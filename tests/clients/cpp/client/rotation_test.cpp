#include "clients/cpp/client/rotation.hpp"

#include <gtest/gtest.h>

#include "clients/cpp/client/connections.hpp"
#include "support/answering_server.hpp"
#include "support/full_listener.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

const MonotonicTime kNow{1h};

TEST(Rotation, StaysWithANodeThatResponds) {
  Rotation rotation(3);
  EXPECT_EQ(rotation.choose(kNow), 0u);
  EXPECT_EQ(rotation.choose(kNow + 1h), 0u);
}

TEST(Rotation, LeavesASilentNodeAloneForAWhile) {
  Rotation rotation(2);
  rotation.silent(0, kNow);
  EXPECT_EQ(rotation.choose(kNow), 1u);
  rotation.moveOn(1);
  EXPECT_EQ(rotation.choose(kNow), 1u) << "the silent one rests";
  rotation.moveOn(1);
  EXPECT_EQ(rotation.choose(kNow + Rotation::kSkipTime), 0u);
}

TEST(Rotation, AsksTheOneThatWasSilentFirstWhenAllAre) {
  Rotation rotation(3);
  for (const std::size_t node : {1u, 0u, 2u})
    rotation.silent(node, kNow + std::chrono::milliseconds(node == 1 ? 0 : 1));
  EXPECT_EQ(rotation.choose(kNow + 2ms), 1u);
}

TEST(Rotation, SeveralFailuresAtOneNodeMoveOnOnce) {
  Rotation rotation(3);
  rotation.silent(0, kNow);
  rotation.silent(0, kNow);
  EXPECT_EQ(rotation.choose(kNow), 1u);
}

struct FirstNode {
  bool isGateway = false;
  bool refuses = false;  // It refuses connections instead of staying silent.
};

// Returns the next seven choices after node 0 has responded last, while no node responds.
std::string attemptsAfterResponse(FirstNode first) {
  Rotation rotation(7);
  rotation.responded(0, first.isGateway);
  std::string attempts;
  for (MonotonicTime now = kNow; attempts.size() < 7; now += 3s) {
    const std::size_t node = rotation.choose(now);
    attempts += std::to_string(node);
    node == 0 && first.refuses ? rotation.refused(node, now) : rotation.silent(node, now);
  }
  return attempts;
}

TEST(Rotation, RetriesOnlyAGatewayBetweenSilentNodes) {
  EXPECT_EQ(attemptsAfterResponse({.isGateway = true, .refuses = true}), "0102030");
  EXPECT_EQ(attemptsAfterResponse({.isGateway = true, .refuses = false}), "0120340");
  EXPECT_EQ(attemptsAfterResponse({.isGateway = false, .refuses = true}), "0123456");
}

TEST(Rotation, StaysWithAGatewayWhenItRespondsAgain) {
  Rotation rotation(5);
  rotation.responded(0, true);
  rotation.refused(0, kNow);
  rotation.silent(1, kNow);
  rotation.responded(rotation.choose(kNow), true);
  EXPECT_EQ(rotation.choose(kNow), 0u);
}

TEST(Rotation, ReturnsToARestartedBalancerWhenPacketsToTheMembersAreDropped) {
  const test::FullListener members[5];
  std::string list;
  for (const auto& member : members) list += "127.0.0.1:" + std::to_string(member.port()) + ",";
  test::AnsweringServer balancer([&list](const std::string&) {
    return "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\nX-ClusterKit-Index: 1\r\n"
           "X-ClusterKit-Members: " +
           list + "\r\n\r\n";
  });
  const std::vector addresses{balancer.address()};
  Connections connections(addresses, accessOf({.followMembers = true}, addresses));
  const NodeRequest request{.target = "/"};
  connections.askOne(request, 20s);
  balancer.stop();
  EXPECT_THROW(connections.askOne(request, 20s), http::ClientError);
  balancer.start();
  EXPECT_THROW(connections.askOne(request, 20ms), http::ClientError);
  for (int i = 0; i < 2; ++i) EXPECT_EQ(connections.askOne(request, 20s).status, 200);
}

}  // namespace
}  // namespace clusterkit
