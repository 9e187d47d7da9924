// The C++ client in a program that forks, over TLS; and a lock on a machine that was suspended.
#include <gmock/gmock.h>
#include <signal.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <atomic>
#include <clusterkit/group_router.hpp>
#include <clusterkit/lock.hpp>
#include <clusterkit/services.hpp>
#include <clusterkit/sharded_store_client.hpp>
#include <clusterkit/watch.hpp>
#include <clusterkit/worker.hpp>
#include <cstdio>
#include <thread>

#include "e2e/support/test_cluster.hpp"

namespace {
std::atomic<time_t> secondsSuspended = 0;
}

extern "C" int __real_clock_gettime(clockid_t clock, timespec* now);
extern "C" int __wrap_clock_gettime(clockid_t clock, timespec* now) {
  const int result = __real_clock_gettime(clock, now);
  if (clock == CLOCK_BOOTTIME) now->tv_sec += secondsSuspended;
  return result;
}

namespace clusterkit::test {
namespace {

using testing::HasSubstr;

class Forks : public testing::Test {
 protected:
  static void SetUpTestSuite() {
    directory_ = std::make_unique<TempDir>();
    const auto file = [](const std::string& name) { return (directory_->path() / name).string(); };
    const Finished made = runToEnd({cliPath(), "new", "certificates", directory_->path().string(), "node-1"});
    ASSERT_EQ(made.exitCode, 0) << made.output;
    cluster_ = std::make_unique<TestCluster>(
        Settings{{"http.tls_certificate", file("node-1.pem")},
                 {"http.tls_key", file("node-1.key")},
                 {"http.tls_authorities", file("authority.pem")},
                 {"http.also_plain", "true"},
                 {"rebalance.handoff", "safe"},
                 {"service.kv.address", "127.0.0.1:" + std::to_string(freePort())}});
    const TestNode& node = cluster_->addStarted();
    ASSERT_TRUE(eventually([&] { return node.get("/v1/kv").status == 200; })) << node.log();
    nodes_ = {"https://localhost:" + std::to_string(node.port())};  // a name needs the resolver's thread
    options_ = {.timeout = 30s, .authorities = file("authority.pem")};
  }
  static void TearDownTestSuite() {
    cluster_.reset();
    directory_.reset();
  }
  void SetUp() override {
#if defined(__SANITIZE_THREAD__) || defined(__SANITIZE_ADDRESS__)
    GTEST_SKIP() << "the sanitizers do not support the child of a program with threads";
#endif
  }

  static pid_t startChild(const std::function<void()>& work) {
    std::fflush(nullptr);
    const pid_t child = ::fork();
    if (child != 0) return child;
    ::alarm(90);  // a deadlock ends here
    try {
      work();
    } catch (const std::exception& error) {
      ADD_FAILURE() << error.what();
    }
    std::fflush(nullptr);
    ::_exit(HasFailure() ? 1 : 0);
  }
  static void awaitChild(pid_t child) {
    int status = -1;
    ASSERT_EQ(::waitpid(child, &status, 0), child);
    EXPECT_EQ(status, 0);
  }
  static void inChild(const std::function<void()>& work) { awaitChild(startChild(work)); }

  static std::string codeOf(const std::function<void()>& call) {
    try {
      call();
      return "no error";
    } catch (const ClientError& error) {
      return error.code();
    }
  }
  static std::string bytesOf(const Client& client, const std::string& key) {
    return client.getData(key).value_or(DataValue{}).bytes;
  }

  inline static std::unique_ptr<TempDir> directory_;
  inline static std::unique_ptr<TestCluster> cluster_;
  inline static std::vector<std::string> nodes_;
  inline static ClientOptions options_;
};

TEST_F(Forks, LeaveEachProcessItsOwnResponsesWhileOtherThreadsConnect) {
  auto client = std::make_unique<Client>(nodes_, options_);
  client->setData("a", "a");
  client->setData("b", "b");
  const Partition partition = client->getPartition("a");
  const std::jthread busy([&](const std::stop_token& stop) {
    for (int i = 0; i < 10'000 && !stop.stop_requested(); ++i) {
      EXPECT_EQ(bytesOf(Client(nodes_, options_), "a"), "a");
      EXPECT_EQ(bytesOf(*client, "a"), "a");
    }
  });
  for (int round = 0; round < 20; ++round) {
    const pid_t child = startChild([&] {
      for (int i = 0; i < 10; ++i) EXPECT_EQ(bytesOf(*client, "b"), "b");
      EXPECT_EQ(client->getPartition("a").id, partition.id);
      client.reset();
    });
    for (int i = 0; i < 10; ++i) EXPECT_EQ(bytesOf(*client, "a"), "a");
    awaitChild(child);
  }
}

TEST_F(Forks, LeaveTheLockWithTheParent) {
  auto lock = std::make_unique<Lock>(nodes_, "job", LockOptions{.ttl = 10min}, options_);
  ASSERT_TRUE(lock->acquire(30s));
  inChild([&] { lock.reset(); });
  inChild([&] {
    EXPECT_FALSE(lock->held());
    EXPECT_FALSE(lock->release());
    EXPECT_FALSE(lock->acquire(0s));
    EXPECT_TRUE(Client(nodes_, options_).setDataFenced("done", "x", lock->fence()).applied);
    lock.reset();
  });
  const pid_t next = startChild([&] { EXPECT_TRUE(lock->acquire(60s) && lock->release()); });
  EXPECT_TRUE(lock->held());
  EXPECT_TRUE(lock->release());
  awaitChild(next);
}

TEST_F(Forks, LeaveTheWorkerWithTheParent) {
  auto worker =
      std::make_unique<Worker>(nodes_, "mail", WorkerOptions{.partitions = 1, .ttl = 60s}, options_);
  ASSERT_TRUE(eventually([&] { return worker->grants().size() == 1; }));
  const Grant grant = worker->grants().at(0);
  auto router = std::make_unique<GroupRouter>(nodes_, "mail", options_);
  Client client(nodes_, options_);
  inChild([&] {
    EXPECT_EQ(codeOf([&] { worker->grants(); }), "forked");
    EXPECT_EQ(codeOf([&] { worker->setLoad(grant.partition, 1); }), "forked");
    EXPECT_EQ(codeOf([&] { grant.held(); }), "forked");
    EXPECT_EQ(codeOf([&] { grant.heldUntil(); }), "forked");
    worker->leave();
    worker.reset();
    EXPECT_EQ(router->owner("k").value_or(GroupOwner{}).epoch, grant.epoch);
    const Worker own(nodes_, "other", {.partitions = 1}, options_);
    EXPECT_TRUE(GroupRouter(nodes_, "other", options_).owner("k", 30s));
    router.reset();
  });
  EXPECT_TRUE(grant.held());
  EXPECT_TRUE(client.transact(Transaction().ifHeld(grant.fence()).put("offset", "\xFF")).applied);
  EXPECT_EQ(client.listValues("offset").at(0).bytes, "\xFF");
  worker->leave();
  EXPECT_TRUE(eventually([&] { return !router->owner("k"); })) << "the parent's router still follows";
}

TEST_F(Forks, LetReadersGoOnInBothProcesses) {
  Client client(nodes_, options_);
  Services services(nodes_, options_);
  services.add({.name = "web", .port = 80});
  EventReader events(nodes_, {.types = {"value_change"}}, options_);
  Watch watch = Watch::ofKey(nodes_, "news", options_);
  client.setData("news", "x");
  const auto readAll = [&] {
    std::map<std::string, std::string> values;
    while (values.empty()) watch.next(30s).value().applyTo(values);
    EXPECT_EQ(values["news"], "x");
    EXPECT_THAT(events.next(30s).value().json, HasSubstr("news"));
    EXPECT_EQ(services.find("web").size(), 1U);
    watch.stop();
    events.stop();
  };
  inChild(readAll);
  readAll();
}

TEST_F(Forks, LeaveTheShardedStoreWithTheParent) {
  const StoreFunctions empty{.keep = [](auto&&...) {},
                             .read = [](auto&&...) { return std::optional<VersionedValue>(); },
                             .copy = [](auto&&...) { return true; },
                             .drop = [](auto&&...) {}};
  auto store = std::make_unique<ShardedStore>(
      nodes_[0], empty, StoreOptions{.service = "kv", .authorities = options_.authorities});
  auto client = std::make_unique<ShardedStoreClient>(
      nodes_,
      ShardedStoreClientOptions{.service = "kv", .timeout = 100ms, .authorities = options_.authorities});
  EXPECT_THROW(client->get("k"), StoreError) << "no server hands requests to the store";
  inChild([&] {
    EXPECT_THAT([&] { store->get("k"); }, testing::ThrowsMessage<StoreError>(HasSubstr("after the fork")));
    EXPECT_THAT([&] { client->get("k"); }, testing::ThrowsMessage<StoreError>(HasSubstr("in time")));
    store.reset();
    client.reset();
  });
  EXPECT_NO_THROW(store->primaryOf("k"));
}

TEST_F(Forks, NotifiesAChildThatTheMapWhichWasStaleInItsParentIsCurrent) {
  std::atomic<bool> stale = false;
  ClientOptions options = options_;
  options.maxAge = 1min;
  options.onStale = [&](bool now) { stale = now; };
  const Client client(nodes_, options);
  const auto lookUp = [&] { return codeOf([&] { client.getPartition("k"); }); };
  ASSERT_TRUE(eventually([&] { return lookUp() == "no error"; }));
  cluster_->node(1).process().freeze();
  secondsSuspended = 3600;
  EXPECT_EQ(lookUp(), "stale_map");
  EXPECT_TRUE(eventually([&] { return stale.load(); }));
  const pid_t child =
      startChild([&] { EXPECT_TRUE(eventually([&] { return lookUp() == "no error" && !stale; })); });
  cluster_->node(1).process().signal(SIGCONT);
  awaitChild(child);
  secondsSuspended = 0;
}

class Suspend : public Forks {
  void SetUp() override {}  // no fork, so also under the sanitizers
  void TearDown() override { secondsSuspended = 0; }
};

TEST_F(Suspend, EndsALockWhoseTimeHasPassedMeanwhile) {
  std::atomic<bool> lossReported = false;
  Lock lock(nodes_, "sleeper", {.ttl = 1h, .onLost = [&] { lossReported = true; }}, options_);
  ASSERT_TRUE(lock.acquire(30s));
  cluster_->node(1).process().freeze();  // else a renewal could show that the session still lives
  secondsSuspended = 3600;
  EXPECT_FALSE(lock.held());
  EXPECT_LT(lock.heldUntil(), std::chrono::steady_clock::now());
  EXPECT_TRUE(eventually([&] { return lossReported.load(); }));
  cluster_->node(1).process().signal(SIGCONT);
}

}  // namespace
}  // namespace clusterkit::test
