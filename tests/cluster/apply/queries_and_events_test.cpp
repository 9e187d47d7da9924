// Tests Consul's prepared queries and user events. must() also verifies each command through a snapshot.
#include "cluster/apply/application_fixture.hpp"
#include "cluster/codec/whole_state.hpp"

namespace clusterkit {
namespace {

class PreparedQueries : public ApplicationFixture {
 protected:
  void SetUp() override { found(0x11); }
  void TearDown() override { EXPECT_EQ(faultOf(state()), ""); }

  static SetQuery query(const std::string& id, const std::string& name, const std::string& session = "") {
    return {{.id = id, .name = name, .session = session, .service = "web"}};
  }
  std::string session(Duration ttl = 10s) {
    return sessionId(state().facts->seed, must(CreateSession{{.ttl = ttl}}));
  }
  void passThroughASnapshot() {
    builder_ = StateBuilder(std::get<ClusterState>(readSnapshot(writeSnapshot(state()))));
  }
};

TEST_F(PreparedQueries, KeepTheirFirstIndexAndFreeTheirOldNameWhenReplaced) {
  const LogIndex created = must(query("1", "Web"));
  SetQuery renamed = query("1", "shop");
  renamed.replaces = true;
  const LogIndex changed = must(renamed);
  const PreparedQuery stored = **state().queryIndex.byName.find("shop");
  EXPECT_EQ(stored.createdAt, created);
  EXPECT_EQ(stored.changedAt, changed);
  EXPECT_EQ(state().queryIndex.changedAt, changed);
  must(query("2", "web"));
}

TEST_F(PreparedQueries, AreRefusedWithTheNameOrTheIdOfAnotherInAnyCase) {
  must(query("abc", "web"));
  passThroughASnapshot();
  EXPECT_EQ(run(query("2", "WEB")).code, OutcomeCode::NameTaken);
  EXPECT_EQ(run(query("2", "ABC")).code, OutcomeCode::NameTaken);
}

TEST_F(PreparedQueries, MayAllLackANameButOnlyOneTemplate) {
  SetQuery all = query("3", "");
  all.query.isTemplate = true;
  for (const SetQuery& one : {query("1", ""), query("2", ""), all}) must(one);
  all.query.id = "4";
  EXPECT_EQ(run(all).code, OutcomeCode::NameTaken);
}

TEST_F(PreparedQueries, AreNeitherReplacedNorDeletedOnceTheyAreGone) {
  must(query("1", "web"));
  const LogIndex deleted = must(DeleteQuery{"1"});
  EXPECT_EQ(run(DeleteQuery{"1"}).code, OutcomeCode::NotFound);
  EXPECT_EQ(run(SetQuery{query("1", "web").query, true}).code, OutcomeCode::NotFound);
  EXPECT_EQ(state().queryIndex.changedAt, deleted);
}

TEST_F(PreparedQueries, AreBoundedInSizeAndNumber) {
  EXPECT_EQ(run(query("1", std::string(kMaxQueryBytes, 'x'))).code, OutcomeCode::InvalidArgument);
  for (std::size_t i = 0; i < kMaxQueries; ++i) ASSERT_TRUE(run(query(std::to_string(i), "")).applied());
  EXPECT_EQ(run(query("more", "")).code, OutcomeCode::QuotaExceeded);
  EXPECT_TRUE(run(query("7", "renamed")).applied());
}

TEST_F(PreparedQueries, EndWithTheSessionThatTheyHaveThenAlsoBehindASnapshot) {
  const std::string ann = session(), bob = session();
  for (const SetQuery& one :
       {query("1", "a", ann), query("2", "", ann), query("3", "c", ann), query("3", "c", bob)})
    must(one);
  passThroughASnapshot();
  const LogIndex ended = must(EndSession{ann, SessionEnd::Deleted});
  ASSERT_EQ(state().queries.size(), 1U);
  EXPECT_EQ(state().queries.first()->key, "3");
  EXPECT_EQ(state().queryIndex.changedAt, ended);
  EXPECT_EQ(run(query("4", "a", ann)).code, OutcomeCode::NoSession);
}

TEST_F(PreparedQueries, OutliveARestoreUnlessTheirSessionEnds) {
  must(query("1", "stays"));
  must(query("2", "goes", session()));
  restore(ClusterState(state()), 1);
  ASSERT_EQ(state().queries.size(), 1U);
  EXPECT_NE(state().queryIndex.byName.find("stays"), nullptr);
  must(query("3", "goes"));
}

TEST_F(PreparedQueries, AndUserEventsAreRefusedBelowFeatureLevel2) {
  found(0x11, 1);
  for (const CommandBody& command :
       std::vector<CommandBody>{query("1", "a"), DeleteQuery{"1"}, FireUserEvent{{"1", "a"}}})
    EXPECT_THAT(run(command).message, testing::HasSubstr("level 2"));
  EXPECT_TRUE(state().queries.empty() && state().userEvents.empty());
}

using UserEvents = PreparedQueries;

TEST_F(UserEvents, MakeRoomByDroppingTheOldest) {
  for (std::size_t i = 0; i <= kKeptUserEvents; ++i) run(FireUserEvent{{std::to_string(i), "deploy"}});
  const LogIndex last = must(FireUserEvent{{"last", "deploy"}});
  EXPECT_EQ(state().userEvents.size(), kKeptUserEvents);
  EXPECT_EQ(state().userEvents.first()->value.id, "2");
  EXPECT_EQ(state().userEvents.last()->value.firedAt, last);
}

TEST_F(UserEvents, NeedANameAndFitInto4KiB) {
  EXPECT_EQ(run(FireUserEvent{{"1", ""}}).code, OutcomeCode::InvalidArgument);
  EXPECT_EQ(run(FireUserEvent{{"1", "a", std::string(kMaxUserEventBytes - 1, 'x')}}).code,
            OutcomeCode::ValueTooLarge);
  must(FireUserEvent{{"1", "a", std::string(kMaxUserEventBytes - 2, '\xff')}});
}

TEST_F(UserEvents, KeepTheirOrderThroughARestore) {
  const LogIndex before = must(FireUserEvent{{"old", "deploy"}});
  restore(ClusterState(state()), 1);
  must(FireUserEvent{{"new", "deploy"}});
  EXPECT_EQ(state().userEvents.first()->value.firedAt, before);
  EXPECT_EQ(state().userEvents.last()->value.id, "new");
}

}  // namespace
}  // namespace clusterkit
