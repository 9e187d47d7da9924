#include "controller/join_check.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "controller/cluster_sim.hpp"

namespace clusterkit {
namespace {

using test::ClusterSim;
using ::testing::HasSubstr;

std::string refusalOf(const ClusterSim& sim, const NodeSpec& node, const JoinClaims& claims = {}) {
  const auto refusal = joinRefusal(sim.state(), node, claims);
  return refusal ? refusal->text : "";
}

TEST(JoinCheck, AMemberComesBackUnderTheNumberOfItsNewestStartOnly) {
  const ClusterSim sim({}, 2);
  NodeSpec node = sim.node(2).spec;
  EXPECT_EQ(refusalOf(sim, node), "") << "a repeated question";
  ++node.boot;
  EXPECT_EQ(refusalOf(sim, node), "");
  node.boot = sim.node(2).spec.boot - 1;
  EXPECT_THAT(refusalOf(sim, node), HasSubstr("has been started again since"));
}

TEST(JoinCheck, AMovedFolderIsTheOneThatRanLast) {
  const ClusterSim sim({}, 2);
  NodeSpec node = sim.node(2).spec;
  node.transportAddress = "127.0.0.1:9";
  JoinClaims claims;
  claims.previousBoot = node.boot++;
  EXPECT_EQ(refusalOf(sim, node, claims), "");
  --*claims.previousBoot;
  EXPECT_THAT(refusalOf(sim, node, claims), HasSubstr("is an older copy"));
}

TEST(JoinCheck, AMemberMayChangeItsKeyButNotTheNameInItsCertificate) {
  const auto refusal = [](const std::string& known, const std::string& told, std::uint64_t teller = 1) {
    Member member{};
    member.peer = {MemberId(1), "a:1", known};
    return certificateRefusal({&member, 1}, {MemberId(teller), "b:1", told}).value_or("");
  };
  EXPECT_THAT(refusal("certificate of red", "certificate of blue"),
              HasSubstr("its certificate is of 'blue', and the member is known as 'red'"));
  EXPECT_EQ(refusal("certificate of red", "certificate of red"), "");
  EXPECT_EQ(refusal("certificate of red", "certificate of blue", 2), "") << "another member";
  for (const char* ofOtherTransport : {"", "0123456789012345678901234567890123456789"}) {
    EXPECT_EQ(refusal(ofOtherTransport, "certificate of red"), "");
    EXPECT_EQ(refusal("certificate of red", ofOtherTransport), "");
  }
}

TEST(JoinCheck, AVoterDoesNotComeBackWithoutItsLog) {
  const Member members[] = {{{MemberId(1), "a:1", ""}, MemberKind::Voter},
                            {{MemberId(2), "b:1", ""}, MemberKind::Learner}};
  JoinClaims claims;
  claims.protocol = kProtocol;
  EXPECT_THAT(forgetfulVoterRefusal(members, MemberId(1), claims).value_or(""), HasSubstr("has no log"));
  EXPECT_FALSE(forgetfulVoterRefusal(members, MemberId(2), claims));
  claims.cluster = ClusterId(7);
  EXPECT_FALSE(forgetfulVoterRefusal(members, MemberId(1), claims));
}

TEST(JoinCheck, ALiveNodesIdAndAddressesAreItsOwn) {
  const ClusterSim sim({}, 2);
  NodeSpec other = sim.node(2).spec;
  other.member = MemberId(99);
  EXPECT_THAT(refusalOf(sim, other), HasSubstr("is in use by a live node"));
  other.id = "another";
  other.transportAddress = "127.0.0.1:9";
  EXPECT_THAT(refusalOf(sim, other), HasSubstr("http address"));
}

TEST(JoinCheck, WhatTheNodeBelievesOfTheClusterMustBeSo) {
  const ClusterSim sim({}, 2);
  NodeSpec node = sim.node(2).spec;
  JoinClaims claims;
  claims.partitionCount = sim.state().facts->partitionCount + 1;
  EXPECT_THAT(refusalOf(sim, node, claims), HasSubstr("cluster.partition_count: the node says"));
  node.member = {};
  EXPECT_THAT(refusalOf(sim, node), HasSubstr("names no member id"));
}

}  // namespace
}  // namespace clusterkit
