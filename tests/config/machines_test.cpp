// Tests one configuration on different machines: variables, lists of listen addresses, and warnings.
#include <gmock/gmock.h>

#include <fstream>
#include <future>

#include "config/config_warnings.hpp"
#include "config/effective_config.hpp"
#include "config/load_settings.hpp"
#include "config/plugin_variables.hpp"
#include "config/sections/keys.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

class Machines : public testing::Test {
 protected:
  Settings load(const std::string& text, const std::string& name = "c.ini") const {
    std::ofstream(directory_.path() / name) << text;
    return loadSettings(sources(name)).settings;
  }
  ConfigSources sources(const std::string& name) const {
    ConfigSources all{{directory_.path() / name}, flags_, environment_, directory_.path()};
    all.machine = {[] { return "db-1"; }, [this] { return interfaces_; }};
    return all;
  }
  static std::string listening(const std::string& listen) {
    return "[node]\nid = n1\n[http]\nlisten = " + listen + "\n";
  }
  static std::string zoned(const std::string& zone) {
    return "[http]\nlisten = :1\n[node]\nid = n1\nzone = " + zone + "\n";
  }
  std::string expanded(const std::string& text) const { return load(zoned(text)).node.zone; }
  // Returns the message after the exit code that the daemon gives such an error.
  std::string refusal(const std::string& text) const try {
    load(text);
    return {};
  } catch (const AddressMissing& error) {
    return std::string("6 ") + error.what();
  } catch (const ConfigError& error) {
    return std::string("2 ") + error.what();
  }
  std::string entries(const std::string& listen) const {
    const HttpSettings http = load(listening(listen)).http;
    std::string all = toString(http.listen);
    for (const Address& other : http.alsoListen) all += " " + toString(other);
    return all;
  }
  static std::string warnings(const Settings& settings) {
    net::Resolver hostsFile([](const Address& address) {
      if (address.host == "unknown") throw net::LookupError("no such name");
      std::vector<net::SocketAddress> all = net::lookUp({"127.0.1.1", 0});
      if (address.host == "both") all.push_back(net::lookUp({"10.0.0.7", 0}).front());
      return all;
    });
    std::string all;
    for (const ConfigWarning& one : configWarnings(settings, hostsFile))
      all += one.setting + ": " + one.reason + "\n";
    return all;
  }

  test::TempDir directory_;
  Environment environment_;
  std::vector<std::string> flags_;
  std::vector<Interface> interfaces_{
      {"lo", {{"127.0.0.1"}, {"::1"}}},         {"eth0", {{"10.0.0.7"}, {"fe80::7"}, {"fd00::7"}}},
      {"eth0.100", {{"fe80::8"}, {"fd01::8"}}}, {"eth1", {{"192.168.1.7"}, {"192.168.2.7"}}},
      {"eth2", {{"169.254.3.4"}, {"fe80::9"}}}, {"br0", {{"10.0.0.99"}}, false}};
};

TEST_F(Machines, SelectsAnAddressByInterfaceOrSubnet) {
  const std::map<std::string, std::string> cases{
      {"eth0", "10.0.0.7"},        {"eth0.100", "fd01::8"},           {"lo", "127.0.0.1"},
      {" eth0\u00A0", "10.0.0.7"}, {"10.0.0.0/8", "10.0.0.7"},        {"10.0.0.1/24", "10.0.0.7"},
      {"10.0.0.7/32", "10.0.0.7"}, {"192.168.2.0/23", "192.168.2.7"}, {"fd00::/64", "fd00::7"},
      {"FD01:0::/16", "fd01::8"},  {"fd00::7/128", "fd00::7"},        {"::1/128", "::1"},
      {"0.0.0.0/0", "10.0.0.7"},   {"169.254.0.0/16", "169.254.3.4"}};
  for (const auto& [selector, address] : cases)
    EXPECT_EQ(expanded("${system.address." + selector + "}"), address) << selector;
}

TEST_F(Machines, ListsTheInterfacesIfNoAddressMatches) {
  const auto listed = HasSubstr("eth0 (10.0.0.7, fd00::7), eth0.100 (fd01::8)");
  for (const std::string missing : {"eth9", "eth2", "br0", "172.16.0.0/12", "fe80::/10"})
    EXPECT_THAT(
        refusal(zoned("${system.address." + missing + "}")),
        AllOf(testing::StartsWith("6 "), HasSubstr("c.ini:5: [node] zone"), HasSubstr(missing), listed));
  for (const std::string malformed : {"", "10.0.0.7", "10.0.0.0/33", "10.0/16", "10.0.0.0/", "[fd00::]/64",
                                      "eth0:80", "eth 0", "fd00::/129"})
    EXPECT_THAT(refusal(zoned("${system.address." + malformed + "}")),
                AllOf(testing::StartsWith("2 "), HasSubstr("neither an interface nor a subnet")))
        << malformed;
  EXPECT_THAT(refusal(zoned("${system.address.eth0")), HasSubstr("without its closing }"));
}

TEST_F(Machines, WritesBracketsOnlyWhereIpv6NeedsThem) {
  const std::string v6 = "${system.address.fd00::/64}", v4 = "${system.address.eth0}";
  EXPECT_EQ(expanded(v6 + ":80 [" + v6 + "]:80 http://" + v6 + "/ " + v6),
            "[fd00::7]:80 [fd00::7]:80 http://[fd00::7]/ fd00::7");
  EXPECT_EQ(expanded(v4 + ":80 [" + v4 + "]:80 http://[" + v4 + "]/ [" + v4 + "]"),
            "10.0.0.7:80 10.0.0.7:80 http://10.0.0.7/ [10.0.0.7]");
  EXPECT_EQ(expanded("${system.env.IP:-" + v6 + "}:80"), "[fd00::7]:80");
  EXPECT_EQ(expanded("[${system.env.IP:-" + v4 + "}]:80"), "10.0.0.7:80");
  for (const std::string& host : {v6, "[" + v6 + "]"})
    EXPECT_EQ(
        load(listening(":80") + "[transport]\nadvertise = " + host).transport.values.at("advertise").text,
        "[fd00::7]");
}

TEST_F(Machines, TakesTheDefaultOfAVariableThatIsUnsetOrEmpty) {
  environment_ = {{"SET", "${system.nodeName}"}, {"EMPTY", ""}};
  EXPECT_EQ(expanded("${system.env.UNSET:-a}${env:EMPTY:-b:-c}${env:UNSET:-}"), "ab:-c");
  EXPECT_EQ(expanded("${system.env.SET:-${system.address.eth9}}"), "${system.nodeName}");
  EXPECT_EQ(expanded("${env:UNSET:-${env:EMPTY:-${system.nodeName}}}!"), "db-1!");
  EXPECT_EQ(expanded("${system.address.${system.env.DEVICE:-eth0}}"), "10.0.0.7");
  EXPECT_EQ(expanded("$${system.nodeName} $${system.address.eth9}"),
            "${system.nodeName} ${system.address.eth9}");
  std::string deep;
  for (int i = 0; i < 50'000; ++i) deep += "${env:A:-";
  EXPECT_THAT(refusal(zoned(deep + std::string(50'000, '}'))), testing::StartsWith("2 "));
}

TEST_F(Machines, ReadsTheSameValuesFromIniXmlFlagsAndVariables) {
  const std::string id = "${system.nodeName}", listen = ":8080, ${system.address.fd00::/64}:8080";
  const auto printed = [](const Settings& settings) {
    return effectiveConfigText(effectiveConfig(settings, nullptr));
  };
  const auto results = AllOf(HasSubstr("node.id = db-1 "), HasSubstr("http.listen = :8080, [fd00::7]:8080 "),
                             HasSubstr("http.advertise = [fd00::7]:8080 "));
  EXPECT_THAT(
      printed(load("[node]\nid = \"" + id + "\" ; not ${system.address.eth9}\n[http]\nlisten = " + listen)),
      results);
  EXPECT_THAT(printed(load("<clusterkit><node><id>" + id + "</id></node><http><listen>" + listen +
                               "</listen></http></clusterkit>",
                           "c.xml")),
              results);
  flags_ = {"node.id=" + id};
  environment_ = {{"CLUSTERKIT_HTTP_LISTEN", listen}};
  EXPECT_THAT(printed(load("[log]\n")), results);
  environment_["CLUSTERKIT_NODE_ZONE"] = "${env:A} ${system.env.A:-b}";
  EXPECT_EQ(load("[log]\n").node.zone, "${env:A} b");
}

TEST_F(Machines, NeedsNoAddressForAValueThatIsNotUsed) {
  const std::string text = listening("${system.address.eth9}:8080");
  EXPECT_THAT(refusal(text), testing::StartsWith("6 "));
  EXPECT_NO_THROW(loadPluginSettings(sources("c.ini")));
  environment_["CLUSTERKIT_HTTP_LISTEN"] = "${system.address.eth8}:8080";
  EXPECT_THAT(refusal(text), HasSubstr("6 environment CLUSTERKIT_HTTP_LISTEN: [http] listen"));
  flags_ = {"http.listen=:8080"};
  EXPECT_EQ(refusal(text), "");
}

TEST_F(Machines, KeepsADataDirectoryThatHasTheLiteralName) {
  environment_["DATA"] = "d";
  const std::string head = "[http]\nlisten = :1\n[node]\nid = n1\n",
                    path = "${system.env.DATA}/${system.nodeName}";
  EXPECT_EQ(load(head + "data_dir = " + path).node.dataDir, directory_.path() / "d/db-1");
  std::filesystem::create_directories(directory_.path() / "d/${system.nodeName}");
  EXPECT_EQ(load(head + "data_dir = " + path).node.dataDir, directory_.path() / "d/${system.nodeName}");
  for (const std::string& given : {path, "bob's/" + path, "other/missing/../" + path}) {
    flags_ = {"node.data_dir=" + given};
    const auto literal = (directory_.path() / given).lexically_normal();
    std::filesystem::create_directories(literal);
    EXPECT_EQ(load(head).node.dataDir, literal);
  }
}

TEST_F(Machines, NamesTheKnownVariablesAfterAMisspelledOne) {
  for (const std::string wrong :
       {"${system.nodename}", "${system.hostname}", "${system.address}", "${System.nodeName}"})
    EXPECT_THAT(refusal(listening(wrong + ":80")), HasSubstr("known are ${system.nodeName}")) << wrong;
  EXPECT_THAT(refusal(listening("${system.env.IP:10.0.0.1}:80")), HasSubstr("${system.env.NAME:-TEXT}"));
}

TEST_F(Machines, ListsLoopbackAmongTheInterfacesOfTheSystem) {
  EXPECT_EQ(matchingAddresses(listInterfaces(), "127.0.0.1/32", "").front().text, "127.0.0.1");
  EXPECT_FALSE(systemHostName().empty());
}

TEST_F(Machines, FollowsTheListenEntryThatIsNotLoopback) {
  EXPECT_EQ(entries("127.0.0.1:80, 10.0.0.7:81, [::1]:80"), "10.0.0.7:81 127.0.0.1:80 [::1]:80");
  EXPECT_EQ(entries("\"[::1]:80,:81,\" ; local"), "[::1]:80 127.0.0.1:81");
  EXPECT_EQ(entries(":80, 10.0.0.7:80, 10.0.1.7:80\nadvertise = 10.0.1.7:80"),
            "10.0.1.7:80 10.0.0.7:80 127.0.0.1:80");
  EXPECT_EQ(entries(":80, 10.0.0.7:80, 10.0.1.7:80\nadvertise = nat:80"),
            "10.0.0.7:80 10.0.1.7:80 127.0.0.1:80");
  EXPECT_THAT(refusal(listening("10.0.0.7:80, :80, 10.0.1.7:80")), HasSubstr("'advertise' must say"));
  EXPECT_THAT(refusal(listening(":81, 0.0.0.0:80")), HasSubstr("'advertise' must say"));
  EXPECT_THAT(refusal(listening(":80, eth0")), HasSubstr("'eth0' is not an address"));
  EXPECT_THAT(refusal(listening(":80, 10.0.0.7:0")), HasSubstr("port 0"));
  const Settings all =
      load(listening(":80, 10.0.0.7:80") + "[service.a]\naddress = :1\n" +
           "[dns]\nlisten = :53, 10.0.0.7:53\n[consul]\nlisten = :85, 10.0.0.7:85, 10.0.1.7:85");
  EXPECT_EQ(toString(all.services.at(0).address), "10.0.0.7:1");
  EXPECT_THAT(all.dns.alsoListen, ElementsAre(Address{"127.0.0.1", 53}));
  EXPECT_EQ(all.consul.listen, (Address{"10.0.0.7", 85}));
}

TEST_F(Machines, BindsOverlappingListenEntriesOnce) {
  EXPECT_EQ(entries("127.0.0.1:80, ${system.address.lo}:80"), "127.0.0.1:80");
  EXPECT_EQ(entries("127.0.0.1:80, localhost:80, 127.0.0.2:80"), "localhost:80 127.0.0.2:80");
  EXPECT_EQ(entries(":80, 0.0.0.0:80, [::1]:80, :81\nadvertise = a:80"), "0.0.0.0:80 [::1]:80 127.0.0.1:81");
  EXPECT_EQ(entries("0.0.0.0:80, [::]:80, :80\nadvertise = a:80"), "[::]:80");
}

TEST_F(Machines, WarnsOfANameThatResolvesOnlyToLoopback) {
  const auto trap =
      AllOf(HasSubstr("'db-1' resolves only to the loopback address 127.0.1.1"), HasSubstr("/etc/hosts"));
  EXPECT_THAT(warnings(load(listening(":80, db-1:80"))), AllOf(trap, HasSubstr("c.ini:4: [http] listen")));
  EXPECT_THAT(warnings(load(listening("0.0.0.0:80\nadvertise = db-1:80"))),
              AllOf(trap, HasSubstr("advertise")));
  for (const std::string other :
       {"[dns]\nlisten = db-1:53", "[consul]\nlisten = db-1:85", "[transport]\nadvertise = db-1"})
    EXPECT_THAT(warnings(load(listening(":80") + other)), trap) << other;
  for (const std::string host : {"localhost", "127.0.1.1", "both", "unknown"})
    EXPECT_EQ(warnings(load(listening(host + ":80"))), "") << host;
}

TEST_F(Machines, WarnsOfASeedThatLeadsToLoopbackWhereTheNodeDoesNotListen) {
  const std::string seeds = "[cluster]\nseeds = both:80, db-1:80, unknown:80";
  EXPECT_THAT(warnings(load(listening(":80, 10.0.0.7:80") + seeds)),
              AllOf(HasSubstr("c.ini:6: [cluster] seeds: 'db-1'"), HasSubstr("list IP addresses")));
  for (const std::string listen : {":80", "127.0.1.1:80, 10.0.0.7:80", "0.0.0.0:80\nadvertise = both:80"})
    EXPECT_EQ(warnings(load(listening(listen) + seeds)), "") << listen;
}

TEST_F(Machines, DoesNotWaitForANameServerThatHangs) {
  std::promise<void> release;
  net::Resolver hanging([released = release.get_future().share()](const Address&) {
    released.wait();
    return net::lookUp({"127.0.1.1", 0});
  });
  EXPECT_TRUE(configWarnings(load(listening("db-1:80")), hanging).empty());
  release.set_value();
}

TEST_F(Machines, WarnsWhenAPluginsOwnSectionOverrulesAFlagOrVariable) {
  const std::string text = listening(":80") + "[store]\nb = 1\n[store.sqlite]\na = sesame\nb = 2\n";
  EXPECT_EQ(warnings(load(text)), "");
  environment_ = {{"CLUSTERKIT_STORE_A", "other"}};
  EXPECT_THAT(warnings(load(text)), AllOf(HasSubstr("c.ini:8; set CLUSTERKIT_STORE_SQLITE_A instead"),
                                          Not(HasSubstr("sesame")), Not(HasSubstr("other"))));
  flags_ = {"store.a=other"};
  EXPECT_THAT(warnings(load(text)), HasSubstr("set store.sqlite.a instead"));
  EXPECT_EQ(load(text).store.values.at("a").text, "sesame");
  flags_ = {"store.sqlite.a=flag"};
  EXPECT_EQ(warnings(load(text)), "");
}

TEST_F(Machines, LetsAVariableNameThePluginsOwnSectionUnlessAnOptionHasThatName) {
  static constexpr ck_option kRows[] = {option("url", CK_TYPE_STRING, "", ""),
                                        option("my_db_path", CK_TYPE_STRING, "", ""),
                                        option("my_db_token", CK_TYPE_SECRET, nullptr, ""), endOfOptions};
  ck_component component{};
  component.options = kRows;
  component.option_size = sizeof(ck_option);
  environment_ = {{"CLUSTERKIT_PLUGINS_STORE", "my-db"},
                  {"CLUSTERKIT_STORE_MY_DB_URL", "own"},
                  {"CLUSTERKIT_STORE_MY_DB_PATH", "option"},
                  {"CLUSTERKIT_STORE_MY_DB_TOKEN_FILE", "file"}};
  Settings settings = load(listening(":80") + "[store]\nurl = general\n");
  for (int call = 0; call < 2; ++call)
    assignPluginVariables(settings, [&](const std::string& role, const std::string&) -> const ck_component& {
      EXPECT_EQ(role, "store");
      return component;
    });
  // A reload reads the sections again.
  for (const Settings& one : {settings, readSettings(settings.sections, settings.folders)}) {
    std::vector<std::string> values;
    for (const auto& [key, value] : one.store.values) values.push_back(key + "=" + value.text);
    EXPECT_THAT(values, ElementsAre("my_db_path=option", "my_db_token_file=file", "url=own"));
  }
}

}  // namespace
}  // namespace clusterkit
