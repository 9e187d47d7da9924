// A configuration that was pasted from a page, or typed in another form, reads like the clean one, or is
// refused with its cause. In these tests, ~ stands for a Unicode space, and ^ for an invisible character.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <clusterkit/plugin.hpp>

#include "config/effective_config.hpp"
#include "config/load_settings.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

class PastedConfig : public testing::Test {
 protected:
  using Pairs = std::vector<std::pair<std::string, std::string>>;
  static constexpr const char* kWeb = "[service.web]\naddress = :80\n";

  std::string pasted(std::string_view text) const {
    std::string out;
    for (const char c : text) out += c == '~' ? space_ : c == '^' ? invisible_ : std::string(1, c);
    return out;
  }
  Settings load(const std::string& text, std::vector<std::string> flags = {},
                const Environment& environment = {}) const {
    flags.insert(flags.end(), {"node.id=n1", "http.listen=10.0.0.1:8080", "checks.scripts=true"});
    return loadSettings({{directory_.write("c.conf", pasted(text))}, flags, environment, directory_.path()})
        .settings;
  }
  std::string refusal(const std::string& text, const std::vector<std::string>& flags = {}) const try {
    load(text, flags);
    return "accepted";
  } catch (const ConfigError& error) {
    return error.what();
  }
  static std::string doubts(const Settings& settings) {
    std::string all;
    for (const EffectiveKey& key : effectiveConfig(settings, nullptr)) all += key.doubt;
    return all;
  }
  static void expectSame(const Settings& given, const Settings& clean) {
    EXPECT_EQ(given.services.at(0).record.spec, clean.services.at(0).record.spec);
    EXPECT_EQ(given.services.at(0).record.checks, clean.services.at(0).record.checks);
    EXPECT_EQ(given.node.zone, clean.node.zone);
    EXPECT_EQ(given.node.dataDir, clean.node.dataDir);
    EXPECT_EQ(given.node.sinkBacklog, clean.node.sinkBacklog);
    EXPECT_EQ(given.cluster.seeds, clean.cluster.seeds);
    EXPECT_EQ(doubts(given), "");
  }
  // Returns the text that a sink's plugin gets for this option, or the error.
  std::string ofPlugin(const ck_option& row, const std::string& text) const try {
    const ConfigSection section{"sink", "a", "c.ini:1", {{row.name, {pasted(text), "c.ini:2"}}}};
    return CheckedOptions(section, {row}, {directory_.path(), {}, {}}).text(row.name);
  } catch (const ConfigError& error) {
    return error.what();
  }

  test::TempDir directory_;
  std::string space_ = "\u00A0", invisible_ = "\u200B";
};

TEST_F(PastedConfig, ReadsEveryUnicodeBlankLikeItsPlainForm) {
  const std::string ini =
      "^~; a comment\n~\n~[~node^~]~;~c\n~zo^ne~=~eu^~\ndata_dir~=~^ssd~;~fast\nsink_backlog~=~2~GiB\n"
      "[cluster]~\nseeds~=~a:1~,~b:1^,~#~c\n"
      "[service.web^]\naddress~=^~:80~\nname~=~shop^\ntags~=~eu^,~\"v2\"~,~\nmeta~=~a~=~1~,~b=^2\n"
      "check~=~http://a/~;~c\ninterval~=~1m~30s\nheaders~=~A~:~Bearer~b^,~\"C:~d,~e\"~\n"
      "[check.b]\nservice~=~web\ncheck~=~script\nname~=~Disk~\ncheck_command~=~/bin/sh~-^e~~a~\n";
  const std::string xml =
      "<clusterkit>\n~~<node>^<zone>~eu^</zone></node>~\n<service name=\"~web^\"><address>~:80~</address>"
      "<tags>\n~~eu,\n~~v2\n~</tags></service></clusterkit>";
  const Pairs blanks = {{"\u00A0", "\u200B"}, {"\u202F", "\uFEFF"}, {"\u2007", "\u2060"},
                        {"\u2003", "\u00AD"}, {"\u3000", "\u200E"}, {"\u2009", "\u202C"}};
  for (const std::string& text : {ini, xml}) {
    space_ = " ";
    invisible_ = "";
    const Settings clean = load(text);
    for (const auto& blank : blanks) {
      SCOPED_TRACE(testing::PrintToString(blank));
      std::tie(space_, invisible_) = blank;
      expectSame(load(text), clean);
    }
  }
}

TEST_F(PastedConfig, IgnoresBlanksInFlagsAndVariables) {
  expectSame(load(kWeb, {pasted("~node.zone=~eu^"), pasted("service.web.tags=~a,~b~")},
                  {{"CLUSTERKIT_CLUSTER_SEEDS", pasted("a:1,~b:1~")},
                   {"CLUSTERKIT_NODE_SINK_BACKLOG", pasted("2~GiB \n")}}),
             load(kWeb + std::string("tags = a, b\n[node]\nzone = eu\nsink_backlog = 2GiB\n"
                                     "[cluster]\nseeds = a:1, b:1")));
  EXPECT_THAT(refusal(kWeb, {pasted("node.zone=a"), pasted("^node.zone=b")}), HasSubstr("given twice"));
}

TEST_F(PastedConfig, ReadsOtherSpellingsLikeTheCleanOne) {
  const Pairs cases = {
      {"check = TCP", "check = tcp"},
      {"check = None", ""},
      {"check = TTL\ninterval = 0 s", "check = ttl\ninterval = 0s"},
      {"check = GRPC://a:1/Shop", "check = grpc://a:1/Shop"},
      {"check = HTTP://a/Health\nmethod = get", "check = http://a/Health"},
      {"check = Script\ncheck_command = /bin/true", "check = script\ncheck_command = /bin/true"},
      {"check = tcp\ntls = Yes\ncheck_status = PASSING", "check = tcp\ntls = true\ncheck_status = passing"},
      {"name = \u201Eshop\u201C", "name = shop"},
      {"tags = \u201Ceu\u201D, \u201Ea, b\u201C,", "tags = eu, \"a, b\""},
      {"meta = a=\u201C1.4\u201D, \u201Cb=c, d\u201D", "meta = a=1.4, \"b=c, d\""},
      {"meta = a=b\uFF0Cc, \"d=e\uFF0Cf=g\"", "meta = \"a=b\uFF0Cc\", \"d=e\uFF0Cf=g\""},
      {"check = http://a/\nheaders = \u201CA: b, c\u201D", "check = http://a/\nheaders = \"A: b, c\""},
  };
  for (const auto& [typed, clean] : cases) {
    SCOPED_TRACE(typed);
    expectSame(load(kWeb + typed), load(kWeb + clean));
  }
}

TEST_F(PastedConfig, NamesTheCharacterThatCausesARefusal) {
  const std::string script = "check = script\ncheck_command = /bin/sh";
  const Pairs cases = {
      {"tags = eu\uFF0Cv2", "full-width comma"},
      {"tags = eu\u3001v2", "full-width comma"},
      {"meta = a=1\uFF0Cb=2", "full-width comma"},
      {"meta = a\uFF1D1", "U+FF1D in place of '='"},
      {"check = http://a/\nheaders = A: b\uFF0CC: d", "full-width comma"},
      {"check = http://a/\nheaders = A\uFF1Ab", "U+FF1A in place of ':'"},
      {"check = http://a/he^alth", "the invisible character U+200B"},
      {"check = http://a/\nbody =~b", "begins or ends with the Unicode space U+00A0"},
      {"weight \uFF1D 1", "U+FF1D in place of '='"},
      {"weight = \uFF11", "U+FF11 in place of '1'"},
      {"check = tcp\ninterval = 1~000ms", "is not a duration"},
      {"[service.web\u20131]", "U+2013 in place of '-'"},
      {"[cluster]\nseeds = a:1,~node\u20112:1", "U+2011 in place of '-'"},
      {script + " \u2013e", "long dash"},
      {script + "\ncheck_args = \u2014help", "long dash"},
  };
  for (const auto& [text, cause] : cases) EXPECT_THAT(refusal(kWeb + text), HasSubstr(cause)) << text;
  EXPECT_THAT(refusal("<clusterkit>\n<service~name=\"a\"/></clusterkit>"), HasSubstr("U+00A0"));
  EXPECT_THAT(refusal(kWeb + std::string("weight =~x ; a \u2013 b")), Not(HasSubstr("U+")));
}

TEST_F(PastedConfig, RefusesSubjectsThatWouldMatchNothing) {
  for (const std::string subjects :
       {"service:~a", "service:a;key:b", "service:a\uFF0Cservice:b", "service:\u201Ca\u201D"})
    EXPECT_THROW(rulesWithSubjects(load("[sink.a]\nplugin = file\nsubjects = " + subjects).sinks.at(0)),
                 ConfigError)
        << subjects;
}

TEST_F(PastedConfig, WarnsOfWhatFreeTextKeeps) {
  const Pairs cases = {{"tags = a~b", "U+00A0"},
                       {"name = s^hop", "U+200B"},
                       {"[node]\nzone = eu\u2013west", "U+2013"},
                       {"tags = eu, 'v2'", "quotes"},
                       {"tags = eu, \u201Cv2", "curly quotes"},
                       {"check = http://a/\nbody = {\u201Ca\u201D: 1}", "curly quotes"},
                       {"tags = eu; v2", "only a comma"},
                       {"tags = eu v2", "only a comma"},
                       {"meta = a=1 b=2", "only a comma"},
                       {"[http]\nallowed_hosts = a.example, https://b.example", "not a host name"},
                       {"check = script\ncheck_command = /bin/sh~\u201Ca\u201D", "receives the quotes"}};
  for (const auto& [text, doubt] : cases) EXPECT_THAT(doubts(load(kWeb + text)), HasSubstr(doubt)) << text;
  for (const char* text : {"tags = \"eu v2\"", "tags = urlprefix-/a strip=/a", "meta = a = b=c, d=e f",
                           "[node]\nname = A \u2013 1"})
    EXPECT_EQ(doubts(load(kWeb + std::string(text))), "") << text;
}

TEST_F(PastedConfig, NeverChangesASecretOrAnIdentityOfStoredData) {
  const ck_option secret = option("secret", CK_TYPE_SECRET, nullptr, "Secret");
  for (const char* text : {"~s3cret", "s3cret^", "s3cret~\n"})
    EXPECT_THAT(ofPlugin(secret, text),
                AllOf(HasSubstr("exact bytes in secret_file"), Not(HasSubstr("s3cret"))));
  EXPECT_EQ(ofPlugin(secret, " s3~cret\n"), pasted(" s3~cret\n"));
  EXPECT_EQ(ofPlugin(option("prefix", CK_TYPE_STRING, nullptr, "Prefix"), "/a~"), pasted("/a~"));
  EXPECT_EQ(ofPlugin(option("url", CK_TYPE_SECRET, nullptr, "URL"), "~HTTP://a/^"), "HTTP://a/");
  const Settings named = load("[cluster]\nname = shop~");
  EXPECT_EQ(named.cluster.name, pasted("shop~"));
  EXPECT_THAT(doubts(named), HasSubstr("U+00A0"));
}

TEST_F(PastedConfig, FindsTheDataDirectoryThatAnEarlierVersionHasCreated) {
  const Pairs cases = {{"a^", "a^"},       {"~b^~", "b^"},         {"c^ ; fast", "c^"},
                       {"d~; e", "d~; e"}, {"f~; g ; h", "f~; g"}, {"\u201Ei\u201C ; j", "\u201Ei\u201C"}};
  for (const auto& [written, created] : cases) {
    const std::filesystem::path path = directory_.path() / pasted(created);
    std::filesystem::create_directory(path);
    EXPECT_EQ(load("[node]\ndata_dir = " + written).node.dataDir, path) << written;
  }
  std::filesystem::create_directory(directory_.path() / "c");
  EXPECT_THAT(refusal("[node]\ndata_dir = c^ ; fast"), AllOf(HasSubstr("U+200B"), HasSubstr("one of them")));
}

TEST_F(PastedConfig, KeepsTheBlankInAProgramsPathAndHidesItsArguments) {
  const std::string script = kWeb + std::string("check = script\ncheck_command = ");
  const auto program = directory_.write(pasted("my~check"), "");
  const CheckSpec check = load(script + "my~check a~b").services.at(0).record.checks.at(0).spec;
  EXPECT_EQ(check.target, program);
  EXPECT_THAT(check.arguments, ElementsAre("a", "b"));
  EXPECT_THAT(effectiveConfigText(effectiveConfig(load(script + "/bin/sh~s3cret"), nullptr)),
              Not(HasSubstr("s3cret")));
}

}  // namespace
}  // namespace clusterkit
