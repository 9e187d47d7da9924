// The fixture for tests of ShardedStore on real nodes, with an application that keeps its values in memory.
// A test calls it from its own thread. The nodes and stores that it starts end with the test.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <clusterkit/sharded_store.hpp>
#include <clusterkit/sharded_store_client.hpp>

#include <atomic>
#include <map>
#include <mutex>
#include <shared_mutex>
#include <thread>

#include "support/eventually.hpp"
#include "support/http.hpp"
#include "support/process.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit::test {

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
  // A running store uses the other sites, so all stores end before any site does.
  void TearDown() override {
    for (auto& [id, site] : sites_) endStore(site);
  }

  void start(const std::string& id, Home home = Home::Inside) {
    Site& site = sites_[id];
    const std::uint16_t port = ports_.try_emplace(id, freePort()).first->second;
    NodeOptions options{.nodeId = id, .httpListen = "127.0.0.1:" + std::to_string(port)};
    options.pluginPath = {CLUSTERKIT_PLUGINS};
    options.settings = {{"node.data_dir", (directory_.path() / id).string()},
                        {"log.level", "error"},
                        {"log.format", "text"},
                        {"log.file", (directory_.path() / (id + ".log")).string()},
                        {"cluster.partition_count", partitions_},
                        {"cluster.replication_factor", copies_},
                        {"rebalance.handoff", handoff_},
                        {"rebalance.no_whole_owner", noWholeOwner_},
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
    if (isOnDisk_) options.historyFile = directory_.path() / ("history-" + std::to_string(port));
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
              copiesFromB_ += from.id == "b" ? 1 : 0;
              const std::shared_lock gate(copyGate_);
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

  int probe(const std::string& id, const std::string& target) {
    return http({"127.0.0.1", ports_[id]}, {.method = "GET", .target = target}).status;
  }

  TempDir directory_;
  std::string partitions_ = "4", copies_ = "2";
  std::shared_mutex copyGate_;  // Copies hang while a test holds this.
  std::atomic<int> copiesFromB_ = 0;
  Duration diskTime_{};  // Each write takes this long, as on a slow disk.
  bool isOnDisk_ = false;
  std::string handoff_ = "safe", noWholeOwner_ = "wait";
  std::mutex replacing_;  // Guards Site::memory.
  std::map<std::string, std::uint16_t> ports_;
  std::map<std::string, Site> sites_;
};

}  // namespace clusterkit::test
