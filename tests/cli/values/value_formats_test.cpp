// The input of `txn` and of `kv import`.
#include <gmock/gmock.h>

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
