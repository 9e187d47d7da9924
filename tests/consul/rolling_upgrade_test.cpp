// While older nodes are members, a newer node takes what they take.
#include "consul_fixture.hpp"

namespace clusterkit::consul {
namespace {

class ConsulDuringUpgrade : public ConsulTest {
 protected:
  ConsulDuringUpgrade() : ConsulTest(1) {}
};

TEST_F(ConsulDuringUpgrade, ARegistrationWorksAsBeforeAndTheLogSaysOnceWhatItLacks) {
  const std::string body = R"({"Name":"web","TaggedAddresses":{"wan":{"Address":"a"}},)"
                           R"("Check":{"TCP":"a:1","Interval":"1s","FailuresBeforeCritical":3}})";
  for (int i = 0; i < 2; ++i) EXPECT_EQ(put("agent/service/register", body).status, 200);
  EXPECT_THAT(ignored(), testing::ElementsAre("service 'web': TaggedAddresses, FailuresBeforeCritical"));
  EXPECT_THAT(bodyOf("agent/service/web"), Not(HasSubstr("wan")));
  cluster_.upgrade();
  put("agent/service/register", body);
  EXPECT_THAT(bodyOf("agent/service/web"), HasSubstr("wan"));
}

TEST_F(ConsulDuringUpgrade, TheLogWarnsOfWhatWillBeRefusedAfterwards) {
  const std::string body = R"({"Node":"far","Address":"a","ID":"7","Odd":1,)"
                           R"("Service":{"Service":"db","Connect":{"Native":true}}})";
  EXPECT_EQ(put("catalog/register", body).body, "true");
  EXPECT_THAT(ignored(), testing::ElementsAre("node 'far': Odd, ID, Connect"));
  cluster_.upgrade();
  EXPECT_EQ(put("catalog/register", body).status, 400);
}

TEST_F(ConsulDuringUpgrade, WhatOlderNodesRefuseNamesTheLevelThatItNeeds) {
  EXPECT_THAT(put("agent/check/register", R"({"Name":"c","GRPC":"a:1","Interval":"1s"})").body,
              StartsWith("a gRPC check needs feature level 2"));
  EXPECT_THAT(
      put("agent/service/register", R"({"Name":"web","Tags":[")" + std::string(1025, 't') + "\"]}").body,
      HasSubstr("needs feature level 2"));
  EXPECT_EQ(bodyOf("agent/services"), "{}");
}

TEST_F(ConsulDuringUpgrade, TheSameValueGetsANewIndexAsOnOlderNodes) {
  put("kv/a", "1");
  const std::uint64_t first = indexOf(get("kv/a"));
  put("kv/a", "1");
  EXPECT_EQ(indexOf(get("kv/a")), first + 1);
  EXPECT_THAT(put("txn", R"([{"KV":{"Verb":"set","Key":"a","Value":"MQ=="}}])").body,
              HasSubstr("\"ModifyIndex\":" + std::to_string(first + 2) + "}"));
}

}  // namespace
}  // namespace clusterkit::consul
