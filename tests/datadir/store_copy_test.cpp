#include "datadir/store_copy.hpp"

#include <gmock/gmock.h>

#include "host/loader/plugin_library.hpp"
#include "runtime/line_log.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit {
namespace {

using testing::ElementsAre;
using testing::Optional;
using testing::UnorderedElementsAre;

class CopiedStore : public testing::Test {
 protected:
  std::unique_ptr<BlockingStore> open(const std::string& id, const test::TempDir& directory) {
    PluginSearch search;
    search.builtinFolder = CLUSTERKIT_PLUGINS;
    const ck_component& store = libraries_.component(PluginCatalog::scan(search), "store", id);
    const CheckedOptions options({"store", "", "", {}}, optionRows(store),
                                 {"/", directory.path().string(), {}});
    return std::make_unique<BlockingStore>(store, options, log_);
  }
  static void put(BlockingStore& store, const char* name, ck_span value) {
    const ck_named_value named{name, value};
    ck_store_batch batch{};
    batch.meta = &named;
    batch.meta_count = 1;
    store.write(batch);
  }
  // Entries from 1 to `last`, a snapshot at `snapshot`, and the log compacted up to `compacted`.
  void writeOriginal(std::uint64_t last, std::uint64_t snapshot, std::uint64_t compacted) {
    const auto store = open("sqlite", from_);
    std::vector<ck_log_entry> entries;
    for (std::uint64_t index = 1; index <= last; ++index) entries.push_back({index, 2, 1, 7, span(entry_)});
    const ck_hard_state hard{3, 0xab, snapshot};
    ck_store_batch batch{};
    batch.hard = &hard;
    batch.entries = entries.data();
    batch.entry_count = entries.size();
    store->write(batch);
    if (snapshot != 0) store->write({LogIndex(snapshot), 2, "members", 0, 0}, piecesOf(snapshot_));
    batch = {};
    batch.compact_to = compacted;
    store->write(batch);
    put(*store, "of another consensus", span("its own"));
    put(*store, "empty", span(""));
  }
  // Opened anew.
  std::unique_ptr<BlockingStore> copied() {
    const auto original = open("sqlite", from_);
    StoreCopy copy(*original, original->names().value_or(std::vector<std::string>()), log_);
    copy.writeTo(*open("sqlite", to_));
    auto reopened = open("sqlite", to_);
    copy.verify(*reopened);
    return reopened;
  }

  const std::string entry_ = std::string(300'000, 'e'), snapshot_ = std::string(1'500'000, 's');
  test::TempDir from_, to_;
  NoLog log_;
  PluginLibraries libraries_{std::filesystem::path()};
};

TEST_F(CopiedStore, HasVoteValuesSnapshotAndTheEntriesOnBothSidesOfIt) {
  writeOriginal(9, 5, 2);
  const auto copy = copied();
  EXPECT_EQ(copy->image().term, 3u);
  EXPECT_EQ(copy->image().votedFor, 0xabu);
  EXPECT_EQ(copy->image().first, LogIndex(3));
  EXPECT_EQ(copy->image().last, LogIndex(9));
  EXPECT_EQ(copy->image().snapshot.config, "members");
  EXPECT_EQ(copy->image().snapshot.totalSize, snapshot_.size());
  EXPECT_EQ(copy->entries(LogIndex(9)).at(0).flags, 7u);
  EXPECT_EQ(copy->value("of another consensus"), "its own");
  EXPECT_EQ(copy->value("empty"), "");
}

TEST_F(CopiedStore, HasALogThatBeginsBehindTheSnapshot) {
  writeOriginal(3, 2, 2);
  const auto copy = copied();
  EXPECT_EQ(copy->image().snapshot.index, LogIndex(2));
  EXPECT_EQ(copy->image().first, LogIndex(3));
}

TEST_F(CopiedStore, HasASnapshotWithoutALog) {
  writeOriginal(2, 2, 2);
  const auto copy = copied();
  EXPECT_EQ(copy->image().snapshot.index, LogIndex(2));
  EXPECT_EQ(copy->image().last, LogIndex());
}

TEST_F(CopiedStore, IsRefusedWhenItHasForgottenEverything) {
  writeOriginal(2, 0, 0);
  const auto original = open("sqlite", from_);
  StoreCopy copy(*original, {}, log_);
  copy.writeTo(*open("memory", to_));
  EXPECT_THROW(copy.verify(*open("memory", to_)), StoreFailure);
}

TEST_F(CopiedStore, BothStoresListTheValuesThatTheyHold) {
  for (const char* id : {"sqlite", "memory"}) {
    const auto store = open(id, from_);
    EXPECT_THAT(store->names(), Optional(ElementsAre())) << id;
    for (const char* name : {"b", "a", "gone", "a"}) put(*store, name, span("value"));
    put(*store, "gone", {});
    EXPECT_THAT(store->names(), Optional(UnorderedElementsAre("a", "b"))) << id;
  }
}

}  // namespace
}  // namespace clusterkit
