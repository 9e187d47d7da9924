// etcd serves, but does not have the log that the nodes know.
#include "e2e/etcd/on_etcd.hpp"

namespace clusterkit::test {
namespace {

using EtcdKeys = OnEtcd;

TEST_F(EtcdKeys, StopsTheNodeUntilARecoveryWhenItsKeysAreDeleted) {
  TestNode& only = startOne();
  etcd_.control({"del", "--prefix", "/clusterkit/"});
  expectStoppedBy(only, "deleted", "recover");
  EXPECT_EQ(only.stop(), 0);
  only.start();
  EXPECT_TRUE(shows(only, "deleted"));
  EXPECT_THAT(keysInEtcd(), testing::Not(HasSubstr("head"))) << "a cluster was founded anew";

  EXPECT_EQ(only.stop(), 0);
  const Finished recovered = recover(only);
  ASSERT_EQ(recovered.exitCode, 0) << recovered.output;
  only.start();
  EXPECT_TRUE(writes(only, "other", "recovered"));
  EXPECT_EQ(only.value("key"), "first");
}

TEST_F(EtcdKeys, StopsTheNodeWhenEtcdIsRestoredFromAnOlderBackup) {
  TestNode& only = startOne();
  etcd_.saveBackup();
  ASSERT_TRUE(writes(only, "key", "after the backup"));
  etcd_.restoreBackup();
  expectStoppedBy(only, "rewound", "recover");
  EXPECT_NE(only.get("/v1/kv/key").status, 200);

  EXPECT_EQ(only.stop(), 0);
  const Finished recovered = recover(only);
  ASSERT_EQ(recovered.exitCode, 0) << recovered.output;
  only.start();
  EXPECT_TRUE(eventually([&] { return only.value("key") == "after the backup"; }));
}

TEST_F(EtcdKeys, RefusesAnOldNodeAfterARecovery) {
  TestNode& survivor = startOne();
  TestNode& old = cluster_.addStarted();
  ASSERT_TRUE(eventually([&] { return old.ready() && cluster_.allActive(2); }));
  old.kill9();
  EXPECT_EQ(survivor.stop(), 0);
  ASSERT_EQ(recover(survivor).exitCode, 0);
  survivor.start();
  ASSERT_TRUE(writes(survivor, "key", "recovered"));
  EXPECT_EQ(survivor.stop(), 0);  // so that only etcd can tell the old node

  old.start();
  expectStoppedBy(old, "superseded", "data directory");
}

TEST_F(EtcdKeys, LeavesTheKeysOfAnotherClusterUnchanged) {
  TestNode& owner = startOne();
  TestCluster others(etcd_.nodeSettings());
  TestNode& second = others.addStarted();
  expectStoppedBy(second, "foreign", "prefix");
  EXPECT_EQ(owner.value("key"), "first");

  EXPECT_EQ(second.stop(), 0);
  second.set("consensus.prefix", "/second");
  second.start();
  EXPECT_TRUE(writes(second, "key", "second"));
  EXPECT_EQ(owner.value("key"), "first");
}

}  // namespace
}  // namespace clusterkit::test
