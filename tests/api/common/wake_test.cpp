// A change wakes the polls and streams that it concerns, and no others.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "api/api.hpp"
#include "api/support/fake_backends.hpp"
#include "api/support/wake_rig.hpp"
#include "base/json_body.hpp"
#include "cluster/codec/token_text.hpp"
#include "cluster/model/services.hpp"
#include "support/eventually.hpp"

namespace clusterkit::http::test {
namespace {

class WakeApi : public testing::Test {
 protected:
  WakeApi() { cluster_.upgrade(); }

  std::string fieldOf(const WakeRequest& request, const char* name) {
    return JsonBody(rig_.respondTo(request).body.view()).text(name).value_or("");
  }
  // `target` ends with '?' or '&'.
  void follow(const std::string& target, const std::string& parameter,
              std::function<bool()> mayKeepWaiting = {}) {
    rig_.watch([=, this] {
      const std::string cursor = fieldOf({target + "wait=0s"}, "cursor");
      return WakeRequest{.target = target + "wait=1m&" + parameter + "=" + cursor,
                         .mayKeepWaiting = mayKeepWaiting};
    });
  }
  void followEvents(const std::string& filter) {
    rig_.watch([=, this] {
      return WakeRequest{"/v1/events?since=" + std::to_string(cluster_.state()->nextEvent.value - 1) +
                         filter};
    });
    rig_.watch([=] { return WakeRequest{.target = "/v1/events?limit=1" + filter, .streams = true}; });
  }
  void followService(const std::string& name) {
    follow("/v1/services/" + name + "?changes=true&", "since");
    rig_.watch([=, this] {
      const auto isAbsent = [=, this] { return findInstances(*cluster_.state(), {name}).empty(); };
      const std::string target = "/v1/services/" + name + "?wait=";
      return WakeRequest{.target = target + "1m&since=" + fieldOf({target + "0s"}, "cursor"),
                         .mayKeepWaiting = isAbsent() ? isAbsent : std::function<bool()>()};
    });
  }
  void followGroup(const std::string& name) {
    cluster_.apply(ReportWorker{name, "ann", "1", 4});
    follow("/v1/groups/" + name + "/map?", "since");
    rig_.watch([=, this] {
      WakeRequest request{"/v1/groups/" + name + "?wait=1m"};
      for (const Header& header : rig_.respondTo(request).headers)
        if (header.name == "ETag") request.headers.add("If-None-Match", header.value);
      return request;
    });
    rig_.watch([=, this] {
      const auto state = cluster_.state();
      const WorkerRecord* ann = state->findWorker(name, "ann");
      return WakeRequest{"/v1/groups/" + name + "/workers/ann?wait=1m", Method::post,
                         R"({"run":"1","version":)" + std::to_string(ann ? ann->version.value : 1) + "}"};
    });
  }
  void followEverything() {
    for (const std::string keys : {"key=app/a", "prefix=app/", "prefix=app/b"}) {
      follow("/v1/watch?" + keys + "&", "cursor");
      rig_.watch([=] { return WakeRequest{.target = "/v1/watch?" + keys, .streams = true}; });
    }
    followEvents("&types=node_leave,leader_change");
    followService("web");
    followGroup("mail");
    follow("/v1/map?", "since");
  }
  // The second look of new waiters, and the first change after a time without waiters, visit everybody.
  void fallAsleep() {
    rig_.settle();
    cluster_.apply(SetValue{"other", "", {}});
    rig_.settle();
  }
  std::size_t visitsAfter(CommandBody command) {
    EXPECT_TRUE(cluster_.apply(std::move(command)).applied());
    return rig_.settle();
  }
  std::string newSession() { return fieldOf({"/v1/sessions", Method::post, "{}"}, "id"); }
  void changeSomething(std::mt19937_64& random);

  FakeCluster cluster_{FakeCluster::Start::ThreeNodes, FakeCluster::Answers::AtOnce};
  FakeBackends backends_{cluster_};
  Api api_{backends_};
  WakeRig rig_{cluster_, api_};
};

TEST_F(WakeApi, VisitsNobodyAfterChangesOfOtherKeysServicesGroupsAndLocks) {
  cluster_.apply(RegisterService{{.node = "node-1", .spec = {"web", "x", "", 0, {}, {}}}});
  followEverything();
  const std::string holder = newSession(), waiter = newSession(), other = newSession();
  cluster_.apply(AcquireLock{"job", "", holder});
  rig_.watch([&] { return WakeRequest{"/v1/kv/job?wait=1m&acquire=" + waiter, Method::put}; });
  fallAsleep();
  ASSERT_EQ(rig_.waiting(), 15U);
  for (const char* key : {"app", "apq", "job"}) EXPECT_EQ(visitsAfter(SetValue{key, "", {}}), 0U) << key;
  EXPECT_EQ(visitsAfter(RegisterService{{.node = "node-1", .spec = {"webs", "w", "", 0, {}, {}}}}), 0U);
  EXPECT_EQ(visitsAfter(DeregisterService{"node-1", "w"}), 0U);
  EXPECT_EQ(visitsAfter(ReportWorker{"mails", "ann", "1", 4}), 0U);
  EXPECT_EQ(visitsAfter(AcquireLock{"report", "", other}), 0U);
  EXPECT_EQ(visitsAfter(EndSession{other}), 0U);
  EXPECT_EQ(visitsAfter(ReleaseLock{"job", "", holder}), 0U);
  EXPECT_EQ(visitsAfter(AcquireLock{"job", "", waiter}), 1U);
}

TEST_F(WakeApi, CursorsPassMoreEventsThanAreRetainedWithoutAVisit) {
  followEverything();
  fallAsleep();
  const auto writeOtherKeys = [this] {
    for (int i = 0; i < 250; ++i) ASSERT_EQ(visitsAfter(SetValue{"other", "", {}}), 0U);
  };
  writeOtherKeys();
  rig_.passDeadlines();
  fallAsleep();
  writeOtherKeys();
  EXPECT_GT(visitsAfter(AnnounceLeader{MemberId(2)}), 0U);
}

TEST_F(WakeApi, VisitsEverybodyAfterAChangeOfTokensOrRolesAndDuringAStall) {
  followEverything();
  fallAsleep();
  const std::size_t all = rig_.waiting();
  EXPECT_EQ(visitsAfter(CreateToken{"app", secretHash(std::string(43, 's')), everyRule()}), all);
  fallAsleep();
  cluster_.setMembership(*cluster_.membership());
  EXPECT_EQ(visitsAfter(SetValue{"other", "", {}}), all);
  fallAsleep();
  cluster_.stall(Stall{.reads = true, .waits = {Wait{WaitCause::Leader}}});
  EXPECT_EQ(rig_.settle(), all);
}

TEST_F(WakeApi, VisitsEverybodyAfterTheFirstChangeSinceATokenHasExpired) {
  followEverything();
  // On a busy machine, a token may expire before the waiters fall asleep. The next one then lasts longer.
  for (std::chrono::milliseconds time{500};; time *= 2) {
    const auto expiry = std::chrono::system_clock::now() + time;
    const auto lifetime = std::chrono::floor<Duration>(expiry - cluster_.state()->lastStamp);
    const std::string name = "app" + std::to_string(time.count());
    ASSERT_TRUE(
        cluster_.apply(CreateToken{name, secretHash(std::string(43, 's')), everyRule(), lifetime}).applied());
    fallAsleep();
    if (std::chrono::system_clock::now() + std::chrono::milliseconds(1) < expiry) break;
  }
  EXPECT_TRUE(clusterkit::test::eventually([this] {
    return visitsAfter(SetValue{"other", "", {}}) == rig_.waiting();
  }));
  EXPECT_EQ(visitsAfter(SetValue{"other", "", {}}), 0U);
}

void WakeApi::changeSomething(std::mt19937_64& random) {
  const auto oneOf = [&](std::initializer_list<const char*> all) {
    return std::string(all.begin()[random() % all.size()]);
  };
  const std::string key = oneOf({"app", "app/a", "app/b", "app/bb", "other"});
  const std::string node = oneOf({"node-1", "node-2"}), id = oneOf({"x", "y"});
  const std::string group = oneOf({"mail", "jobs"}), worker = oneOf({"ann", "bob"});
  const NodeStatus status = random() % 2 == 0 ? NodeStatus::Active : NodeStatus::Suspect;
  const std::vector<CommandBody> commands = {
      SetValue{key, id, {}},
      DeleteValue{key, {}},
      RegisterService{
          {.node = node, .spec = {oneOf({"web", "Web", "db"}), id, "", std::uint16_t(random() % 3), {}, {}}}},
      DeregisterService{node, id},
      SetNodeStatus{MemberId(2), 0, status, {}, {}, cluster_.state()->mapEpoch()},
      ReportWorker{group, worker, "1"},
      EndWorker{group, worker, "1"},
      AssignPartitions{group, {{oneOf({"0", "1", "2", "3"}), worker}}},
      ControlWorker{group, worker,
                    random() % 2 == 0 ? ControlWorker::Action::Drain : ControlWorker::Action::Undrain}};
  if (random() % 20 == 0) cluster_.apply(EndSession{newSession()});
  cluster_.apply(commands[random() % commands.size()]);
}

TEST_F(WakeApi, RespondsAsIfEverybodyWereVisitedAfterEveryChange) {
  followEverything();
  follow("/v1/watch?prefix=&", "cursor");
  for (const char* filter : {"", "&types=service_change", "&types=session_change"}) followEvents(filter);
  followService("db");
  followGroup("jobs");
  std::mt19937_64 random(1);
  for (int step = 0; step < 600 && !HasFailure(); ++step) {
    SCOPED_TRACE("step " + std::to_string(step));
    for (std::uint64_t changes = 1 + random() % 3; changes > 0; --changes) changeSomething(random);
    if (step == 300) cluster_.apply(SetNodeStatus{MemberId(3), 0, NodeStatus::Down, {}, {}, {}});
    if (random() % 25 == 0) rig_.passDeadlines();
    rig_.settle();
  }
  EXPECT_THAT(rig_.silentTargets(), testing::IsEmpty());
}

}  // namespace
}  // namespace clusterkit::http::test
