// What `--check-config` says of whatever would stop a start, from the machine to the data.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

namespace fs = std::filesystem;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

Finished checkConfig(const std::map<std::string, std::string>& settings) {
  std::vector<std::string> command = {daemonPath(), "--check-config", "--set", "node.id=n1"};
  for (const auto& [key, value] : settings) command.insert(command.end(), {"--set", key + "=" + value});
  return runToEnd(command);
}

TEST(StartCheck, ItNamesTheKeyOfWhatWouldStopAStart) {
  const TempDir directory;
  const std::string file = directory.write("file", "").string(), here = "127.0.0.1:0";
  const Finished data = checkConfig({{"http.listen", here}, {"node.data_dir", file + "/data"}});
  EXPECT_EQ(data.exitCode, 2);
  EXPECT_THAT(data.output,
              AllOf(HasSubstr("node.data_dir = " + file + "/data"), HasSubstr("is not a directory")));
  const Finished log = checkConfig({{"http.listen", here}, {"log.file", "/no/such/folder/log"}});
  EXPECT_EQ(log.exitCode, 2);
  EXPECT_THAT(log.output, HasSubstr("[log] file = '/no/such/folder/log'"));
  // TEST-NET-1 belongs to nobody, so not to this machine.
  const Finished address = checkConfig({{"http.listen", "192.0.2.1:8080"}});
  EXPECT_EQ(address.exitCode, 2);
  EXPECT_THAT(address.output, HasSubstr("http.listen = 192.0.2.1:8080: cannot listen there"));
}

TEST(StartCheck, ItDistinguishesAPortOfAnotherProgramFromThatOfItsOwnNode) {
  TestCluster cluster;
  TestNode& node = cluster.addStarted();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  const std::string inUse =
      "http.listen = " + node.address() + ": cannot listen there: Address already in use";
  EXPECT_THAT(node.checkConfig().output, Not(HasSubstr(inUse)));
  const Finished other = checkConfig({{"http.listen", node.address()}});
  EXPECT_EQ(other.exitCode, 0) << "it may be free when the node starts";
  EXPECT_THAT(other.output, HasSubstr(inUse));
}

// A stopped node with a value, and what a start says of what became of its data.
class StartCheckOfData : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(eventually([&] { return node_.put("k", "v").status == 200; }));
    ASSERT_EQ(node_.stop(), 0);
  }
  // The check's answer, which has to be what the start says then.
  std::string refusal(int exitCode) {
    const Finished check = node_.checkConfig();
    EXPECT_EQ(check.exitCode, exitCode) << check.output;
    node_.start();
    EXPECT_EQ(node_.process().waitExit(10s), exitCode);
    const std::string prefix = exitCode == 4 ? "clusterkitd: node.data_dir: " : "clusterkitd: ";
    EXPECT_THAT(check.output, StartsWith(prefix));
    const std::string reason = check.output.substr(prefix.size(), check.output.find('\n') - prefix.size());
    EXPECT_THAT(node_.log(), HasSubstr(reason));
    return reason;
  }
  // Names, sizes and times of all files.
  std::string listing() const {
    return runToEnd({"find", node_.dataDir().string(), "-mindepth", "1", "-printf", "%P %s %T@ %m\n"}).output;
  }

  TestCluster cluster_;
  TestNode& node_ = cluster_.addStarted();
};

TEST_F(StartCheckOfData, ItPassesWhatIsWholeAndChangesNothing) {
  const std::string before = listing();
  const Finished check = node_.checkConfig();
  EXPECT_EQ(check.exitCode, 0) << check.output;
  EXPECT_EQ(listing(), before);
  node_.start();
  EXPECT_EQ(node_.value("k"), "v");
}

TEST_F(StartCheckOfData, ItFindsDamage) {
  fs::remove(node_.dataDir() / "store" / "store.db");
  EXPECT_THAT(refusal(4), HasSubstr((node_.dataDir() / "store").string() + ": the database is gone"));
}

TEST_F(StartCheckOfData, ItFindsThatTheDataIsAnotherNodes) {
  node_.set("node.id", "other");
  EXPECT_THAT(refusal(2),
              AllOf(HasSubstr("belongs to node '" + node_.id() + "'"), HasSubstr("node.id = other")));
}

TEST_F(StartCheckOfData, ItFindsOptionsThatDoNotGoTogether) {
  node_.set("transport.max_message", "64KiB");
  EXPECT_THAT(refusal(3), HasSubstr("raise transport.max_message"));
}

}  // namespace
}  // namespace clusterkit::test
