// The disk becomes full at any change of the folder: in the WAL, a flush, a compaction or the manifest.
#include <gmock/gmock.h>

#include <filesystem>
#include <string>

#include "plugins/store-sqlite/store_model.hpp"
#include "plugins/store-sqlite/volatile_disk.hpp"

namespace clusterkit::rocks {
namespace {

using contract::BatchOf;
using contract::StoreUnderTest;
using sqlite::Model;
using sqlite::VolatileDisk;

// The parameter: the probe finds room, and the open after it does not.
class RocksFullAtAnyChange : public testing::TestWithParam<bool> {
 protected:
  static bool needsRoom(VolatileDisk::Change kind, const std::string& path) {
    if (kind == VolatileDisk::Change::make && path.ends_with("/database")) return false;  // it is there
    return kind != VolatileDisk::Change::remove && !(GetParam() && path.ends_with("room-probe"));
  }

  // Steps of the model until the store refuses one. A large value makes memtables fill.
  void workUntilRefused(StoreUnderTest& store) {
    for (int step = 0; step < 300; ++step) {
      Model next = model;
      const ck_status status = store.submit(next.next().meta("ballast", std::string(30'000, 'b')));
      if (status == CK_NO_SPACE) return;
      ASSERT_EQ(status, CK_OK);
      model = next;
      const std::uint64_t seq = store.submitted();
      ASSERT_TRUE(
          store.host().runUntil([&] { return store.durable() >= seq || store.submit(BatchOf()) != CK_OK; }));
    }
    FAIL() << "the disk never became full";
  }

  Model model;
};
INSTANTIATE_TEST_SUITE_P(, RocksFullAtAnyChange, testing::Bool(),
                         [](const auto& p) { return p.param ? "AndTheOpenFails" : "AndTheProbeFails"; });

TEST_P(RocksFullAtAnyChange, ServesMeanwhileGoesOnAndSurvivesAPowerLoss) {
  for (std::uint64_t change = GetParam() ? 1 : 3; change <= 110 && !HasFailure(); change += 4) {
    SCOPED_TRACE("change " + std::to_string(change));
    const contract::TempFolder data(contract::memoryFolder()), images(contract::memoryFolder());
    model = Model();
    {
      VolatileDisk disk(data.path());
      StoreUnderTest store("rocksdb", data.path(), {{"memory", "256KiB"}, {"space_retry", "5ms"}});
      ASSERT_EQ(store.open().status, CK_OK);
      disk.fillAt(change, needsRoom);
      workUntilRefused(store);
      const std::uint64_t changes = disk.changes();
      ASSERT_TRUE(store.host().runUntil([&] { return disk.changes() > changes + 2; })) << "it tries again";
      EXPECT_EQ(store.read(1, 1000).entries, model.log());
      const std::uint64_t writables = store.writables();
      disk.freeRoom();
      ASSERT_TRUE(store.host().runUntil([&] { return store.writables() > writables; }));
      ASSERT_TRUE(store.allDurable());
      EXPECT_EQ(store.host().fatals(), 0u);
      disk.losePowerNow(images.path() / "image", change);
    }
    StoreUnderTest after("rocksdb", images.path() / "image");
    const auto opened = after.open();
    ASSERT_EQ(opened.status, CK_OK) << opened.error;
    EXPECT_FALSE(opened.repairing());
    expectPrefix(after, opened, model, model.step());
  }
}

}  // namespace
}  // namespace clusterkit::rocks
