#include "consul_fixture.hpp"

namespace clusterkit::consul {
namespace {

using ConsulKv = ConsulTest;

TEST_F(ConsulKv, AValueComesBackWithItsFlagsAndIndexes) {
  EXPECT_EQ(put("kv/app/name?flags=16210313421097356768", "n1").body, "true");
  const RawResponse response = get("kv/app/name");
  const std::string index = response.header("X-Consul-Index");
  EXPECT_EQ(response.body,
            R"([{"Key":"app/name","Value":"bjE=","Flags":16210313421097356768,"LockIndex":0,"CreateIndex":)" +
                index + ",\"ModifyIndex\":" + index + "}]");
  EXPECT_EQ(response.header("X-Consul-KnownLeader"), "true");
  EXPECT_EQ(response.header("X-Consul-LastContact"), "0");
  EXPECT_EQ(cluster_.state()->findValue("app/name"), nullptr) << "apart from the values of our own API";
}

TEST_F(ConsulKv, WithoutAKeyTheResponseIs404WithAnIndex) {
  const RawResponse response = get("kv/nothing");
  EXPECT_EQ(response.status, 404);
  EXPECT_EQ(response.body, "");
  EXPECT_GE(indexOf(response), 1U);
  EXPECT_EQ(get("kv/?recurse").status, 404);
  EXPECT_EQ(bodyOf("kv/?keys"), "[]");
  EXPECT_EQ(request("DELETE", "kv/nothing").body, "true");
}

TEST_F(ConsulKv, ATreeIsReadInOrderAsValuesOrAsNames) {
  for (const char* key : {"app/db/user", "app/name", "app/db/host", "other"})
    put(std::string("kv/") + key, "x");
  EXPECT_EQ(bodyOf("kv/app/?keys"), R"(["app/db/host","app/db/user","app/name"])");
  EXPECT_EQ(bodyOf("kv/app/?keys&separator=/"), R"(["app/db/","app/name"])");
  EXPECT_THAT(bodyOf("kv/app/?recurse=1"), Not(HasSubstr("other")));
  EXPECT_EQ(request("DELETE", "kv/app/?recurse", "an ignored body").body, "true");
  EXPECT_EQ(bodyOf("kv/?keys"), R"(["other"])");
}

TEST_F(ConsulKv, ARawValueIsShownAsTextOnly) {
  put("kv/page", "<script>");
  const RawResponse response = get("kv/page?raw");
  EXPECT_EQ(response.body, "<script>");
  EXPECT_EQ(response.header("Content-Type"), "text/plain");
  EXPECT_EQ(response.header("X-Content-Type-Options"), "nosniff");
}

TEST_F(ConsulKv, CompareAndSetIsFalseWhenSomebodyWasFaster) {
  EXPECT_EQ(put("kv/a?cas=0", "1").body, "true");
  EXPECT_EQ(put("kv/a?cas=0", "2").body, "false");
  const std::string index = get("kv/a").header("X-Consul-Index");
  EXPECT_EQ(put("kv/a?cas=" + index, "2").body, "true");
  EXPECT_EQ(request("DELETE", "kv/a?cas=" + index).body, "false");
}

TEST_F(ConsulKv, ASessionLocksAKey) {
  const std::string ann = newSession(), bob = newSession();
  EXPECT_EQ(put("kv/leader?acquire=" + ann, "ann").body, "true");
  EXPECT_EQ(put("kv/leader?acquire=" + bob, "bob").body, "false");
  EXPECT_THAT(bodyOf("kv/leader"), HasSubstr("\"Session\":\"" + ann + "\",\"LockIndex\":1"));
  EXPECT_EQ(put("kv/leader?release=" + bob).body, "false");
  EXPECT_EQ(put("kv/leader?release=" + ann, "free").body, "true");
  EXPECT_THAT(bodyOf("kv/leader"), Not(HasSubstr("Session")));
  const RawResponse gone = put("kv/leader?acquire=gone", "x");
  EXPECT_EQ(gone.status, 500);
  EXPECT_THAT(gone.body, StartsWith("invalid session"));
}

TEST_F(ConsulKv, ABlockingQueryWaitsForAChangeOfWhatItReads) {
  put("kv/a", "1");
  const std::string index = get("kv/a").header("X-Consul-Index");
  RawClient watcher(server_.port());
  watcher.send(textOf("GET", "kv/a?wait=60s&index=" + index));
  put("kv/b", "1");
  EXPECT_EQ(get("kv/a?wait=1ms&index=" + index).header("X-Consul-Index"), index) << "the time is over";
  put("kv/a", "2");
  const auto response = watcher.receive();
  ASSERT_TRUE(response);
  EXPECT_THAT(response->body, HasSubstr("\"Value\":\"Mg==\""));
  EXPECT_GT(indexOf(*response), std::stoull(index));
}

TEST_F(ConsulKv, ABlockingQueryForAMissingKeyWaitsUntilItIsCreated) {
  for (const std::string target : {"kv/one/key?raw", "kv/tree/?recurse"}) {
    const std::string index = get(target).header("X-Consul-Index");
    RawClient watcher(server_.port());
    watcher.send(textOf("GET", target + "&wait=60s&index=" + index));
    put("kv/other", target);
    EXPECT_EQ(get(target).header("X-Consul-Index"), index);
    put(target.ends_with("raw") ? "kv/one/key" : "kv/tree/key", "1");
    EXPECT_EQ(watcher.receive().value_or(RawResponse()).status, 200) << target;
  }
}

TEST_F(ConsulKv, ABlockingQueryEndsWhenTheNodeStalls) {
  put("kv/a", "1");
  RawClient watcher(server_.port());
  watcher.send(textOf("GET", "kv/a?stale&wait=60s&index=" + get("kv/a").header("X-Consul-Index")));
  cluster_.stall(Stall{.reads = true, .waits = {Wait{WaitCause::Leader}}});
  const RawResponse response = watcher.receive().value_or(RawResponse());
  EXPECT_EQ(response.status, 500);
  EXPECT_THAT(response.body, StartsWith("No cluster leader"));
  EXPECT_EQ(get("kv/a?stale").status, 200);
}

TEST_F(ConsulKv, AnIndexFromTheFutureGetsAResponseAtOnce) {
  put("kv/a", "1");
  EXPECT_LT(indexOf(get("kv/a?index=999999")), 999999U);
}

TEST_F(ConsulKv, WhatCannotBeMeantIsRefusedInOneLine) {
  EXPECT_EQ(get("kv/a?index=x").status, 400);
  EXPECT_EQ(get("kv/a?wait=soon").status, 400);
  EXPECT_EQ(get("kv/a?stale&consistent").status, 400);
  EXPECT_EQ(put("kv/a?cas=1&acquire=x", "1").status, 400);
  EXPECT_EQ(request("DELETE", "kv/a?recurse&cas=1").status, 400);
  EXPECT_EQ(put("kv/", "1").body, "Missing key name");
  EXPECT_EQ(put("kv/a", std::string(kMaxConsulValueBytes + 1, 'x')).status, 413);
}

// As a script sends it whose variable is not set.
TEST_F(ConsulKv, AnEmptyConditionIsRefusedAndNotDropped) {
  put("kv/a", "1");
  EXPECT_EQ(put("kv/a?cas=", "2").status, 400);
  EXPECT_EQ(request("DELETE", "kv/a?cas=").status, 400);
  EXPECT_EQ(bodyOf("kv/a?raw&index="), "1");
}

}  // namespace
}  // namespace clusterkit::consul
