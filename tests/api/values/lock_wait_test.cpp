// PUT /v1/kv/{key}?acquire=&wait=. The tests act as the leader that grants the lock.
#include <gmock/gmock.h>

#include <future>

#include "api/values/values_api.hpp"
#include "support/eventually.hpp"

namespace clusterkit::http::test {
namespace {

using clusterkit::test::eventually;
using testing::HasSubstr;

class LockWaitApi : public ValuesApi {
 protected:
  void SetUp() override { ASSERT_EQ(put("/v1/kv/job?acquire=" + holder_, "").status, 200); }
  std::string session() { return JsonBody(post("/v1/sessions", "{}").body).requiredText("id"); }
  std::string target(const std::string& wait) const {
    return "/v1/kv/job?acquire=" + waiter_ + "&wait=" + wait;
  }
  bool waits() {
    return eventually([this] { return server_.stats().waiting == 1; });
  }
  std::future<RawResponse> waiting() {
    auto response = std::async(std::launch::async, [this] { return put(target("5m"), "mine"); });
    EXPECT_TRUE(waits());
    return response;
  }
  Outcome handOver() {
    cluster_.apply(ReleaseLock{"job", "", holder_});
    return cluster_.apply(AcquireLock{"job", "mine", waiter_});
  }

  const std::string holder_ = session(), waiter_ = session();
};

TEST_F(LockWaitApi, RespondsWithTheGrantWithoutAnotherRequestToTheLeader) {
  auto response = waiting();
  set("job", "progress");
  const std::string index = std::to_string(handOver().index.value);
  EXPECT_EQ(response.get().body, R"({"key":"job","version":)" + index + R"(,"index":)" + index +
                                     R"(,"lock_index":)" + index + "}");
  EXPECT_EQ(cluster_.lockRequests().size(), 2U);
  EXPECT_TRUE(cluster_.abandonedLocks().empty());
}

TEST_F(LockWaitApi, LetsTheLeaderRefuseWhenTheWaitIsOver) {
  for (const char* wait : {"0s", "20ms"}) {
    expectError(put(target(wait), ""), 409, "locked", "not_applied");
    const auto requests = cluster_.lockRequests();
    const AcquireLockDuty &first = requests.at(requests.size() - 2), &last = requests.back();
    EXPECT_GT(first.wait, Duration{});
    EXPECT_EQ(last.wait, Duration{});
    EXPECT_EQ(last.waiter, first.waiter);
  }
  EXPECT_TRUE(cluster_.abandonedLocks().empty());
}

TEST_F(LockWaitApi, EndsWithItsSession) {
  auto response = waiting();
  cluster_.apply(EndSession{waiter_});
  expectError(response.get(), 409, "no_session", "not_applied");
}

TEST_F(LockWaitApi, TellsTheLeaderWhenItsClientLeaves) {
  for (const bool resets : {false, true}) {
    const std::size_t before = cluster_.abandonedLocks().size();
    RawClient client(server_.port());
    client.send("PUT " + target("5m") + " HTTP/1.1\r\nHost: test\r\nContent-Length: 0\r\n\r\n");
    ASSERT_TRUE(waits());
    resets ? client.reset() : client.endSending();
    ASSERT_TRUE(eventually([&] { return cluster_.abandonedLocks().size() > before; }));
    EXPECT_EQ(cluster_.abandonedLocks().back().waiter, cluster_.lockRequests().back().waiter);
    ASSERT_TRUE(eventually([this] { return server_.stats().waiting == 0; }));
  }
}

TEST_F(LockWaitApi, DoesNotKnowTheOutcomeIfTheLeaderIsLostAfterItWasQueued) {
  auto response = waiting();
  cluster_.fail(Failure{FailureKind::NoLeader, "no leader is known"});
  cluster_.apply(EndSession{waiter_});
  expectError(response.get(), 503, "no_leader", "unknown");
  expectError(put(target("5m"), ""), 503, "no_leader", "not_applied");
}

TEST_F(LockWaitApi, DoesNotKnowTheOutcomeIfTooManyRequestsWait) {
  ServerOptions options;
  options.maxConnectionsPerSource = 64;
  server_.limit(options);
  const std::string cursor = JsonBody(get("/v1/watch?key=a").body).requiredText("cursor");
  std::vector<RawClient> clients;
  for (int n = 0; n < 63; ++n)
    clients.emplace_back(server_.port())
        .send("GET /v1/watch?key=a&cursor=" + cursor + " HTTP/1.1\r\nHost: test\r\n\r\n");
  ASSERT_TRUE(eventually([this] { return server_.stats().waiting == 63; }));
  expectError(put(target("5m"), ""), 429, "too_many_requests", "unknown");
}

TEST_F(LockWaitApi, RefusesAWaitWithoutAcquire) {
  EXPECT_THAT(put("/v1/kv/job?wait=1s", "").body, HasSubstr("wait applies only to acquire"));
  expectError(put(target("soon"), ""), 400, "invalid", "not_applied");
}

}  // namespace
}  // namespace clusterkit::http::test
