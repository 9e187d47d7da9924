// What HTTP checks ask and what they make of answers, without a socket.
#include <gmock/gmock.h>

#include "net/lookup.hpp"
#include "services/checks/http_probe.hpp"
#include "services/spec/target_rules.hpp"

namespace clusterkit {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

TEST(CheckRequest, KeepsTheHeadersThatItWasGiven) {
  CheckSpec check;
  check.method = "PUT";
  check.headers = {{"Authorization", "Bearer x"}, {"host", "inside.example"}, {"content-length", "9"}};
  check.body = "{}";
  const std::string request = checkRequest(check, *parseUrl("http://127.0.0.1:81/health"));
  EXPECT_THAT(request, StartsWith("PUT /health HTTP/1.1\r\n"));
  EXPECT_THAT(request, HasSubstr("Authorization: Bearer x\r\nhost: inside.example\r\nContent-Length: 2\r\n"));
  EXPECT_THAT(request, testing::EndsWith("Connection: close\r\n\r\n{}"));
  EXPECT_THAT(request, testing::Not(HasSubstr("Host: ")));
}

TEST(HttpAnswer, IsOverWhenACheckHasSeenEnough) {
  http::ResponseParser answer;
  answer.take("HTTP/1.1 200 OK\r\n\r\n" + std::string(3000, 'x'));
  EXPECT_FALSE(canBeJudged(answer));
  answer.take(std::string(3000, 'x'));
  EXPECT_TRUE(canBeJudged(answer)) << "whether it ever ends or not";
  EXPECT_EQ(judgeAnswer(answer).output.size(), kMaxCheckOutput);
}

TEST(HttpAnswer, ItsStatusIsThatOfTheCheck) {
  const auto judged = [](const std::string& status) {
    http::ResponseParser answer;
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
