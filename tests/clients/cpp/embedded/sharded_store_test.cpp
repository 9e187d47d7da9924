// Stores over real nodes: what one of them has acknowledged, the others have when it is gone.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <clusterkit/sharded_store.hpp>
#include <clusterkit/sharded_store_client.hpp>

#include <atomic>
#include <future>
#include <map>
#include <mutex>
#include <shared_mutex>
#include <thread>

#include "support/eventually.hpp"
#include "support/http.hpp"
#include "support/process.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit::test {
namespace {

using namespace std::chrono_literals;

// The application's part: values in memory, and a way to reach the others.
struct Memory {
  std::mutex mutex;
  std::map<std::pair<std::uint32_t, std::string>, VersionedValue> values;
  std::shared_mutex asked;        // shared by who asks the store
  ShardedStore* store = nullptr;  // guarded by asked
  std::atomic<bool> isFull = false;
  std::string log;  // guarded by mutex
};

class ShardedStores : public testing::Test {
 protected:
  enum class Home { Inside, Beside };

  struct Site {
    std::unique_ptr<Node> node;
    std::shared_ptr<Memory> memory = std::make_shared<Memory>();
    std::unique_ptr<ShardedStore> store;
  };

  void SetUp() override {
    for (const char* id : {"a", "b", "c"}) sites_[id];  // none comes later, so that others can look here
  }

  void start(const std::string& id, Home home = Home::Inside) {
    Site& site = sites_[id];
    const std::uint16_t port = ports_.try_emplace(id, freePort()).first->second;
    NodeOptions options{.nodeId = id, .httpListen = "127.0.0.1:" + std::to_string(port)};
    options.pluginPath = {CLUSTERKIT_PLUGINS};
    options.settings = {{"node.data_dir", (folder_.path() / id).string()},
                        {"log.level", "error"},
                        {"cluster.partition_count", partitions_},
                        {"cluster.replication_factor", "2"},
                        {"rebalance.handoff", handoff_},
                        {"health.interval", "200ms"},
                        {"transport.listen", "127.0.0.1:" + std::to_string(freePort())}};
    if (id != "a") options.settings["cluster.seeds"] = "127.0.0.1:" + std::to_string(ports_["a"]);
    site.node = std::make_unique<Node>(options);
    site.node->start();
    ASSERT_TRUE(site.node->waitReady(20s));
    if (handoff_ == "safe") startStore(site, home, port);
  }

  // A store with a history file keeps its values, as on a disk.
  void startStore(Site& site, Home home, std::uint16_t port) {
    if (!isOnDisk_) wipe(site);
    StoreOptions options;
    if (isOnDisk_) options.historyFile = folder_.path() / ("history-" + std::to_string(port));
    options.log = [memory = site.memory](const std::string& line) {
      const std::lock_guard lock(memory->mutex);
      memory->log += line;
    };
    options.send = [this](const ClusterNode& to, const std::string& request) { return send(to.id, request); };
    if (home == Home::Inside)
      site.store = std::make_unique<ShardedStore>(*site.node, functionsOf(site.memory), options);
    else
      site.store = std::make_unique<ShardedStore>("127.0.0.1:" + std::to_string(port),
                                                  functionsOf(site.memory), options);
    {
      const std::lock_guard lock(site.memory->asked);
      site.memory->store = site.store.get();
    }
    site.store->start(isOnDisk_ ? StoreHistory::FromFile : StoreHistory::Incomplete);
  }
  void wipe(Site& site) {
    const std::lock_guard lock(replacing_);
    site.memory = std::make_shared<Memory>();
  }

  void stop(const std::string& id) {
    Site& site = sites_[id];
    endStore(site);
    site.node.reset();
  }
  static void endStore(Site& site) {
    {
      const std::lock_guard lock(site.memory->asked);
      site.memory->store = nullptr;
    }
    site.store.reset();
  }

  StoreFunctions functionsOf(const std::shared_ptr<Memory>& memory) {
    return {
        .keep =
            [memory, time = diskTime_](std::uint32_t partition, const std::string& key,
                                       const VersionedValue& value) {
              std::this_thread::sleep_for(time);
              if (memory->isFull) throw std::runtime_error("the disk is full");
              const std::lock_guard lock(memory->mutex);
              VersionedValue& mine = memory->values[{partition, key}];
              if (value.version > mine.version) mine = value;
            },
        .read = [memory](std::uint32_t partition, const std::string& key) -> std::optional<VersionedValue> {
          const std::lock_guard lock(memory->mutex);
          const auto found = memory->values.find({partition, key});
          return found != memory->values.end() ? std::optional(found->second) : std::nullopt;
        },
        .copy =
            [this, memory](std::uint32_t partition, const ClusterNode& from) {
              const std::shared_ptr<Memory> source = memoryOf(from.id);
              const std::shared_lock asks(source->asked);
              if (source->store == nullptr || source == memory) return false;
              const std::scoped_lock lock(source->mutex, memory->mutex);
              for (const auto& [key, value] : source->values) {
                if (key.first != partition) continue;
                VersionedValue& mine = memory->values[key];
                if (value.version > mine.version) mine = value;
              }
              return true;
            },
        .drop =
            [memory](std::uint32_t partition) {
              const std::lock_guard lock(memory->mutex);
              std::erase_if(memory->values,
                            [partition](const auto& e) { return e.first.first == partition; });
            }};
  }

  std::optional<std::string> send(const std::string& id, const std::string& request) {
    const std::shared_ptr<Memory> memory = memoryOf(id);
    const std::shared_lock lock(memory->asked);
    return memory->store != nullptr ? std::optional(memory->store->answer(request)) : std::nullopt;
  }
  std::shared_ptr<Memory> memoryOf(const std::string& id) {
    const std::lock_guard lock(replacing_);
    return sites_.at(id).memory;
  }

  // As a client does: at the primary, wherever that is.
  template <class Call>
  void atPrimary(const std::string& key, Call call) {
    ASSERT_TRUE(eventually([&] {
      for (auto& [id, site] : sites_) {
        if (!site.store) continue;
        try {
          call(*site.store);
          return true;
        } catch (const NotPrimary&) {
          // the next one is
        }
      }
      return false;
    })) << key
        << " is served by nobody";
  }
  void set(const std::string& key, const std::string& value) {
    atPrimary(key, [&](ShardedStore& store) { store.set(key, value); });
  }
  std::string get(const std::string& key) {
    std::optional<std::string> value;
    atPrimary(key, [&](ShardedStore& store) { value = store.get(key); });
    return value.value_or("(none)");
  }
  void awaitWhole() {
    ASSERT_TRUE(eventually([this] { return sites_["a"].node->health().clusterHealth == "healthy"; }));
  }
  void writeAll(const std::string& value) {
    for (int i = 0; i < 20; ++i) set("key-" + std::to_string(i), value);
  }
  void expectAll(const std::string& value) {
    for (int i = 0; i < 20; ++i) EXPECT_EQ(get("key-" + std::to_string(i)), value) << i;
  }

  std::string ask(const std::string& method, const std::string& target) {
    return http({"127.0.0.1", ports_["a"]}, {.method = method, .target = target}).body;
  }

  TempDir folder_;
  std::string partitions_ = "4";
  Duration diskTime_{};  // of each keep
  bool isOnDisk_ = false;
  std::string handoff_ = "safe";
  std::mutex replacing_;  // of Site::memory
  std::map<std::string, std::uint16_t> ports_;
  std::map<std::string, Site> sites_;
};

TEST_F(ShardedStores, KeepEverythingOverARollingRestartAlthoughTheyAreInMemory) {
  for (const char* id : {"a", "b", "c"}) start(id);
  awaitWhole();
  writeAll("1");
  for (const char* id : {"b", "c"}) {
    stop(id);
    start(id);
    awaitWhole();
    expectAll("1");
  }
  writeAll("2");
  expectAll("2");
}

TEST_F(ShardedStores, CanStandBesideTheirNodesAndStartAnewAlone) {
  for (const char* id : {"a", "b", "c"}) start(id, Home::Beside);
  awaitWhole();
  writeAll("1");
  endStore(sites_["b"]);
  startStore(sites_["b"], Home::Beside, ports_["b"]);
  awaitWhole();
  expectAll("1");
}

TEST_F(ShardedStores, GoOnWithoutOneThatCannotWriteAndOneThatIsDead) {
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
  awaitWhole();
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
  wipe(sites_["a"]);  // also if the file is on another disk
  start("a");
  EXPECT_THROW(sites_["a"].store->get("key-1"), NotPrimary);
  EXPECT_THAT(ask("GET", "/v1/stores"), testing::HasSubstr("4 partitions wait because no store is known"));
}

TEST_F(ShardedStores, RefuseANewClusterUntilItAdoptsTheirData) {
  isOnDisk_ = true;
  start("a");
  writeAll("1");
  stop("a");
  std::filesystem::remove_all(folder_.path() / "a");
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
  std::filesystem::remove_all(folder_.path() / "a");
  start("a");
  EXPECT_THAT([&] { client.get("key"); }, isRefused);
}

// The cluster remembers a refusal with the key of the request.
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
