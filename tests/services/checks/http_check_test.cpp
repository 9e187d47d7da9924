// What HTTP checks ask and what they make of answers, without a socket.
#include <gmock/gmock.h>

#include "net/lookup.hpp"
#include "services/checks/http_probe.hpp"
#include "services/spec/target_rules.hpp"

namespace clusterkit {
namespace {

using testing::HasSubstr;
using testing::StartsWith;
using Progress = HttpAnswer::Progress;

TEST(CheckUrl, HasAServerAndATarget) {
  const auto url = parseCheckUrl("http://[::1]:81/health?deep=1#top");
  ASSERT_TRUE(url);
  EXPECT_EQ(url->server, (Address{"::1", 81}));
  EXPECT_EQ(url->target, "/health?deep=1");
  EXPECT_EQ(parseCheckUrl("http://web")->host(), "web");
  EXPECT_EQ(parseCheckUrl("http://web:8080?a")->target, "/?a");
  EXPECT_EQ(parseCheckUrl("https://web")->server.port, 443);
  for (const char* text : {"", "web:80", "http://", "http:///x", "http://user@web/", "http://web:x/",
                           "http://web/a b", "http://web:0/", "http://[::1/", "ftp://web/"})
    EXPECT_FALSE(parseCheckUrl(text)) << text;
}

TEST(CheckUrl, ARedirectMayBeRelative) {
  const CheckUrl from = *parseCheckUrl("http://web:80/a/b?c");
  EXPECT_EQ(redirected(from, "/x")->target, "/x");
  EXPECT_EQ(redirected(from, "x")->target, "/a/x");
  EXPECT_EQ(redirected(from, "?x")->target, "/a/b?x");
  EXPECT_TRUE(redirected(from, "http://web/x")->sameServer(from));
  EXPECT_FALSE(redirected(from, "//other/x")->sameServer(from));
  EXPECT_FALSE(redirected(from, "https://web/x")->sameServer(from));
  EXPECT_FALSE(redirected(from, "javascript://x"));
}

TEST(CheckRequest, KeepsTheHeadersThatItWasGiven) {
  CheckSpec check;
  check.method = "PUT";
  check.headers = {{"Authorization", "Bearer x"}, {"host", "inside.example"}, {"content-length", "9"}};
  check.body = "{}";
  const std::string request = checkRequest(check, *parseCheckUrl("http://127.0.0.1:81/health"));
  EXPECT_THAT(request, StartsWith("PUT /health HTTP/1.1\r\n"));
  EXPECT_THAT(request, HasSubstr("Authorization: Bearer x\r\nhost: inside.example\r\nContent-Length: 2\r\n"));
  EXPECT_THAT(request, testing::EndsWith("Connection: close\r\n\r\n{}"));
  EXPECT_THAT(request, testing::Not(HasSubstr("Host: ")));
}

// The answer in one piece, and byte by byte.
void expectAnswer(const std::string& bytes, Progress progress, const std::string& body) {
  HttpAnswer whole, dripped;
  EXPECT_EQ(whole.take(bytes), progress) << bytes;
  EXPECT_EQ(whole.body(), body);
  Progress last = Progress::Incomplete;
  for (std::size_t i = 0; i < bytes.size() && last == Progress::Incomplete; ++i)
    last = dripped.take(bytes.substr(i, 1));
  EXPECT_EQ(last, progress) << bytes;
  EXPECT_EQ(dripped.body(), body);
}

TEST(HttpAnswer, EndsWhereItSaysSo) {
  expectAnswer("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nfine", Progress::Whole, "fine");
  expectAnswer("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4;x=y\r\nfine\r\n3\r\n...\r\n0\r\n",
               Progress::Whole, "fine...");
  expectAnswer("HTTP/1.1 204 No Content\r\n\r\n", Progress::Whole, "");
  expectAnswer("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 503 Later\r\nContent-Length: 0\r\n\r\n",
               Progress::Whole, "");
  expectAnswer("HTTP/1.0 200\r\n\r\nfine", Progress::Incomplete, "fine");
  expectAnswer("HTTP/1.1 200 OK\r\nContent-Length: x\r\n\r\n", Progress::Broken, "");
  expectAnswer("SSH-2.0-OpenSSH_9.2\r\n", Progress::Broken, "");
}

TEST(HttpAnswer, TakesABodyThatLooksLikeItsEndAndAnotherAnswerAsABody) {
  const std::string body = "\r\n0\r\n\r\nHTTP/1.1 200 OK\r\n\r\n";
  expectAnswer("HTTP/1.1 503 No\r\nContent-Length: 26\r\n\r\n" + body, Progress::Whole, body);
  expectAnswer("HTTP/1.1 503 No\r\nTransfer-Encoding: chunked\r\n\r\n1a\r\n" + body + "\r\n0\r\n",
               Progress::Whole, body);
}

TEST(HttpAnswer, IsOverWhenACheckHasSeenEnough) {
  HttpAnswer answer;
  EXPECT_EQ(answer.take("HTTP/1.1 200 OK\r\n\r\n" + std::string(3000, 'x')), Progress::Incomplete);
  EXPECT_EQ(answer.take(std::string(3000, 'x')), Progress::Whole) << "whether it ever ends or not";
  EXPECT_EQ(answer.body().size(), kMaxCheckOutput);
}

TEST(HttpAnswer, ThatWasCutShortIsNone) {
  HttpAnswer answer;
  answer.take("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nfine");
  EXPECT_EQ(answer.end(), Progress::Broken);
  HttpAnswer open;
  open.take("HTTP/1.0 200 OK\r\n\r\nfine");
  EXPECT_EQ(open.end(), Progress::Whole);
}

TEST(HttpAnswer, ItsStatusIsThatOfTheCheck) {
  const auto judged = [](const std::string& status) {
    HttpAnswer answer;
    answer.take("HTTP/1.1 " + status + "\r\nContent-Length: 2\r\n\r\nno");
    return judgeAnswer(answer);
  };
  EXPECT_EQ(judged("204 No Content").status, CheckStatus::Passing);
  EXPECT_EQ(judged("429 Too Many Requests").status, CheckStatus::Warning);
  EXPECT_EQ(judged("500 Oh").status, CheckStatus::Critical);
  EXPECT_EQ(judged("500 Oh").output, "HTTP 500 Oh: no");
}

TEST(CheckOutput, IsValidUtf8OfLimitedLength) {
  EXPECT_EQ(checkOutput("a\xff\xc3\xa9"), "a\xef\xbf\xbd\xc3\xa9");
  const std::string umlauts = checkOutput([] {
    std::string text = "x";
    for (int i = 0; i < 3000; ++i) text += "\xc3\xa4";
    return text;
  }());
  EXPECT_EQ(umlauts.size(), kMaxCheckOutput - 1) << "no half character at the end";
}

bool allows(const std::vector<std::string>& rules, const std::string& host, const std::string& address) {
  return TargetRules(rules).allow(host, net::lookUp({address, 80}).front());
}

TEST(TargetRules, NameHostsAddressesAndNetworks) {
  EXPECT_TRUE(allows({"10.0.0.0/8"}, "web", "10.200.0.1"));
  EXPECT_FALSE(allows({"10.0.0.0/9"}, "web", "10.200.0.1"));
  EXPECT_TRUE(allows({"::1"}, "::1", "::1"));
  EXPECT_FALSE(allows({"::1"}, "web", "::2"));
  EXPECT_TRUE(allows({"127.0.0.1"}, "web", "::ffff:127.0.0.1"));
  EXPECT_TRUE(allows({"web"}, "web", "192.0.2.1")) << "whatever its address is";
  EXPECT_FALSE(allows({"web"}, "mail", "192.0.2.1"));
  EXPECT_TRUE(allows({}, "web", "192.0.2.1"));
  EXPECT_FALSE(allows({}, "web", "169.254.1.1"));
  EXPECT_TRUE(allows({"169.254.0.0/16"}, "web", "169.254.1.1")) << "whoever wants it says so";
  for (const char* wrong : {"10.0.0.0/33", "10.0.0/8", "a b", "http://web", "web:80", ""})
    EXPECT_THROW(TargetRules({wrong}), std::invalid_argument) << wrong;
}

}  // namespace
}  // namespace clusterkit
