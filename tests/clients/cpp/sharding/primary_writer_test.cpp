// How a primary writes to the owners and hands writes over, and when it may return a value that it reads.
#include "clients/cpp/sharding/primary_writer.hpp"

#include "clients/cpp/sharding/primary_reader.hpp"
#include "clients/cpp/sharding/store_part_fixture.hpp"

namespace clusterkit {
namespace {

class PrimaryWriterTest : public StoreWriterFixture {
 protected:
  using Code = StoreResult::Code;

  PrimaryWriterTest() { follow(servedBy(2, {kSelf, kSecond})); }
  void set(const std::string& key, const std::string& bytes) {
    writer_->submit(key, WritePlan::set(bytes), deadline(), recordResult());
  }
  void acknowledge() { replyWith(StoreReply::Code::Done); }
};

TEST_F(PrimaryWriterTest, StoresAWriteOnlyWhenAllOtherOwnersHaveIt) {
  follow(servedBy(3, {kSelf, kSecond}, {{kThird, LogIndex(5)}}));
  set("k", "v");
  EXPECT_EQ(markedEpoch(), Epoch(3));
  acknowledge();
  EXPECT_EQ(ports_.sent.at(0).to, kThird);
  EXPECT_FALSE(disk_.values.contains("k"));
  EXPECT_TRUE(results_.empty());
  acknowledge();
  EXPECT_EQ(results_.at(0).value, disk_.values.at("k"));
}

TEST_F(PrimaryWriterTest, RunsWritesOfOneKeyInOrderAndOthersConcurrently) {
  set("k", "first");
  set("k", "second");
  set("other", "v");
  EXPECT_EQ(ports_.sent.size(), 2U);
  acknowledge();
  EXPECT_EQ(ports_.sent.at(1).request.value.bytes, "second");
}

TEST_F(PrimaryWriterTest, IgnoresAnAcknowledgementFromBeforeANewEpoch) {
  set("k", "v");
  follow(servedBy(3, {kSelf, kSecond}));
  acknowledge();
  EXPECT_TRUE(results_.empty());
  acknowledge();
  EXPECT_EQ(results_.at(0).value.value().version.epoch, 3U);
}

TEST_F(PrimaryWriterTest, AsksASilentOwnerAgainAndNamesItAtTheDeadline) {
  set("k", "begun");
  writer_->submit("k", WritePlan::set("queued"), loop_.now() + kStoreRetry, recordResult());
  take(ports_.sent).replied(std::nullopt);
  scheduler_.runFor(std::chrono::seconds(5));
  EXPECT_EQ(ports_.sent.size(), 1U);
  EXPECT_EQ(results_.at(0).code, Code::NotPrimary) << "no owner has the queued write";
  EXPECT_EQ(results_.at(1).code, Code::Unknown);
  EXPECT_EQ(results_.at(1).reason, "the store of b did not take the write in time");
}

TEST_F(PrimaryWriterTest, HandsOverOnlyTheWriteThatHasBegun) {
  set("k", "begun");
  set("k", "queued");
  const VersionedValue begun = take(ports_.sent).request.value;
  follow(servedBy(3, {kSecond, kSelf}));
  EXPECT_EQ(results_.at(0).code, Code::NotPrimary);
  EXPECT_EQ(ports_.sent.at(0).request.kind, StoreRequest::Kind::Finish);
  EXPECT_EQ(ports_.sent.at(0).request.value, begun);
  acknowledge();
  EXPECT_EQ(results_.at(1).value, begun);
}

TEST_F(PrimaryWriterTest, AsksTheNewPrimaryToSettleAnUpdateInsteadOfFinishingIt) {
  writer_->submit("k", WritePlan::update([](const auto&) { return "v"; }), deadline(), recordResult());
  ports_.sent.clear();
  follow(servedBy(3, {kSecond, kSelf}));
  auto asked = take(ports_.sent);
  EXPECT_EQ(asked.request.kind, StoreRequest::Kind::Settle);
  asked.replied(StoreReply{.epoch = Epoch(3), .value = VersionedValue{{3, 0, "@0.0."}, {}}});
  EXPECT_EQ(results_.at(0).code, Code::NotPrimary);
  EXPECT_EQ(results_.at(0).primary, kSecond);
}

TEST_F(PrimaryWriterTest, QueuesAWriteThatACallbackSubmitsBehindThoseOfItsKey) {
  writer_->submit("k", WritePlan::set("1"), deadline(), [this](const StoreResult&) { set("k", "3"); });
  set("k", "2");
  for (const char* expected : {"1", "2", "3"}) {
    acknowledge();
    EXPECT_EQ(disk_.values.at("k").bytes, expected);
  }
  EXPECT_FALSE(writer_->hasWrites());
}

TEST_F(PrimaryWriterTest, BeginsNoQueuedWriteWhenTheStoreStopsServing) {
  set("k", "begun");
  set("k", "queued");
  view_.stopServing();
  writer_->expireAll();
  EXPECT_EQ(results_.size(), 2U);
  EXPECT_EQ(ports_.sent.size(), 1U);
}

TEST_F(PrimaryWriterTest, RefusesTheKeyOfAMark) {
  set(markKey(kPartition), "v");
  EXPECT_EQ(results_.at(0).code, Code::Refused);
}

TEST_F(PrimaryWriterTest, CallsNothingAfterItsDestruction) {
  set("k", "v");
  writer_.reset();
  acknowledge();
  scheduler_.runFor(std::chrono::seconds(10));
  EXPECT_TRUE(results_.empty());
}

class PrimaryReaderTest : public PrimaryWriterTest {
 protected:
  PrimaryReaderTest() { reader_.read("k", deadline(), recordResult()); }
  void confirm() { take(ports_.catchUps)(true); }

  PrimaryReader reader_{ports_, view_, data_, *writer_};
};

TEST_F(PrimaryReaderTest, ReturnsAValueOfItsOwnEpochsWithoutAskingTheOwners) {
  disk_.values["k"] = {{2, 1, ""}, "v"};
  confirm();
  EXPECT_EQ(results_.at(0).value, disk_.values["k"]);
  EXPECT_TRUE(ports_.sent.empty());
}

TEST_F(PrimaryReaderTest, ReturnsAnInheritedValueOnlyWhenAllOwnersHaveIt) {
  disk_.values["k"] = {{1, 1, ""}, "v"};
  confirm();
  EXPECT_TRUE(results_.empty());
  acknowledge();
  EXPECT_EQ(results_.at(0).value.value().bytes, "v");
}

TEST_F(PrimaryReaderTest, RefusesWhenItLearnsOfAnotherPrimaryDuringTheRead) {
  follow(servedBy(3, {kSecond, kSelf}));
  confirm();
  EXPECT_EQ(results_.at(0).code, Code::NotPrimary);
  EXPECT_EQ(results_.at(0).primary, kSecond);
}

TEST_F(PrimaryReaderTest, RefusesWhenItsNodeCannotConfirmTheMap) {
  take(ports_.catchUps)(false);
  EXPECT_EQ(results_.at(0).code, Code::NotPrimary);
}

}  // namespace
}  // namespace clusterkit
