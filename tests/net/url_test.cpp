#include "net/url.hpp"

#include <gtest/gtest.h>

namespace clusterkit {
namespace {

TEST(Url, HasAServerAndATarget) {
  const auto url = parseUrl("http://[::1]:81/health?deep=1#top");
  ASSERT_TRUE(url);
  EXPECT_EQ(url->server, (Address{"::1", 81}));
  EXPECT_EQ(url->target, "/health?deep=1");
  EXPECT_EQ(parseUrl("http://web")->authority(), "web");
  EXPECT_EQ(parseUrl("http://web:8080?a")->target, "/?a");
  EXPECT_EQ(parseUrl("https://web")->server.port, 443);
  for (const char* text : {"", "web:80", "http://", "http:///x", "http://user@web/", "http://web:x/",
                           "http://web/a b", "http://web:0/", "http://[::1/", "ftp://web/"})
    EXPECT_FALSE(parseUrl(text)) << text;
}

TEST(Url, ARedirectMayBeRelative) {
  const Url from = *parseUrl("http://web:80/a/b?c");
  EXPECT_EQ(redirected(from, "/x")->target, "/x");
  EXPECT_EQ(redirected(from, "x")->target, "/a/x");
  EXPECT_EQ(redirected(from, "?x")->target, "/a/b?x");
  EXPECT_EQ(redirected(from, "http://web/x")->server, from.server);
  EXPECT_EQ(redirected(from, "//other/x")->server, (Address{"other", 80}));
  EXPECT_TRUE(redirected(from, "https://web/x")->secure);
}

TEST(Url, HasBracketsAroundIpv6AndNowhereElse) {
  EXPECT_EQ(parseUrl("http://[::1]")->authority(), "[::1]");
  for (const char* text :
       {"http://::1:80/", "http://[web]/", "http://[web/", "http://a:b:80/", "http://[::1]x/"})
    EXPECT_FALSE(urlOf(UrlParts(text))) << text;
}

TEST(UrlParts, FindASchemeOnlyAtTheFront) {
  const UrlParts parts("web:81/go?to=http://other#top");
  EXPECT_EQ(parts.scheme, "");
  EXPECT_EQ(parts.authority, "web:81");
  EXPECT_EQ(parts.target, "/go?to=http://other");
  EXPECT_EQ(parts.fragment, "#top");
}

TEST(UrlParts, TakeAnyHostButOnlyAPortThatCanBeDialled) {
  EXPECT_EQ(UrlParts("::1:8080").server(0), (Address{"::1", 8080}));
  EXPECT_EQ(UrlParts("[fe80::1%lo]").server(80), (Address{"fe80::1%lo", 80}));
  EXPECT_EQ(UrlParts("web:").server(80), (Address{"web", 80}));
  EXPECT_FALSE(UrlParts("web").server(0));
  for (const char* text : {"web:0", "web:65536", "web:-1", "web:8x"})
    EXPECT_FALSE(UrlParts(text).server(80)) << text;
}

}  // namespace
}  // namespace clusterkit
