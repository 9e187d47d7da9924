// File, environment and command line together: who wins, and what a wrong one says.
#include "config/load_settings.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <functional>
#include <map>

#include "config/config_overrides.hpp"
#include "config/config_sample.hpp"
#include "config/settings_schema.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

namespace fs = std::filesystem;

const std::string kIni =
    "[node]\nid = file\n[http]\nlisten = :8080\n[health]\ninterval = 1s\n[sink.audit]\nplugin = script\n"
    "[sink.audit-log]\nplugin = script\n[store]\nsynchronous = full\n";

class LoadSettings : public testing::Test {
 protected:
  Settings load(std::vector<std::string> assignments, Environment environment = {},
                const std::string& text = kIni) {
    return loadSettings(sources(std::move(assignments), std::move(environment), text)).settings;
  }
  ConfigSources sources(std::vector<std::string> assignments, Environment environment,
                        const std::string& text = kIni) {
    std::ofstream(file_) << text;
    return {{file_}, std::move(assignments), std::move(environment), folder_.path()};
  }
  std::string errorOf(std::vector<std::string> assignments, Environment environment = {}) {
    try {
      load(std::move(assignments), std::move(environment));
    } catch (const ConfigError& e) {
      EXPECT_EQ(std::string(e.what()).find('\n'), std::string::npos);
      return e.what();
    }
    ADD_FAILURE() << "no error";
    return "";
  }

  test::TempDir folder_;
  fs::path file_ = folder_.path() / "c.ini";
};

TEST_F(LoadSettings, SuggestsSeedsForTheJoinKeysOfOtherPrograms) {
  for (const std::string key : {"join", "join_addr", "joinaddr", "retry_join"})
    EXPECT_THAT(errorOf({"cluster." + key + "=127.0.0.1:8080"}), HasSubstr("did you mean 'seeds'?"));
  EXPECT_THAT(errorOf({"cluster.rejoins=127.0.0.1:8080"}), HasSubstr("did you mean 'rejoin'?"));
}

TEST_F(LoadSettings, FindsARelativeCheckCommandBesideItsFileAndNotInPath) {
  std::ofstream(folder_.path() / "up.sh") << "#!/bin/sh\n";
  const Settings settings =
      load({"checks.scripts=true"}, {},
           kIni + "[service.a]\naddress = :1\ncheck = script\ncheck_command = ./up.sh -q\n");
  EXPECT_EQ(settings.services.at(0).record.checks.at(0).spec.target, folder_.path() / "up.sh");
  EXPECT_THAT(errorOf({"checks.scripts=true", "service.a.address=:1", "service.a.check=script",
                       "service.a.check_command=true"}),
              HasSubstr("PATH is not searched"));
}

TEST_F(LoadSettings, CommandLineBeatsEnvironmentBeatsFileBeatsDefault) {
  const Environment environment{{"CLUSTERKIT_NODE_ID", "env"}, {"CLUSTERKIT_HEALTH_INTERVAL", "2s"}};
  const Settings s = load({"node.id=command"}, environment);
  EXPECT_EQ(s.node.id, "command");
  EXPECT_EQ(s.health.interval, 2s);
  EXPECT_EQ(toString(s.http.listen), "127.0.0.1:8080");
  EXPECT_EQ(s.health.threshold, 3u);
}

TEST_F(LoadSettings, WithoutAFileTheOtherSourcesAreEnough) {
  ConfigSources only;
  only.assignments = {"node.id=n1"};
  only.environment = {{"CLUSTERKIT_HTTP_LISTEN", ":80"}};
  only.workingFolder = "/srv";
  const Settings s = loadSettings(only).settings;
  EXPECT_EQ(s.node.dataDir, "/srv/clusterkit-data/n1");
  EXPECT_EQ(s.http.listen.port, 80);
  EXPECT_EQ(s.folders.base, "/srv");
  only.environment.clear();
  try {
    loadSettings(only);
    FAIL();
  } catch (const ConfigError& e) {
    EXPECT_THAT(e.what(), HasSubstr("no configuration file: [http] key 'listen' is missing"));
  }
}

TEST_F(LoadSettings, VariablesAloneAreAWholeConfiguration) {
  // With the quotes that a file of variables leaves around them.
  const ConfigSources container{{},
                                {},
                                {{"CLUSTERKIT_NODE_ID", "\"n2\""},
                                 {"CLUSTERKIT_NODE_DATA_DIR", "'/data'"},
                                 {"CLUSTERKIT_HTTP_LISTEN", "0.0.0.0:8080"},
                                 {"CLUSTERKIT_HTTP_ADVERTISE", "n2:8080"},
                                 {"CLUSTERKIT_CLUSTER_SEEDS", "\"n1:8080, n3:8080\""},
                                 {"CLUSTERKIT_SINK_AUDIT_PLUGIN", "script"},
                                 {"CLUSTERKIT_SINK_AUDIT_LOG_PLUGIN", "script"},
                                 {"CLUSTERKIT_SINK_AUDIT_LOG_TIMEOUT", "5s"}},
                                "/srv"};
  const Settings s = loadSettings(container).settings;
  EXPECT_EQ(s.node.id, "n2");
  EXPECT_EQ(s.node.dataDir, "/data");
  EXPECT_EQ(s.cluster.seeds.size(), 2u);
  ASSERT_EQ(s.sinks.size(), 2u);
  EXPECT_EQ(s.sinks[0].rules.name, "audit-log");
  EXPECT_EQ(s.sinks[0].rules.timeout, 5s);
  EXPECT_EQ(s.sinks[1].rules.name, "audit");
}

TEST_F(LoadSettings, WithoutAnythingItSaysWhatThereCouldBe) {
  const ConfigSources others{{}, {}, {{"PATH", "/bin"}, {"CLUSTERKIT_PORT", "tcp://10.0.0.1:80"}}, "/srv"};
  EXPECT_TRUE(loadPluginSettings(others).path.empty());
  try {
    loadSettings(others);
    FAIL();
  } catch (const ConfigError& e) {
    EXPECT_THAT(e.what(), HasSubstr("no configuration: use --config FILE"));
    EXPECT_THAT(e.what(), HasSubstr("CLUSTERKIT_NODE_ID"));
  }
}

TEST_F(LoadSettings, CommentsBehindValuesAreUnderstoodWhereNoTextIsMeant) {
  const Settings s =
      load({}, {},
           "[node] ; this one\nid = n1 ; its name\nzone = a ; b\ndata_dir = \"ssd\"  # fast\n[http]\n"
           "listen = :8080 # local\nthreads = 2 ; cores\n[cluster]\nseeds = a:1, b:2 ; both\n"
           "[sink.audit]\nplugin = script ; ours\nargs = -c, a; b #c\n");
  EXPECT_EQ(s.node.id, "n1");
  EXPECT_EQ(s.node.zone, "a ; b");
  EXPECT_EQ(s.node.dataDir, folder_.path() / "ssd");
  EXPECT_EQ(s.http.threads, 2u);
  EXPECT_EQ(s.cluster.seeds.size(), 2u);
  EXPECT_EQ(s.sinks.at(0).section.values.at("args").text, "-c, a; b #c");
}

TEST_F(LoadSettings, RelativePathsStartAtTheFolderOfTheFile) {
  EXPECT_EQ(load({"node.data_dir=d"}).node.dataDir, folder_.path() / "d");
}

TEST_F(LoadSettings, NamedSectionsAreReachedByEnvironmentTheLongestNameFirst) {
  const Settings s =
      load({}, {{"CLUSTERKIT_SINK_AUDIT_TIMEOUT", "5s"}, {"CLUSTERKIT_SINK_AUDIT_LOG_TIMEOUT", "6s"}});
  ASSERT_EQ(s.sinks.size(), 2u);
  EXPECT_EQ(s.sinks[0].rules.timeout, 5s);
  EXPECT_EQ(s.sinks[1].rules.timeout, 6s);
  EXPECT_EQ(environmentName("sink", "audit-log", "timeout"), "CLUSTERKIT_SINK_AUDIT_LOG_TIMEOUT");
}

TEST_F(LoadSettings, ASinkIsPresumedToMoveDataUnlessItsSectionSaysSo) {
  const Settings s = load({"sink.audit.events=partition_change", "sink.audit-log.events=partition_change",
                           "sink.audit-log.moves_data=true"});
  EXPECT_TRUE(s.sinks.at(0).rules.movesData && s.sinks.at(0).rules.isPresumedToMoveData);
  EXPECT_TRUE(s.sinks.at(1).rules.movesData && !s.sinks.at(1).rules.isPresumedToMoveData);
}

TEST_F(LoadSettings, ASinkIsDeclaredByTheCommandLineOrByTheVariableOfItsPlugin) {
  const Settings s = load({"sink.new.plugin=script"}, {{"CLUSTERKIT_SINK_NEW_CONCURRENCY", "4"}});
  ASSERT_EQ(s.sinks.size(), 3u);
  EXPECT_EQ(s.sinks[2].rules.delivery.concurrency, 4u);
  EXPECT_EQ(load({}, {{"CLUSTERKIT_SINK_NEW_PLUGIN", "script"}}).sinks.at(2).rules.name, "new");
  EXPECT_EQ(errorOf({}, {{"CLUSTERKIT_SINK_NEW_TIMEOUT", "5s"}}),
            "environment CLUSTERKIT_SINK_NEW_TIMEOUT: no such [sink.NAME]; declared: [sink.audit], "
            "[sink.audit-log]; to declare one, set CLUSTERKIT_SINK_NAME_PLUGIN");
}

TEST_F(LoadSettings, KeysOfPluginsPassThrough) {
  const Settings s = load({"transport.secret_key=x"}, {{"CLUSTERKIT_STORE_SYNCHRONOUS", "normal"}});
  EXPECT_EQ(s.store.values.at("synchronous").text, "normal");
  EXPECT_EQ(s.store.values.at("synchronous").origin, "environment CLUSTERKIT_STORE_SYNCHRONOUS");
  EXPECT_EQ(s.transport.values.at("secret_key").origin, "--set");
}

TEST_F(LoadSettings, WrongOverridesNameTheirSource) {
  EXPECT_THAT(
      errorOf({}, {{"CLUSTERKIT_NODE_IDD", "x"}}),
      HasSubstr("environment CLUSTERKIT_NODE_IDD: [node] idd = 'x': unknown key, did you mean 'id'?"));
  EXPECT_THAT(errorOf({"health.interval=9"}), HasSubstr("--set: [health] interval = '9': is not a duration"));
  EXPECT_THAT(errorOf({"helth.interval=9s"}),
              HasSubstr("--set: [helth]: unknown section, did you mean 'health'?"));
  EXPECT_THAT(errorOf({"node.id"}), HasSubstr("--set 'node.id': allowed: --set section.key=value"));
  EXPECT_THAT(errorOf({"id=n1"}), HasSubstr("--set 'id': allowed"));
  EXPECT_THAT(errorOf({"node.=n1"}), HasSubstr("--set 'node.': allowed"));
  EXPECT_THAT(errorOf({"node.id=a", "node.id=b"}), HasSubstr("--set 'node.id': this key is given twice"));
  EXPECT_THAT(errorOf({"node.ID=a"}), HasSubstr("--set: [node] ID = 'a': unknown key"));
  EXPECT_THAT(errorOf({"cluster.secret=hush"}), HasSubstr("--set: [cluster] secret: unknown key"));
}

TEST_F(LoadSettings, VariablesOfOthersAreIgnoredAndNamed) {
  const auto loaded = loadSettings(sources({}, {{"CLUSTERKIT_SERVICE_HOST", "10.0.0.1"},
                                                {"CLUSTERKIT_SERVICE_PORT_HTTP", "80"},
                                                {"CLUSTERKIT_PORT", "tcp://10.0.0.1:80"},
                                                {"CLUSTERKIT_HTTP_PORT", "tcp://10.0.0.1:80"},
                                                {"CLUSTERKIT_HTTP_PORT_80_TCP_ADDR", "10.0.0.1"},
                                                {"PATH", "/bin"}}));
  EXPECT_THAT(loaded.ignoredVariables,
              ElementsAre("CLUSTERKIT_HTTP_PORT", "CLUSTERKIT_HTTP_PORT_80_TCP_ADDR", "CLUSTERKIT_PORT",
                          "CLUSTERKIT_SERVICE_HOST", "CLUSTERKIT_SERVICE_PORT_HTTP"));
}

TEST_F(LoadSettings, TheVariablesOfTheCommandAreNothingToWarnOf) {
  for (const char* name : {"CLUSTERKIT_ADDRESS", "CLUSTERKIT_TOKEN", "CLUSTERKIT_TOKEN_FILE",
                           "CLUSTERKIT_KEY", "CLUSTERKIT_AUTHORITIES", "CLUSTERKIT_CERTIFICATE"})
    EXPECT_THAT(loadSettings(sources({}, {{name, "a:1"}})).ignoredVariables, IsEmpty()) << name;
}

std::string fileText(const std::string& name) {
  std::ifstream in(std::string(CLUSTERKIT_CONFIG_DIR) + "/" + name);
  return {std::istreambuf_iterator<char>(in), {}};
}

TEST(Samples, AreExactlyWhatTheTableOfKeysPrints) {
  // The plugin options at the end of the reference come from tests/docs/plugin_keys.py.
  const std::string reference = fileText("../docs/reference/configuration.md");
  const std::size_t plugins = reference.find("\n## Plugin options\n");
  ASSERT_NE(plugins, std::string::npos);
  const std::string wanted = referencePage() + reference.substr(plugins);
  if (std::getenv("CLUSTERKIT_WRITE_SAMPLES") != nullptr) {
    std::ofstream(std::string(CLUSTERKIT_CONFIG_DIR) + "/clusterkit.ini") << sampleIni();
    std::ofstream(std::string(CLUSTERKIT_CONFIG_DIR) + "/clusterkit.xml") << sampleXml();
    std::ofstream(std::string(CLUSTERKIT_CONFIG_DIR) + "/../docs/reference/configuration.md") << wanted;
  }
  EXPECT_EQ(fileText("clusterkit.ini"), sampleIni());
  EXPECT_EQ(fileText("clusterkit.xml"), sampleXml());
  EXPECT_EQ(fileText("../docs/reference/configuration.md"), wanted);
}

// Between ```ini and ``` in a document.
std::vector<std::string> iniBlocksOf(const std::string& document) {
  std::vector<std::string> blocks;
  const std::string text = fileText("../" + document), open = "```ini\n";
  for (std::size_t at = text.find(open); at != std::string::npos; at = text.find(open, at)) {
    at += open.size();
    blocks.push_back(text.substr(at, text.find("```", at) - at));
  }
  return blocks;
}

// Whoever copies them into a file gets a node that starts.
TEST_F(LoadSettings, TakesTheSamplesOfThePageAboutHooks) {
  const std::vector<std::string> blocks = iniBlocksOf("docs/develop/hooks.md");
  ASSERT_GE(blocks.size(), 2u);
  for (const std::string& block : blocks)
    EXPECT_NO_THROW(load({"node.id=n", "http.listen=:8080"}, {{"PAGER_SECRET", "s"}}, block)) << block;
}

// The settings of a configuration as one text, to compare two of them.
std::string describe(const Settings& s) {
  std::string out = s.node.id + " " + s.node.dataDir.string() + " " + toString(s.http.listen) + " " +
                    s.cluster.name + " " + std::to_string(s.cluster.partitionCount) + " " +
                    std::to_string(s.http.maxBodyMemory) + " " + s.rebalance.strategy + " " +
                    std::to_string(s.events.retain) + " " + std::to_string(s.health.interval.count()) + " " +
                    std::to_string(static_cast<int>(s.log.level));
  for (const auto& sink : s.sinks)
    out += " sink " + sink.rules.name + " " + sink.plugin + " " + std::to_string(sink.rules.timeout.count());
  for (const auto& service : s.services) out += " service " + service.name + " " + toString(service.address);
  return out;
}

std::string sampleWith(const std::string& text, const std::string& ending) {
  test::TempDir folder;
  const fs::path file = folder.path() / ("sample" + ending);
  std::ofstream(file) << text;
  return describe(loadSettings({{file}, {}, {}, "/srv"}).settings);
}

TEST(Samples, GiveTheDefaultSettingsInBothFormats) {
  ConfigSources bare;
  bare.assignments = {"node.id=node-1", "http.listen=127.0.0.1:8080"};
  bare.workingFolder = "/srv";
  const std::string expected = describe(loadSettings(bare).settings);
  EXPECT_EQ(sampleWith(sampleIni(), ".ini"), expected);
  EXPECT_EQ(sampleWith(sampleXml(), ".xml"), expected);
}

// With every comment mark in front of a key removed, every key of the sample is still taken.
TEST(Samples, EveryKeyOfTheIniSampleIsTaken) {
  std::string all;
  std::size_t keys = 0;
  std::string sample = sampleIni();
  for (std::size_t at = 0; at < sample.size();) {
    const std::size_t end = sample.find('\n', at);
    std::string line = sample.substr(at, end - at);
    at = end + 1;
    if (line.size() > 1 && line[0] == ';' && line[1] != ' ') line.erase(0, 1);
    const bool unset = !line.empty() && line[0] != ';' && line.back() == '=';
    if (!line.empty() && line[0] != ';' && line.find('=') != std::string::npos) ++keys;
    if (!unset) all += line + "\n";
  }
  std::size_t rows = 0;
  for (const auto& schema : settingsSchema()) rows += schema.rows.size();
  EXPECT_EQ(keys, rows);
  EXPECT_THAT(sampleWith(all, ".ini"),
              HasSubstr("sink example script 30000000000 service example 127.0.0.1:7000"));
}

// A node that others join, but that has no seeds itself, bootstraps a second cluster when it loses its data.
TEST(Samples, GiveAllNodesOfAClusterTheSameSeeds) {
  std::map<std::string, std::vector<std::string>> seedsByAddress;
  for (const auto& entry : fs::directory_iterator(CLUSTERKIT_CONFIG_DIR)) {
    const fs::path& file = entry.path();
    if (file.extension() != ".ini" && file.extension() != ".xml") continue;
    if (file.stem() == "etcd") continue;  // The prefix in etcd admits only one cluster.
    const Settings s = loadSettings({{file}, {}, {}, "/srv"}).settings;
    std::vector<std::string> seeds;
    for (const Address& seed : s.cluster.seeds) seeds.push_back(toString(seed));
    EXPECT_EQ(seedsByAddress.try_emplace(toString(s.http.listen), seeds).first->second, seeds) << file;
  }
  EXPECT_THAT(seedsByAddress["127.0.0.1:8080"], IsEmpty()) << "the node of scripts/run serves at once";
  EXPECT_THAT(seedsByAddress["127.0.0.1:8081"],
              ElementsAre("127.0.0.1:8081", "127.0.0.1:8082", "127.0.0.1:8083"));
  for (const auto& [address, seeds] : seedsByAddress)
    for (const std::string& seed : seeds)
      EXPECT_EQ(seedsByAddress.at(seed), seeds) << address << " joins " << seed;
}

}  // namespace
}  // namespace clusterkit
