// Which requests of other stores a store serves, refuses or holds back.
#include "clients/cpp/sharding/store_server.hpp"

#include "clients/cpp/sharding/store_part_fixture.hpp"

namespace clusterkit {
namespace {

class StoreServerTest : public StoreWriterFixture {
 protected:
  using Code = StoreReply::Code;
  using Kind = StoreRequest::Kind;

  StoreServerTest() {
    local_.reset();
    learn(servedBy(2, {kSecond, kSelf}));
  }
  void learn(const PartitionOwnership& now) {
    follow(now);
    local_.onEpoch(kPartition);
    server_.retryEarlyRequests();
  }
  void receive(Kind kind, std::uint64_t epoch, ClusterId cluster = kCluster) {
    server_.receive({kind, kPartition, Epoch(epoch), "k", {{epoch, 1, ""}, "v"}, cluster},
                    [this](StoreReply reply) { replies_.push_back(std::move(reply)); });
  }

  std::vector<StoreReply> replies_;
  LocalPartitions local_{view_, data_, marks_};
  StoreServer server_{{loop_, view_, local_, data_, marks_, inSync_, *writer_}, 100};
};

TEST_F(StoreServerTest, RefusesAWriteOfAnOlderEpoch) {
  receive(Kind::Keep, 1);
  EXPECT_EQ(replies_.at(0).code, Code::OldEpoch);
  EXPECT_FALSE(disk_.values.contains("k"));
}

TEST_F(StoreServerTest, ServesAWriteOfANewerEpochOnlyWhenItHasLearnedAndMarkedThatEpoch) {
  receive(Kind::Keep, 3);
  EXPECT_TRUE(replies_.empty());
  EXPECT_FALSE(disk_.values.contains("k"));
  learn(servedBy(3, {kSecond, kSelf}));
  EXPECT_EQ(replies_.at(0).code, Code::Done);
  EXPECT_EQ(disk_.values.at("k").bytes, "v");
  EXPECT_EQ(markedEpoch(), Epoch(3));
}

TEST_F(StoreServerTest, RepliesNotReadyWhenTheEpochOrTheClusterStaysUnknown) {
  receive(Kind::BeginCopy, 3);
  receive(Kind::Keep, 2, ClusterId(8));
  EXPECT_TRUE(replies_.empty());
  scheduler_.runFor(StoreServer::kMaxWait);
  EXPECT_EQ(replies_.at(0).code, Code::NotReady);
  EXPECT_EQ(replies_.at(1).code, Code::NotReady);
}

TEST_F(StoreServerTest, RepliesAtOnceWhenTooManyRequestsAreEarly) {
  for (std::size_t i = 0; i <= StoreServer::kMaxEarlyRequests; ++i) receive(Kind::Read, 3);
  ASSERT_EQ(replies_.size(), 1U);
  EXPECT_EQ(replies_[0].code, Code::NotReady);
}

TEST_F(StoreServerTest, ServesNoKeyWhileNoOwnerIsInSync) {
  learn(servedBy(3, {}, {{kSelf, LogIndex(5)}}));
  receive(Kind::Keep, 3);
  receive(Kind::Read, 3);
  EXPECT_EQ(replies_.at(0).code, Code::NotReady);
  EXPECT_EQ(replies_.at(1).code, Code::NotReady);
}

TEST_F(StoreServerTest, NamesAnotherRunWhenItWasOutOfSyncDuringACopy) {
  receive(Kind::BeginCopy, 2);
  learn(servedBy(3, {kSecond}, {{kSelf, LogIndex(5)}}));
  receive(Kind::EndCopy, 3);
  learn(servedBy(4, {kSecond, kSelf}));
  receive(Kind::EndCopy, 4);
  EXPECT_EQ(replies_.at(1).code, Code::NotWhole);
  EXPECT_EQ(replies_.at(2).code, Code::Done);
  EXPECT_NE(replies_.at(2).run, replies_.at(0).run);
}

TEST_F(StoreServerTest, CanBeCopiedFromWhenItsDiskIsFull) {
  receive(Kind::Keep, 2);
  disk_.isFull = true;
  learn(servedBy(3, {kSecond, kSelf}));
  receive(Kind::Keep, 3);
  receive(Kind::BeginCopy, 3);
  EXPECT_EQ(replies_.at(1).code, Code::NotReady);
  EXPECT_EQ(replies_.at(2).code, Code::Done);
}

TEST_F(StoreServerTest, FinishesAWriteOnlyAsThePrimaryAndOnlyIfNoLaterOneExists) {
  receive(Kind::Finish, 2);
  learn(servedBy(3, {kSelf}));
  receive(Kind::Finish, 2);
  receive(Kind::Finish, 1);
  EXPECT_EQ(replies_.at(0).code, Code::OldEpoch);
  EXPECT_EQ(replies_.at(1).code, Code::Done);
  EXPECT_EQ(replies_.at(2).code, Code::Replaced);
}

TEST_F(StoreServerTest, NamesOnlyTheVersionWhenItHasSettledAKey) {
  receive(Kind::Keep, 2);
  learn(servedBy(3, {kSelf}));
  receive(Kind::Settle, 3);
  EXPECT_EQ(replies_.at(1).value, (VersionedValue{{3, 0, "@2.1."}, std::nullopt}));
}

}  // namespace
}  // namespace clusterkit
