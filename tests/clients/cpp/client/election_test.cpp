// Election, and the release of a Lock in the background, in front of a scripted node.
#include <clusterkit/election.hpp>

#include <fcntl.h>
#include <gmock/gmock.h>
#include <sys/stat.h>

#include <filesystem>
#include <future>

#include "clients/cpp/client/scripted_node.hpp"
#include "os/owned_descriptor.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit::test {
namespace {

class Contending : public testing::Test {
 protected:
  Contending() {
    node.on("POST /v1/sessions?", R"({"id":"s1"})");
    node.on("POST /v1/sessions/", R"({"locks":[{"index":7}]})");
    node.on("PUT /v1/kv/k?acquire", lockedKey("{}", 7));
    node.on("GET /v1/kv/k", lockedKey("ann", 7));
    node.on("GET /v1/watch", R"({"changes":[{"change":"set"}],"cursor":"c"})");
  }
  static http::Response lockedKey(const std::string& value, int index, const std::string& session = "s1") {
    return http::jsonResponse(value)
        .with(http::kLockIndexHeader, std::to_string(index))
        .with(http::kLockSessionHeader, session);
  }
  // The node refuses renewals until `holds` is false.
  template <class Holds>
  void lose(const Holds& holds) {
    node.on("POST /v1/sessions/s1", http::test::refusal(404, "not_found"));
    ASSERT_TRUE(eventually([&] { return !holds(); }));
  }

  ScriptedNode node;
  const std::vector<std::string> nodes{node.address()};
  const ClientOptions impatient{.timeout = 300ms};
  const std::string fencedDelete = "DELETE /v1/kv/k?lock=k&lock_index=7";
};

TEST_F(Contending, LockWithATtlOfZeroIsHeldUntilItIsReleased) {
  Lock lock(nodes, "k", {.ttl = 0s});
  ASSERT_TRUE(lock.acquire(1min));
  EXPECT_TRUE(lock.held());
  EXPECT_TRUE(lock.release());
  EXPECT_EQ(node.count("POST /v1/sessions/s1/renew"), 0u);
}

TEST_F(Contending, LockWaitsAtTheNodeWithOneSessionAndWatchesNothing) {
  node.on("PUT /v1/kv/k?acquire", http::test::refusal(409, "locked"));
  Lock lock(nodes, "k", {.ttl = 1h});
  auto acquired = std::async(std::launch::async, [&] { return lock.acquire(1h); });
  EXPECT_TRUE(node.hears("PUT /v1/kv/k?acquire=s1&wait="));
  node.on("PUT /v1/kv/k?acquire", http::test::refusal(409, "idempotency_expired"));
  EXPECT_TRUE(node.hearsMore("PUT /v1/kv/k?acquire=s1&wait=", 5));
  node.on("PUT /v1/kv/k?acquire", lockedKey("{}", 7));
  EXPECT_TRUE(acquired.get());
  const std::vector<http::Request> sent = node.requests("PUT");
  EXPECT_EQ(node.count("PUT /v1/kv/k?acquire=s1&wait="), sent.size());
  EXPECT_NE(*sent.front().headers.find("Idempotency-Key"), *sent.back().headers.find("Idempotency-Key"));
  EXPECT_EQ(node.count("POST /v1/sessions?"), 1u);
  EXPECT_EQ(node.count("GET /v1/watch"), 0u);
}

TEST_F(Contending, LockPausesAfterARefusalThatComesEarly) {
  node.on("PUT /v1/kv/k?acquire", http::test::refusal(409, "locked"));
  EXPECT_FALSE(Lock(nodes, "k").acquire(400ms));
  EXPECT_LE(node.count("PUT /v1/kv/k?acquire"), 3u);
  EXPECT_EQ(node.count("PUT /v1/kv/k?release"), 0u);
  EXPECT_EQ(node.last(), "DELETE /v1/sessions/s1? ");
}

TEST_F(Contending, LockIsAcquiredAtANodeThatDoesNotKnowTheWait) {
  node.on("PUT /v1/kv/k?acquire=s1&wait", http::test::refusal(400, "invalid"));
  EXPECT_TRUE(Lock(nodes, "k").acquire(1min));
  node.on("PUT /v1/kv/k?acquire", http::test::refusal(400, "invalid"));
  EXPECT_EQ(errorCodeOf([&] { Lock(nodes, "k").acquire(1min); }), "invalid");
}

TEST_F(Contending, StoppedLockReleasesWhatItsWaitMayHaveAcquired) {
  node.on("PUT /v1/kv/k?acquire", noLeader());
  Lock lock(nodes, "k", {}, {.timeout = 1h});
  auto acquired = std::async(std::launch::async, [&] { return lock.acquire(1h); });
  EXPECT_TRUE(node.hears("PUT /v1/kv/k?acquire"));
  lock.stop();
  EXPECT_FALSE(acquired.get());
  ASSERT_TRUE(node.hears("DELETE /v1/sessions/s1"));
  EXPECT_EQ(node.count("PUT /v1/kv/k?release=s1"), 1u);
}

TEST_F(Contending, StoppedLockKeepsWhatItHolds) {
  Lock lock(nodes, "k");
  ASSERT_TRUE(lock.acquire(1min));
  node.on("PUT /v1/kv/k?acquire", noLeader());
  auto again = std::async(std::launch::async, [&] { return lock.acquire(1min); });
  EXPECT_TRUE(node.hears("PUT /v1/kv/k?acquire", 2));
  lock.stop();
  EXPECT_FALSE(again.get());
  EXPECT_FALSE(lock.acquire(1min));
  EXPECT_TRUE(lock.held());
  EXPECT_TRUE(lock.release());
}

TEST_F(Contending, StoppedElectionEndsItsWaitAndResignsOnlyIfThatHasWon) {
  const std::string lastAttempt = "PUT /v1/kv/k?acquire=s1&wait=0ms ann";
  node.on("PUT /v1/kv/k?acquire", noLeader());
  for (const bool hasWon : {false, true}) {
    node.on(lastAttempt, hasWon ? lockedKey("{}", 7) : http::test::refusal(409, "locked"));
    const std::size_t sessions = node.count("POST /v1/sessions?"), attempts = node.count("PUT");
    Election election(nodes, "k", {}, {.timeout = 1h});
    auto won = std::async(std::launch::async, [&] { return election.campaign("ann", 1h); });
    EXPECT_TRUE(node.hears("PUT", attempts + 1));
    election.stop();
    EXPECT_FALSE(won.get());
    ASSERT_TRUE(node.hears("DELETE /v1/sessions/s1", sessions + 1));
    EXPECT_GT(node.count(lastAttempt), sessions);
    EXPECT_EQ(node.count(fencedDelete), hasWon ? 1u : 0u);
  }
}

TEST_F(Contending, LockReportsItsLossWhileARenewalHangs) {
  const TempDir directory;
  directory.write("token", "t");
  const std::filesystem::path file = directory.path() / "token", pipe = directory.path() / "pipe";
  std::promise<void> lost;
  Lock lock(nodes, "k", {.ttl = 1s, .onLost = [&lost] { lost.set_value(); }},
            {.timeout = 1s, .tokenFile = file.string()});
  ASSERT_TRUE(lock.acquire(1min));
  // The readers of a pipe wait for as long as it has a writer.
  ASSERT_EQ(::mkfifo(pipe.c_str(), 0600), 0);
  const OwnedDescriptor writer(::open(pipe.c_str(), O_RDWR | O_CLOEXEC));
  std::filesystem::rename(pipe, file);
  EXPECT_EQ(lost.get_future().wait_for(30s), std::future_status::ready);
  EXPECT_FALSE(lock.held());
  std::filesystem::remove(file);
}

TEST_F(Contending, ElectionRefusesATtlOfZeroBeforeItCreatesASession) {
  EXPECT_EQ(errorCodeOf([&] { Election(nodes, "k", {.ttl = 0s}).campaign("ann", 1min); }), "invalid");
  EXPECT_EQ(node.count(""), 0u);
}

TEST_F(Contending, LockRetriesItsReleaseAndDeletesTheSessionOnlyAfterwards) {
  Lock lock(nodes, "k", {}, impatient);
  ASSERT_TRUE(lock.acquire(1min));
  node.on("PUT /v1/kv/k?release=s1", noLeader());
  EXPECT_EQ(errorCodeOf([&] { lock.release(); }), "no_leader");
  ASSERT_TRUE(node.hearsMore("PUT /v1/kv/k?release=s1", 2));
  EXPECT_EQ(node.count("DELETE"), 0u);

  node.on("POST /v1/sessions?", R"({"id":"s2"})");
  ASSERT_TRUE(lock.acquire(1min));
  node.on("PUT /v1/kv/k?release=s1", "{}");
  EXPECT_TRUE(node.hears("DELETE /v1/sessions/s1"));
  EXPECT_TRUE(lock.held());
  EXPECT_EQ(node.count("PUT /v1/kv/k?release=s2"), 0u);
}

TEST_F(Contending, LockDoesNotReleaseALostLockThatTheProgramHasNotReleased) {
  Lock lock(nodes, "k", {.ttl = 1s});
  ASSERT_TRUE(lock.acquire(1min));
  lose([&] { return lock.held(); });
  node.on("POST /v1/sessions?", R"({"id":"s2"})");
  ASSERT_TRUE(lock.acquire(1min));
  ASSERT_TRUE(node.hears("DELETE /v1/sessions/s1"));
  EXPECT_EQ(node.count("PUT /v1/kv/k?release=s1"), 0u);
}

TEST_F(Contending, LockKeepsTheDelayOfALostLockThatIsReleasedDuringAnOutage) {
  Lock lock(nodes, "k", {.ttl = 1s});
  ASSERT_TRUE(lock.acquire(1min));
  lose([&] { return lock.held(); });
  node.on("PUT /v1/kv/k?release=s1", noLeader());
  EXPECT_FALSE(lock.release());
  EXPECT_TRUE(node.hears("DELETE /v1/sessions/s1"))
      << "that starts the delay, because no release has succeeded";
}

TEST_F(Contending, LockFirstRenewsAtTheAddressThatCreatedItsSession) {
  ScriptedNode cutOff;
  cutOff.on("", noLeader());
  Lock lock({cutOff.address(), node.address()}, "k", {.ttl = 3s});
  ASSERT_TRUE(lock.acquire(1min));
  ASSERT_TRUE(node.hears("POST /v1/sessions/s1/renew"));
  EXPECT_EQ(cutOff.count("POST /v1/sessions/s1/renew"), 0u);
}

TEST_F(Contending, ElectionCampaignsWithItsValueAndResignsWithAFencedDelete) {
  Election election(nodes, "k");
  election.resign();
  EXPECT_EQ(errorCodeOf([&] { election.campaign("", 0s); }), "invalid");
  ASSERT_TRUE(election.campaign("ann", 0s));
  EXPECT_THAT(node.requests("POST /v1/sessions?").at(0).body,
              testing::HasSubstr(R"("lock_delay":"15s","behavior":"delete")"));
  EXPECT_TRUE(election.campaign("ann", 0s));
  EXPECT_EQ(errorCodeOf([&] { election.campaign("bob", 0s); }), "invalid");
  EXPECT_EQ(node.count("PUT /v1/kv/k?acquire=s1 ann"), 1u);
  EXPECT_TRUE(election.leads());

  election.resign();
  EXPECT_FALSE(election.leads());
  EXPECT_EQ(election.fence().number, 7u);
  EXPECT_EQ(node.count(fencedDelete), 1u);
  EXPECT_EQ(node.count("GET /v1/kv/k"), 0u);
  EXPECT_EQ(node.last(), "DELETE /v1/sessions/s1? ");
}

TEST_F(Contending, ElectionResignsALostTermBeforeItCampaignsAgain) {
  Election election(nodes, "k", {.ttl = 1s});
  ASSERT_TRUE(election.campaign("ann", 1min));
  lose([&] { return election.leads(); });
  node.on("POST /v1/sessions?", R"({"id":"s2"})");
  ASSERT_TRUE(election.campaign("bob", 1min));
  EXPECT_TRUE(node.hears(fencedDelete));
  EXPECT_EQ(node.count("PUT /v1/kv/k?acquire=s2&wait="), 1u);
  EXPECT_EQ(node.requests("PUT /v1/kv/k?acquire=s2").at(0).body, "bob");
}

TEST_F(Contending, ElectionKeepsTheKeyOfAnotherLeaderWithTheSameFencingToken) {
  Election election(nodes, "k", {}, {.clusterId = "any"});
  ASSERT_TRUE(election.campaign("ann", 1min));
  node.on("GET /v1/kv/k", lockedKey("bob", 7, "other"));
  election.resign();
  EXPECT_EQ(node.count(fencedDelete), 0u);
}

TEST_F(Contending, StoppingAnElectionDoesNotFailAResignation) {
  Election election(nodes, "k");
  ASSERT_TRUE(election.campaign("ann", 1min));
  node.on(fencedDelete, noLeader());
  auto resigned = std::async(std::launch::async, [&] { return errorCodeOf([&] { election.resign(); }); });
  EXPECT_TRUE(node.hears(fencedDelete));
  election.stop();
  node.on(fencedDelete, "{}");
  EXPECT_EQ(resigned.get(), "no error");
}

TEST_F(Contending, StoppingAnElectionEndsTheCreationOfItsSession) {
  node.on("POST /v1/sessions?", noLeader());
  Election election(nodes, "k", {}, {.timeout = 1h});
  auto won = std::async(std::launch::async, [&] { return election.campaign("ann", 1h); });
  EXPECT_TRUE(node.hears("POST /v1/sessions?"));
  election.stop();
  EXPECT_FALSE(won.get());
}

TEST_F(Contending, ElectionDeletesTheKeyAfterAnUnansweredCampaignOnlyIfItHoldsIt) {
  node.on("PUT /v1/kv/k?acquire", noLeader());
  for (const std::string holder : {"other", "s1"}) {
    node.on("GET /v1/kv/k", lockedKey("ann", 7, holder));
    const std::size_t deletions = node.count("DELETE /v1/sessions/s1");
    Election election(nodes, "k", {}, impatient);
    EXPECT_EQ(errorCodeOf([&] { election.campaign("ann", 0s); }), "no_leader");
    ASSERT_TRUE(node.hears("DELETE /v1/sessions/s1", deletions + 1));
    EXPECT_EQ(node.count(fencedDelete), holder == "s1" ? 1u : 0u);
  }
}

TEST_F(Contending, DestroyingAnElectionEndsACampaignOnAnotherThread) {
  node.on("PUT /v1/kv/k?acquire", http::test::refusal(409, "locked"));
  auto election = std::make_unique<Election>(nodes, "k");
  auto won = std::async(std::launch::async, [&same = *election] { return same.campaign("ann", 1h); });
  EXPECT_TRUE(node.hears("PUT /v1/kv/k?acquire", 2));
  election.reset();
  EXPECT_FALSE(won.get());
  EXPECT_GE(node.count("DELETE /v1/sessions/s1"), 1u);
}

TEST_F(Contending, ObserverReturnsEachDifferentStateAndPermanentErrors) {
  LeaderObserver observer = Election(nodes, "k").observe();
  node.on("GET /v1/kv/k", "the value of a former leader");
  EXPECT_FALSE(observer.next(1min).value().leader);
  EXPECT_FALSE(observer.next(0s));
  node.on("GET /v1/kv/k", lockedKey("ann", 7));
  EXPECT_EQ(observer.next(1min).value().leader, (Leader{"ann", LogIndex(7)}));
  node.on("GET /v1/kv/k", http::test::refusal(403, "forbidden"));
  EXPECT_EQ(errorCodeOf([&] { observer.next(1min); }), "forbidden");

  node.on("GET /v1/kv/k", noLeader());
  auto state = std::async(std::launch::async, [&] { return observer.next(1min); });
  EXPECT_TRUE(node.hearsMore("GET /v1/kv/k", 2));
  node.on("GET /v1/kv/k", lockedKey("ann", 9));
  EXPECT_EQ(state.get().value().leader, (Leader{"ann", LogIndex(9)}));
  observer.stop();
  EXPECT_FALSE(observer.next(1h));
}

}  // namespace
}  // namespace clusterkit::test
