// A CLI must read the backups of every release, and save those of a cluster that is newer than itself.
#include <gtest/gtest.h>

#include "cluster/codec/snapshot.hpp"
#include "cluster/codec/snapshot_format.hpp"
#include "formats/every_field.hpp"
#include "formats/record_list.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit::formats {
namespace {

SnapshotHeader headerIn(const std::string& backup) {
  const std::string first = recordsOf(backup.substr(kSnapshotMagic.size())).front();
  fields::Input in(first);
  in.readTag();
  std::string_view record;
  SnapshotHeader header;
  EXPECT_TRUE(in.readBytes(record) && fields::decode(record, header));
  return header;
}

TEST(Backups, ThatStateLevel4OpenAtTheirRealLevel) {
  const std::pair<std::string, FeatureLevel> releases[] = {{"a7a08a44", 5}, {"bc496a68", 6}, {"6be6c345", 7}};
  for (const auto& [version, level] : releases) {
    SCOPED_TRACE(version);
    const std::string backup = test::readFile(CLUSTERKIT_FORMATS_DIR "/" + version + "/backup");
    EXPECT_EQ(headerIn(backup).level, 4u);
    const auto read = readSnapshot(backup);
    ASSERT_TRUE(std::holds_alternative<ClusterState>(read)) << std::get<SnapshotError>(read).message;
    EXPECT_EQ(std::get<ClusterState>(read).level, level);
    EXPECT_EQ(headerIn(writeSnapshot(std::get<ClusterState>(read))).level, level);
  }
}

TEST(Backups, OfANewerLevelAreSummarizedOnlyIfComplete) {
  ClusterState state = everyCommand().state();
  state.level = kNewestLevel + 1;
  const std::string backup = writeSnapshot(state);
  const auto summaryIn = [](const std::string& bytes) {
    return std::get<SnapshotError>(readSnapshot(bytes)).newer;
  };
  const SnapshotSummary summary = summaryIn(backup).value();
  EXPECT_EQ(summary.hash, stateHash(state));
  EXPECT_EQ(summary.nodes.size(), state.nodes.size());
  EXPECT_EQ(summary.values, state.values.size());

  const std::vector<std::string> records = recordsOf(backup.substr(kSnapshotMagic.size()));
  const std::string unsealed = backup.substr(0, backup.size() - kSnapshotLengthBytes - records.back().size());
  std::string hollow(kSnapshotMagic);
  for (const std::string& record : {records.front(), records.back()}) appendRecord(hollow, record);
  for (const std::string& damaged : {backup.substr(0, backup.size() - 1), unsealed, hollow, backup + "x"})
    EXPECT_FALSE(summaryIn(damaged));
}

}  // namespace
}  // namespace clusterkit::formats
