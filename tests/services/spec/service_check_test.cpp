#include "services/spec/service_check.hpp"

#include <gtest/gtest.h>

#include "services/spec/check_rules.hpp"
#include "services/spec/check_target.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

CheckSpec httpCheck() {
  CheckSpec spec;
  spec.id = "c";
  spec.kind = CheckKind::Http;
  spec.target = "http://127.0.0.1:80/";
  spec.interval = 10s;
  spec.timeout = 1s;
  return spec;
}

TEST(ServiceCheck, IsNamedAfterItsServiceAndNumberedWhenThereAreMore) {
  EXPECT_EQ(defaultCheckId("web-1", 0, 1), "service:web-1");
  EXPECT_EQ(defaultCheckId("web-1", 0, 2), "service:web-1:1");
  EXPECT_EQ(defaultCheckId("web-1", 1, 2), "service:web-1:2");
}

TEST(ServiceCheck, ATimeToLiveMayLastForEverAnIntervalNot) {
  CheckSpec ttl;
  ttl.id = "c";
  EXPECT_EQ(checkCheckSpec(ttl), "");
  CheckSpec http = httpCheck();
  EXPECT_EQ(checkCheckSpec(http), "");
  http.interval = {};
  EXPECT_EQ(checkCheckSpec(http), "check c: an interval is from 10ms to a year");
}

TEST(ServiceCheck, SaysWhatIsWrong) {
  const auto faultAfter = [](auto change) {
    CheckSpec spec = httpCheck();
    change(spec);
    return checkCheckSpec(spec);
  };
  EXPECT_EQ(faultAfter([](CheckSpec& spec) { spec.target.clear(); }),
            "check c: the target is one line of 1 to 1024 bytes");
  EXPECT_EQ(faultAfter([](CheckSpec& spec) { spec.timeout = 1ms; }),
            "check c: a timeout is from 10ms to a year");
  EXPECT_EQ(faultAfter([](CheckSpec& spec) { spec.headers["X-Two Words"] = "x"; }),
            "check c: a header has letters, digits and '-' as its name, and one line");
  EXPECT_EQ(faultAfter([](CheckSpec& spec) { spec.headers["X"] = "a\r\nHost: b"; }),
            "check c: a header has letters, digits and '-' as its name, and one line");
  EXPECT_EQ(faultAfter([](CheckSpec& spec) { spec.method = "GET /"; }), "check c: the method is one word");
  EXPECT_NE(faultAfter([](CheckSpec& spec) { spec.id.clear(); }), "");
  EXPECT_NE(faultAfter([](CheckSpec& spec) { spec.tls = true; }), "");
  EXPECT_NE(faultAfter([](CheckSpec& spec) { spec.outputBytes = 4097; }), "");
  EXPECT_EQ(faultAfter([](CheckSpec& spec) { spec.failuresBeforeWarning = 2; }),
            "check c: failures_before_warning is above failures_before_critical");
  EXPECT_EQ(faultAfter([](CheckSpec& spec) { spec.kind = CheckKind::Tcp, spec.noRedirects = true; }),
            "check c: only an http check has redirects");
  EXPECT_EQ(faultAfter([](CheckSpec& spec) { spec.kind = CheckKind::Ttl, spec.failuresBeforeCritical = 2; }),
            "check c: a check with a time to live counts no results");
}

TEST(ServiceCheck, NeverShowsThePasswordOrQueryOfItsUrl) {
  CheckSpec spec = httpCheck();
  spec.target = "http://me:p@ss@web/?mail=a@b";
  EXPECT_EQ(refusalOf(spec, true, {}), "");
  EXPECT_EQ(shownTarget(spec), "http://***@web/?***");
  spec.headers["authorization"] = "Bearer x";
  EXPECT_EQ(refusalOf(spec, true, {}), "a user in the URL and a header Authorization exclude each other");
  for (const char* wrong : {"http://me:pass/word@web/", "http://me:pass%4@web/", "ftp://me:pass@web/"}) {
    spec.target = wrong;
    EXPECT_NE(refusalOf(spec, true, {}).find("//***@web/' is no URL"), std::string::npos) << wrong;
  }
  spec.target = "http://[::1]:81/?mail=a@b";
  EXPECT_EQ(shownTarget(spec), "http://[::1]:81/?***");
}

}  // namespace
}  // namespace clusterkit
