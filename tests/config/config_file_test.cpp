// The readers take what the format allows and nothing else; each refusal is one line that names file and
// line.
#include "config/config_file.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>
#include <functional>
#include <map>

#include "config/variables.hpp"

namespace clusterkit {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

std::string errorOf(const std::function<void()>& call) {
  try {
    call();
  } catch (const ConfigError& e) {
    EXPECT_EQ(std::string(e.what()).find('\n'), std::string::npos) << e.what();
    return e.what();
  }
  ADD_FAILURE() << "no error";
  return "";
}

std::string iniError(const std::string& text) {
  return errorOf([&] { parseIni(text, "c.ini"); });
}
std::string xmlError(const std::string& text) {
  return errorOf([&] { parseXml(text, "c.xml"); });
}

std::vector<ConfigSection> readFile(const std::filesystem::path& path, const Environment& environment) {
  const Machine machine;
  AddressChoice addresses(machine);
  Variables variables(environment, machine, addresses);
  std::vector<ConfigSection> sections = readConfigFile(path);
  for (ConfigSection& section : sections) variables.expandFromFile(section);
  return sections;
}

class ConfigFile : public testing::Test {
 protected:
  ConfigFile() : folder_(fs::temp_directory_path() / ("clusterkit-config-" + std::to_string(::getpid()))) {
    fs::create_directories(folder_);
  }
  ~ConfigFile() override { fs::remove_all(folder_); }

  fs::path write(const std::string& name, const std::string& text) const {
    std::ofstream(folder_ / name, std::ios::binary) << text;
    return folder_ / name;
  }
  std::string fileError(const std::string& name, const std::string& text) const {
    return errorOf([&] { readFile(write(name, text), {}); });
  }

  fs::path folder_;
};

TEST(ConfigIni, SectionsKeysAndCommentsAreRead) {
  const auto sections = parseIni(
      "; a comment\r\n# another\n\n[node]\r\n id = n1 \r\nname=a = b ; c\n[sink.audit]\nargs =\n[http]\n",
      "c.ini");
  ASSERT_EQ(sections.size(), 3u);
  EXPECT_EQ(sections[0].kind, "node");
  EXPECT_EQ(sections[0].values.at("id").text, "n1");
  EXPECT_EQ(sections[0].values.at("id").origin, "c.ini:5");
  EXPECT_EQ(sections[0].values.at("name").text, "a = b ; c");
  EXPECT_EQ(sections[1].kind, "sink");
  EXPECT_EQ(sections[1].instance, "audit");
  EXPECT_EQ(sections[1].origin, "c.ini:7");
  EXPECT_EQ(sections[1].values.at("args").text, "");
  EXPECT_TRUE(sections[2].values.empty());
}

TEST(ConfigIni, AMarkBehindABlankAndOutsideOfQuotesMayBeginAComment) {
  const auto commentOf = [](const std::string& value) {
    return parseIni("[node] ; this one\nname = " + value + "\n", "c.ini").at(0).values.at("name").comment;
  };
  EXPECT_EQ(commentOf("a  ; b # c"), "  ; b # c");
  EXPECT_EQ(commentOf("\"a ; b\", 'c # d' # e"), " # e");
  EXPECT_EQ(commentOf("; all"), "; all");
  EXPECT_EQ(commentOf("a;b#c"), "");
  EXPECT_EQ(commentOf("5\" disk ; b"), " ; b") << "a quote within a word is none";
  EXPECT_EQ(commentOf("\"open ; b"), " ; b");
}

TEST(ConfigIni, WhatIsNoIniIsRefusedWithItsLine) {
  EXPECT_EQ(iniError("[node]\nid\n"),
            "c.ini:2: this line is not valid INI; allowed: [section], key = value, a comment after ; or #");
  const std::string allowed = "; allowed: [section] or [section.NAME] on a line of its own";
  EXPECT_EQ(iniError("[node\nid = 1\n"), "c.ini:1: this section header has no closing ]" + allowed);
  EXPECT_EQ(iniError("[node] x\n"), "c.ini:1: this section header has text after the ]" + allowed);
  EXPECT_EQ(iniError("[]\n"), "c.ini:1: a section without a name; allowed: [node], [sink.audit] and so on");
  EXPECT_EQ(iniError("[sink.]\n"), "c.ini:1: this section header has no name after the dot" + allowed);
  EXPECT_EQ(iniError("id = 1\n"), "c.ini:1: key 'id' comes before the first section");
  EXPECT_EQ(iniError("[node]\n= 1\n"),
            "c.ini:2: [node] the text before the first = is not a key; allowed: a-z, 0-9 and _");
  EXPECT_EQ(iniError("[node]\na b = 1\n"),
            "c.ini:2: [node] the text before the first = is not a key; allowed: a-z, 0-9 and _");
  EXPECT_THAT(iniError("[node]\ndata-dir=d\n"), HasSubstr("is not a key, did you mean 'data_dir'?"));
  EXPECT_THAT(iniError("[sink.a]\nca-file = d\n"), HasSubstr("'ca-file' is not a key"));
}

TEST(ConfigIni, KeysAreLowerCaseAndThereOnce) {
  EXPECT_THAT(iniError("[sink.a]\nurl=a\nurl=b\n"), HasSubstr("url: this key is given twice"));
  EXPECT_THAT(iniError("[sink.a]\nc2vj==\nc2vj= ; old\n"), HasSubstr("(hidden): this key is given twice"));
  EXPECT_EQ(iniError("[node]\nId = 1\n"), "c.ini:2: [node] 'Id' is not a key, keys are lower-case: 'id'");
  EXPECT_EQ(iniError("[node]\nid = 1\n\nid = 1\n"),
            "c.ini:4: [node] id: this key is given twice, first at c.ini:2");
  EXPECT_EQ(iniError("[node]\n[http]\n[node]\n"),
            "c.ini:3: [node]: this section is given twice, first at c.ini:1");
}

TEST(ConfigXml, GivesTheSameSectionsAsIni) {
  const auto xml = parseXml(
      "<?xml version=\"1.0\"?>\n<clusterkit>\n<node>\n<id> n1 </id>\n<name>a &amp; b</name></node>\n"
      "<!-- c --><sink name=\"audit\"><args><![CDATA[<x>]]></args></sink><http/></clusterkit>",
      "c.xml");
  ASSERT_EQ(xml.size(), 3u);
  EXPECT_EQ(xml[0].values.at("id").text, "n1");
  EXPECT_EQ(xml[0].values.at("id").origin, "c.xml:4");
  EXPECT_EQ(xml[0].values.at("name").text, "a & b");
  EXPECT_EQ(xml[1].kind, "sink");
  EXPECT_EQ(xml[1].instance, "audit");
  EXPECT_EQ(xml[1].values.at("args").text, "<x>");
  EXPECT_EQ(xml[2].kind, "http");
}

TEST(ConfigXml, OnlyTheShapeOfAConfigurationIsTaken) {
  EXPECT_EQ(xmlError("<config/>"), "c.xml:1: the root element is 'config'; allowed: 'clusterkit'");
  EXPECT_EQ(xmlError("<clusterkit>\n<node>\n<id><a/></id></node></clusterkit>"),
            "c.xml:3: an element inside of the key 'id'; allowed: text");
  EXPECT_THAT(xmlError("<clusterkit><node>text</node></clusterkit>"),
              HasSubstr("text stands outside of a key"));
  EXPECT_THAT(xmlError("<clusterkit>text</clusterkit>"), HasSubstr("text stands outside of a key"));
  EXPECT_THAT(xmlError("<clusterkit><node><id unit=\"s\">1</id></node></clusterkit>"),
              HasSubstr("attribute 'unit'"));
  EXPECT_THAT(xmlError("<clusterkit a=\"1\"/>"), HasSubstr("attribute 'a'"));
  EXPECT_THAT(xmlError("<clusterkit><sink name=\"\"/></clusterkit>"), HasSubstr("has an empty name"));
  EXPECT_THAT(xmlError("<clusterkit><node/>\n<node/></clusterkit>"),
              HasSubstr("c.xml:2: [node]: this section"));
  EXPECT_THAT(xmlError("<clusterkit><node><id>1</id><id>2</id></node></clusterkit>"),
              HasSubstr("this key is given"));
  EXPECT_THAT(xmlError("<clusterkit><node><Id>1</Id></node></clusterkit>"), HasSubstr("keys are lower-case"));
  EXPECT_THAT(xmlError("<clusterkit/>"), HasSubstr("there is no section"));
  EXPECT_THAT(xmlError("<clusterkit><?php x?><node/></clusterkit>"),
              HasSubstr("a processing instruction is not allowed"));
}

TEST(ConfigXml, MalformedTextIsRefusedWithItsLine) {
  EXPECT_THAT(xmlError("<clusterkit>\n<node>\n</clusterkit>"), HasSubstr("c.xml:3: is not valid XML"));
  EXPECT_THAT(xmlError("<clusterkit>\n<node>"), HasSubstr("is not valid XML"));
  EXPECT_THAT(xmlError("[node]\nid = 1\n"), HasSubstr("c.xml:1: is not valid XML"));
  EXPECT_THAT(xmlError("<clusterkit><node><id>&nbsp;</id></node></clusterkit>"), HasSubstr("c.xml:1: "));
  EXPECT_THAT(xmlError("<clusterkit/><clusterkit/>"), HasSubstr("is not valid XML"));
}

TEST(ConfigXml, DocumentTypesAndEntitiesAreRefused) {
  EXPECT_EQ(xmlError("<!DOCTYPE clusterkit SYSTEM \"file:///etc/passwd\"><clusterkit/>"),
            "c.xml:1: a document type (DTD) is not allowed");
  EXPECT_EQ(xmlError("<!DOCTYPE c [<!ENTITY x SYSTEM \"file:///etc/passwd\">]>"
                     "<clusterkit><node><id>&x;</id></node></clusterkit>"),
            "c.xml:1: a document type (DTD) is not allowed");
  std::string bomb = "<!DOCTYPE c [<!ENTITY a0 \"aaaaaaaaaa\">";
  for (int i = 1; i < 12; ++i) {
    const std::string inner = "&a" + std::to_string(i - 1) + ";";
    bomb += "<!ENTITY a" + std::to_string(i) + " \"" + inner + inner + inner + inner + inner + inner + inner +
            "\">";
  }
  EXPECT_EQ(xmlError(bomb + "]><clusterkit><node><id>&a11;</id></node></clusterkit>"),
            "c.xml:1: a document type (DTD) is not allowed");
}

TEST(ConfigXml, NestingOfTwoHundredThousandElementsIsAnErrorNotACrash) {
  std::string deep = "<clusterkit>";
  for (int i = 0; i < 200'000; ++i) deep += "<a>";
  EXPECT_EQ(xmlError(deep), "c.xml:1: an element inside of the key 'a'; allowed: text");
  for (int i = 0; i < 200'000; ++i) deep += "</a>";
  EXPECT_EQ(xmlError(deep + "</clusterkit>"), "c.xml:1: an element inside of the key 'a'; allowed: text");
}

TEST_F(ConfigFile, BytesThatAreNoTextAreRefusedWithTheirLine) {
  EXPECT_THAT(fileError("a.ini", std::string("[node]\nid = \0x\n", 14)),
              HasSubstr("a.ini:2: holds a zero byte"));
  EXPECT_THAT(fileError("a.ini", "[node]\nid = \xff\n"),
              HasSubstr("a.ini:2: is not UTF-8 at column 6, in the value of 'id'"));
  EXPECT_THAT(fileError("a.ini", "[node]\nid = \x1b[31m\n"), HasSubstr("a.ini:2: holds a control character"));
  EXPECT_THAT(fileError("a.xml", std::string("<c>\0</c>", 8)), HasSubstr("a.xml:1: holds a zero byte"));
  EXPECT_THAT(fileError("a.ini",
                        "\x7f"
                        "ELF\x01"),
              HasSubstr("a.ini:1: holds a control character"));
}

std::string utf16(const std::string& ascii) {
  std::string out = "\xFF\xFE";
  for (const char c : ascii) out += {c, '\0'};
  return out;
}

TEST_F(ConfigFile, WhatWindowsSavesIsRead) {
  const std::string ini = "[node]\r\nid = n1\r\n", xml = "<clusterkit><node><id>n1</id></node></clusterkit>";
  for (const auto& [name, text] : std::map<std::string, std::string>{
           {"a.INI", ini},
           {"b.ini", utf16(ini)},
           {"big-endian.ini", std::string("\xFE\xFF\0", 3) + utf16(ini).substr(2, 2 * ini.size() - 1)},
           {"mac.ini", "[node]\rid = n1\r"},
           {"c.XML", utf16("<?xml version=\"1.0\" encoding=\"utf-16\"?>" + xml)},
           {"d.xml", utf16(xml).substr(2)},
           {"e.xml", "<?xml version=\"1.0\" encoding=\"utf-16\"?>" + xml}}) {
    const auto sections = readFile(write(name, text), {});
    EXPECT_EQ(sections.at(0).values.at("id").text, "n1") << name;
  }
  EXPECT_THAT(fileError("cut.ini", utf16(ini) + "x"),
              HasSubstr("cut.ini:3: is not in the encoding 'utf-16'"));
}

TEST_F(ConfigFile, XmlIsReadInTheEncodingThatItDeclares) {
  const auto nameIn = [&](const std::string& encoding, const std::string& name) {
    const std::string text = "<?xml version='1.0' encoding='" + encoding + "'?>\n<clusterkit><node><name>" +
                             name + "</name></node></clusterkit>";
    return readFile(write("a.xml", text), {}).at(0).values.at("name").text;
  };
  EXPECT_EQ(nameIn("ISO-8859-1", "K\xF6ln"), "K\xC3\xB6ln");
  EXPECT_EQ(nameIn("windows-1252", "5 \x80"), "5 \xE2\x82\xAC");
  EXPECT_EQ(nameIn("Shift_JIS", "\x93\x8C"), "\xE6\x9D\xB1");
  EXPECT_EQ(nameIn("KOI8-R", "\xF1"), "\xD0\xAF");
  EXPECT_THAT(errorOf([&] { nameIn("klingon", "x"); }), HasSubstr("a.xml:1: is in the encoding 'klingon'"));
}

TEST_F(ConfigFile, FilesThatAreNoneAreRefused) {
  EXPECT_THAT(fileError("a.ini", ""), HasSubstr("a.ini: is empty"));
  EXPECT_THAT(fileError("a.ini", "\xEF\xBB\xBF \n"), HasSubstr("a.ini: is empty"));
  EXPECT_THAT(fileError("a.ini", "; nothing\n"), HasSubstr("a.ini: there is no section in it"));
  EXPECT_THAT(fileError("a.yaml", "node:\n"), HasSubstr("a.yaml:1: this line is not valid INI"));
  EXPECT_THAT(fileError("a.ini", std::string(1024 * 1024 + 1, '#')),
              HasSubstr("is too large; allowed: at most 1MiB"));
  EXPECT_THAT(errorOf([&] { readFile(folder_ / "none.ini", {}); }),
              HasSubstr("none.ini: cannot be opened: No such file"));
  fs::create_directory(folder_ / "folder.ini");
  EXPECT_THAT(errorOf([&] { readFile(folder_ / "folder.ini", {}); }), HasSubstr("is a directory"));
  ASSERT_EQ(::mkfifo((folder_ / "pipe.ini").c_str(), 0600), 0);
  EXPECT_THAT(errorOf([&] { readFile(folder_ / "pipe.ini", {}); }), HasSubstr("is not a regular file"));
}

TEST_F(ConfigFile, ByteOrderMarkAndLargestFileAreTaken) {
  EXPECT_EQ(readFile(write("a.ini", "\xEF\xBB\xBF[node]\n"), {}).size(), 1u);
  std::string large = "[node]\n";
  large.resize(1024 * 1024, '#');
  EXPECT_EQ(readFile(write("b.ini", large), {}).size(), 1u);
}

TEST_F(ConfigFile, EnvironmentIsSubstitutedInValues) {
  const auto path = write("a.ini", "[store]\nkey = <${env:A}-${env:B}>\nplain = $${env:A} $A ${A}\n");
  const auto sections = readFile(path, {{"A", "1"}, {"B", ""}});
  EXPECT_EQ(sections[0].values.at("key").text, "<1->");
  EXPECT_EQ(sections[0].values.at("plain").text, "${env:A} $A ${A}");
  EXPECT_THAT(errorOf([&] {
                readFile(path, {{"A", "1"}});
              }),
              HasSubstr("a.ini:2: [store] key: environment variable 'B' is not set"));
  EXPECT_THAT(fileError("b.ini", "[store]\nkey = ${env:A\n"), HasSubstr("${env: without its closing }"));
}

TEST_F(ConfigFile, ASubstitutedValueIsNotSubstitutedAgain) {
  const auto sections = readFile(write("a.ini", "[store]\nkey = ${env:A}\n"), {{"A", "${env:A}"}});
  EXPECT_EQ(sections[0].values.at("key").text, "${env:A}");
}

}  // namespace
}  // namespace clusterkit
