// Nodes of several versions talk to each other while a cluster is upgraded.
#include <gtest/gtest.h>

#include <algorithm>

#include "formats/every_message.hpp"
#include "formats/record_list.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit::formats {
namespace {

// Expects each message in the file of every release that a node talks to. Older releases have no such file.
void expectIn(const std::string& file, const std::vector<std::string>& messages) {
  int versions = 0;
  for (const auto& version : std::filesystem::directory_iterator(CLUSTERKIT_FORMATS_DIR)) {
    if (!std::filesystem::exists(version.path() / file)) continue;
    ++versions;
    const auto written = recordsOf(test::readFile(version.path() / file));
    for (std::size_t i = 0; i < messages.size(); ++i)
      EXPECT_EQ(std::count(written.begin(), written.end(), messages[i]), 1) << file << ", message " << i;
  }
  EXPECT_GT(versions, 0) << file;
}

TEST(Messages, BetweenNodesAreWrittenAsByReleasedVersions) {
  expectIn("peer-messages", everyPeerMessage());
  expectIn("duties", everyDuty());
  expectIn("duty-results", everyDutyResult());
}

// The sample also has field 5, which no node sends or reads.
TEST(Messages, AJoinOfTheLastReleaseIsRead) {
  const auto written = recordsOf(test::readFile(CLUSTERKIT_FORMATS_DIR "/6be6c345/duties"));
  fields::NoHead head;
  Duty duty;
  ASSERT_TRUE(DutyRecord::decode(written.at(0), head, duty));
  const JoinDuty& join = std::get<JoinDuty>(duty);
  EXPECT_EQ(join.cluster, ClusterId(0x1122334455667788));
  EXPECT_EQ(join.clusterName, "orders \u00e9");
  EXPECT_EQ(join.partitionCount, 4096U);
  EXPECT_EQ(join.protocol, 300U);
  EXPECT_TRUE(join.command.ends_with("command"));
}

TEST(Messages, BetweenNodesAreReadBack) {
  for (const auto& messages : {everyPeerMessage(), everyNewPeerMessage()})
    for (const std::string& bytes : messages) {
      PeerHead head;
      PeerMessage message;
      ASSERT_TRUE(PeerRecord::decode(bytes, head, message));
      EXPECT_EQ(PeerRecord::encode(head, message), bytes);
    }
  for (const auto& duties : {everyDuty(), everyNewDuty()})
    for (const std::string& bytes : duties) {
      fields::NoHead head;
      Duty duty;
      ASSERT_TRUE(DutyRecord::decode(bytes, head, duty));
      EXPECT_EQ(DutyRecord::encode(head, duty), bytes);
    }
  for (const std::string& bytes : everyDutyResult()) {
    DutyResult result;
    ASSERT_TRUE(fields::decode(bytes, result));
    EXPECT_EQ(fields::encode(result), bytes);
  }
}

}  // namespace
}  // namespace clusterkit::formats
