// Stores over real nodes: what one of them has acknowledged, the others have when it is gone.
#include <fstream>
#include <future>
#include <sstream>

#include "clients/cpp/embedded/sharded_stores.hpp"
#include "os/replace_file.hpp"

namespace clusterkit::test {
namespace {

TEST_F(ShardedStores, KeepEverythingOverARollingRestartAlthoughTheyAreInMemory) {
  for (const char* id : {"a", "b", "c"}) start(id);
  awaitWhole();
  writeAll("1");
  for (const char* id : {"b", "c"}) {
    stop(id);
    start(id);
    ASSERT_TRUE(sites_[id].store->waitInSync(60s));
    expectAll("1");
  }
  writeAll("2");
  expectAll("2");
}

TEST_F(ShardedStores, CanRunBesideTheirNodesAndRestartAlone) {
  for (const char* id : {"a", "b", "c"}) start(id, Home::Beside);
  awaitWhole();
  writeAll("1");
  endStore(sites_["b"]);
  startStore(sites_["b"], Home::Beside, ports_["b"]);
  awaitWhole();
  expectAll("1");
}

TEST_F(ShardedStores, GoOnWithoutOneThatCannotWriteAndOneThatIsDead) {
  isOnDisk_ = true;  // Such a store does not hand over when it is destroyed.
  for (const char* id : {"a", "b"}) start(id, Home::Beside);
  awaitWhole();
  Memory& full = *sites_["b"].memory;
  full.isFull = true;
  ASSERT_TRUE(eventually([&] {
    try {
      writeAll("1");
      return true;
    } catch (const std::runtime_error&) {
      return false;  // it was the primary
    }
  }));
  EXPECT_TRUE(eventually([&] {
    return ask("GET", "/health/detailed").find("b cannot write: keep throws: the disk is full") !=
           std::string::npos;
  }));
  {
    const std::lock_guard lock(full.mutex);
    EXPECT_THAT(full.log, testing::HasSubstr("store_function_failed function=keep"));
  }
  full.isFull = false;
  awaitWhole();
  endStore(sites_["a"]);
  writeAll("2");
  expectAll("2");
}

// The marks for all its copies take longer than its node waits for a heartbeat.
TEST_F(ShardedStores, StayAliveWhileTheyBeginManyCopiesOnASlowDisk) {
  partitions_ = "64";
  for (const char* id : {"a", "b"}) start(id);
  awaitWhole();
  endStore(sites_["b"]);
  diskTime_ = 60ms;
  startStore(sites_["b"], Home::Inside, ports_["b"]);
  // A store that has been silent reports another start, so its record would differ.
  const auto records = [this] {
    const std::string body = http({"127.0.0.1", ports_["b"]}, {.method = "GET", .target = "/v1/stores"}).body;
    return body.substr(0, body.find("\"problems\""));
  };
  const std::string atStart = records();
  ASSERT_THAT(atStart, testing::HasSubstr(R"("node":"b","state":"running","start":)"));
  ASSERT_TRUE(sites_["b"].store->waitInSync(120s));
  EXPECT_EQ(records(), atStart);
}

TEST_F(ShardedStores, AreReadyButNotInSyncWhileTheyCopy) {
  start("a");
  for (const Home home : {Home::Inside, Home::Beside}) {
    std::unique_lock gate(copyGate_);
    start("b", home);
    EXPECT_FALSE(sites_["b"].store->waitInSync(0s));
    EXPECT_TRUE(eventually([&] { return probe("b", "/readyz") == 200; }));
    EXPECT_EQ(probe("b", "/readyz?store=true"), 503);
    gate.unlock();
    EXPECT_TRUE(sites_["b"].store->waitInSync(60s));
    EXPECT_TRUE(eventually([&] { return probe("b", "/readyz?store=true") == 200; }));
    stop("b");
  }
}

TEST_F(ShardedStores, HandOverWhenTheirNodeStops) {
  for (const char* id : {"a", "b"}) start(id);
  ASSERT_TRUE(sites_["b"].store->waitInSync(60s));
  sites_["b"].node->stop();
  EXPECT_THAT(ask("GET", "/v1/stores"), testing::HasSubstr(R"("node":"b","state":"failing")"));
  EXPECT_FALSE(sites_["a"].store->stop()) << "it has the last copies";
}

// Without a history file, the library cannot know whether the data is on disk.
TEST_F(ShardedStores, HandOverWhenDestroyedAndStayInSyncUntilAWriteNeedsThem) {
  start("a");
  for (const Home home : {Home::Inside, Home::Beside}) {
    if (sites_["b"].node)
      startStore(sites_["b"], home, ports_["b"]);
    else
      start("b", home);
    ASSERT_TRUE(sites_["b"].store->waitInSync(60s));
    awaitWhole();
    endStore(sites_["b"]);
    const std::string map = http({"127.0.0.1", ports_["b"]}, {.method = "GET", .target = "/partitions"}).body;
    EXPECT_THAT(map, testing::Not(testing::HasSubstr(R"("primary_node":"b")")));
    EXPECT_THAT(map, testing::Not(testing::HasSubstr(R"("whole":["a"])")));
    writeAll("1");
    EXPECT_THAT(ask("GET", "/v1/stores"), testing::HasSubstr(R"("node":"b","state":"failing")"))
        << "the writes have not waited until it was silent";
  }
}

TEST_F(ShardedStores, HandDataOnDiskOverOnlyWhenAsked) {
  isOnDisk_ = true;
  for (const char* id : {"a", "b"}) start(id);
  ASSERT_TRUE(sites_["b"].store->waitInSync(60s));
  endStore(sites_["b"]);
  EXPECT_THAT(ask("GET", "/v1/stores"), testing::Not(testing::HasSubstr("failing")));
  startStore(sites_["b"], Home::Beside, ports_["b"]);
  EXPECT_TRUE(sites_["b"].store->stop());
}

TEST_F(ShardedStores, BeginNoQueuedCopyFromASourceThatHasFailed) {
  partitions_ = "32";
  copies_ = "3";
  for (const char* id : {"a", "b", "c"}) start(id);
  awaitWhole();
  endStore(sites_["c"]);
  // The store that has been in sync for the longest time is the source, and that is now b.
  endStore(sites_["a"]);
  startStore(sites_["a"], Home::Inside, ports_["a"]);
  ASSERT_TRUE(sites_["a"].store->waitInSync(60s));
  std::unique_lock gate(copyGate_);
  copiesFromB_ = 0;
  startStore(sites_["c"], Home::Inside, ports_["c"]);
  ASSERT_TRUE(eventually([&] { return copiesFromB_ == 4; }));
  ASSERT_TRUE(sites_["b"].store->stop());
  EXPECT_THROW(sites_["c"].store->get("key"), NotPrimary) << "a read brings the store's map up to date";
  gate.unlock();
  ASSERT_TRUE(sites_["c"].store->waitInSync(60s));
  EXPECT_EQ(copiesFromB_, 4);
}

TEST_F(ShardedStores, UpdateAValueAndSayWhetherAFailedUpdateMayBeApplied) {
  using Value = std::optional<std::string>;
  start("a");
  set("other", "1");
  ShardedStore& store = *sites_["a"].store;
  const auto append = [](const Value& value) { return value.value_or("") + "x"; };
  const auto failsAs = [](Applied applied) {
    return testing::Throws<StoreError>(testing::Property(&StoreError::applied, applied));
  };
  EXPECT_EQ(store.update("key", append), "x");
  EXPECT_THROW(store.update("key", [](const Value&) -> Value { throw std::domain_error("no"); }),
               std::domain_error);
  EXPECT_EQ(store.update("key", append), "xx");
  EXPECT_EQ(store.update("key", [](const Value&) { return Value(); }), std::nullopt);
  EXPECT_EQ(get("key"), "(none)");
  sites_["a"].memory->isFull = true;
  EXPECT_THAT([&] { store.update("key", append); }, failsAs(Applied::Unknown));
  EXPECT_THAT([&] { store.update("key", [](const Value&) -> Value { throw std::domain_error("no"); }); },
              failsAs(Applied::No));
}

TEST_F(ShardedStores, AreNeverRolledBackSilently) {
  noWholeOwner_ = "promote";
  isOnDisk_ = true;
  for (const char* id : {"a", "b"}) start(id);
  ASSERT_TRUE(sites_["b"].store->waitInSync(60s));
  writeAll("1");
  ASSERT_TRUE(sites_["b"].store->stop());
  writeAll("2");
  EXPECT_THAT(ask("GET", "/v1/stores"), testing::Not(testing::HasSubstr("rolled_back")));
  for (const char* id : {"a", "b"}) endStore(sites_[id]);
  wipe(sites_["a"]);
  for (const char* id : {"a", "b"}) startStore(sites_[id], Home::Inside, ports_[id]);
  ASSERT_TRUE(sites_["a"].store->waitInSync(60s));
  expectAll("1");
  EXPECT_THAT(ask("GET", "/v1/check"),
              testing::HasSubstr("partition-2, partition-3 continued without the data"));
  EXPECT_TRUE(eventually([&] {
    std::ostringstream log;
    log << std::ifstream(directory_.path() / "a.log").rdbuf();
    return log.str().find("partitions_rolled_back count=4 partitions=\"0, 1, 2, 3\"") != std::string::npos;
  }));
}

TEST_F(ShardedStores, LoseNothingByAStartThatIsRepeated) {
  start("a");
  writeAll("1");
  sites_["a"].store->start(StoreHistory::Incomplete);
  expectAll("1");
}

TEST_F(ShardedStores, KnowByTheirHistoryFileWhetherTheyHaveLostAnything) {
  isOnDisk_ = true;
  start("a");
  writeAll("1");
  stop("a");
  start("a");
  expectAll("1");
  stop("a");
  const std::shared_ptr<Memory> volume = sites_["a"].memory;
  wipe(sites_["a"]);  // also if the file is on another disk
  start("a");
  EXPECT_THROW(sites_["a"].store->get("key-1"), NotPrimary);
  EXPECT_THAT(ask("GET", "/v1/stores"), testing::HasSubstr("4 partitions wait because the store of node a"));
  stop("a");
  sites_["a"].memory = volume;
  start("a");
  expectAll("1");
}

TEST_F(ShardedStores, TrustAHistoryFileWithoutAnIdentityButNoCopyOfOneThatHasIt) {
  isOnDisk_ = true;
  start("a");
  writeAll("1");
  stop("a");
  const std::filesystem::path file = directory_.path() / ("history-" + std::to_string(ports_["a"]));
  const std::string text = readFile(file), firstLine = text.substr(0, text.find('\n') + 1);
  if (text == firstLine) GTEST_SKIP() << "the temporary directory's file system has no stable identities";
  replaceFile(file, firstLine);
  start("a");
  expectAll("1");
  stop("a");

  replaceFile(file, readFile(file));
  start("a");
  EXPECT_THROW(sites_["a"].store->get("key-1"), NotPrimary);
  EXPECT_THAT(sites_["a"].memory->log, testing::HasSubstr("store_history_copied"));
  ask("POST", "/v1/partitions/promote?lose_writes=true");
  expectAll("1");
}

TEST_F(ShardedStores, RefuseANewClusterUntilItAdoptsTheirData) {
  isOnDisk_ = true;
  start("a");
  writeAll("1");
  stop("a");
  std::filesystem::remove_all(directory_.path() / "a");
  EXPECT_THAT([&] { start("a"); },
              testing::ThrowsMessage<StoreError>(testing::HasSubstr("run 'clusterkit adopt'")));
  ask("POST", "/v1/stores/adopt");
  expectAll("1");
  writeAll("2");
  expectAll("2");
}

TEST_F(ShardedStores, AndTheirClientsAreRefusedByANodeOfAnotherCluster) {
  const auto isRefused = testing::ThrowsMessage<StoreError>(testing::HasSubstr("but the client expects"));
  start("a");
  const std::string address = "127.0.0.1:" + std::to_string(ports_["a"]);
  StoreOptions options{.service = "kv"};
  options.clusterId = "0123456700010001";
  EXPECT_THAT([&] { const ShardedStore store(address, functionsOf(sites_["b"].memory), options); },
              isRefused);
  ShardedStoreClient client({address}, {.service = "kv", .timeout = 200ms});
  EXPECT_THROW(client.get("key"), StoreError) << "it has read the map, but these stores have no HTTP port";
  stop("a");
  std::filesystem::remove_all(directory_.path() / "a");
  start("a");
  EXPECT_THAT([&] { client.get("key"); }, isRefused);
}

TEST_F(ShardedStores, StartAsSoonAsTheClusterLetsThem) {
  handoff_ = "immediate";
  isOnDisk_ = true;
  start("a");
  for (const Home home : {Home::Inside, Home::Beside}) {
    const auto change = [&](const std::string& handoff) {
      const HttpRequest request{.method = "PATCH",
                                .target = "/v1/rebalance/settings",
                                .body = R"({"handoff":")" + handoff + R"("})",
                                .headers = {{"Content-Type", "application/json"}}};
      return http({"127.0.0.1", ports_["a"]}, request).status;
    };
    ASSERT_EQ(change("immediate"), 200);
    auto started = std::async(std::launch::async, [&] { startStore(sites_["a"], home, ports_["a"]); });
    EXPECT_EQ(started.wait_for(300ms), std::future_status::timeout) << "it was not refused";
    ASSERT_EQ(change("safe"), 200);
    ASSERT_EQ(started.wait_for(20s), std::future_status::ready);
    set("key", "value");
    endStore(sites_["a"]);
  }
}

TEST(ShardedStoreClients, TryAgainUntilTheirTimeIsOver) {
  ShardedStoreClient client({"127.0.0.1:" + std::to_string(freePort())}, {.service = "kv", .timeout = 200ms});
  for (int call = 0; call < 2; ++call) {
    try {
      client.set("key", "value");
      FAIL() << "nobody is there";
    } catch (const StoreError& error) {
      EXPECT_THAT(error.what(), testing::HasSubstr("connection refused"));
      EXPECT_EQ(error.applied(), Applied::No);
    }
  }
}

}  // namespace
}  // namespace clusterkit::test
