// The sections [service.NAME] and [check.NAME], in the forms that people type.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "config/effective_config.hpp"
#include "config/load_settings.hpp"
#include "node/settings_view.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using testing::Pair;

class DeclaredServices : public testing::Test {
 protected:
  static constexpr const char* kWeb = "[service.web]\naddress = :80\n";
  static constexpr const char* kCheckedWeb = "[service.web]\naddress = :80\ncheck = http://a/\n";

  Settings load(const std::string& text) const {
    const std::vector<std::string> flags = {"node.id=n1", "http.listen=10.0.0.1:8080", "checks.scripts=true"};
    return loadSettings({{directory_.write("c.conf", text)}, flags, environment_, directory_.path()})
        .settings;
  }
  ServiceRecord first(const std::string& text) const { return load(text).services.at(0).record; }
  CheckSpec checkOf(const std::string& text) const { return first(text).checks.at(0).spec; }
  std::string refusal(const std::string& text) const try {
    load(text);
    return "accepted";
  } catch (const ConfigError& error) {
    return error.what();
  }

  test::TempDir directory_;
  Environment environment_;
};

TEST_F(DeclaredServices, KeepsTheIdsAndDefaultsOfAReleasedConfiguration) {
  const Settings settings = load(std::string(kWeb) + "check = http://a/\n");
  const ServiceSpec spec{"web", "", "10.0.0.1", 80, {}, {}};
  EXPECT_EQ(serviceSpec(settings.services.at(0)), spec);
  CheckSpec check;
  check.id = "service:web";
  check.kind = CheckKind::Http;
  check.target = "http://a/";
  check.interval = check.timeout = std::chrono::seconds(10);
  const ServiceRecord record = configuredServices(settings).services.at(0);
  EXPECT_EQ(record.spec, fixedService("n1", spec).spec);
  EXPECT_THAT(record.checks, ElementsAre(ServiceCheck{check}));
}

TEST_F(DeclaredServices, ReadsTheSameInstanceFromIniAndXml) {
  const ServiceRecord ini = first(
      "[check.db]\nservice = 'web_1' ; comment\ncheck = tcp://db:5432\nstatus = Passing\nnotes = see #12\n"
      "[service.web_1]\naddress = :80\nname = \"my web\" # comment\nweight = 7 ; comment\nwarning_weight = "
      "0\n"
      "meta = version = \"1.2\", \"note=a, b=c\", empty=\ncheck = http://a/\nmethod = \"POST\"\n"
      "headers = Authorization: Bearer a:b&c, \"Accept: a, b\"\nbody = <a> ; b\n");
  EXPECT_EQ(ini.spec.service, "my web");
  EXPECT_EQ(ini.spec.id, "web_1");
  EXPECT_THAT(ini.spec.meta, ElementsAre(Pair("empty", ""), Pair("note", "a, b=c"), Pair("version", "1.2")));
  EXPECT_EQ(std::pair(ini.passingWeight, ini.warningWeight), std::pair(7U, 0U));
  ASSERT_EQ(ini.checks.size(), 2U);
  const CheckSpec &own = ini.checks[0].spec, &db = ini.checks[1].spec;
  EXPECT_THAT(own.headers, ElementsAre(Pair("Accept", "a, b"), Pair("Authorization", "Bearer a:b&c")));
  EXPECT_THAT((std::vector{own.id, own.method, own.body}), ElementsAre("service:web_1", "POST", "<a> ; b"));
  EXPECT_THAT((std::vector{db.id, db.target, db.notes}), ElementsAre("db", "db:5432", "see #12"));
  EXPECT_EQ(ini.checks[1].status, CheckStatus::Passing);

  const ServiceRecord xml = first(R"(<clusterkit><service name="web_1">
    <address>:80</address><name>my web</name><check>http://a/</check><method>POST</method>
    <meta>version=1.2,
          &quot;note=a, b=c&quot;, empty=</meta>
    <headers>
      Authorization: Bearer a:b&amp;c
      "Accept: a, b"
    </headers>
    <body><![CDATA[<a> ; b]]></body></service>
    <check name="db"><service>web_1</service><check>tcp://db:5432</check><status>passing</status>
    <notes>see #12</notes></check></clusterkit>)");
  EXPECT_EQ(xml.spec, ini.spec);
  EXPECT_EQ(xml.checks, ini.checks);
}

TEST_F(DeclaredServices, ReadsWhatOnlyHttpCouldRegister) {
  EXPECT_EQ(first("[service.a]\naddress = [::1]:none\n").spec, (ServiceSpec{"a", "a", "::1", 0, {}, {}}));
  const std::string web = kWeb;
  EXPECT_EQ(checkOf(web + "check = ttl\ninterval = 0s\n").interval, Duration{});
  EXPECT_EQ(checkOf(web + "check = grpc://a:1/b\n").target, "a:1/b");
  const auto program = directory_.write("my check", "");
  const CheckSpec script =
      checkOf(web + "check = script\ncheck_command = my check\ncheck_args = -c, exit 0\n");
  EXPECT_EQ(script.target, program);
  EXPECT_THAT(script.arguments, ElementsAre("-c", "exit 0"));
  EXPECT_EQ(checkOf(web + "check = script\ncheck_command = my check\ncheck_args =\n").target, program);
  EXPECT_THAT(checkOf(web + "check = script\ncheck_command = /bin/sh -e\ncheck_args =\n").arguments,
              ElementsAre("-e"));
}

TEST_F(DeclaredServices, RefusesMoreThanTheRecordOfANodeCanHold) {
  const auto services = [](int count, const std::string& keys) {
    std::string text;
    for (int i = 0; i < count; ++i) text += "[service.s" + std::to_string(i) + "]\naddress = :1\n" + keys;
    return text;
  };
  EXPECT_EQ(refusal(services(256, "")), "accepted");
  EXPECT_EQ(refusal(services(200, "tags = " + std::string(300, 'x') + "\n")), "accepted");
  EXPECT_THAT(refusal(services(257, "")), HasSubstr("allowed: 256"));
  EXPECT_THAT(refusal(services(200, "meta = a=" + std::string(400, 'x') + "\n")), HasSubstr("64KiB for all"));
}

TEST_F(DeclaredServices, FallsBackToLoopbackOnlyForChecksOfTheServicesOwnAddress) {
  const Settings settings =
      load(std::string(kWeb) + "check = tcp://db:1\n[check.b]\nservice = web\ncheck = tcp\n");
  EXPECT_THAT(configuredServices(settings).rules.ownHostChecks, ElementsAre("b"));
}

TEST_F(DeclaredServices, NamesTheMistakeAndTheRightForm) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"[service.b]\naddress = :1\nid = web",
       "[service.b]: the instance ID 'web' is also that of [service.web]"},
      {"check = tcp\ncheck_id = b\n[check.b]\nservice = web\ncheck = tcp", "also that of [service.web]"},
      {"[check.b]\nservice = wbe\ncheck = tcp", "names no [service.NAME] section; allowed: web"},
      {"[check.b]\nservice = web\ncheck = none", "without effect"},
      {"[check.node]\nservice = web\ncheck = tcp", "reserved"},
      {"[check.b]\nservice = web\ncheck = ttl\ntimeout = 1s", "does not apply"},
      {"[check]\nscripts = true", "did you mean [checks]?"},
      {"[service.web.check.b]\ncheck = tcp", "a further check is a [check.NAME] section"},
      {"[service.b]\naddress = :none\ncheck = tcp", "needs a port"},
      {"name = consul", "the nodes themselves"},
      {"meta.version = 1", "'meta' is one list"},
      {"meta = version: 1", "entry 1 has no ="},
      {"meta = a=\"b, c=d\"", "entry 1 has a quote"},
      {"meta = a=1, a=2", "repeats the key 'a'"},
      {"check = tcp\nmethod = POST", "needs a URL"},
      {"check = tcp\ninterval = 0s", "or 0s with 'check = ttl'"},
      {"check = script\ncheck_command = /bin/sh -c\ncheck_args = true", "only the program's path"},
      {"check_name = Alive", "needs a 'check'"},
  };
  for (const auto& [text, expected] : cases) EXPECT_THAT(refusal(kWeb + text), HasSubstr(expected)) << text;
}

TEST_F(DeclaredServices, CitesNoHeaderOrBodyInAnError) {
  for (const std::string line :
       {"headers = s3cret", "headers = A: b, s3cret", "headers = 'A: s3cret'", "headers = \"A: s3cret",
        "headers = A: b, s3cret://c", "headers = s3cret: a, S3CRET: b", "header = A: s3cret",
        "bodyy = s3cret", "headers = \"A: s3cret\" ; comment", "headers: A: s3cret=", "headers.A = s3cret",
        "check_args = s3cret", "check_arg = s3cret", "check_body = s3cret", "bod = s3cret",
        "[check.b]\nservice = web\ncheck = tcp\nbody = s3cret"})
    EXPECT_THAT(refusal(kCheckedWeb + line), AllOf(HasSubstr("c.conf:"), Not(HasSubstr("s3cret")))) << line;
}

TEST_F(DeclaredServices, PrintsNoHeaderOrBodyAndAcceptsAQuotedHeaderSilently) {
  const auto keys = effectiveConfig(
      load(kCheckedWeb + std::string("name = other\nheaders = \"A: s3cret, b\"\nbody = s3cret\n")), nullptr);
  EXPECT_THAT(effectiveConfigText(keys),
              AllOf(HasSubstr("web.headers = (hidden)"), Not(HasSubstr("s3cret"))));
  for (const EffectiveKey& key : keys) EXPECT_EQ(key.doubt, "") << key.name;
}

TEST_F(DeclaredServices, ReadsOneHeaderFromEachLineOfAFile) {
  directory_.write("headers", "Accept: a, b\r\n\r\nIf-None-Match: \"c\"\r\n");
  EXPECT_THAT(checkOf(kCheckedWeb + std::string("headers_file = headers\n")).headers,
              ElementsAre(Pair("Accept", "a, b"), Pair("If-None-Match", "\"c\"")));
}

TEST_F(DeclaredServices, GivesAVariableToTheDeclaredSectionAndOtherwiseDeclaresOneWithHyphens) {
  environment_ = {{"CLUSTERKIT_SERVICE_NODE_EXPORTER_ADDRESS", ":9100"}};
  const std::string declared = "[service.node_exporter]\naddress = :1\n";
  const Settings settings = load(declared);
  ASSERT_EQ(settings.services.size(), 1U);
  EXPECT_EQ(serviceSpec(settings.services[0]), (ServiceSpec{"node_exporter", "", "10.0.0.1", 9100, {}, {}}));
  EXPECT_EQ(first("[log]\n").spec.service, "node-exporter");
  EXPECT_THAT(refusal(declared + "[service.node-exporter]\naddress = :2\n"),
              HasSubstr("may mean [service.node_exporter] or [service.node-exporter]"));
}

TEST_F(DeclaredServices, IgnoresAStrayCheckVariableUnlessACheckIsDeclared) {
  environment_ = {{"CLUSTERKIT_CHECK_INTERVAL", "1s"}, {"CLUSTERKIT_CHECK_TARGET_SERVICE", "web"}};
  EXPECT_EQ(refusal(kWeb), "accepted");
  EXPECT_THAT(refusal(kWeb + std::string("[check.b]\nservice = web\ncheck = tcp")),
              HasSubstr("no such [check.NAME]"));
}

}  // namespace
}  // namespace clusterkit
