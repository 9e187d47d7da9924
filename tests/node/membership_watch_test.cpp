#include "node/membership_watch.hpp"

#include <gmock/gmock.h>

#include "node/opened_node.hpp"
#include "support/answering_server.hpp"
#include "support/eventually.hpp"

namespace clusterkit::test {
namespace {

using namespace std::chrono_literals;

class NodeMembershipWatch : public OpenedNode {
 protected:
  void SetUp() override {
    OpenedNode::SetUp();
    introduction_ = std::make_unique<Introduction>(startup_, *member_, settings_);
    const auto unexpected = [](const auto&) { ADD_FAILURE() << "an unexpected finding"; };
    watch_ = std::make_unique<MembershipWatch>(
        base_, startup_.stack(), member_->status(), peers_, *introduction_,
        MembershipWatch::Findings{.removed = unexpected,
                                  .superseded = [this](ClusterId by) { successor_.set_value(by); },
                                  .isCopyOf = unexpected,
                                  .hasSwitchedTransport = unexpected,
                                  .isPreparingTransport = unexpected});
  }
  void stopParts() override { watch_->stop(); }

  // Starts the node without seeds, and then reloads it with one whose node belongs to `cluster`.
  void addSeedIn(ClusterId cluster) {
    seed_ = std::make_unique<AnsweringServer>([cluster](const std::string&) {
      return httpOk(R"({"node":{"id":"n2","member":"0b"},"role":"leader","cluster":{"name":"other","id":")" +
                    hex64(cluster.value) + R"("}})");
    });
    onLoop([this] {
      bootstrap();
      watch_->scanPeers();
      settings_.cluster.seeds = {parseAddress(seed_->address()).value_or(Address())};
      introduction_->reloadSeeds();
      watch_->onSeedsChanged();
    });
  }

  std::unique_ptr<AnsweringServer> seed_;
  std::unique_ptr<Introduction> introduction_;
  std::unique_ptr<MembershipWatch> watch_;
  std::promise<ClusterId> successor_;
};

TEST_F(NodeMembershipWatch, ReportsALaterGenerationAtANewSeedAndLeavesTheDecisionToItsOwner) {
  const ClusterId later = nextGeneration(kCluster, 1).value_or(ClusterId());
  addSeedIn(later);
  auto successor = successor_.get_future();
  ASSERT_EQ(successor.wait_for(60s), std::future_status::ready);
  EXPECT_EQ(successor.get(), later);
  EXPECT_TRUE(onLoop([this] { return startup_.stack().consensusRuns(); }));
}

TEST_F(NodeMembershipWatch, MakesASingleNodeRefuseClientsWhileASeedBelongsToAnotherCluster) {
  addSeedIn(foundingId(0x8877665544332211));
  ASSERT_TRUE(eventually([this] { return member_->status().lineage().secondCluster; }, 60s));
  EXPECT_THAT(member_->status().node().problem, testing::HasSubstr("belongs to another cluster"));
  onLoop([this] {
    settings_.cluster.seeds.clear();
    introduction_->reloadSeeds();
    watch_->onSeedsChanged();
  });
  EXPECT_EQ(member_->status().node().problem, "");
  EXPECT_FALSE(member_->status().lineage().doubtsSeeds);
}

}  // namespace
}  // namespace clusterkit::test
