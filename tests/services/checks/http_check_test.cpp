// What HTTP checks ask and what they make of answers, without a socket.
#include <gmock/gmock.h>

#include "net/lookup.hpp"
#include "services/checks/http_dialog.hpp"
#include "services/spec/target_rules.hpp"

namespace clusterkit {
namespace {

using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

class HttpCheck : public testing::Test {
 protected:
  // The first request.
  std::string ask(const std::string& url) {
    dialog_ = std::make_unique<HttpDialog>(check_, parseHttpTarget(url).value());
    return dialog_->takeBytesToSend();
  }
  // The next request.
  std::string redirect(int status, const std::string& location) {
    const auto step = dialog_->take(
        "HTTP/1.1 " + std::to_string(status) + " Moved\r\nLocation: " + location + "\r\n\r\n", false);
    const auto* result = std::get_if<CheckResult>(&step);
    return result != nullptr ? result->output : dialog_->takeBytesToSend();
  }
  CheckResult judged(const std::string& response, const std::string& url = "http://web/") {
    ask(url);
    return std::get<CheckResult>(dialog_->take(response, true));
  }

  CheckSpec check_;
  std::unique_ptr<HttpDialog> dialog_;
};

TEST_F(HttpCheck, KeepsItsHeadersAndFramesItsBodyItself) {
  check_.method = "PUT";
  check_.headers = {{"Authorization", "Bearer x"},
                    {"host", "inside.example"},
                    {"content-length", "9"},
                    {"transfer-encoding", "chunked"}};
  check_.body = "{}";
  const std::string request = ask("http://127.0.0.1:81/health");
  EXPECT_THAT(request, StartsWith("PUT /health HTTP/1.1\r\n"));
  EXPECT_THAT(request, HasSubstr("Authorization: Bearer x\r\nhost: inside.example\r\nContent-Length: 2\r\n"));
  EXPECT_THAT(request, testing::EndsWith("Connection: close\r\n\r\n{}"));
  EXPECT_THAT(request, Not(HasSubstr("Host: ")));
}

TEST_F(HttpCheck, NamesALengthOfZeroWhenTheMethodExpectsABody) {
  EXPECT_THAT(ask("http://web/"), Not(HasSubstr("Content-Length")));
  check_.method = "POST";
  EXPECT_THAT(ask("http://web/"), HasSubstr("Content-Length: 0\r\n"));
}

TEST_F(HttpCheck, SendsAStandardMethodInCapitalsAndAnyOtherAsGiven) {
  for (const auto& [given, sent] :
       {std::pair{"head", "HEAD /"}, {"Post", "POST /"}, {"options", "OPTIONS /"}, {"Purge", "Purge /"}}) {
    check_.method = given;
    EXPECT_THAT(ask("http://web/"), StartsWith(sent));
  }
}

TEST_F(HttpCheck, IsOverWhenItHasSeenEnough) {
  ask("http://web/");
  EXPECT_FALSE(dialog_->resultSoFar());
  const auto begun = dialog_->take("HTTP/1.1 200 OK\r\n\r\n" + std::string(3000, 'x'), false);
  EXPECT_TRUE(std::holds_alternative<CheckDialog::GoOn>(begun));
  EXPECT_EQ(dialog_->resultSoFar().value_or(CheckResult{}).status, CheckStatus::Passing);
  const auto enough = dialog_->take(std::string(9000, 'x'), false);
  EXPECT_EQ(std::get<CheckResult>(enough).output.size(), kMaxCheckOutput) << "whether it ever ends or not";
}

TEST_F(HttpCheck, GoesByTheFinalStatusAlone) {
  const std::string no = "\r\nContent-Length: 2\r\n\r\nno";
  EXPECT_EQ(judged("HTTP/1.1 204 No Content" + no).status, CheckStatus::Passing);
  EXPECT_EQ(judged("HTTP/1.1 429 Too Many Requests" + no).status, CheckStatus::Warning);
  EXPECT_EQ(judged("HTTP/1.1 500 Oh" + no).status, CheckStatus::Critical);
  EXPECT_EQ(judged("HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 500 Oh" + no).output, "HTTP 500 Oh: no");
  EXPECT_EQ(judged("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\ncut").status, CheckStatus::Passing);
  EXPECT_EQ(judged("HTTP/1.1 200 OK\r\n").output,
            "the service closed the connection within the head of its response");
}

TEST_F(HttpCheck, ReadsAFoldedLineAsPartOfTheHeaderBeforeIt) {
  EXPECT_EQ(
      judged("HTTP/1.1 200 OK\r\nX: a\r\n Content-Length: 1\r\n \r\nContent-Length: 4\r\n\r\nfine").output,
      "HTTP 200 OK: fine");
  ask("http://web/");
  EXPECT_THAT(redirect(302, "\r\n\t/folded"), StartsWith("GET /folded "));
}

TEST_F(HttpCheck, ChangesItsMethodAsTheRedirectSays) {
  check_.body = "x";
  check_.headers = {{"Content-Type", "text/plain"}};
  const auto after = [this](const char* method, int status) {
    check_.method = method;
    ask("http://web/");
    return redirect(status, "/to");
  };
  for (const int status : {301, 302, 303})
    EXPECT_THAT(after("POST", status), testing::AllOf(StartsWith("GET /to "), Not(HasSubstr("Content-"))));
  for (const int status : {307, 308})
    EXPECT_THAT(after("POST", status),
                testing::AllOf(StartsWith("POST /to "), testing::EndsWith("\r\n\r\nx")));
  EXPECT_THAT(after("PUT", 302), StartsWith("PUT /to "));
  EXPECT_THAT(after("PUT", 303), StartsWith("GET /to "));
  EXPECT_THAT(after("HEAD", 303), StartsWith("HEAD /to "));
}

TEST_F(HttpCheck, ResolvesALocationAsRfc3986Does) {
  const std::pair<const char*, const char*> examples[] = {{"g", "/b/c/g"},
                                                          {"./g/.", "/b/c/g/"},
                                                          {"?y", "/b/c/d;p?y"},
                                                          {"#s", "/b/c/d;p?q"},
                                                          {"..", "/b/"},
                                                          {"../../../g", "/g"},
                                                          {"/./g", "/g"},
                                                          {"g..", "/b/c/g.."},
                                                          {"g?y/../x", "/b/c/g?y/../x"},
                                                          {"HTTP://a/x/../g", "/g"},
                                                          {"/a b/\xc3\xa4", "/a%20b/%C3%A4"},
                                                          {"/g?from=http://b/", "/g?from=http://b/"}};
  for (const auto& [location, target] : examples) {
    ask("http://a/b/c/d;p?q");
    EXPECT_THAT(redirect(302, location), StartsWith("GET " + std::string(target) + " ")) << location;
  }
  EXPECT_THAT(redirect(302, "mailto:me"), HasSubstr("expected an http or https URL"));
}

TEST_F(HttpCheck, GivesItsCredentialsToNoOtherOrigin) {
  check_.headers = {{"X-Token", "secret"}};
  check_.serverName = "inside.example";
  for (const char* other : {"http://mail/", "http://web:81/", "https://web/"}) {
    EXPECT_THAT(ask("http://me:p%40ss@web/"), HasSubstr("Authorization: Basic bWU6cEBzcw==\r\n"));
    EXPECT_THAT(redirect(302, "http://WEB/same"), testing::AllOf(HasSubstr("Basic"), HasSubstr("secret")));
    EXPECT_THAT(redirect(302, other), Not(testing::AnyOf(HasSubstr("Basic"), HasSubstr("secret")))) << other;
    EXPECT_EQ(dialog_->peer().certificateName.empty(), dialog_->peer().server.host == "mail");
    EXPECT_THAT(redirect(302, "http://web/back"), Not(HasSubstr("Basic")));
  }
  check_.body = "secret";
  ask("http://web/");
  EXPECT_EQ(redirect(307, "http://mail/"),
            "HTTP 307 to http://mail/: a check sends its body to no other server");
}

TEST_F(HttpCheck, ShowsNoHeaderThatTheServiceRepeats) {
  check_.headers = {{"Authorization", "Bearer a-long-token"}, {"Host", "web.example"}, {"X-Version", "1"}};
  EXPECT_EQ(judged("HTTP/1.1 401 No\r\n\r\nweb.example refuses a-long-token", "http://web/").output,
            "HTTP 401 No: web.example refuses ***");
}

TEST_F(HttpCheck, ShowsNoPasswordThatTheServiceRepeats) {
  EXPECT_EQ(judged("HTTP/1.1 401 No\r\n\r\nbWU6cEBzcw== is me:p@ss", "http://me:p%40ss@web/").output,
            "HTTP 401 No: *** is me:***");
  ask("http://web/");
  EXPECT_THAT(redirect(302, "http://me:pass@web/"), StartsWith("HTTP 302 to http://***@web/: "));
}

TEST_F(HttpCheck, JudgesARedirectItselfWhenItIsToFollowNone) {
  check_.noRedirects = true;
  const CheckResult result = judged("HTTP/1.1 302 Found\r\nLocation: /login\r\n\r\n");
  EXPECT_EQ(result.status, CheckStatus::Critical);
  EXPECT_EQ(result.output, "HTTP 302 Found");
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
