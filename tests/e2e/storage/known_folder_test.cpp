// A data folder knows its plugins, and whether it has been a member. So do the tools and --check-config.
#include <fstream>

#include "e2e/storage/other_stores.hpp"
#include "e2e/support/node_log.hpp"

namespace clusterkit::test {
namespace {

namespace fs = std::filesystem;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class KnownFolder : public UsedDirectory {
 protected:
  // Names, sizes and times of all files, but for the node's configuration.
  std::string allFiles() const {
    return runToEnd({"find", cluster_.folder().string(), "-mindepth", "1", "!", "-name", "node-1.ini", "!",
                     "-name", "node-1.data", "-printf", "%P %s %T@\n"})
        .output;
  }
  Finished checkWithoutATrace() const {
    const std::string before = allFiles();
    Finished check = node_.checkConfig();
    EXPECT_EQ(allFiles(), before);
    return check;
  }
};

TEST_F(KnownFolder, AConsensusThatDoesNotStartNeverGetsTheCluster) {
  ASSERT_NO_FATAL_FAILURE(use());
  for (const char* key : {"consensus.snapshot_entries", "consensus.trailing_entries"}) node_.unset(key);
  node_.set("plugins.consensus", "idle");
  const Finished check = node_.checkConfig();
  EXPECT_EQ(check.exitCode, 2);
  EXPECT_THAT(check.output, AllOf(HasSubstr("plugins.consensus = idle"), HasSubstr("it runs no cluster")));
  node_.start();
  EXPECT_TRUE(eventually([&] { return node_.log().find("it runs no cluster") != std::string::npos; }));
  EXPECT_TRUE(eventually([&] { return node_.ready(); }));
  ASSERT_EQ(node_.stop(), 0);
  EXPECT_THAT(node_.log(), Not(HasSubstr("log_sealed")));
  node_.unset("plugins.consensus");
  expectValuesWith("sqlite");
}

TEST_F(KnownFolder, ANodeThatHasNeverBeenAMemberMayCorrectItsConsensus) {
  for (const char* key : {"consensus.snapshot_entries", "consensus.trailing_entries"}) node_.unset(key);
  node_.set("plugins.consensus", "idle");
  node_.start();
  ASSERT_EQ(node_.process().waitExit(60s), 3);
  node_.unset("plugins.consensus");
  ASSERT_NO_FATAL_FAILURE(use());
  EXPECT_EQ(recorded("consensus"), "raft");
}

TEST_F(KnownFolder, MemoryIsRefusedOnDataAlsoBesideTheRunningNode) {
  ASSERT_NO_FATAL_FAILURE(use());
  node_.start();
  ASSERT_TRUE(eventually([&] { return node_.ready(); }));
  node_.set("plugins.store", "memory");
  const auto refused =
      AllOf(HasSubstr("plugins.store = memory"), HasSubstr("holds the data of store sqlite"));
  EXPECT_THAT(node_.checkConfig().output, refused);
  ASSERT_EQ(node_.stop(), 0);
  EXPECT_THAT(refusedStart(2), refused);
  expectValuesWith("sqlite");
}

TEST_F(KnownFolder, ANodeThatHasOnlyUsedMemoryBeginsEmptyAtEachStart) {
  for (const char* store : {"memory", "memory", "sqlite"}) {
    node_.set("plugins.store", store);
    node_.start();
    ASSERT_TRUE(eventually([&] { return node_.ready(); })) << store;
    EXPECT_EQ(node_.value("k"), std::nullopt);
    EXPECT_EQ(node_.put("k", "v").status, 200);
    ASSERT_EQ(node_.stop(), 0);
  }
}

TEST_F(KnownFolder, AMemberWhoseStoreIsGoneFoundsNoClusterAndCanBeRestored) {
  node_.start();
  ASSERT_TRUE(eventually([&] { return node_.put("k", "v").status == 200; }));
  const std::string copy = (cluster_.folder() / "copy").string();
  ASSERT_EQ(runToEnd({cliPath(), "--address", node_.address(), "snapshot", "save", copy}).exitCode, 0);
  node_.kill9();
  fs::remove_all(node_.dataDir() / "store");
  EXPECT_THAT(tool({"store", "verify"}).output, HasSubstr("finds none of the node's data"));
  const auto refused = HasSubstr("has been a member of a cluster, but its store sqlite is empty or gone");
  EXPECT_THAT(node_.checkConfig().output, refused);
  EXPECT_THAT(refusedStart(4), refused);
  EXPECT_THAT(refusedStart(4), refused) << "the first start has left an empty store";
  fs::remove_all(node_.dataDir() / "store");
  ASSERT_EQ(tool({"snapshot", "restore", copy}).exitCode, 0);
  node_.start();
  EXPECT_TRUE(eventually([&] { return node_.value("k") == "v"; }));
}

TEST_F(KnownFolder, AMemberWhoseStoreIsGoneJoinsAgainByItsSeeds) {
  node_.start();
  cluster_.addStarted();
  TestNode& third = cluster_.addStarted();
  ASSERT_TRUE(eventually([&] { return cluster_.allVote(3) && third.put("k", "v").status == 200; }));
  third.kill9();
  EXPECT_THAT(third.checkConfig().output, Not(HasSubstr("joins again")));
  fs::remove_all(third.dataDir() / "store");
  const Finished check = third.checkConfig();
  EXPECT_EQ(check.exitCode, 0);
  EXPECT_THAT(check.output, HasSubstr("is empty or gone: the next start joins again by cluster.seeds"));
  third.start();
  EXPECT_TRUE(eventually([&] { return third.ready() && third.value("k") == "v"; }));
  EXPECT_TRUE(logs(third, HasSubstr("store_is_empty")));
}

TEST_F(KnownFolder, AnOutsideStoreIsRecognizedWithoutARecord) {
  ASSERT_NO_FATAL_FAILURE(use({{"plugins.store", "loose"}}));
  fs::remove(node_.dataDir() / "folder.json");
  ASSERT_NO_FATAL_FAILURE(expectValuesWith("loose"));
  fs::remove(node_.dataDir() / "folder.json");
  expectValuesWith("sqlite");
}

// Version 0.2.0 leaves a copy of each plugin that it has loaded, also when it was only tried.
TEST_F(KnownFolder, AStoreThatWasOnlyTriedDoesNotOutweighTheDataOfSqlite) {
  ASSERT_NO_FATAL_FAILURE(use());
  fs::remove(node_.dataDir() / "folder.json");
  fs::create_directory(node_.dataDir() / "plugins" / "tried");
  fs::copy(fs::path(CLUSTERKIT_OTHER_PLUGINS) / "test_store_twin.so", node_.dataDir() / "plugins" / "tried");
  node_.set("plugins.store", "twin");
  EXPECT_THAT(refusedStart(4), HasSubstr("start once with plugins.store = sqlite"));
  ASSERT_NO_FATAL_FAILURE(expectValuesWith("sqlite"));
  expectValuesWith("twin");
}

TEST_F(KnownFolder, TheCheckOpensNoStoreWhoseOptionsMayNameAServer) {
  ASSERT_NO_FATAL_FAILURE(use({{"plugins.store", "twin"}, {"store.password", "opensesame"}}));
  const Finished check = checkWithoutATrace();
  EXPECT_EQ(check.exitCode, 0);
  EXPECT_THAT(check.output, HasSubstr("not checked, because its option password may name a place"));
}

TEST_F(KnownFolder, FilesOfAnUnknownStoreAreNeitherWholeNorStartedOn) {
  fs::create_directories(node_.dataDir() / "store");
  std::ofstream(node_.dataDir() / "store" / "data.mdb") << "pages";
  const Finished verified = tool({"store", "verify"});
  EXPECT_EQ(verified.exitCode, 1);
  EXPECT_THAT(verified.output, HasSubstr("holds files of another store"));
  EXPECT_EQ(tool({"store", "verify", node_.dataDir().string(), "twin"}).exitCode, 1);
  EXPECT_THAT(refusedStart(4), HasSubstr("holds files of another store"));
}

TEST_F(KnownFolder, ADamagedRecordIsRefusedAndRemovesNothing) {
  ASSERT_NO_FATAL_FAILURE(use());
  const fs::path record = node_.dataDir() / "folder.json";
  for (const char* text : {"", R"({"format":1,"store":"sql)",
                           R"({"format":1,"store":"sqlite","consensus":"raft","leftovers":["plugins"]})"}) {
    std::ofstream(record) << text;
    EXPECT_THAT(refusedStart(4), HasSubstr("folder.json is damaged")) << text;
  }
  fs::remove(record);
  expectValuesWith("sqlite");
}

TEST_F(KnownFolder, AStoreThatDropsTheHardStateIsBlamed) {
  ASSERT_NO_FATAL_FAILURE(use({{"plugins.store", "twin"}, {"store.fault", "drops_hard_state"}}));
  const auto blamed = AllOf(HasSubstr("store twin is at fault"), HasSubstr("has lost term and vote"));
  EXPECT_THAT(tool({"store", "verify"}).output, blamed);
  EXPECT_THAT(node_.checkConfig().output, blamed);
  EXPECT_THAT(refusedStart(4), blamed);
}

TEST_F(KnownFolder, AStoreWhoseLogTheConsensusRefusesIsBlamed) {
  ASSERT_NO_FATAL_FAILURE(use(
      {{"plugins.store", "twin"}, {"store.fault", "wrong_term"}, {"consensus.snapshot_entries", "1000"}}));
  node_.start();
  EXPECT_EQ(node_.process().waitExit(60s), 4);
  EXPECT_THAT(node_.log(),
              AllOf(HasSubstr("store twin is at fault"), HasSubstr("entry 3 of its log has term")));
}

TEST_F(KnownFolder, ToolsFindAnOutsideStoreAndItsOptionsAndChangeNothing) {
  const std::string directory = node_.dataDir().string();
  ASSERT_NO_FATAL_FAILURE(use({{"plugins.store", "twin"}, {"store.path", "elsewhere"}}));
  const std::string before = allFiles();
  EXPECT_THAT(runToEnd({cliPath(), "store", "verify", directory}).output,
              HasSubstr("no store plugin 'twin'"));
  for (const Finished& verified :
       {tool({"store", "verify"}),
        runToEnd({cliPath(), "store", "verify", directory, "--plugin-path", CLUSTERKIT_OTHER_PLUGINS}),
        runToEnd({cliPath(), "--plugin-path", CLUSTERKIT_OTHER_PLUGINS, "store", "verify", directory}),
        runToEnd({cliPath(), "store", "verify", directory}, 60s,
                 {{"CLUSTERKIT_PLUGINS_PATH", CLUSTERKIT_OTHER_PLUGINS}})})
    EXPECT_EQ(verified.exitCode, 0) << verified.output;
  EXPECT_THAT(tool({"store", "verify", directory, "sqlite"}).output, HasSubstr("was written by store twin"));
  EXPECT_EQ(allFiles(), before);
}

TEST_F(KnownFolder, TheCheckReportsAChangeAndWritesNothingOutsideOfItsCopy) {
  node_.set("plugins.store", "twin");
  node_.set("sink.audit.plugin", "file");
  node_.set("sink.audit.path", "audit.jsonl");
  EXPECT_EQ(checkWithoutATrace().exitCode, 0);
  EXPECT_FALSE(fs::exists(node_.dataDir()));
  node_.set("store.path", "elsewhere");
  EXPECT_EQ(checkWithoutATrace().exitCode, 0);
  ASSERT_NO_FATAL_FAILURE(use());
  EXPECT_THAT(checkWithoutATrace().output,
              AllOf(HasSubstr("configuration ok"), Not(HasSubstr("clusterkitd: "))));
  node_.unset("store.path");
  node_.set("plugins.store", "sqlite");
  const Finished change = checkWithoutATrace();
  EXPECT_EQ(change.exitCode, 0);
  EXPECT_THAT(change.output, AllOf(HasSubstr("the next start changes the store"),
                                   HasSubstr("from twin to sqlite"), Not(HasSubstr("not checked"))));
}

TEST_F(KnownFolder, TheCheckAndTheToolsDoNotWriteThroughALink) {
  ASSERT_NO_FATAL_FAILURE(use());
  fs::rename(node_.dataDir() / "store", cluster_.folder() / "other-disk");
  fs::create_directory_symlink(cluster_.folder() / "other-disk", node_.dataDir() / "store");
  const std::string before = allFiles();
  EXPECT_EQ(node_.checkConfig().exitCode, 0);
  EXPECT_EQ(tool({"store", "verify"}).exitCode, 0);
  EXPECT_EQ(allFiles(), before);
}

}  // namespace
}  // namespace clusterkit::test
