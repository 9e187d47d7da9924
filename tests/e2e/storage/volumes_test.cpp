// Where a node's data may lie, as platforms mount it.
#include <gtest/gtest.h>
#include <sys/stat.h>

#include "e2e/support/loop_disk.hpp"
#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

class Volumes : public testing::Test {
 protected:
  // Starts a node whose data is in `directory`, below the cluster's directory.
  void expectStart(const std::string& directory) {
    const std::string data = (cluster_.folder() / directory).string();
    TestNode& node = cluster_.add({{"node.data_dir", data}});
    const Finished check = node.checkConfig();
    EXPECT_EQ(check.exitCode, 0) << check.output;
    node.start();
    EXPECT_TRUE(eventually([&] { return node.ready() || !node.running(); }));
    EXPECT_TRUE(node.running()) << node.log();
    EXPECT_EQ(node.put("k", "v").status, 200);
  }

  TestCluster cluster_;
};

TEST_F(Volumes, ANodeStartsWithUmask002) {
  const mode_t before = ::umask(002);
  expectStart("new/folders/data");
  ::umask(before);
  struct stat made {};
  ASSERT_EQ(::stat((cluster_.folder() / "new").c_str(), &made), 0);
  EXPECT_EQ(made.st_mode & (S_IWGRP | S_IWOTH), 0u) << "or others could put another folder in its place";
}

TEST_F(Volumes, ANodeStartsOnAVolumeThatBelongsToAGroup) {
  const auto volume = cluster_.folder() / "volume";
  std::filesystem::create_directory(volume);
  constexpr gid_t fsGroup = 2000;
  if (::geteuid() == 0) {
    ASSERT_EQ(::chown(volume.c_str(), 0, fsGroup), 0);
  }
  ASSERT_EQ(::chmod(volume.c_str(), 02775), 0);
  expectStart("volume");
}

TEST_F(Volumes, ANodeStartsOnAVolumeThatIsMountedNoexec) {
  const auto volume = cluster_.folder() / "volume";
  std::filesystem::create_directory(volume);
  if (!enterOwnMounts() || ::mount("tmpfs", volume.c_str(), "tmpfs", MS_NOEXEC, "size=64m") != 0)
    GTEST_SKIP() << "mounting is not possible here";
  expectStart("volume/data");
}

TEST_F(Volumes, TheDiskMetricsLeaveTheOldStoresDiskAfterAChangeOfTheStore) {
  TestNode& node = cluster_.add({{"plugins.path", CLUSTERKIT_OTHER_PLUGINS}});
  const auto disk = node.dataDir() / "store";
  std::filesystem::create_directories(disk);
  if (!enterOwnMounts() || ::mount("tmpfs", disk.c_str(), "tmpfs", 0, "size=61m") != 0)
    GTEST_SKIP() << "mounting is not possible here";
  for (const auto& [store, place] : {std::pair("sqlite", disk), std::pair("twin", node.dataDir())}) {
    node.set("plugins.store", store);
    node.start();
    ASSERT_TRUE(eventually([&] { return node.ready(); })) << node.log();
    const std::string metrics = node.get("/metrics").body, name = "\nclusterkit_disk_size_bytes ";
    ASSERT_NE(metrics.find(name), std::string::npos);
    const auto size = static_cast<double>(std::filesystem::space(place).capacity);
    EXPECT_NEAR(std::stod(metrics.substr(metrics.find(name) + name.size())), size, size / 100) << store;
    ASSERT_EQ(node.stop(), 0);
  }
  EXPECT_EQ(::umount2(disk.c_str(), MNT_DETACH), 0);
}

}  // namespace
}  // namespace clusterkit::test
