// Tests configurations as templates print them, and those that consist of several files.
#include <gmock/gmock.h>

#include <fstream>

#include "config/effective_config.hpp"
#include "config/load_settings.hpp"
#include "config/settings_schema.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

class TemplatedConfig : public testing::Test {
 protected:
  TemplatedConfig() { write("node.cfg", "[node]\nid = n1\n[http]\nlisten = 10.0.0.7:8080\n"); }

  std::filesystem::path at(const std::string& name) const { return directory_.path() / name; }
  void write(const std::string& name, const std::string& text) const {
    std::filesystem::create_directories(at(name).parent_path());
    std::ofstream(at(name)) << text;
  }
  Settings load(const std::string& text) const {
    write("conf.d/50.ini", text);
    return loadSettings({{at("node.cfg"), at("conf.d")}, {}, environment_, directory_.path()}).settings;
  }
  std::string refusal(const std::string& text) const try {
    load(text);
    return {};
  } catch (const ConfigError& error) {
    return error.what();
  }
  std::string printed(const std::string& text) const {
    return effectiveConfigText(effectiveConfig(load(text), nullptr));
  }
  std::string warnings(const std::string& text) const {
    std::string all;
    for (const EffectiveKey& key : effectiveConfig(load(text), nullptr))
      if (!key.doubt.empty()) all += key.quoted + ": " + key.doubt + "\n";
    return all;
  }

  test::TempDir directory_;
  Environment environment_;
};

TEST_F(TemplatedConfig, TakesAnEmptyValueForTheDefaultUnlessTheKeyProtectsAccessOrData) {
  const auto values = [this](const std::string& text) {
    std::vector<std::string> all;
    for (const EffectiveKey& key : effectiveConfig(load(text), nullptr))
      if (!key.value.empty()) all.push_back(key.name + "=" + key.value);
    return all;
  };
  write("conf.d/10.ini",
        "[sink.a]\nplugin = file\n[service.a]\naddress = a:1\n"
        "[check.a]\nservice = a\ncheck = tcp\n");
  const auto defaults = values("");
  std::vector<std::string> refused;
  for (const SectionSchema& schema : settingsSchema()) {
    for (const ck_option& row : schema.rows) {
      const std::string text = "[" + schema.kind + (schema.named ? ".a]\n" : "]\n") + row.name + " =\n";
      if (refusal(text).empty()) {
        EXPECT_EQ(values(text), defaults) << text;
      } else {
        refused.push_back(schema.kind + "." + row.name);
      }
    }
  }
  EXPECT_THAT(
      refused,
      ElementsAre("node.id", "node.data_dir", "http.listen", "http.tls_certificate", "http.tls_key",
                  "http.tls_authorities", "http.tls_clients", "cluster.secret_file",
                  "cluster.join_token_file", "plugins.consensus", "plugins.transport", "plugins.store",
                  "sink.plugin", "sink.isolation", "service.address", "service.headers", "service.body",
                  "service.tls", "service.any_certificate", "check.service", "check.check", "check.headers",
                  "check.body", "check.tls", "check.any_certificate", "checks.authorities", "consul.tls"));
  EXPECT_TRUE(load("[cluster]\npartition_count = \"\" ; unset\n").given.empty());
  EXPECT_THAT(refusal("[http]\nallowed_hosts = ,\n"), HasSubstr("empty list item"));
}

TEST_F(TemplatedConfig, AcceptsWhatAnsibleHelmAndGoPrint) {
  const Settings settings = load(
      "[log]\nlevel = WARN\n[health]\ninterval = 1m30s\n[cluster]\nseeds = a:1, b:2,\n"
      "value_quota = 134217728\nservice_quota = 1.34217728e+08\n[http]\nmax_body_memory = 128Mi\n");
  EXPECT_EQ(settings.log.level, LogLevel::Warn);
  EXPECT_EQ(settings.health.interval, std::chrono::seconds(90));
  EXPECT_EQ(settings.cluster.seeds.size(), 2U);
  EXPECT_EQ(settings.cluster.initial.valueQuotaBytes, 128U << 20);
  EXPECT_EQ(settings.cluster.initial.serviceQuotaBytes, 128U << 20);
  EXPECT_EQ(settings.http.maxBodyMemory, 128U << 20);
}

TEST_F(TemplatedConfig, WarnsOfForeignSyntaxAndNamesTheRightForm) {
  for (const std::string zone : {"${ZONE}", "eu-${ZONE}", "$ZONE", "$(ZONE)", "${system.env.ZONE}"})
    EXPECT_THAT(warnings("[node]\nzone = " + zone), HasSubstr("write ${env:NAME}")) << zone;
  for (const std::string tags : {"['eu', 'v2']", "[eu v2]", "[]"})
    EXPECT_THAT(warnings("[service.a]\naddress = a:1\ntags = " + tags), HasSubstr("a, b")) << tags;
  EXPECT_THAT(warnings("[node]\nname = \"First\""), HasSubstr("50.ini:2: [node] name = '\"First\"'"));
  EXPECT_THAT(warnings("[node]\nzone = a ; b"), HasSubstr("50.ini:2: [node] zone = 'a ; b'"));
  EXPECT_THAT(refusal("[node]\nid = ${HOSTNAME}"), HasSubstr("write ${env:NAME}"));
  EXPECT_EQ(warnings("[node]\nname = it's $5\nzone = $${env:A}\nweight = 1 ; ${env:UNSET}\n"
                     "[http]\nallowed_hosts = [::1]\n[cluster]\nseeds = [::1]:1, [::2]:1"),
            "");
}

TEST_F(TemplatedConfig, WarnsOfQuotesInACheckCommandAndKeepsThem) {
  const std::string head =
      "[checks]\nscripts = true\n[service.a]\naddress = a:1\ncheck = script\ncheck_command = /bin/sh ";
  for (const std::string arguments : {"-c \"exit 0\"", "-c 'exit 0'", "--name='a b'"})
    EXPECT_THAT(warnings(head + arguments), HasSubstr("split at every space")) << arguments;
  EXPECT_THAT(load(head + "'a b'").services.at(0).record.checks.at(0).spec.arguments,
              ElementsAre("'a", "b'"));
  EXPECT_EQ(warnings(head + "-c true"), "");
}

TEST_F(TemplatedConfig, HidesASecretInAMalformedLine) {
  for (const std::string start : {"[cluster]\nsecret: ", "[cluster]\nsecret ", "secret:", "", "[cluster]\n",
                                  "[cluster]\n[", "[cluster] ", "[cluster]\nsecret = \xff",
                                  "[sink.a]\nurl = https://a:\xe9", "[sink.a]\nenv = DB_PASS=\x01"})
    for (const std::string secret :
         {"1234567Zk1sLw7Yb2Nd5Rt9Xc4Jm6Pf0Ha3Ue8Go1", "1234567-Zk_1s", "1234567abc"})
      for (const std::string padding : {"", "=", "==", "= ; old"})
        EXPECT_THAT(refusal(start + secret + padding),
                    testing::AllOf(HasSubstr("50.ini:"), testing::Not(HasSubstr("1234567"))))
            << start << secret << padding;
}

TEST_F(TemplatedConfig, HidesAMistypedDefaultOfAVariable) {
  EXPECT_THAT(
      refusal("[sink.a]\nenv = A=${env:PASS:1234567}"),
      testing::AllOf(HasSubstr("'PASS' is followed by other text"), testing::Not(HasSubstr("1234567"))));
}

TEST_F(TemplatedConfig, NamesAMisspelledKeyAndItsValue) {
  EXPECT_THAT(refusal("[cluster]\nseedz="), HasSubstr("seedz = '': unknown key, did you mean 'seeds'?"));
  EXPECT_THAT(refusal("[node]\ncolour=red"), HasSubstr("colour = 'red': unknown key"));
}

TEST_F(TemplatedConfig, WarnsWhenAnEmptyVariableLiftsARestriction) {
  environment_["CLUSTERKIT_CHECKS_TARGETS"] = "";
  EXPECT_EQ(warnings(""), "");
  EXPECT_THAT(warnings("[checks]\ntargets = db"), HasSubstr("lifts the restriction"));
  environment_["CLUSTERKIT_HTTP_MAX_WRITES_PER_SECOND"] = "";
  EXPECT_EQ(refusal(""), "");
  EXPECT_THAT(refusal("[http]\nmax_writes_per_second = 5"), HasSubstr("50.ini:2 sets it"));
}

TEST_F(TemplatedConfig, ExpandsPocosVariablesUnlessDataHasTheLiteralName) {
  const std::string text = "[node]\ndata_dir = ${system.env.DATA}/ck";
  EXPECT_THAT(refusal(text), HasSubstr("'DATA' is not set"));
  environment_["DATA"] = "/data";
  EXPECT_EQ(load(text).node.dataDir, "/data/ck");
  write("conf.d/${system.env.DATA}/ck/log", "");
  EXPECT_EQ(load(text).node.dataDir, at("conf.d/${system.env.DATA}/ck"));
}

TEST_F(TemplatedConfig, PublishesAServiceWithoutAHostAtTheNodesHost) {
  const std::string service = "[service.a]\naddress = :7001\n";
  EXPECT_EQ(toString(load(service).services.at(0).address), "10.0.0.7:7001");
  EXPECT_EQ(toString(load(service + "[http]\nadvertise = n1:80").services.at(0).address), "n1:7001");
}

TEST_F(TemplatedConfig, MergesTheFilesOfADirectoryByName) {
  write("conf.d/10.conf", "<clusterkit><node><zone>a</zone><weight>2</weight></node></clusterkit>");
  write("conf.d/60.ini", "# This template had nothing to print.\n");
  for (const std::string ignored : {"50.ini.dpkg-old", ".50.ini", "old/70.ini"})
    write("conf.d/" + ignored, "?");
  const Settings settings = load("[node]\nzone = b\n[log]\nfile = log\n[plugins]\npath = lib");
  EXPECT_EQ(settings.node.zone, "b");
  EXPECT_EQ(settings.node.weight, 2U);
  EXPECT_EQ(settings.log.file, at("conf.d/log"));
  EXPECT_THAT(settings.plugins.path, ElementsAre(at("conf.d/lib")));
}

TEST_F(TemplatedConfig, PrintsOriginsAndHidesCredentials) {
  environment_["CLUSTERKIT_NODE_ZONE"] = "eu";
  const std::string text = printed("[service.a]\naddress = a:1\ncheck = http://me:sesame@a/?token=sesame");
  for (const char* line : {"node.id = n1 +# [^\n]*node.cfg:2",
                           "node.zone = eu +# environment CLUSTERKIT_NODE_ZONE", "node.name = n1 +# default"})
    EXPECT_THAT(text, testing::ContainsRegex(line));
  EXPECT_THAT(text, testing::Not(HasSubstr("sesame")));
}

}  // namespace
}  // namespace clusterkit
