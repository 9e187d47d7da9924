// Three nodes have the same seeds and no data. Who founds the cluster, and when?
#include "join/formation.hpp"

#include <gmock/gmock.h>

namespace clusterkit {
namespace {

using testing::HasSubstr;

const std::vector<std::string> kSeeds = {"b:1", "a:1", "c:1"};

Asker nodeAt(const std::string& address) { return {address, MemberId(address.front()), 1, {}}; }

SeedResponse emptyAt(const std::string& address, const std::string& founder = "a:1") {
  ScannedPeer seen;
  seen.peer.member = nodeAt(address).member;
  seen.boot = 1;
  seen.founder = founder;
  return {address, seen};
}

SeedResponse memberAt(const std::string& address) {
  SeedResponse response = emptyAt(address);
  response.seen->founder.reset();
  return response;
}

std::string waitsFor(const std::string& self, const std::vector<SeedResponse>& responses) {
  return whyNotBootstrap(responses, nodeAt(self)).value_or("nothing");
}

TEST(Founding, IsTheFirstAddressesTaskOnly) {
  EXPECT_EQ(bootstrapSeedAmong(kSeeds), "a:1");
  const std::vector<SeedResponse> all = {emptyAt("b:1"), emptyAt("a:1"), emptyAt("c:1")};
  EXPECT_EQ(waitsFor("a:1", all), "nothing");
  EXPECT_THAT(waitsFor("b:1", all), HasSubstr("a:1, the first of the seeds, has to bootstrap the cluster"));
  EXPECT_THAT(waitsFor("c:1", all), HasSubstr("a:1"));
}

TEST(Founding, NeedsAMajority) {
  EXPECT_EQ(waitsFor("a:1", {{"b:1", {}}, {"a:1", {}}, emptyAt("c:1")}), "nothing");
  EXPECT_THAT(waitsFor("a:1", {{"b:1", {}}, {"a:1", {}}, {"c:1", {}}}), HasSubstr("1 of 3"));
}

TEST(Founding, DoesNotHappenBesideDataOfACluster) {
  EXPECT_THAT(waitsFor("a:1", {memberAt("b:1"), emptyAt("a:1"), emptyAt("c:1")}),
              HasSubstr("b:1 is part of a cluster"));
}

TEST(Founding, IsNobodysTaskWhoIsNoSeed) {
  EXPECT_THAT(waitsFor("d:1", {emptyAt("b:1"), emptyAt("a:1"), emptyAt("c:1")}),
              HasSubstr("it is not among its seeds"));
}

TEST(Founding, DoesNotHappenTwiceWhenSeedsDiffer) {
  EXPECT_THAT(waitsFor("a:1", {emptyAt("b:1", "b:1"), emptyAt("a:1"), emptyAt("c:1")}),
              HasSubstr("b:1 has other seeds"));
}

SeedResponse nonVoterAt(const std::string& address) {
  SeedResponse response = emptyAt(address, address);
  response.seen->nonVoter = true;
  return response;
}

TEST(Founding, LeavesNonVotersOutOfTheOrderAndTheMajority) {
  const std::vector<SeedResponse> all = {nonVoterAt("a:1"), emptyAt("b:1"), emptyAt("c:1")};
  EXPECT_EQ(waitsFor("b:1", all), "nothing");
  EXPECT_THAT(waitsFor("c:1", all), HasSubstr("b:1, the first of the seeds"));
  EXPECT_THAT(waitsFor("b:1", {nonVoterAt("a:1"), emptyAt("b:1"), {"c:1", {}}}), HasSubstr("1 of 2"));
  EXPECT_THAT(waitsFor("b:1", {{"a:1", {}}, emptyAt("b:1"), emptyAt("c:1")}), HasSubstr("a:1, the first"));
}

TEST(Founding, DoesNotHappenBesideANonVoterWithData) {
  SeedResponse member = nonVoterAt("a:1");
  member.seen->founder.reset();
  EXPECT_THAT(waitsFor("b:1", {member, emptyAt("b:1")}), HasSubstr("a:1 is part of a cluster"));
}

TEST(Founding, IsNeverTheTaskOfANonVoter) {
  Asker self = nodeAt("a:1");
  self.nonVoter = true;
  EXPECT_EQ(whyNotBootstrap(std::vector<SeedResponse>{{"a:1", {}}}, self), kNonVoterNeedsSeeds);
  EXPECT_THAT(whyNotBootstrap(std::vector<SeedResponse>{{"a:1", {}}, emptyAt("b:1")}, self).value(),
              HasSubstr("waits for a seed"));
}

// As in a template for one node; but a name may stand for many nodes, of which it has reached itself.
TEST(Founding, OfOneSeedIsForTheNodeThatHasThisAddress) {
  EXPECT_EQ(waitsFor("a:1", {{"a:1", {}}}), "nothing");
  SeedResponse name = emptyAt("a:1");
  name.seed = "all-nodes:1";
  EXPECT_THAT(waitsFor("a:1", {name}), HasSubstr("all-nodes:1 is this node itself"));
}

TEST(Founding, KnowsTheNodeItselfByWhoResponds) {
  SeedResponse self = emptyAt("a:1");
  self.seed = "a.example:1";
  EXPECT_EQ(waitsFor("a:1", {self, emptyAt("b.example:1")}), "nothing");
}

}  // namespace
}  // namespace clusterkit
