// The marks that a store keeps among the application's values.
#include "clients/cpp/sharding/store_marks.hpp"

#include <gtest/gtest.h>

#include "clients/cpp/sharding/store_part_fixture.hpp"
#include "clients/cpp/sharding/store_registration.hpp"
#include "runtime/line_log.hpp"
#include "support/simulated_loop.hpp"

namespace clusterkit {
namespace {

const PartitionId kFirst(0);

// clients/python/tests/test_store_marks.py has the same text.
TEST(MarkText, NamesClusterEpochAuthorAndOwners) {
  const StoredMark stored{
      {PartitionId(7), ClusterId(0x1122334400010001), Epoch(12), {"a/b", "ü,1"}, Holding::Complete, {"c"}},
      64,
      "node-1"};
  EXPECT_EQ(markKey(PartitionId(7)), "clusterkit.mark.7");
  EXPECT_EQ(markText(stored), "1122334400010001/64/12/complete/node-1/a%2Fb,%C3%BC%2C1/c");
  EXPECT_EQ(parseMark(PartitionId(7), markText(stored)), stored);
  for (const char* other :
       {"", "@12.5.", "0/64/12/complete/a//", "1/64/x/complete/a//", "1/64/1/all/a//", "1/1/1/partial/%//"})
    EXPECT_EQ(parseMark(kFirst, other), std::nullopt) << other;
}

class MarksOfAStore : public ::testing::Test, protected StoreData {
 protected:
  MarksOfAStore() { marks_.readAll(); }

  void keep(PartitionId, const std::string& key, const VersionedValue& value) override {
    if (refuses_) throw std::invalid_argument("keys are numbers");
    if (value.version > values_[key].version) values_[key] = value;
  }
  std::optional<VersionedValue> read(PartitionId, const std::string& key) override {
    if (refuses_) throw std::invalid_argument("keys are numbers");
    return values_.contains(key) ? std::optional(values_[key]) : std::nullopt;
  }
  void drop(PartitionId) override { values_.clear(); }
  Holding holdingAfterARestart() {
    marks_.readAll();
    return marks_.find(kFirst)->holding;
  }

  const MemberId self_{1};
  OwnershipMap map_{Epoch(3), {{Epoch(3), self_, {self_}, {self_}, {}}}, ClusterId(1), {}, {{self_, "a"}}};
  std::map<std::string, VersionedValue> values_;
  bool refuses_ = false;
  Scheduler scheduler_{1};
  SimulatedLoop loop_{scheduler_};
  NoLog log_;
  WatchedData data_{loop_, *this, log_};
  StoreMarks marks_{data_, map_, self_};
};

TEST_F(MarksOfAStore, AreDeletedKeysSoThatNoListShowsThem) {
  marks_.mark(kFirst);
  EXPECT_EQ(values_.at("clusterkit.mark.0").bytes, std::nullopt);
  EXPECT_EQ(holdingAfterARestart(), Holding::Complete);
}

TEST_F(MarksOfAStore, ProveNothingWhenACopyHasBroughtThem) {
  keep(kFirst, markKey(kFirst), {{900, 4, "0000000000000001/1/3/complete/b/a,b/"}, std::nullopt});
  EXPECT_EQ(holdingAfterARestart(), Holding::Partial);
  EXPECT_FALSE(marks_.hasOwn());
  marks_.mark(kFirst);
  EXPECT_EQ(holdingAfterARestart(), Holding::Complete) << "its own mark replaces one with any version";
}

TEST_F(MarksOfAStore, ArePartialBeforeAnIncompleteStoreReportsItsStart) {
  marks_.mark(kFirst);
  RecordingStorePorts ports;
  StoreRegistration registration({loop_, ports, map_, marks_, data_}, self_, 1, [](bool) {});
  registration.start(StoreClaim::Incomplete, nullptr);
  ports.refreshes.at(0)(true);
  EXPECT_EQ(std::get<StartStore>(ports.reports.at(0).report).data, StoredData::Incomplete);
  EXPECT_EQ(holdingAfterARestart(), Holding::Partial);
}

TEST_F(MarksOfAStore, BecomePartialLaterWhenAnIncompleteStoreCannotReadThemAtItsStart) {
  values_[markKey(kFirst)] = {{3, 1, "0000000000000001/1/3/complete/a/a/"}, std::nullopt};  // of an old image
  refuses_ = true;
  marks_.readAll();
  marks_.markAllPartial();
  refuses_ = false;
  EXPECT_EQ(holdingAfterARestart(), Holding::Partial);
  marks_.mark(kFirst);
  EXPECT_EQ(holdingAfterARestart(), Holding::Complete);
}

TEST_F(MarksOfAStore, AreLeftOutByAnApplicationThatNeverTookOne) {
  refuses_ = true;
  EXPECT_NO_THROW(marks_.readAll());
  EXPECT_NO_THROW(marks_.mark(kFirst));
  refuses_ = false;
  EXPECT_TRUE(marks_.areReadableAgain()) << "it was out of order, and may have marks of another cluster";
  EXPECT_THROW(marks_.mark(kFirst), std::runtime_error);
  marks_.readAll();
  map_.partitions = {{Epoch(4), self_, {self_}, {self_}, {}}};
  marks_.mark(kFirst);
  refuses_ = true;
  map_.partitions = {{Epoch(5), self_, {self_}, {self_}, {}}};
  EXPECT_THROW(marks_.mark(kFirst), std::invalid_argument) << "an old mark would be taken for the newest";
}

}  // namespace
}  // namespace clusterkit
