#include "target.hpp"

#include <gmock/gmock.h>

namespace clusterkit::webhook {
namespace {

using testing::HasSubstr;
using testing::Not;

std::string refusal(const std::string& url) {
  try {
    parseTarget(url);
    return "";
  } catch (const std::invalid_argument& error) {
    return error.what();
  }
}

TEST(WebhookTarget, IsTakenApart) {
  const Url target = parseTarget("https://hooks.example.org/a/b?x=1&y=2");
  EXPECT_TRUE(target.secure);
  EXPECT_EQ(target.server.host, "hooks.example.org");
  EXPECT_EQ(target.server.port, 443);
  EXPECT_EQ(target.authority(), "hooks.example.org");
  EXPECT_EQ(target.target, "/a/b?x=1&y=2");
}

TEST(WebhookTarget, NamesThePortInTheAuthorityUnlessItIsTheSchemesOwn) {
  EXPECT_EQ(parseTarget("http://a:80/").authority(), "a");
  EXPECT_EQ(parseTarget("http://a:443/").authority(), "a:443");
  EXPECT_EQ(parseTarget("https://a:8443/").authority(), "a:8443");
  EXPECT_EQ(parseTarget("http://[::1]:8080/x").authority(), "[::1]:8080");
  EXPECT_EQ(parseTarget("http://[::1]:8080/x").server.host, "::1");
}

TEST(WebhookTarget, KeepsThePathAsItIsWritten) {
  EXPECT_EQ(parseTarget("http://a").target, "/");
  EXPECT_EQ(parseTarget("http://a?x").target, "/?x");
  EXPECT_EQ(parseTarget("http://a/b%2Fc/%20").target, "/b%2Fc/%20");
}

TEST(WebhookTarget, TakesSchemeAndHostInAnyCase) {
  const Url target = parseTarget("HTTPS://Hooks.Example/Path");
  EXPECT_TRUE(target.secure);
  EXPECT_EQ(target.authority() + target.target, "hooks.example/Path");
}

TEST(WebhookTarget, RefusesWhatCannotBeSentTo) {
  EXPECT_THAT(refusal("ftp://a/"), HasSubstr("scheme 'ftp'"));
  EXPECT_THAT(refusal("example.org/hook"), HasSubstr("no scheme"));
  EXPECT_THAT(refusal(""), HasSubstr("no scheme"));
  EXPECT_THAT(refusal("http:///hook"), HasSubstr("no host"));
  EXPECT_THAT(refusal("http://a:99999/"), HasSubstr("not a URL"));
  EXPECT_THAT(refusal("http://a:0/"), HasSubstr("not a URL"));
  EXPECT_THAT(refusal("http://a/#top"), HasSubstr("fragment"));
  EXPECT_THAT(refusal("http://a/b c"), HasSubstr("percent-encode"));
  EXPECT_THAT(refusal("http://a/\r\nX: y"), HasSubstr("percent-encode"));
  EXPECT_THAT(refusal("ftp://a/"), HasSubstr("allowed: http:// or https://"));
}

TEST(WebhookTarget, RepeatsNoCredentialsInItsRefusal) {
  EXPECT_THAT(refusal("https://ann:hunter2@a/"), HasSubstr("user or password"));
  EXPECT_THAT(refusal("https://ann:hunter2@a/"), Not(HasSubstr("hunter2")));
}

}  // namespace
}  // namespace clusterkit::webhook
