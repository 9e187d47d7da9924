// An operator makes tokens and closes the API to all who have none.
#include <gmock/gmock.h>

#include "api/support/api_fixture.hpp"
#include "api/support/every_route.hpp"
#include "base/json_body.hpp"
#include "cluster/codec/token_text.hpp"

namespace clusterkit::http::test {
namespace {

using testing::HasSubstr;
using testing::Not;
using namespace std::chrono_literals;

std::string bearer(const std::string& token) { return "Authorization: Bearer " + token + "\r\n"; }

class AccessApi : public ApiTest {
 protected:
  AccessApi() { cluster_.upgrade(); }

  std::string newToken(const std::string& name, const std::string& rules,
                       const std::string& headers = "") const {
    const RawResponse made = put("/v1/tokens/" + name, "{\"rules\":[" + rules + "]}", headers);
    EXPECT_EQ(made.status, 200) << made.body;
    return JsonBody(made.body).requiredText("token");
  }
};

TEST_F(AccessApi, TellsTheSecretOfATokenOnce) {
  const std::string token = newToken("deploy.1", R"("nodes=read","values:app/=write")");
  EXPECT_THAT(token, testing::MatchesRegex(R"(ck\.deploy\.1\.[A-Za-z0-9_-]+)"));
  const std::string secret(parseToken(token)->secret);
  EXPECT_EQ(secret.size(), 43U) << "32 bytes";
  EXPECT_EQ(
      get("/v1/tokens/deploy.1").body,
      R"({"name":"deploy.1","rules":["nodes=read","values:app/=write"],"created_at":"2023-11-14T22:13:20.000000000Z",)"
      R"("created_by":"","expires_at":null,"expired":false})");
  EXPECT_THAT(get("/v1/tokens").body, Not(HasSubstr(secret)));
  expectError(put("/v1/tokens/deploy.1", R"({"rules":["nodes=write"]})"), 409, "token_exists", "not_applied");
  EXPECT_EQ(get("/v1/access/self", bearer(token)).status, 200);
  EXPECT_EQ(put("/v1/tokens/deploy.1?replace=true", R"({"rules":["nodes=write"]})").status, 200);
  expectError(get("/v1/access/self", bearer(token)), 401, "unauthorized", "n/a");
}

TEST_F(AccessApi, AcceptsATokenThatThisNodeHasNotAppliedYet) {
  const auto createdElsewhere = [this](const std::string& name) {
    cluster_.applyAtNextBarrier(CreateToken{name, secretHash("secret"), everyRule()});
    return bearer("ck." + name + ".secret");
  };
  EXPECT_EQ(get("/v1/access/self", createdElsewhere("reader")).status, 200);
  EXPECT_EQ(put("/v1/kv/small", "1", createdElsewhere("small")).status, 200);
  const std::string large(500'000, 'v'), token = createdElsewhere("large");
  EXPECT_EQ(put("/v1/kv/large", large, token).status, 200);
  const int barriers = cluster_.barriers();
  EXPECT_EQ(put("/v1/kv/small", "2", token).status, 200);
  EXPECT_EQ(cluster_.barriers(), barriers) << "a known token needs no barrier";
}

TEST_F(AccessApi, DoesNotCallATokenUnknownWithoutAQuorum) {
  cluster_.fail(Failure{FailureKind::NoLeader, "no quorum"});
  expectError(put("/v1/kv/a", "1", bearer("ck.new.secret")), 503, "unavailable", "not_applied");
  expectError(put("/v1/kv/a", "1", bearer("no token")), 401, "unauthorized", "not_applied");
}

TEST_F(AccessApi, ClosesAndOpens) {
  expectError(post("/v1/access/close"), 409, "no_administrator", "not_applied");
  const std::string root = newToken("root", R"("admin=write")");
  EXPECT_EQ(post("/v1/access/close").status, 200);
  const RawResponse refused = get("/nodes");
  expectError(refused, 401, "unauthorized", "n/a");
  EXPECT_EQ(refused.header("WWW-Authenticate"), "Bearer");
  EXPECT_EQ(get("/health").status, 200);
  expectError(put("/v1/kv/a", "1"), 401, "unauthorized", "not_applied");
  expectError(put("/v1/kv/a", "1", bearer(root)), 403, "forbidden", "not_applied");
  EXPECT_THAT(get("/v1/kv/a", bearer(root)).body,
              HasSubstr("token 'root' lacks the permission values:a=read"));

  const std::string writer = newToken("writer", R"("values:app/=write")", bearer(root));
  EXPECT_EQ(put("/v1/kv/app/a", "1", bearer(writer)).status, 200);
  EXPECT_EQ(cluster_.writes().back().by, "token writer");
  EXPECT_EQ(get("/v1/kv?prefix=app/", bearer(writer)).status, 200);
  expectError(get("/v1/kv?prefix=app", bearer(writer)), 403, "forbidden", "n/a");
  expectError(get("/v1/kv", bearer(writer)), 403, "forbidden", "n/a");

  expectError(request("DELETE", "/v1/tokens/root", "", bearer(root)), 409, "no_administrator", "not_applied");
  EXPECT_EQ(post("/v1/access/open", "", bearer(root)).status, 200);
  EXPECT_EQ(get("/nodes").status, 200);
}

TEST_F(AccessApi, RefusesBeforeItReadsABody) {
  newToken("root", R"("admin=write")");
  ASSERT_EQ(post("/v1/access/close").status, 200);
  const RawResponse refused = exchange(
      server_.port(),
      "PUT /v1/kv/a HTTP/1.1\r\nHost: test\r\nContent-Length: 1000000\r\nExpect: 100-continue\r\n\r\n");
  EXPECT_EQ(refused.status, 401);
}

TEST_F(AccessApi, SaysWhoAsksAndWhatHeMay) {
  EXPECT_EQ(
      get("/v1/access/self").body,
      R"({"by":"","rules":["nodes=write","values=write","services=write","events=write","snapshots=write",)"
      R"("admin=write","groups=write"],"expires_at":null})");
  const std::string token = newToken("deploy", R"("nodes=read")");
  EXPECT_EQ(get("/v1/access/self", "authorization: bearer  " + token + "\r\n").body,
            R"({"by":"token deploy","rules":["nodes=read"],"expires_at":null})");
}

TEST_F(AccessApi, WarnsBeforeTheLastAdministratorEnds) {
  EXPECT_THAT(get("/v1/access").body, HasSubstr(R"("closed":false,"tokens":0,"administered":false)"));
  CreateToken root{"root", std::string(kSecretHashBytes, 'h'), everyRule()};
  const auto endsIn = [&](Duration left) {
    const WallTime made(1'700'000'000s);  // the stamp of the fake
    root.lifetime = std::chrono::system_clock::now() + left - made;
    root.replace = true;
    EXPECT_TRUE(cluster_.apply(root).applied());
    return get("/v1/access").body;
  };
  EXPECT_THAT(endsIn(13 * 24h), HasSubstr("the last token with the permission admin=write expires at"));
  ASSERT_TRUE(cluster_.apply(SetAccess{true}).applied());
  EXPECT_THAT(endsIn(15 * 24h), Not(HasSubstr("warning")));
}

TEST_F(AccessApi, SaysInOneLineWhatIsWrongWithAToken) {
  const auto refusal = [&](const std::string& body, const std::string& name = "deploy") {
    const RawResponse refused = put("/v1/tokens/" + name, body);
    EXPECT_EQ(refused.status, 400) << refused.body;
    return refused.body;
  };
  EXPECT_THAT(refusal("{}"), HasSubstr("specify the token"));
  EXPECT_THAT(refusal(R"({"rules":["node=read"]})"), HasSubstr("'node' is no area, did you mean 'nodes'?"));
  EXPECT_THAT(refusal(R"({"rules":["nodes=read"],"expires_in":"soon"})"),
              HasSubstr("use a value such as 90d or 12h"));
  EXPECT_THAT(refusal(R"({"rules":["nodes=read"],"expires":"1d"})"), HasSubstr("expires"));
  EXPECT_THAT(refusal(R"({"rules":["nodes=read"]})", "De%20ploy"), HasSubstr("1 to 64 of a-z"));
}

TEST_F(AccessApi, LimitsFailedLoginsOfAClientAndNoOthers) {
  const std::string good = newToken("good", R"("nodes=read")"), other = newToken("other", R"("nodes=read")");
  for (std::uint64_t i = 0; i < ClientLimits::kFailedLogins; ++i)
    expectError(get("/nodes", bearer("ck.good.wrong" + std::to_string(i))), 401, "unauthorized", "n/a");
  const RawResponse limited = get("/nodes", bearer(good));
  expectError(limited, 429, "too_many_requests", "n/a");
  EXPECT_NE(limited.header("Retry-After"), "");
  EXPECT_EQ(get("/nodes", bearer(other)).status, 200);
  EXPECT_EQ(get("/nodes").status, 200);
  EXPECT_THAT(get("/metrics").body, HasSubstr("clusterkit_http_limited_requests_total{limit=\"logins\"} 1"));
}

TEST_F(AccessApi, EndsAStreamWhenItsTokenIsRevoked) {
  const std::string token = newToken("watcher", R"("events=read")");
  RawClient client(server_.port());
  client.send("GET /v1/events HTTP/1.1\r\nHost: test\r\nAccept: text/event-stream\r\n" + bearer(token) +
              "\r\n");
  ASSERT_TRUE(client.receiveUntil("retry: 1000"));
  cluster_.apply(SetValue{"before", "1", {}});
  EXPECT_TRUE(client.receiveUntil("\"key\":\"before\""));
  cluster_.apply(RevokeToken{"watcher"});
  cluster_.apply(SetValue{"after", "1", {}});
  const auto rest = client.receiveUntil("\"reason\":\"not_allowed\"");
  ASSERT_TRUE(rest);
  EXPECT_THAT(*rest, Not(HasSubstr("after")));
}

// Heads of requests as a server with TLS gives them, and those of a node's operator.
class AccessGateStory : public testing::Test {
 protected:
  AccessGateStory() {
    cluster_.upgrade();
    cluster_.apply(CreateToken{"root", std::string(kSecretHashBytes, 'h'), everyRule()});
    cluster_.apply(CreateToken{"certificate:Alice B.", "", {{AccessArea::Nodes, AccessRight::Read}}});
  }
  std::string answer(Method method, const std::string& certificate, const std::string& token = "") {
    Request head;
    head.method = method;
    head.path = "/v1/nodes/node-1";
    head.certificate = certificate;
    if (!token.empty()) head.headers.add("Authorization", "Bearer " + token);
    try {
      node_.api().admit(head);
      return "let in";
    } catch (const RequestError& refused) {
      return refused.what();
    }
  }

  FakeCluster cluster_;
  std::shared_ptr<AccessControl> control_ = std::make_shared<AccessControl>();
  EveryRoute node_{cluster_, control_};
};

TEST_F(AccessGateStory, ACertificateHasTheRulesOfItsName) {
  EXPECT_EQ(answer(Method::get, "Alice B."), "let in");
  EXPECT_EQ(answer(Method::del, "Alice B."), "certificate 'Alice B.' lacks the permission nodes=write");
  EXPECT_EQ(answer(Method::del, "Bob"), "let in") << "as everybody, while access is open";
  ASSERT_TRUE(cluster_.apply(SetAccess{true}).applied());
  EXPECT_EQ(answer(Method::get, "Alice B."), "let in");
  EXPECT_EQ(answer(Method::get, "Bob"),
            "authentication is required, and no permissions are defined for certificate 'Bob'");
  EXPECT_THAT(answer(Method::get, "", "ck.certificate:Alice B..x"), HasSubstr("not known here"));
}

TEST_F(AccessGateStory, ACertificateThatNamesNobodyIsRefusedOnlyWhereNamesMatter) {
  Request head;
  head.method = Method::get;
  head.path = "/v1/plugins";
  head.certificateFault = "has several common names";
  EXPECT_THROW(node_.api().admit(head), RequestError) << "another certificate has rules";
  FakeCluster open;
  open.upgrade();
  ASSERT_TRUE(open.apply(CreateToken{"root", std::string(kSecretHashBytes, 'h'), everyRule()}).applied());
  EveryRoute node(open, control_);
  EXPECT_NO_THROW(node.api().admit(head));
  ASSERT_TRUE(open.apply(SetAccess{true}).applied());
  EXPECT_THROW(node.api().admit(head), RequestError);
}

TEST_F(AccessGateStory, ANodeThatStartsAgainIsAsClosedAsBefore) {
  FakeCluster starting(FakeCluster::Start::Empty);
  const auto control = std::make_shared<AccessControl>();
  EveryRoute node(starting, control);
  Request head;
  head.method = Method::get;
  head.path = "/v1/plugins";
  EXPECT_NO_THROW(node.api().admit(head));
  control->initialMode = AccessMode::Closed;
  for (const char* token : {"", "Bearer ck.root.secret"}) {
    if (*token != '\0') head.headers.add("Authorization", token);
    EXPECT_THROW(node.api().admit(head), RequestError) << token;
  }
}

TEST_F(AccessGateStory, TheOperatorOfTheNodeMayDoEverything) {
  ASSERT_TRUE(cluster_.apply(SetAccess{true}).applied());
  const std::string text = tokenText("operator~node-1", std::string(kSecretBytes, 'r'));
  EXPECT_THAT(answer(Method::del, "", text), HasSubstr("belongs to another node or an earlier run"));
  control_->operatorName = "operator~node-1";
  control_->operatorHash = secretHash(parseToken(text)->secret);
  EXPECT_EQ(answer(Method::del, "", text), "let in");
  EXPECT_THAT(answer(Method::del, "", "ck.operator~node-1.x"), HasSubstr("read operator.token again"));
}

}  // namespace
}  // namespace clusterkit::http::test
