// What the API shows of a node whose requests do not complete, and how waiting clients are sent elsewhere.
#include <gmock/gmock.h>

#include "api/support/events_fixture.hpp"
#include "cluster/codec/token_text.hpp"

namespace clusterkit::http::test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class StalledNode : public EventsTest {
 protected:
  void stall(WaitCause cause = WaitCause::Disk) {
    cluster_.stall(Stall{.writes = true, .waits = {{cause, MemberId(2)}}});
  }
};

TEST_F(StalledNode, IsNotReadyAndNamesTheCauseEverywhere) {
  EXPECT_THAT(get("/v1/status").body, Not(HasSubstr("serving")));
  stall();
  for (const char* target : {"/readyz", "/ready"}) EXPECT_EQ(get(target).status, 503) << target;
  for (const char* target : {"/readyz", "/ready", "/health/detailed", "/v1/status"})
    EXPECT_THAT(get(target).body, HasSubstr("writes wait for the disk of node node-2")) << target;
  EXPECT_THAT(get("/v1/status").body, AllOf(HasSubstr(R"("waits_for":[{"cause":"disk","node":"node-2"}])"),
                                            HasSubstr(R"("health":"critical")")));
  EXPECT_THAT(get("/metrics").body,
              AllOf(HasSubstr("\nclusterkit_stalled 1"),
                    HasSubstr(R"(clusterkit_requests_wait{cause="disk",at_node="node-2"} 1)")));
  EXPECT_EQ(get("/livez").status, 200);
  cluster_.stall({});
  EXPECT_EQ(get("/readyz").status, 200);
}

TEST_F(StalledNode, StaysReadyWhenOnlyWritesWaitForSpace) {
  stall(WaitCause::FullDisk);
  EXPECT_EQ(get("/readyz").status, 200);
  EXPECT_EQ(get(path(newest(), "&wait=1ms")).status, 200);
  EXPECT_THAT(get("/health/detailed").body,
              AllOf(HasSubstr("writes wait for space on the disk of node node-2"),
                    HasSubstr(R"("status":"degraded")")));
}

TEST_F(StalledNode, EndsEventStreamsWithThePlaceToResume) {
  EventClient stream(server_.port(), "/v1/events");
  ASSERT_TRUE(stream.begin());
  stall();
  const auto rest = stream.events(2);
  ASSERT_EQ(rest.size(), 1U);
  EXPECT_EQ(rest[0].data, R"({"reason":"no_leader","resume_after":)" + std::to_string(newest()) + "}");
}

TEST_F(StalledNode, EndsEventPollsButStillServesTheHistory) {
  RawClient poll(server_.port());
  poll.send("GET " + path(newest(), "&wait=5m") + " HTTP/1.1\r\nHost: test\r\n\r\n");
  stall();
  expectError(poll.receive().value_or(RawResponse()), 503, "no_leader", "n/a");
  expectError(get(path(newest(), "&wait=5m")), 503, "no_leader", "n/a");
  EXPECT_EQ(get(path(newest() - 1)).body, bodyOf(newest(), newest()));
  EXPECT_EQ(get(path(newest(), "&wait=0s")).status, 200);
  EXPECT_EQ(get("/v1/events").status, 200);
}

TEST_F(StalledNode, NamesNoNodeInTheProbeWhenAuthenticationIsOn) {
  cluster_.upgrade();
  cluster_.apply(CreateToken{"root", secretHash(std::string(43, 's')), everyRule(), {}, true});
  ASSERT_TRUE(cluster_.apply(SetAccess{true}).applied());
  stall();
  EXPECT_THAT(get("/readyz").body, AllOf(HasSubstr("the disk of another node"), Not(HasSubstr("node-2"))));
}

}  // namespace
}  // namespace clusterkit::http::test
