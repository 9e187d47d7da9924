// Whatever befalls a change of the store, the node has its data afterwards, and nothing is left over.
#include <signal.h>

#include <algorithm>
#include <cstdlib>

#include "e2e/storage/other_stores.hpp"
#include "e2e/support/faulty_disk.hpp"
#include "e2e/support/loop_disk.hpp"

namespace clusterkit::test {
namespace {

namespace fs = std::filesystem;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;

// Returns N, where the test tries one of every N steps.
int strideOr(int usual) {
  const char* text = std::getenv("CLUSTERKIT_CHANGE_STRIDE");
  return text == nullptr ? usual : std::max(1, std::atoi(text));
}

struct Direction {
  std::string from, to;
};
std::ostream& operator<<(std::ostream& out, const Direction& way) {
  return out << way.from << "_to_" << way.to;
}

std::vector<Direction> directions() {
  std::vector<Direction> all;
  for (const std::string& other : otherStores())
    all.insert(all.end(), {{"sqlite", other}, {other, "sqlite"}});
  return all;
}

class InterruptedChange : public UsedDirectory, public testing::WithParamInterface<Direction> {
 protected:
  // The copies of the plugins are large, and no part of a store.
  void copyFolder(const fs::path& from, const fs::path& to) const {
    fs::create_directories(to);
    for (const auto& entry : fs::directory_iterator(to))
      if (entry.path().filename() != "plugins") fs::remove_all(entry);
    for (const auto& entry : fs::directory_iterator(from))
      if (entry.path().filename() != "plugins")
        fs::copy(entry, to / entry.path().filename(), fs::copy_options::recursive);
  }
  void expectNothingLeftOver(const std::string& store) const {
    EXPECT_THAT(readFile(node_.dataDir() / "folder.json"), HasSubstr(R"("leftovers":[])"));
    const std::string& other = store == GetParam().from ? GetParam().to : GetParam().from;
    EXPECT_FALSE(fs::exists(node_.dataDir() / ("store-" + other + ".data")));
    EXPECT_FALSE(fs::is_directory(node_.dataDir() / ("store-" + other)));
    EXPECT_EQ(fs::exists(node_.dataDir() / "store" / "store.db"), store == "sqlite");
  }
};
INSTANTIATE_TEST_SUITE_P(Stores, InterruptedChange, testing::ValuesIn(directions()),
                         testing::PrintToStringParamName());

TEST_P(InterruptedChange, AKillAtAnyWriteOrSyncLeavesOneWholeStore) {
  if (!FaultyDisk::works()) GTEST_SKIP() << "nothing can be preloaded beside a sanitizer";
  const std::string &from = GetParam().from, &to = GetParam().to;
  ASSERT_NO_FATAL_FAILURE(use({{"plugins.store", from}}));
  const fs::path original = cluster_.folder() / "original";
  copyFolder(node_.dataDir(), original);
  int kills = 0;
  for (int call = 1;; call += strideOr(41), ++kills) {
    ASSERT_LT(call, 5000);
    copyFolder(original, node_.dataDir());
    FaultyDisk disk;
    disk.killAt(call);
    node_.set("plugins.store", to);
    node_.setEnvironment(disk.environment(node_.dataDir()));
    node_.start();
    ASSERT_TRUE(eventually([&] { return !node_.running() || node_.get("/health").status != 0; }));
    const bool isOver = node_.running();
    if (isOver) node_.kill9();
    ASSERT_EQ(node_.process().waitExit(10s), 128 + SIGKILL);
    SCOPED_TRACE(disk.reported());
    node_.setEnvironment({});
    // Both lines work after every kill.
    const std::string& next = kills % 2 == 0 ? from : to;
    ASSERT_NO_FATAL_FAILURE(expectValuesWith(next));
    expectNothingLeftOver(next);
    if (isOver || HasFailure()) break;
  }
  EXPECT_GT(kills, 2);
}

TEST_P(InterruptedChange, ADiskThatIsFullAtAnyStepLeavesTheOldStoreInUse) {
  const std::string &from = GetParam().from, &to = GetParam().to;
  fs::create_directory(node_.dataDir());
  // Without exec the copies of the plugins take no room there.
  if (!enterOwnMounts() ||
      ::mount("tmpfs", node_.dataDir().c_str(), "tmpfs", MS_NOEXEC, "size=256m,mode=700") != 0)
    GTEST_SKIP() << "mounting a tmpfs is not allowed here";
  const auto leaveRoom = [&](std::uintmax_t bytes) {
    const fs::space_info space = fs::space(node_.dataDir());
    const std::string size = "size=" + std::to_string(space.capacity - space.free + bytes);
    ASSERT_EQ(::mount(nullptr, node_.dataDir().c_str(), nullptr, MS_REMOUNT | MS_NOEXEC, size.c_str()), 0);
  };
  ASSERT_NO_FATAL_FAILURE(use({{"plugins.store", from}}));
  const auto stride = static_cast<std::uintmax_t>(strideOr(40));
  int refusals = 0;
  for (std::uintmax_t room = 0; room < (128u << 20); room += (4096 + room / 16) * stride, ++refusals) {
    SCOPED_TRACE(room);
    leaveRoom(room);
    node_.set("plugins.store", to);
    node_.start();
    ASSERT_TRUE(eventually([&] { return !node_.running() || recorded("store") == to; }));
    leaveRoom(128u << 20);
    if (recorded("store") == to) break;
    EXPECT_EQ(node_.process().waitExit(10s), 4);
    const std::string log = node_.log();
    EXPECT_THAT(log.substr(log.rfind("clusterkitd: ")),
                HasSubstr("With plugins.store = " + from + " the node"));
    EXPECT_FALSE(fs::exists(node_.dataDir() / ("store-" + to + ".data"))) << "the room is given back at once";
    ASSERT_NO_FATAL_FAILURE(expectValuesWith(from));
    expectNothingLeftOver(from);
  }
  EXPECT_GT(refusals, 0);
  if (node_.running()) node_.kill9();
  expectValuesWith(to);
  expectNothingLeftOver(to);
  ::umount2(node_.dataDir().c_str(), MNT_DETACH);
}

class RefusedChange : public UsedDirectory {
 protected:
  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(use({{"consensus.snapshot_entries", "1000"}}));
    node_.set("plugins.store", "twin");
  }
  void expectTheOldStore() {
    node_.unset("store.fault");
    EXPECT_THAT(directoriesWith("store.db"), ElementsAre("store"));
    expectValuesWith("sqlite");
  }
};

TEST_F(RefusedChange, AStoreThatDoesNotGiveBackWhatItGotIsNotTaken) {
  node_.set("store.fault", "drops_hard_state");
  const auto blamed = HasSubstr("store twin: it does not give back term, vote or commit index");
  EXPECT_THAT(node_.checkConfig().output, blamed);
  EXPECT_THAT(refusedStart(4), blamed);
  node_.set("store.fault", "wrong_term");
  EXPECT_THAT(refusedStart(4), HasSubstr("store twin: it does not give back the entries of the log"));
  expectTheOldStore();
}

TEST_F(RefusedChange, ASignalEndsItAndKeepsToolsAndNodesOutUntilThen) {
  node_.set("store.fault", "stalls");
  node_.start();
  ASSERT_TRUE(eventually([&] { return node_.log().find("store_change_started") != std::string::npos; }));
  EXPECT_THAT(tool({"store", "verify"}).output, HasSubstr("is in use"));
  EXPECT_EQ(node_.stop(), 0);
  EXPECT_THAT(node_.log(), HasSubstr("was not changed from sqlite to twin: the node was told to stop"));
  expectTheOldStore();
}

TEST_F(RefusedChange, AStoreThatLacksAcknowledgedDataIsNotMadeToLookWhole) {
  fs::remove(node_.dataDir() / "store" / "high-water");
  EXPECT_THAT(refusedStart(4), HasSubstr("has to be repaired by the leader first"));
  EXPECT_EQ(inspected("state"), "repairing");
  EXPECT_EQ(inspected("store"), "sqlite");
}

TEST_F(RefusedChange, TheDirectoryOfAnotherNodeIsLeftAlone) {
  node_.set("node.id", "other");
  EXPECT_THAT(refusedStart(2), HasSubstr("belongs to node 'node-1'"));
  node_.set("node.id", "node-1");
  expectTheOldStore();
}

TEST_F(RefusedChange, ThePluginOfTheOldStoreIsNamedWhenItIsMissing) {
  ASSERT_NO_FATAL_FAILURE(expectValuesWith("twin"));
  node_.unset("plugins.path");
  node_.set("plugins.store", "sqlite");
  const auto named = AllOf(HasSubstr("holds the data of store twin"), HasSubstr("no store plugin 'twin'"));
  EXPECT_THAT(node_.checkConfig().output, named);
  EXPECT_THAT(refusedStart(3), named);
}

}  // namespace
}  // namespace clusterkit::test
