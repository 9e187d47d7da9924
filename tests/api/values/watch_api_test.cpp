// GET /v1/watch, as a long poll and as a stream.
#include <gmock/gmock.h>

#include <future>

#include "api/values/values_api.hpp"
#include "cluster/quota/watch_mark.hpp"
#include "http/support/event_client.hpp"
#include "support/eventually.hpp"

namespace clusterkit::http::test {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

class WatchApi : public ValuesApi {
 protected:
  static std::string cursorOf(const RawResponse& response) {
    return JsonBody(response.body).requiredText("cursor");
  }
  // Returns when the node has the poll waiting.
  std::future<RawResponse> waiting(const std::string& target, const std::string& headers = "") {
    auto response = std::async(std::launch::async, [=, this] { return get(target, headers); });
    EXPECT_TRUE(clusterkit::test::eventually([this] { return server_.stats().waiting == 1; }));
    return response;
  }
};

TEST_F(WatchApi, GivesThePresentValuesAndThenWaitsForAChangeOfItsOwnKeys) {
  const std::string version = std::to_string(set("app/a", "\xff"));
  set("apps", "other");
  const RawResponse first = get("/v1/watch?prefix=app/");
  EXPECT_THAT(first.body,
              StartsWith(R"({"changes":[{"change":"reset"},{"change":"present","key":"app/a","version":)" +
                         version + R"(,"value_base64":"/w=="},{"change":"synced"}],"cursor":")"));
  EXPECT_EQ(cluster_.barriers(), 1);
  auto next = waiting("/v1/watch?prefix=app/&cursor=" + cursorOf(first));
  for (int i = 0; i < 500; ++i) set("other", "more than the journal keeps");
  const Outcome put = cluster_.apply(SetValue{"app/b", "", {}, {}, std::chrono::seconds(1)});
  const RawResponse second = next.get();
  EXPECT_THAT(second.body, StartsWith(R"({"changes":[{"change":"set","key":"app/b","version":)" +
                                      std::to_string(put.version) + R"(,"value":""}],)"));
  const Outcome end = cluster_.apply(ExpireValues{{{"app/b", put.version}}});
  EXPECT_THAT(get("/v1/watch?prefix=app/&cursor=" + cursorOf(second)).body,
              StartsWith(R"({"changes":[{"change":"deleted","key":"app/b","version":)" +
                         std::to_string(end.index.value) + R"(,"expired":true}],)"));
  EXPECT_EQ(cluster_.barriers(), 1);
}

TEST_F(WatchApi, WatchesThatArriveTogetherShareOneWriteOfTheMark) {
  for (std::uint64_t i = 0; i <= kWatchMarkOverdue; ++i) set("a", "");
  cluster_.holdBack();
  RawClient first(server_.port()), second(server_.port());
  for (RawClient* client : {&first, &second})
    client->send("GET /v1/watch?key=a HTTP/1.1\r\nHost: test\r\n\r\n");
  get("/livez");  // A server with one thread has then read both.
  cluster_.release();
  for (RawClient* client : {&first, &second}) EXPECT_EQ(client->receive().value().status, 200);
  EXPECT_GE(cluster_.writes().size(), 1U);
  EXPECT_LE(cluster_.writes().size(), threadsUnderTest()) << "each thread has a handler of its own";
}

TEST_F(WatchApi, RefusesWhatItCannotFollow) {
  const std::string cursor = cursorOf(get("/v1/watch?key=a"));
  EXPECT_THAT(get("/v1/watch?key=a&wait=0s&cursor=" + cursor).body, StartsWith(R"({"changes":[],)"));
  for (const std::string& query : std::vector<std::string>{
           "", "key=", "key=a&prefix=a", "prefix=" + std::string(513, 'p'), "key=a&wait=6m", "key=a&cursor=7",
           "key=a&cursor=" + cursor + ".", "key=a&cursor=" + cursor + ".p62", "key=b&cursor=" + cursor,
           "prefix=a&cursor=" + cursor})
    expectError(get("/v1/watch?" + query), 400, "invalid", "n/a");
}

TEST_F(WatchApi, OfANodeWithoutALeaderSendsTheClientElsewhere) {
  const std::string cursor = cursorOf(get("/v1/watch?key=a"));
  auto poll = waiting("/v1/watch?key=a&wait=5m&cursor=" + cursor, "");
  EventClient stream(server_.port(), "/v1/watch?key=a&cursor=" + cursor);
  ASSERT_TRUE(stream.begin());
  cluster_.stall(Stall{.reads = true, .waits = {Wait{WaitCause::Leader}}});
  expectError(poll.get(), 503, "no_leader", "n/a");
  const auto rest = stream.events(2);
  ASSERT_EQ(rest.size(), 1U);
  EXPECT_EQ(rest[0].data, R"({"reason":"no_leader"})");
  cluster_.fail(Failure{FailureKind::NoLeader, "no leader"});
  expectError(get("/v1/watch?key=a&wait=0s&cursor=" + cursor), 503, "no_leader", "n/a");
  expectError(get("/v1/watch?key=a"), 503, "no_leader", "n/a");
  EXPECT_THAT(get("/v1/watch?key=a", "Accept: text/event-stream\r\n").body,
              HasSubstr(R"({"reason":"no_leader"})"));
}

TEST_F(WatchApi, NeedsOnlyTheRuleOfItsKeysAndEndsWithItsToken) {
  const std::string token = closeWith({parseRule("values:app/=read")});
  for (const char* query : {"prefix=app", "prefix=", "key=secret", "key=secret&prefix=app/"})
    expectError(get(std::string("/v1/watch?") + query, token), 403, "forbidden", "n/a");
  auto poll = waiting("/v1/watch?key=app/a&cursor=" + cursorOf(get("/v1/watch?key=app/a", token)), token);
  EventClient stream(server_.port(), "/v1/watch?prefix=app/", token);
  ASSERT_TRUE(stream.begin());
  ASSERT_EQ(stream.events(2).size(), 2U);
  cluster_.apply(RevokeToken{"app"});
  set("app/a", "secret");
  expectError(poll.get(), 401, "unauthorized", "n/a");
  const auto rest = stream.events(2);
  ASSERT_EQ(rest.size(), 1U);
  EXPECT_EQ(rest[0].data, R"({"reason":"not_allowed"})");
}

TEST_F(WatchApi, AStreamGoesOnBehindWhicheverItemItsClientHasSeen) {
  set("a/1", "x");
  set("a/2", "y");
  EventClient first(server_.port(), "/v1/watch?prefix=a/");
  ASSERT_TRUE(first.begin());
  std::vector<ServerEvent> seen = first.events(4);
  set("a/1", "z");
  seen.push_back(first.events(1).at(0));
  const char* const expected[] = {"present present synced", "set present synced", "set synced", "set"};
  for (std::size_t i = 0; i < 4; ++i) {
    EventClient again(server_.port(), "/v1/watch?prefix=a/", "Last-Event-ID: " + seen.at(i).id + "\r\n");
    ASSERT_TRUE(again.begin());
    std::string types;
    for (const ServerEvent& event : again.events(std::min<std::size_t>(3, 4 - i)))
      types += (types.empty() ? "" : " ") + event.type;
    EXPECT_EQ(types, expected[i]);
  }
  EXPECT_THAT(seen.back().data, HasSubstr(R"("value":"z")"));
}

}  // namespace
}  // namespace clusterkit::http::test
