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

TEST(JsonBody, StopsAtTheFirstLevelThatIsTooDeep) {
  const auto nested = [](std::size_t arrays) {
    return R"({"a":)" + std::string(arrays, '[') + std::string(arrays, ']') + "}";
  };
  EXPECT_TRUE(JsonBody(nested(kMaxJsonDepth - 1)).isArray("a"));
  std::string objects;
  for (int i = 0; i < 800'000; ++i) objects += R"({"a":)";
  const auto isTooDeep = testing::ThrowsMessage<JsonError>(testing::HasSubstr("depth"));
  for (const std::string& text : {nested(kMaxJsonDepth), nested(4'000'000), objects})
    EXPECT_THAT([&] { JsonBody{text}; }, isTooDeep);
  EXPECT_THAT([] { JsonBody::parseArray(std::string(4'000'000, '[')); }, isTooDeep);
}

TEST(JsonBody, RefusesAllButOneWellFormedObject) {
  using namespace std::string_literals;
  for (const std::string& text : {" "s,
                                  "[]"s,
                                  "1"s,
                                  "{"s,
                                  "{} x"s,
                                  "{}{}"s,
                                  "{}]"s,
                                  "{}\0"s,
                                  "{\0}"s,
                                  "{}\xff"s,
                                  "{\"a\":\"\0\"}"s,
                                  "{\"a\":\"\n\"}"s,
                                  "{\"a\":\"\xc0\x80\"}"s,
                                  "{\"a\":\"\xed\xa0\x80\"}"s,
                                  R"({"a":"\ud800"})"s,
                                  R"({"a":"\q"})"s,
                                  R"({"a":1,})"s,
                                  R"({"a":[1,]})"s,
                                  R"({"a":})"s,
                                  R"({"a":01})"s,
                                  R"({"a":[1})"s,
                                  "{\"a\":" + std::string(100'000, '9') + "}"})
    EXPECT_THAT([&] { JsonBody{text}; },
                testing::ThrowsMessage<JsonError>(testing::SizeIs(testing::Lt(200U))))
        << text.substr(0, 20);
  EXPECT_TRUE(JsonBody(" \r\n{}\t\r\n").names().empty());
}

TEST(JsonBody, CountsEveryKindOfValueAgainstItsLimit) {
  const std::string text = R"({"a":[{},null,true,"b",-1,0.5,18446744073709551615]})";
  EXPECT_TRUE(JsonBody::parseLimited(text, 9).isArray("a"));
  EXPECT_THROW(JsonBody::parseLimited(text, 8), TooManyJsonValues);
  EXPECT_EQ(JsonBody::parseArray("[{},{}]", 3).size(), 2U);
  EXPECT_THROW(JsonBody::parseArray("[{},{},{} and the rest is never read", 3), TooManyJsonValues);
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
