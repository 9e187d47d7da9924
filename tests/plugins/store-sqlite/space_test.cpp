// What the store does with the space of its files while it works.
#include <gtest/gtest.h>

#include "contract/store/store_under_test.hpp"

namespace clusterkit::sqlite {
namespace {

using contract::BatchOf;
using contract::StoreUnderTest;
using contract::TempFolder;

class Space : public testing::Test {
 protected:
  void SetUp() override { ASSERT_EQ(store->open().status, CK_OK); }

  void setValue(int number) { submitDurably(BatchOf().meta("value", std::to_string(number))); }
  void submitDurably(const BatchOf& batch) {
    ASSERT_EQ(store->submit(batch), CK_OK);
    ASSERT_TRUE(store->allDurable());
  }
  std::uintmax_t walSize() const {
    return std::filesystem::file_size(folder.path() / "store" / "store.db-wal");
  }

  TempFolder folder;
  std::unique_ptr<StoreUnderTest> store = std::make_unique<StoreUnderTest>("sqlite", folder.path());
};

// A sync of a file that has grown waits for its inode and its block map too.
TEST_F(Space, TheWalGrowsInStepsAndNotWithEachCommit) {
  setValue(1);
  setValue(2);
  const auto size = walSize();
  EXPECT_GE(size, 1u << 20);
  for (int i = 3; i <= 40; ++i) setValue(i);
  EXPECT_EQ(walSize(), size);
}

}  // namespace
}  // namespace clusterkit::sqlite
