// What nodes learn of each other from a status and from who asks for it.
#include "join/peer_status.hpp"

#include <gmock/gmock.h>

namespace clusterkit {
namespace {

TEST(ScannedPeer, AStatusSaysWhoIsThereAndHowToReachIt) {
  const auto seen = parsePeerStatus("10.0.0.2:1", R"({"node":{"id":"n2","member":"0b"},
    "peer":{"transport_address":"10.0.0.2:2","transport_key":"6162","boot":"07","previous_boot":"05"},
    "role":"follower","leader":{"id":"n1"},"cluster":{"id":"112233440002abcd","name":"prod"}})");
  ASSERT_TRUE(seen);
  EXPECT_EQ(seen->node, "n2");
  EXPECT_EQ(seen->peer, (Peer{MemberId(11), "10.0.0.2:2", "ab"}));
  EXPECT_EQ(seen->boot, 7u);
  EXPECT_EQ(seen->previousBoot, 5u);
  EXPECT_EQ(seen->cluster, ClusterId(0x112233440002abcd));
  EXPECT_EQ(seen->clusterName, "prod");
  EXPECT_TRUE(seen->runsConsensus && seen->leader == "n1" && !seen->founder);
}

TEST(ScannedPeer, ANodeWithoutAClusterNamesWhoIsToFoundIt) {
  const auto seen = parsePeerStatus("a:1", R"({"node":{"id":"n2","member":"0b"},"forming":{"founder":"b:1"},
    "role":"not_started","leader":null,"cluster":{"id":"0000000000000000","name":""}})");
  ASSERT_TRUE(seen);
  EXPECT_EQ(seen->founder, "b:1");
  EXPECT_FALSE(seen->runsConsensus || seen->leader || seen->cluster);
}

TEST(ScannedPeer, AnOlderVersionTellsLess) {
  const auto seen = parsePeerStatus(
      "a:1", R"({"node":{"id":"n2","member":"0b"},"role":"leader","cluster":{"id":"112233440002abcd"}})");
  ASSERT_TRUE(seen);
  EXPECT_TRUE(seen->peer.endpoint.empty());
  EXPECT_FALSE(seen->founder) << "whether it has data is not known";
}

TEST(ScannedPeer, AnotherProgramIsNoNode) {
  for (const char* other : {"", "<html>", "[]", "{}", R"({"cluster":null})", R"({"node":{},"cluster":"a"})"})
    EXPECT_FALSE(parsePeerStatus("a:1", other)) << other;
}

TEST(Asker, IsTheSameOnTheOtherSide) {
  const Asker seed{"10.0.0.1:8080", MemberId(7), 9, ClusterId(3)};
  EXPECT_EQ(parseAsker(toText(seed)), seed);
  Asker expecting = seed;
  expecting.expected = "n1";
  EXPECT_EQ(parseAsker(toText(expecting)), expecting);
  for (const char* other :
       {"", "10.0.0.1:8080", "10.0.0.1 7 9 3", "10.0.0.1:8080 x 9 3", "10.0.0.1:8080 7 9"})
    EXPECT_FALSE(parseAsker(other)) << other;
}

ClusterId generation(std::uint64_t number, std::uint64_t founded = 0x11223344, std::uint64_t drawn = 1) {
  return ClusterId(founded << 32 | number << 16 | drawn);
}

ClusterId successor(const std::vector<ClusterId>& clusters) {
  std::vector<ScannedPeer> seen;
  for (const ClusterId cluster : clusters) seen.emplace_back().cluster = cluster;
  return successorOf(generation(3), seen);
}

TEST(Successor, IsALaterGenerationOfTheSameClusterOnly) {
  EXPECT_EQ(successor({generation(4)}), generation(4));
  EXPECT_FALSE(successor({}));
  EXPECT_FALSE(successor({ClusterId(), generation(3), generation(2)}));
  EXPECT_FALSE(successor({generation(4, 0x55667788)})) << "of another cluster, at an address that was ours";
  EXPECT_FALSE(successor({generation(3, 0x11223344, 2)})) << "a sibling supersedes nobody";
}

TEST(Successor, IsTheLatestInWhateverOrderTheResponsesCome) {
  EXPECT_EQ(successor({generation(4), generation(6), ClusterId(), generation(5)}), generation(6));
  EXPECT_EQ(successor({generation(6), generation(4)}), generation(6));
}

}  // namespace
}  // namespace clusterkit
