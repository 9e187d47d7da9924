// What JsonBody reads, JsonText can write again.
#include <gmock/gmock.h>

#include "base/json_body.hpp"
#include "base/json_text.hpp"

namespace clusterkit {
namespace {

TEST(JsonBody, WritesAnObjectAgainInItsOrder) {
  const std::string text = R"({"z":[1,-2,0.5,null],"a":{"y":true,"b":"a/\"\n"},"n":18446744073709551615})";
  const JsonBody body(text, JsonBody::Names::InOrder);
  JsonText json;
  EXPECT_EQ(body.write(json).text(), text);
  EXPECT_EQ(body.scalar("z"), "[1,-2,0.5,null]");
  EXPECT_THAT(JsonBody(text).names(), testing::ElementsAre("a", "n", "z"));
}

TEST(JsonBody, NamesTheFieldThatIsMissing) {
  EXPECT_THAT([] { JsonBody(R"({"node":{}})").requiredObject("node").requiredNumber("term"); },
              testing::ThrowsMessage<JsonError>(testing::StrEq("field node.term is missing")));
}

TEST(JsonBody, ReadsAsDeepAsItsCallerAllows) {
  const std::string deep = R"({"a":)" + std::string(100, '[') + std::string(100, ']') + "}";
  EXPECT_THROW(JsonBody{deep}, JsonError);
  EXPECT_TRUE(JsonBody(deep, JsonBody::Names::Exact, 101).isArray("a"));
}

TEST(JsonText, EscapesC1ControlsOnlyForTerminals) {
  const std::string text = "\xc2\x9b\xc2\xa0\xff";
  std::string forTerminals;
  appendJsonString(forTerminals, text, Escapes::ForTerminals);
  EXPECT_EQ(forTerminals, "\"\\u009b\xc2\xa0\\ufffd\"");
  EXPECT_EQ(JsonText().string(text).text(), "\"\xc2\x9b\xc2\xa0\xef\xbf\xbd\"");
}

}  // namespace
}  // namespace clusterkit
