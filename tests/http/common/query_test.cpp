#include "http/common/query.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "http/common/errors.hpp"
#include "http/server/origin_check.hpp"

namespace clusterkit::http {
namespace {

using testing::ElementsAre;

TEST(Query, ReadsTextNumbersFlagsAndLists) {
  const Query query("prefix=a%2Fb+c&limit=50&dry_run=true&key=x&key=&mode=slow",
                    {"prefix", "limit", "dry_run", "mode"}, {"key"});
  EXPECT_EQ(query.text("prefix"), "a/b c");
  EXPECT_EQ(query.number("limit", 10, 1, 1000), 50U);
  EXPECT_EQ(query.number("offset", 10, 1, 1000), 10U);
  EXPECT_TRUE(query.flag("dry_run"));
  EXPECT_THAT(query.all("key"), ElementsAre("x", ""));
  EXPECT_EQ(query.choice("mode", {"fast", "slow"}), 1U);
  EXPECT_EQ(query.text("absent"), std::nullopt);
}

TEST(Query, RefusesWhatItDoesNotKnow) {
  for (const char* text :
       {"other=1", "a=1&a=2", "a&a", "a=1&&b=2", "=1", "a=%", "a=%4", "a=%gg", "a=%ff", "%ff=1"}) {
    EXPECT_THROW(Query(text, {"a", "b"}), RequestError) << text;
  }
}

TEST(Query, SaysWhichParametersThereAre) {
  const auto refusalOf = [](std::initializer_list<std::string_view> known,
                            std::initializer_list<std::string_view> repeatable) -> std::string {
    try {
      const Query query("other=1", known, repeatable);
      return "accepted";
    } catch (const RequestError& refused) {
      return refused.what();
    }
  };
  EXPECT_EQ(refusalOf({"limit", "after"}, {"key"}),
            "unknown query parameter 'other'; allowed: limit, after, key");
  EXPECT_EQ(refusalOf({}, {}), "unknown query parameter 'other'; none is allowed here");
}

TEST(Query, RefusesNumbersThatAreNoneOrOutOfRange) {
  for (const char* text : {"n=", "n=-1", "n=+1", "n=1e3", "n=0x1", "n=%201", "n=1.0", "n=0", "n=1001",
                           "n=18446744073709551616"}) {
    const Query query(text, {"n"});
    EXPECT_THROW(query.number("n", 1, 1, 1000), RequestError) << text;
  }
  const Query flag("f=maybe", {"f"});
  EXPECT_THROW(flag.flag("f"), RequestError);
}

TEST(PercentEncoding, RoundTripsEveryByteThatIsText) {
  std::string all;
  for (int c = 1; c < 128; ++c) all += static_cast<char>(c);
  all += "\xc3\xa9\xf0\x9f\x8c\x8d";
  EXPECT_EQ(percentDecode(percentEncode(all), PlusSign::Space, "it"), all);
  EXPECT_EQ(percentDecode("a+b%2b", PlusSign::Literal, "it"), "a+b+");
}

Request from(Method method, const std::string& host, const std::string& origin) {
  Request request;
  request.method = method;
  request.headers.add("Host", host);
  if (!origin.empty()) request.headers.add("Origin", origin);
  return request;
}

TEST(HostNames, AcceptsAddressesOwnNamesAndNamesThatCannotBePublic) {
  const HostNames hosts{{"db.example.com"}, "clusterkit."};
  for (const char* host :
       {"db.example.com:8080", "DB.example.com.", "127.0.0.1:8080", "[::1]:8080", "[::ffff:10.0.0.1]",
        "localhost:1", "a.localhost", "node-1:8080", "node-1.shop_default", "clusterkit.shop.svc:8080",
        "clusterkit.shop.svc.cluster.local.", "clusterkit-0.clusterkit-nodes", "host.docker.internal",
        "web.service.clusterkit", ""})
    EXPECT_TRUE(hosts.accepts(host)) << host;
  for (const char* host : {"evil.example.com", "db.example.com.evil.org:8080", "127.0.0.1.evil.org",
                           "evil.org.", "EVIL.ORG", "localhost.evil.org", "a.svc.evil.org", "evil.xn--p1ai",
                           "evil.notclusterkit", "evil.org..", "a.glocal"})
    EXPECT_FALSE(hosts.accepts(host)) << host;
}

TEST(HostNames, APodsNameYieldsItsServiceAndNamespace) {
  EXPECT_EQ(serviceOfPod("clusterkit-0.clusterkit-nodes.shop.svc"), "clusterkit.shop");
  EXPECT_EQ(serviceOfPod("my-ck-12.my-ck-nodes.shop.svc.cluster.local"), "my-ck.shop");
  for (const char* name : {"node-1", "db-1.eu.example.com", "10.0.0.1"}) EXPECT_EQ(serviceOfPod(name), "");
}

TEST(OriginCheck, ChangesFromOtherSitesAreRefused) {
  EXPECT_FALSE(checkOrigin(from(Method::post, "127.0.0.1:8080", "http://127.0.0.1:8080"), {}));
  EXPECT_FALSE(checkOrigin(from(Method::get, "127.0.0.1:8080", "http://evil.org"), {}));
  for (const char* origin : {"http://evil.org", "null", "http://127.0.0.1:8081"}) {
    EXPECT_TRUE(checkOrigin(from(Method::del, "127.0.0.1:8080", origin), {})) << origin;
  }
}

TEST(OriginCheck, BehindAProxyThatChangesHostOnlyKnownNamesChangeSomething) {
  const auto ofPage = [](const char* origin) {
    Request request = from(Method::put, "127.0.0.1:8080", origin);
    request.headers.add("X-ClusterKit-Same-Origin", "1");
    return request;
  };
  EXPECT_TRUE(checkOrigin(ofPage("http://rebound.example"), {}));
  EXPECT_TRUE(checkOrigin(ofPage("null"), {}));
  EXPECT_FALSE(checkOrigin(ofPage("http://10.0.0.1:8000"), {}));
  EXPECT_FALSE(checkOrigin(ofPage("http://tools.example"), {{"tools.example"}}));
}

// The host of such a target takes the place of Host. What either of them forbids stays forbidden.
TEST(OriginCheck, ATargetInAbsoluteFormOpensNothing) {
  const auto absolute = [](Method method, const std::string& target, const char* host, const char* origin) {
    Request request = from(method, host, origin);
    request.authority = target;
    return request;
  };
  const HostNames hosts{{"db.example.com"}};
  EXPECT_EQ(hosts.unknownIn(absolute(Method::get, "db.example.com", "127.0.0.1", "")), "");
  EXPECT_EQ(hosts.unknownIn(absolute(Method::get, "evil.org", "127.0.0.1", "")), "evil.org");
  EXPECT_EQ(hosts.unknownIn(absolute(Method::get, "127.0.0.1", "evil.org", "")), "evil.org");
  EXPECT_FALSE(checkOrigin(absolute(Method::put, "a:1", "a:1", "http://a:1"), {}));
  EXPECT_TRUE(checkOrigin(absolute(Method::put, "evil.org", "a:1", "http://evil.org"), {}));
  EXPECT_TRUE(checkOrigin(absolute(Method::put, "a:1", "evil.org", "http://evil.org"), {}));
}

TEST(Query, AcceptsAParameterWithoutAValueOnlyAsAFlag) {
  const Query query("a", {"a"});
  EXPECT_TRUE(query.flag("a"));
  EXPECT_THROW(query.text("a"), RequestError);
  EXPECT_THROW(query.all("a"), RequestError);
  EXPECT_THROW(query.number("a"), RequestError);
}

}  // namespace
}  // namespace clusterkit::http
