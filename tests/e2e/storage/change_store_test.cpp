// One line and a restart give a node another store, and it stays the member that it was.
#include <fstream>

#include "e2e/storage/other_stores.hpp"
#include "e2e/support/hooked_cluster.hpp"
#include "e2e/support/node_log.hpp"
#include "torture/verdict.hpp"

namespace clusterkit::test {
namespace {

namespace fs = std::filesystem;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

class ChangeStore : public UsedDirectory, public testing::WithParamInterface<std::string> {};
INSTANTIATE_TEST_SUITE_P(Stores, ChangeStore, testing::ValuesIn(otherStores()), nameOfOtherStore);

TEST_P(ChangeStore, ASingleNodeKeepsItsValuesAndStaysTheSameMember) {
  ASSERT_NO_FATAL_FAILURE(use());
  const std::string member = inspected("member"), cluster = inspected("cluster");
  ASSERT_NO_FATAL_FAILURE(expectValuesWith(GetParam()));
  EXPECT_EQ(inspected("store"), GetParam());
  EXPECT_EQ(inspected("member"), member);
  EXPECT_EQ(inspected("cluster"), cluster);
  EXPECT_TRUE(logs(node_, AllOf(HasSubstr("store_change_started from=sqlite to=" + GetParam()),
                                HasSubstr("store_change_progress step=copy part=log"),
                                HasSubstr("store_change_progress step=verify part=snapshot"),
                                HasSubstr("store_changed"))));
  EXPECT_FALSE(fs::exists(node_.dataDir() / "store" / "store.db"));
  EXPECT_TRUE(fs::is_directory(node_.dataDir() / "store" / "lock")) << "older versions cannot open it";
}

TEST_P(ChangeStore, TheWayBackHasWhatWasWrittenMeanwhile) {
  ASSERT_NO_FATAL_FAILURE(use({{"plugins.store", GetParam()}}));
  std::string last;
  for (const std::string& store : {std::string("sqlite"), GetParam(), std::string("sqlite")}) {
    node_.set("plugins.store", store);
    node_.start();
    ASSERT_TRUE(eventually([&] { return node_.ready(); })) << store;
    EXPECT_EQ(node_.value("k0"), "v");
    EXPECT_EQ(node_.value("last").value_or(""), last);
    last += store;
    ASSERT_EQ(node_.put("last", last).status, 200);
    node_.kill9();
  }
  EXPECT_TRUE(fs::is_regular_file(node_.dataDir() / "store" / "store.db")) << "where older versions look";
  EXPECT_EQ(tool({"store", "verify"}).exitCode, 0);
}

TEST_P(ChangeStore, APausedSinkStaysPausedThereAndBack) {
  const Hook hook(cluster_.folder(), "audit");
  for (const auto& [key, value] : hook.settings()) node_.set(key, value);
  node_.start();
  ASSERT_TRUE(eventually([&] { return !hook.told().empty(); }));
  ASSERT_EQ(node_.send({.method = "POST", .target = "/v1/sinks/audit/pause"}).status, 200);
  for (const std::string& store : {GetParam(), std::string("sqlite")}) {
    ASSERT_EQ(node_.stop(), 0);
    node_.set("plugins.store", store);
    node_.start();
    ASSERT_TRUE(eventually([&] { return node_.ready(); }));
    EXPECT_TRUE(eventually([&] { return text(sink(node_), "state") == "paused"; })) << store;
  }
  EXPECT_EQ(node_.stop(), 0);
}

TEST_P(ChangeStore, DirectoriesOfBothReleasesKeepEveryValue) {
  for (const char* release : {"902bc94", "cc25dd8"}) {
    SCOPED_TRACE(release);
    const fs::path released = fs::path(CLUSTERKIT_SOURCE_DIR) / "tests/formats" / release;
    const auto old =
        Poco::JSON::Parser().parse(readFile(released / "expected.json")).extract<Poco::JSON::Object::Ptr>();
    for (const auto& [key, value] : *old->getObject("settings"))
      if (!key.starts_with("sink.")) node_.set(key, value.toString());
    node_.loseData();
    fs::create_directory(node_.dataDir());
    ASSERT_EQ(runToEnd({"/bin/tar", "-xf", (released / "data-folder.tar.gz").string(), "-C",
                        node_.dataDir().string(), "--no-same-owner"})
                  .exitCode,
              0);
    const std::string member = inspected("member");
    node_.set("plugins.store", "memory");
    EXPECT_THAT(refusedStart(2), HasSubstr("holds the data of store sqlite"));
    node_.set("plugins.store", GetParam());
    node_.start();
    ASSERT_TRUE(eventually([&] { return node_.ready(); }));
    EXPECT_EQ(node_.json("/v1/kv?limit=1000")->getArray("keys")->size(), old->getArray("values")->size());
    ASSERT_EQ(node_.stop(), 0);
    EXPECT_EQ(inspected("member"), member);
    EXPECT_EQ(inspected("store"), GetParam());
  }
}

TEST_P(ChangeStore, RestoreAndRecoverWriteTheStoreOfTheConfiguration) {
  ASSERT_NO_FATAL_FAILURE(use());
  node_.set("plugins.store", GetParam());
  node_.start();
  TestNode& second = cluster_.addStarted();
  ASSERT_TRUE(eventually([&] { return cluster_.allActive(2); }));
  const std::string copy = (cluster_.folder() / "copy").string();
  ASSERT_EQ(runToEnd({cliPath(), "--address", node_.address(), "snapshot", "save", copy}).exitCode, 0);
  second.kill9();
  node_.kill9();
  const Finished recovered = tool({"recover", "--as-sole-voter"});
  ASSERT_EQ(recovered.exitCode, 0) << recovered.output;
  ASSERT_NO_FATAL_FAILURE(expectValuesWith(GetParam()));
  EXPECT_EQ(inspected("generation"), "2");

  EXPECT_THAT(tool({"snapshot", "restore", copy}).output, HasSubstr("holds a store already"));
  node_.loseData();
  // The recovered generation is as new as the restored one, which therefore leaves its keys alone.
  if (consensusUnderTest() == "etcd") node_.set("consensus.prefix", "/restored-" + GetParam());
  const Finished restored = tool({"snapshot", "restore", copy});
  ASSERT_EQ(restored.exitCode, 0) << restored.output;
  EXPECT_EQ(inspected("store"), GetParam());
  expectValuesWith(GetParam());
}

class ChangeStoreUnderLoad : public testing::TestWithParam<std::string> {};
INSTANTIATE_TEST_SUITE_P(Stores, ChangeStoreUnderLoad, testing::ValuesIn(otherStores()), nameOfOtherStore);

TEST_P(ChangeStoreUnderLoad, NodeByNodeAndBackTheHistoryIsLinearizable) {
  Settings settings = withOtherPlugins();
  settings["consensus.snapshot_entries"] = "100";
  TestCluster cluster(settings);
  ASSERT_NO_FATAL_FAILURE(cluster.startThree());
  std::vector<HttpServer> servers;
  for (const TestNode* node : cluster.running()) servers.push_back(node->server());
  Clients clients(servers, 3, 1);
  Followers followers(servers, 1, 1);
  for (const std::string& store : {GetParam(), std::string("sqlite")}) {
    for (std::size_t number = 1; number <= 3; ++number) {
      TestNode& node = cluster.node(number);
      const std::size_t goal = clients.answered() + 100;
      ASSERT_TRUE(eventually([&] { return clients.answered() >= goal; }));
      number == 2 ? node.kill9() : (void)node.stop();
      node.set("plugins.store", store);
      node.start();
      ASSERT_TRUE(eventually([&] { return node.ready() && cluster.allVote(3); })) << node.id();
      EXPECT_TRUE(logs(node, HasSubstr(" to=" + store + " took_ms=")));
    }
  }
  expectNothingWrong(cluster, 3, clients, followers);
  for (const TestNode* node : cluster.running()) {
    const std::string log = node->log();
    EXPECT_THAT(log.substr(log.find("store_changed")),
                AllOf(Not(HasSubstr("start=join")), Not(HasSubstr("log_lost_tail"))));
  }
}

using DirectoryOfTheOldStore = UsedDirectory;

TEST_F(DirectoryOfTheOldStore, IsNoPlaceForTheNewOne) {
  ASSERT_NO_FATAL_FAILURE(use());
  node_.set("plugins.store", "twin");
  node_.set("store.path", (node_.dataDir() / "store" / "new").string());
  EXPECT_THAT(refusedStart(2), HasSubstr("[store] path lies in the old store's directory"));
  node_.unset("store.path");
  expectValuesWith("sqlite");
}

TEST_F(DirectoryOfTheOldStore, KeepsTheFilesOfOthers) {
  ASSERT_NO_FATAL_FAILURE(use());
  std::ofstream(node_.dataDir() / "store" / "notes") << "mine";
  ASSERT_NO_FATAL_FAILURE(expectValuesWith("twin"));
  ASSERT_NO_FATAL_FAILURE(expectValuesWith("sqlite"));
  EXPECT_EQ(readFile(node_.dataDir() / "store" / "notes"), "mine");
}

using OptionsOfTheOldStore = UsedDirectory;

TEST_F(OptionsOfTheOldStore, ComeFromTheRecordAndItsPlaceIsNeverUsedAgain) {
  const std::string place = (cluster_.folder() / "elsewhere").string();
  ASSERT_NO_FATAL_FAILURE(use({{"plugins.store", "twin"}, {"store.path", place}}));
  node_.unset("store.path");
  ASSERT_NO_FATAL_FAILURE(expectValuesWith("sqlite"));
  EXPECT_TRUE(logs(node_, HasSubstr("store_files_stay store=twin")));
  node_.set("plugins.store", "twin");
  node_.set("store.path", place);
  EXPECT_THAT(refusedStart(4), HasSubstr("holds data already"));
  fs::remove_all(place);
  expectValuesWith("twin");
}

TEST_F(OptionsOfTheOldStore, HaveASecretOnlyAsTheNameOfItsFile) {
  ASSERT_NO_FATAL_FAILURE(use({{"plugins.store", "twin"}, {"store.password", "opensesame"}}));
  EXPECT_THAT(readFile(node_.dataDir() / "folder.json"), Not(HasSubstr("opensesame")));
  node_.unset("store.password");
  node_.set("plugins.store", "sqlite");
  EXPECT_THAT(refusedStart(2), HasSubstr("[store] password_file"));

  const fs::path file = cluster_.folder() / "password";
  std::ofstream(file) << "opensesame";
  fs::permissions(file, fs::perms::owner_read);
  node_.set("store.password_file", "password");
  ASSERT_NO_FATAL_FAILURE(expectValuesWith("twin"));
  EXPECT_THAT(readFile(node_.dataDir() / "folder.json"), Not(HasSubstr("opensesame")));
  node_.unset("store.password_file");
  ASSERT_NO_FATAL_FAILURE(expectValuesWith("sqlite"));
  EXPECT_THAT(directoriesWith("store.db"), ElementsAre("store"));
}

}  // namespace
}  // namespace clusterkit::test
