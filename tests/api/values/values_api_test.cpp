// Transactions, ttls, lists with values and the deletion of a prefix, over HTTP.
#include <gmock/gmock.h>

#include "api/values/values_api.hpp"

namespace clusterkit::http::test {
namespace {

using testing::HasSubstr;

TEST_F(ValuesApi, ATransactionReturnsAResultForEachOperation) {
  const std::string a = std::to_string(set("a", "old")), c = std::to_string(set("c", "\xff"));
  set("tmp/1", "");
  const std::string body =
      R"({"if":[{"key":"a","version":)" + a + R"(},{"key":"b","exists":false},{"key":"c","exists":true}],
    "then":[{"put":"a","value":"n\u0000\ud83d\ude00","ttl":"30s"},{"put":"e","value_base64":"/gA="},{"delete":"b"},
            {"delete_prefix":"tmp/"},{"get":"c"},{"get":"a"},{"get":"d"}]})";
  const RawResponse first = post("/v1/kv", body, "Idempotency-Key: once\r\n");
  const std::string index = std::to_string(cluster_.state()->appliedIndex.value);
  EXPECT_EQ(first.body,
            R"({"index":)" + index + R"(,"results":[{"key":"a","version":)" + index +
                R"(},{"key":"e","version":)" + index +
                R"(},{"key":"b","deleted":0},{"prefix":"tmp/","deleted":1},{"key":"c","version":)" + c +
                R"(,"value_base64":"/w=="},{"key":"a","version":)" + index +
                ",\"value\":\"n\\u0000\xf0\x9f\x98\x80\"}," + R"({"key":"d","version":0,"value":null}]})");
  EXPECT_EQ(get("/v1/kv/e").body, std::string("\xfe\0", 2));
  set("c", "later");
  EXPECT_EQ(post("/v1/kv", body, "Idempotency-Key: once\r\n").body, first.body);

  const RawResponse conflict = post("/v1/kv", body);
  expectError(conflict, 409, "version_conflict", "not_applied");
  EXPECT_THAT(conflict.body, HasSubstr(R"("version":)" + index + R"(,"condition":0,)"));
  const RawResponse fenced =
      post("/v1/kv", R"({"if":[{"key":"a","exists":true},{"lock":"a","lock_index":1}]})");
  expectError(fenced, 409, "fenced", "not_applied");
  EXPECT_THAT(fenced.body, HasSubstr(R"("condition":1,)"));
}

TEST_F(ValuesApi, ATransactionThatIsNotUnderstoodIsRefusedBeforeItIsProposed) {
  const std::pair<const char*, const char*> cases[] = {
      {"", "must have a condition or an operation"},
      {R"({"else":[]})", "field else is not known"},
      {R"({"if":{"key":"a"}})", "field if must be an array"},
      {R"({"if":[{"key":"a"}]})", "condition 0: expected"},
      {R"({"if":[{"key":"a","version":null}]})", "condition 0: expected"},
      {R"({"if":[{"key":"a","version":1,"exists":true}]})", "condition 0: expected"},
      {R"({"if":[{"key":"a","version":-1}]})", "version is out of range"},
      {R"({"if":[{"key":"a","version":1,"value":"x"}]})", "value is not known"},
      {R"({"if":[{"lock":"a"}]})", "lock_index is missing"},
      {R"({"if":[{"group":"","partition":"p","epoch":1}]})", "group is missing"},
      {R"({"then":[{"get":"a"},{"put":"a"}]})", "operation 1: a put has either"},
      {R"({"then":[{"put":"a","value":"","value_base64":""}]})", "a put has either"},
      {R"({"then":[{"put":"a","value_base64":"YWJjZ"}]})", "must be base64"},
      {R"({"then":[{"put":"a","value_base64":"Y!=="}]})", "must be base64"},
      {R"({"then":[{"put":"a","value":"","ttl":"0"}]})", "ttl must be a time from 1ms"},
      {R"({"then":[{"get":"a","delete":"a"}]})", "get is not known"},
      {R"({"then":[{"delete":""}]})", "a key must have"},
      {R"({"then":[{"set":"a"}]})", "expected put, delete"},
  };
  for (const auto& [body, message] : cases) {
    const RawResponse refused = post("/v1/kv", body);
    EXPECT_EQ(refused.status, 400) << body;
    EXPECT_THAT(refused.body, HasSubstr(message)) << body;
  }
  EXPECT_TRUE(cluster_.writes().empty());
}

TEST_F(ValuesApi, EachPartOfATransactionNeedsItsOwnRule) {
  const std::string token = closeWith({parseRule("values:app/=write"), parseRule("values:shared/=read")});
  expectError(post("/v1/kv", R"({"then":[{"get":"app/a"}]})"), 401, "unauthorized", "not_applied");
  const std::pair<const char*, const char*> cases[] = {
      {R"({"if":[{"key":"secret","exists":true}]})", "values:secret=read"},
      {R"({"if":[{"lock":"secret","lock_index":1}]})", "values:secret=read"},
      {R"({"if":[{"group":"mail","partition":"p","epoch":1}]})", "groups:mail=read"},
      {R"({"then":[{"put":"app/a","value":""},{"get":"secret"}]})", "values:secret=read"},
      {R"({"then":[{"put":"shared/a","value":""}]})", "values:shared/a=write"},
      {R"({"then":[{"delete":"shared/a"}]})", "values:shared/a=write"},
      {R"({"then":[{"delete_prefix":"app"}]})", "values:app=write"},
      {R"({"then":[{"delete_prefix":""}]})", "values=write"},
  };
  for (const auto& [body, rule] : cases) {
    const RawResponse refused = post("/v1/kv", body, token);
    expectError(refused, 403, "forbidden", "not_applied");
    EXPECT_THAT(refused.body, HasSubstr(std::string("lacks the permission ") + rule));
  }
  EXPECT_TRUE(cluster_.writes().empty());
  const char* allowed =
      R"({"if":[{"key":"shared/a","version":0}],"then":[{"get":"shared/a"},{"delete_prefix":"app/"}]})";
  EXPECT_EQ(post("/v1/kv", allowed, token).status, 200);
}

TEST_F(ValuesApi, LargeReadsAndListsEndAtFourMebibytes) {
  for (const char* key : {"big/1", "big/2", "big/3", "big/4", "big/5"})
    set(key, std::string(kMaxValueBytes, 'v'));
  const std::string four = R"({"then":[{"get":"big/1"},{"get":"big/2"},{"get":"big/3"},{"get":"big/4"})";
  EXPECT_GT(post("/v1/kv", four + "]}").body.size(), 4 * kMaxValueBytes);
  expectError(post("/v1/kv", four + R"(,{"get":"big/5"}]})"), 413, "too_large", "not_applied");
  EXPECT_TRUE(
      get("/v1/kv?prefix=big/&values=true").body.ends_with(R"(v"}],"has_more":true,"next_after":"big/4"})"));
  EXPECT_TRUE(get("/v1/kv?prefix=big/&values=true&after=big/4").body.ends_with(R"(v"}],"has_more":false})"));
  EXPECT_THAT(get("/v1/kv?prefix=big/").body, HasSubstr(R"("has_more":false)"));
}

TEST_F(ValuesApi, ATtlIsShownUntilAWriteEndsIt) {
  const std::string version =
      std::to_string(JsonBody(put("/v1/kv/a?ttl=90s&cas=0", "x").body).requiredNumber("version"));
  EXPECT_EQ(get("/v1/kv/a").header("X-ClusterKit-Ttl"), "90s");
  EXPECT_EQ(get("/v1/kv?values=true&consistency=local").body,
            R"({"keys":[{"key":"a","version":)" + version +
                R"(,"size":1,"ttl":"90s","value":"x"}],"has_more":false})");
  for (const char* query : {"ttl=30", "ttl=0", "ttl=", "ttl=366d", "ttl=1s&acquire=s", "ttl=1s&release=s"})
    expectError(put(std::string("/v1/kv/a?") + query, "x"), 400, "invalid", "not_applied");
  put("/v1/kv/a", "y");
  EXPECT_EQ(get("/v1/kv/a").header("X-ClusterKit-Ttl"), "");
}

TEST_F(ValuesApi, APrefixIsDeletedOnlyWhenItIsNamed) {
  for (const char* key : {"app", "app/1", "app/2", "app/3"}) set(key, "");
  expectError(request("DELETE", "/v1/kv"), 400, "invalid", "not_applied");
  expectError(request("DELETE", "/v1/kv?prefix=app/&limit=5001"), 400, "invalid", "not_applied");
  EXPECT_THAT(request("DELETE", "/v1/kv?prefix=app/&limit=1").body,
              HasSubstr(R"({"prefix":"app/","deleted":1,"index":)"));
  EXPECT_THAT(request("DELETE", "/v1/kv?prefix=app/").body, HasSubstr(R"("deleted":2,)"));
  EXPECT_THAT(request("DELETE", "/v1/kv?prefix=app/").body, HasSubstr(R"("deleted":0,)"));
  EXPECT_EQ(get("/v1/kv/app").status, 200);
}

TEST_F(ValuesApi, ReadsConsulKeysAsASeparateSpaceWithTheSamePermissions) {
  set("app/a", "native");
  for (const char* key : {"app/a", "secret"})
    cluster_.apply(ChangeConsulValues{{{ConsulChange::Kind::Set, key, std::string("from consul")}}});
  EXPECT_EQ(get("/v1/kv/app/a").body, "native");
  EXPECT_EQ(get("/v1/kv/app/a?space=consul").body, "from consul");
  EXPECT_EQ(get("/v1/kv/secret").status, 404);
  EXPECT_THAT(get("/v1/kv?space=consul&limit=1").body, HasSubstr(R"("size":11}],"has_more":true)"));
  EXPECT_EQ(get("/v1/kv?space=other").status, 400);

  const std::string token = closeWith({{AccessArea::Values, AccessRight::Read, "app/"}});
  EXPECT_EQ(get("/v1/kv/app/a?space=consul", token).status, 200);
  EXPECT_EQ(get("/v1/kv?space=consul&prefix=app/", token).status, 200);
  EXPECT_EQ(get("/v1/kv/secret?space=consul", token).status, 403);
  EXPECT_EQ(get("/v1/kv?space=consul", token).status, 403);
}

}  // namespace
}  // namespace clusterkit::http::test
