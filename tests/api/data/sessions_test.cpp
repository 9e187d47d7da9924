// Sessions and locks as the API has them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "api/support/api_fixture.hpp"
#include "base/json_body.hpp"

namespace clusterkit::http::test {
namespace {

using testing::HasSubstr;

class SessionsApi : public ApiTest {
 protected:
  SessionsApi() { cluster_.upgrade(); }

  std::string create(const std::string& body) {
    const RawResponse created = post("/v1/sessions", body);
    EXPECT_EQ(created.status, 200) << created.body;
    return JsonBody(created.body).requiredText("id");
  }
};

TEST_F(SessionsApi, ASessionIsCreatedShownRenewedAndEnded) {
  const RawResponse created = post("/v1/sessions", R"({"name":"backup","ttl":"20s","behavior":"delete"})");
  const std::string id = JsonBody(created.body).requiredText("id");
  EXPECT_THAT(
      created.body,
      HasSubstr(
          R"("name":"backup","node":"","checks":[],"ttl":"20s","lock_delay":"15s","behavior":"delete")"));
  EXPECT_EQ(get("/v1/sessions/" + id).body, created.body);
  EXPECT_EQ(post("/v1/sessions/" + id + "/renew").body, created.body);
  EXPECT_THAT(get("/v1/sessions").body, HasSubstr("{\"sessions\":[{\"id\":\"" + id));
  EXPECT_EQ(request("DELETE", "/v1/sessions/" + id).status, 200);
  expectError(get("/v1/sessions/" + id), 404, "not_found", "n/a");
  expectError(post("/v1/sessions/" + id + "/renew"), 404, "not_found", "not_applied");
  expectError(request("DELETE", "/v1/sessions/" + id), 404, "not_found", "not_applied");
}

TEST_F(SessionsApi, ARepeatedRequestGetsTheSameSession) {
  const std::string key = "Idempotency-Key: once\r\n";
  EXPECT_EQ(post("/v1/sessions", "{}", key).body, post("/v1/sessions", "{}", key).body);
}

TEST_F(SessionsApi, ListsComeInPages) {
  for (int i = 0; i < 3; ++i) create("{}");
  const JsonBody first(get("/v1/sessions?limit=2").body);
  ASSERT_EQ(first.objects("sessions").size(), 2u);
  const JsonBody second(get("/v1/sessions?limit=2&after=" + first.requiredText("next_after")).body);
  EXPECT_EQ(second.objects("sessions").size(), 1u);
  EXPECT_FALSE(second.has("next_after"));
}

TEST_F(SessionsApi, ALockNamesItsHolderAndItsFencingNumber) {
  const std::string ann = create(R"({"name":"ann"})"), bob = create("{}");
  const RawResponse taken = put("/v1/kv/job?acquire=" + ann, "by ann");
  const std::string index = taken.header("X-ClusterKit-Lock-Index");
  EXPECT_EQ(taken.body, R"({"key":"job","version":)" + index + R"(,"index":)" + index + R"(,"lock_index":)" +
                            index + "}");
  const RawResponse read = get("/v1/kv/job");
  EXPECT_EQ(read.body, "by ann");
  EXPECT_EQ(read.header("X-ClusterKit-Lock-Session"), ann);
  EXPECT_EQ(read.header("X-ClusterKit-Lock-Index"), index);
  const RawResponse refused = put("/v1/kv/job?acquire=" + bob, "");
  expectError(refused, 409, "locked", "not_applied");
  EXPECT_THAT(refused.body, HasSubstr("held by session " + ann + " (ann)"));
  expectError(put("/v1/kv/job?release=" + bob, ""), 409, "locked", "not_applied");
  EXPECT_THAT(get("/v1/sessions/" + ann).body, HasSubstr(R"("locks":[{"key":"job","index":)" + index + "}]"));
  EXPECT_EQ(put("/v1/kv/job?release=" + ann, "").status, 200);
  EXPECT_EQ(get("/v1/kv/job").header("X-ClusterKit-Lock-Session"), "");
  expectError(put("/v1/kv/job?release=" + ann, ""), 409, "not_locked", "not_applied");
  expectError(put("/v1/kv/job?acquire=nobody", ""), 409, "no_session", "not_applied");
}

TEST_F(SessionsApi, BadInputIsNamed) {
  const auto refusal = [this](const std::string& body) { return post("/v1/sessions", body).body; };
  EXPECT_THAT(refusal(R"({"ttl":"soon"})"), HasSubstr("ttl must be a time such as 15s, it is 'soon'"));
  EXPECT_THAT(refusal(R"({"ttl":"10ms"})"), HasSubstr("ttl must be 1s to 48h, it is 10ms"));
  EXPECT_THAT(refusal(R"({"behavior":"keep"})"),
              HasSubstr("behavior must be release or delete, it is 'keep'"));
  expectError(post("/v1/sessions", R"({"node":"node-9"})"), 404, "not_found", "not_applied");
  expectError(put("/v1/kv/job?acquire=a&cas=1", ""), 400, "invalid", "not_applied");
}

}  // namespace
}  // namespace clusterkit::http::test
