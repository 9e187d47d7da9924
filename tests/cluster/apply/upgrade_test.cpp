// A cluster of mixed versions does only what its oldest member knows, and once it does more, no older one is
// taken in.
#include "cluster/codec/upgrade.hpp"

#include <gmock/gmock.h>

#include "cluster/apply/state_fixture.hpp"
#include "cluster/codec/command_codec.hpp"
#include "cluster/codec/snapshot.hpp"
#include "cluster/fields/record_fields.hpp"

namespace clusterkit {

// A record in which a field and a word are newer than the rest.
enum class Shade : std::uint8_t { Grey = 1, Red = 2 };
constexpr std::string_view toString(Shade shade) {
  return shade == Shade::Grey ? "grey" : shade == Shade::Red ? "red" : "";
}
constexpr FeatureLevel sinceLevel(Shade shade) { return shade == Shade::Red ? 1 : 0; }
struct Coat {
  Shade shade = Shade::Grey;
  std::uint32_t gloss = 0;
};
struct Wall {
  std::vector<Coat> coats;
};
namespace fields {
auto tableOf(Type<Coat>) -> Table<Word<1, &Coat::shade>, Since<2, Varint<2, &Coat::gloss>>>;
auto tableOf(Type<Wall>) -> Table<Message<1, &Wall::coats>>;
}  // namespace fields

namespace {

using testing::HasSubstr;

class Upgrade : public StateFixture {
 protected:
  static NodeSpec nodeOf(int number, FeatureLevel level) {
    NodeSpec spec = nodeSpec(number, ++boot_);
    spec.version = level == 0 ? "0.1.0" : versionWithLevel("0.2.0", level);
    return spec;
  }
  // The process is started again, with a version of this level.
  Outcome restart(int number, FeatureLevel level) { return run(RejoinNode{nodeOf(number, level), {}}); }

  void SetUp() override {
    ASSERT_TRUE(run(CreateCluster{clusterFacts(), nodeOf(1, 0)}).applied());
    for (const int number : {2, 3}) {
      ASSERT_TRUE(run(AddNode{nodeOf(number, 0), {}}).applied());
      ASSERT_TRUE(run(status(number, NodeStatus::Active)).applied());
    }
  }

  static inline std::uint64_t boot_ = 0;
};

TEST_F(Upgrade, TheLevelRisesOnceEveryMemberKnowsIt) {
  restart(1, 1);
  restart(2, 1);
  const Outcome early = run(RaiseLevel{1});
  EXPECT_EQ(early.code, OutcomeCode::UpgradeNeeded);
  EXPECT_THAT(early.message, HasSubstr("upgrade or remove node-3 (0.1.0)"));
  EXPECT_EQ(state().level, 0U);
  restart(3, 1);
  EXPECT_TRUE(run(RaiseLevel{1}).applied());
  EXPECT_EQ(state().level, 1U);
  EXPECT_TRUE(run(RaiseLevel{1}).applied()) << "the leader and an operator at once";
}

// A leader that was upgraded just now is still known by its old version, and every other node is old.
TEST_F(Upgrade, NothingIsRaisedWhileAllAreOld) {
  EXPECT_EQ(newestLevel(state()), kNewestLevel) << "this version knows it";
  for (const FeatureLevel level : {0u, 1u}) EXPECT_TRUE(notYet(state(), RaiseLevel{level})) << level;
}

TEST_F(Upgrade, AMemberThatIsDownCounts) {
  restart(1, 1);
  restart(2, 1);
  run(status(3, NodeStatus::Down));
  EXPECT_THAT(run(RaiseLevel{1}).message, HasSubstr("node-3 (0.1.0, down)"));
  run(RemoveNode{MemberId(3), LeaveReason::RemovedByAdmin, RemoveNode::Consent::LoseLastCopies});
  EXPECT_TRUE(run(RaiseLevel{1}).applied()) << "one that is removed does not";
}

TEST_F(Upgrade, UntilThenANodeGoesBackToItsOldVersion) {
  for (const int number : {1, 2, 3}) restart(number, 1);
  EXPECT_TRUE(restart(2, 0).applied());
  EXPECT_EQ(commonLevel(state()), 0U);
  EXPECT_EQ(run(RaiseLevel{1}).code, OutcomeCode::UpgradeNeeded);
}

TEST_F(Upgrade, AfterwardsOlderVersionsAreRefusedByName) {
  for (const int number : {1, 2, 3}) restart(number, 1);
  run(RaiseLevel{1});
  for (const Outcome& refusal :
       {restart(2, 0), run(AddNode{nodeOf(4, 0), {}}), run(UpdateNode{nodeOf(2, 0)})}) {
    EXPECT_EQ(refusal.code, OutcomeCode::UpgradeNeeded);
    EXPECT_THAT(refusal.message, HasSubstr("runs version 0.1.0 of feature level 0, the cluster is at feature "
                                           "level 1: upgrade the node"));
  }
  EXPECT_TRUE(restart(2, 1).applied());
  EXPECT_TRUE(run(AddNode{nodeOf(4, 2), {}}).applied()) << "a newer one is welcome";
}

TEST_F(Upgrade, IsNotFinishedAboveTheLevelOfThisVersion) {
  for (const int number : {1, 2, 3}) restart(number, kNewestLevel);
  ASSERT_TRUE(run(RaiseLevel{kNewestLevel}).applied());
  restart(3, kNewestLevel + 1);
  EXPECT_TRUE(notYet(state(), RaiseLevel{newestLevel(state())})) << "this node would stop at the command";
}

TEST_F(Upgrade, AStateOfALevelThatThisVersionDoesNotKnowIsRefusedByName) {
  ClusterState later = state();
  later.level = kNewestLevel + 1;
  const auto result = readSnapshot(writeSnapshot(later));
  ASSERT_TRUE(std::holds_alternative<SnapshotError>(result));
  EXPECT_EQ(std::get<SnapshotError>(result).message, tooNew(kNewestLevel + 1));
  const auto command = decodeCommand(encodeCommand({{}, {}, {}, RaiseLevel{kNewestLevel + 1}}));
  ASSERT_TRUE(std::holds_alternative<CommandError>(command));
  EXPECT_EQ(std::get<CommandError>(command).message, tooNew(kNewestLevel + 1));
}

TEST(FeatureLevel, StandsInTheVersionAsBuildMetadata) {
  EXPECT_EQ(versionWithLevel("0.1.0", 1), "0.1.0+level.1");
  for (const auto& [version, level] : std::map<std::string, FeatureLevel>{{"0.1.0", 0},
                                                                          {"", 0},
                                                                          {"0.1.0+level.1", 1},
                                                                          {"2.0.0-rc.1+git.abc.level.12", 12},
                                                                          {"1.0.0+level.12.debian", 12},
                                                                          {"1.0.0-level.3", 0},
                                                                          {"1.0.0+sublevel.3", 0},
                                                                          {"1.0.0+level.", 0},
                                                                          {"1.0.0+level.4x", 0},
                                                                          {"1.0.0+level.99999999999", 0}})
    EXPECT_EQ(levelOf(version), level) << version;
}

// Whoever does not know the field would pass over it; the format makes an older version stop.
TEST(FeatureLevel, RaisesTheFormatOfACommandOnlyWhereANewFieldIsUsed) {
  const auto formatOf = [](CommandBody body) {
    const std::string bytes = encodeCommand({{}, {}, {}, std::move(body)});
    EXPECT_EQ(bytes[0], '\x08');
    return int{bytes[1]};
  };
  EXPECT_EQ(formatOf(SetValue{"a", "b", {}}), 2);
  EXPECT_EQ(formatOf(CreateCluster{clusterFacts(), nodeSpec(1)}), 2);
  EXPECT_EQ(formatOf(CreateCluster{clusterFacts(), nodeSpec(1), 1}), 3);
  EXPECT_EQ(levelNeededBy(CreateCluster{clusterFacts(), nodeSpec(1), 1}), 1U);
}

TEST(FeatureLevel, IsThatOfTheNewestFieldOrWordHoweverDeepItStands) {
  Wall wall{{{Shade::Grey, 0}, {Shade::Grey, 0}}};
  EXPECT_EQ(fields::levelOfFields(wall), 0U);
  wall.coats[1].shade = Shade::Red;
  EXPECT_EQ(fields::levelOfFields(wall), 1U);
  wall.coats[0].gloss = 1;
  EXPECT_EQ(fields::levelOfFields(wall), 2U);
}

TEST(FeatureLevel, AWordThatIsNotKnownOrNotThereIsRefused) {
  Wall wall;
  EXPECT_TRUE(fields::decode("\x0a\x02\x08\x01", wall));
  EXPECT_FALSE(fields::decode("\x0a\x02\x08\x03", wall));
  EXPECT_FALSE(fields::decode(std::string("\x0a\x00", 2), wall));
}

}  // namespace
}  // namespace clusterkit
