#include "consul_fixture.hpp"

namespace clusterkit::consul {
namespace {

using namespace std::chrono_literals;

class ConsulSessions : public ConsulTest {
 protected:
  SessionSpec specOf(const std::string& id) const { return cluster_.state()->sessions.find(id)->spec; }
};

TEST_F(ConsulSessions, PatroniGetsTwiceItsTimeAndReadsBackWhatItSent) {
  const std::string id =
      newSession(R"({"name":"pg-n1","checks":[],"lockdelay":"0.001s","behavior":"delete","ttl":"15.0s"})");
  EXPECT_EQ(id.size(), 36U);
  const SessionSpec spec = specOf(id);
  EXPECT_EQ(spec.ttl, 30s);
  EXPECT_EQ(spec.lockDelay, 1ms);
  EXPECT_TRUE(spec.checks.empty());
  EXPECT_THAT(
      bodyOf("session/info/" + id),
      StartsWith(
          "[{\"ID\":\"" + id +
          R"(","Name":"pg-n1","Node":"node-1","LockDelay":1000000,"Behavior":"delete","TTL":"15.0s","NodeChecks":[],"ServiceChecks":null,)"));
}

TEST_F(ConsulSessions, DependOnTheHealthOfTheirNodeByDefault) {
  const std::string id = newSession("{}");
  EXPECT_EQ(specOf(id).checks, std::vector<std::string>{std::string(kNodeCheck)});
  EXPECT_EQ(specOf(id).ttl, 0s);
  EXPECT_EQ(specOf(id).lockDelay, 15s);
  EXPECT_THAT(bodyOf("session/info/" + id), HasSubstr(R"("NodeChecks":["serfHealth"])"));
}

TEST_F(ConsulSessions, ALockDelayMayBeANumber) {
  EXPECT_EQ(specOf(newSession(R"({"LockDelay":5,"Checks":[]})")).lockDelay, 5s);
  EXPECT_EQ(specOf(newSession(R"({"LockDelay":2000000000,"Checks":[]})")).lockDelay, 2s);
  EXPECT_EQ(specOf(newSession(R"({"LockDelay":"3600s","Checks":[]})")).lockDelay, 60s);
}

TEST_F(ConsulSessions, ATtlOutsideOfTheRangeIsNamedAsClientsKnowIt) {
  for (const char* ttl : {"9s", "25h", "soon"}) {
    const RawResponse refusal = put("session/create", std::string(R"({"TTL":")") + ttl + "\"}");
    EXPECT_EQ(refusal.status, 500);
    EXPECT_THAT(refusal.body, StartsWith("Invalid Session TTL"));
  }
}

TEST_F(ConsulSessions, AreRenewedAndDestroyed) {
  const std::string id = newSession(R"({"TTL":"10s"})");
  EXPECT_THAT(put("session/renew/" + id).body, HasSubstr(id));
  EXPECT_EQ(put("session/destroy/" + id).body, "true");
  EXPECT_EQ(put("session/destroy/" + id).body, "true");
  EXPECT_EQ(put("session/renew/" + id).status, 404);
  EXPECT_EQ(bodyOf("session/info/" + id), "[]");
  EXPECT_EQ(bodyOf("session/list"), "[]");
}

TEST_F(ConsulSessions, AreListedByNode) {
  const std::string one = newSession(), other = newSession(R"({"Node":"node-2","Checks":[]})");
  EXPECT_THAT(bodyOf("session/node/node-2"), HasSubstr(other));
  EXPECT_THAT(bodyOf("session/node/node-2"), Not(HasSubstr(one)));
  EXPECT_EQ(put("session/create", R"({"Node":"elsewhere"})").status, 500);
}

TEST_F(ConsulSessions, ATtlOfZeroNeverExpires) {
  EXPECT_THAT(bodyOf("session/info/" + newSession(R"({"TTL":"0s"})")), HasSubstr(R"("TTL":"")"));
}

}  // namespace
}  // namespace clusterkit::consul
