// The input of `txn` and of `kv import`.
#include <gmock/gmock.h>

#include <bit>
#include <sstream>

#include "cli/arguments/arguments.hpp"
#include "cli/values/export_format.hpp"
#include "cli/values/txn_text.hpp"

namespace clusterkit::cli {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

std::string requestOf(const std::string& text) try {
  return parseTransaction(text, "input");
} catch (const UsageError& error) {
  return error.what();
}

struct Export {
  std::vector<ExportedValue> values;
  std::size_t withFlags = 0;
};

Export parseExport(const std::string& text, const std::string& name, const std::string& prefix) {
  std::istringstream in(text);
  Export all;
  all.withFlags =
      readExport(in, name, prefix, [&all](const ExportedValue& one) { all.values.push_back(one); });
  return all;
}

std::string utf16Of(std::u16string_view text, std::endian order) {
  std::string bytes;
  for (const char16_t unit : text) {
    const char low = static_cast<char>(unit), high = static_cast<char>(unit >> 8);
    bytes += order == std::endian::little ? std::string{low, high} : std::string{high, low};
  }
  return bytes;
}

std::string problemOfExport(const std::string& text) try {
  parseExport(text, "file", "");
  return "accepted";
} catch (const UsageError& error) {
  return error.what();
}

TEST(TxnText, BecomesTheRequestOfTheApi) {
  EXPECT_EQ(requestOf("mod(\"a b\") = \"12\"\r\ncreate(\"c\") > \"0\"\r\n\r\nput a \"x\\ny\" --ttl 3s\r\n"
                      "del t/ --prefix\r\nget c\r\n\r\n\r\n"),
            R"({"if":[{"key":"a b","version":12},{"key":"c","exists":true}],)"
            R"("then":[{"put":"a","value":"x\ny","ttl":"3s"},{"delete_prefix":"t/"},{"get":"c"}]})");
  EXPECT_EQ(requestOf("\ndel a"), R"({"if":[],"then":[{"delete":"a"}]})");
  EXPECT_EQ(requestOf("del f(x)"), R"x({"if":[],"then":[{"delete":"f(x)"}]})x");
  EXPECT_EQ(requestOf(" {\"then\":[]}"), " {\"then\":[]}");
}

TEST(TxnText, RefusesWhatWouldMeanSomethingElseThanInEtcd) {
  EXPECT_THAT(requestOf("value(\"a\") = \"1\""), StartsWith("input, line 1: allowed are mod("));
  EXPECT_THAT(requestOf("version(\"a\") = \"3\""), StartsWith("input, line 1: allowed are mod("));
  EXPECT_THAT(requestOf("\nput a 1\n\nput a 2"),
              StartsWith("input, line 4: a transaction has no operations for"));
  EXPECT_THAT(requestOf("put a \"open"), HasSubstr("a quotation mark is missing"));
  EXPECT_THAT(requestOf("del \"\" --prefix"), HasSubstr("the key is empty"));
  EXPECT_THAT(requestOf("\n"), HasSubstr("has no transaction"));
}

TEST(ExportFormat, ReadsWhatItWritesAndWhatConsulWrites) {
  const Export all = parseExport("[" + exportedJson({"a", std::string("\0\xff", 2), "1h"}) +
                                     ",\n\t{\"key\": \"dir/\", \"flags\": 42, \"value\": \"\"}]",
                                 "file", "p/");
  ASSERT_EQ(all.values.size(), 2U);
  EXPECT_EQ(all.values[0].bytes, std::string("\0\xff", 2));
  EXPECT_EQ(all.values[0].ttl, "1h");
  EXPECT_EQ(all.values[1].key, "p/dir/");
  EXPECT_EQ(all.withFlags, 1U);
}

TEST(ExportFormat, IsReadAsPowerShellSavesIt) {
  std::string saved = "\xFF\xFE";
  for (const char c : std::string("[{\"key\":\"a\",\"value\":\"eA==\"}]\r\n")) saved += {c, '\0'};
  EXPECT_EQ(parseExport(saved, "file", "").values.at(0).bytes, "x");
}

// The file is read in pieces of 64 KiB. The blanks move the end of the first one through the characters.
TEST(ExportFormat, KeepsCharactersThatCrossTheEndOfAPiece) {
  const std::string key = "\u00E9\uFEFF\U0001F600\U0001F600";
  for (std::size_t before = 8; before < 28; ++before) {
    const std::string utf8 =
        "\uFEFF[" + std::string(65536 - before, ' ') + R"({"key":")" + key + R"(","value":""}])";
    EXPECT_EQ(parseExport(utf8, "file", "").values.at(0).key, key) << before;
    const std::u16string utf16 = u"\uFEFF[" + std::u16string(32768 - before, u' ') +
                                 u"{\"key\":\"\u00E9\uFEFF\U0001F600\U0001F600\",\"value\":\"\"}]";
    for (const std::endian order : {std::endian::little, std::endian::big})
      EXPECT_EQ(parseExport(utf16Of(utf16, order), "file", "").values.at(0).key, key) << before;
  }
}

TEST(ExportFormat, PassesOnTheFirstEntryBeforeItReadsTheLast) {
  std::istringstream in(R"([{"key":"a","value":""})" + std::string(1'000'000, ' ') + "]");
  std::streamoff position = 0;
  readExport(in, "file", "", [&](const ExportedValue&) { position = in.tellg(); });
  EXPECT_THAT(position, testing::AllOf(testing::Gt(0), testing::Lt(100'000)));
}

TEST(ExportFormat, RefusesWrongBytesAfterTheLastEntry) {
  const std::string blanks(100'000, ' ');
  EXPECT_THAT(problemOfExport("[]" + blanks + "\xE9"), HasSubstr("the JSON is not valid UTF-8"));
  EXPECT_THAT(problemOfExport("[]" + blanks + "[]"), HasSubstr("the JSON is invalid"));
  EXPECT_EQ(problemOfExport(utf16Of(u"\uFEFF[]" + std::u16string(100'000, u' '), std::endian::big) + "x"),
            "file is not in the encoding 'utf-16'");
}

TEST(ExportFormat, NamesTheFieldThatIsWrong) {
  const std::pair<std::string, std::string> cases[] = {
      {R"("key":"a","value":"","Flags":1)", "Flags is not known here; allowed: key, flags, value, ttl"},
      {R"("key":"a","value":null)", "value is missing"},
      {R"("key":"","value":"")", "key is missing"},
      {R"("key":{"key":"a"},"value":"")", "key must be a string"},
      {R"("key":"a","value":[""])", "value must be a string"},
      {R"("key":"a","value":"","ttl":5)", "ttl must be a string"},
      {R"("key":"a","value":"","flags":-1)", "flags is out of range"},
      {R"("key":"a","value":"","flags":true)", "flags must be a whole number"}};
  for (const auto& [fields, problem] : cases)
    EXPECT_EQ(problemOfExport("[{" + fields + "},{}]"), "file, entry 1: field " + problem);
  EXPECT_THAT(problemOfExport(R"([{"key":)" + std::string(100'000, '[')), HasSubstr("the JSON is invalid"));
}

TEST(ExportFormat, NamesTheEntryThatIsWrong) {
  EXPECT_EQ(problemOfExport(R"([{"key":"a","value":""},{"key":"b","value":"*"}])"),
            "file, entry 2: the value of 'b' is not valid Base64");
  EXPECT_THAT(problemOfExport(R"([{"key":"a","value":"","ttl":"soon"}])"), HasSubstr("ttl 'soon'"));
  EXPECT_THAT(problemOfExport(R"([{"key":"a","value":"","ttl":"0s"}])"), HasSubstr("1ms to 8760h"));
  EXPECT_THAT(problemOfExport(R"([{"key":"a"} {}])"), HasSubstr("the JSON is invalid"));
  for (const char* text : {"", "{}", "[1]", "[{\"key\":\"a\",\"value\":\"\"}"})
    EXPECT_THAT(problemOfExport(text), StartsWith("file is not an export")) << text;
}

}  // namespace
}  // namespace clusterkit::cli
