#include "pattern/pattern.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <stdexcept>
#include <string>

namespace clusterkit {
namespace {

std::string refusalOfPattern(const std::string& expression) {
  try {
    const Pattern pattern(expression);
    return "";
  } catch (const std::invalid_argument& error) {
    return error.what();
  }
}

TEST(Pattern, IsFoundAnywhereInATextUnlessItIsAnchored) {
  EXPECT_TRUE(Pattern("b+").foundIn("abbc"));
  EXPECT_FALSE(Pattern("^b+").foundIn("abbc"));
  EXPECT_FALSE(Pattern("^b$").foundIn("a\nb")) << "an anchor is that of the text, not of a line";
  EXPECT_TRUE(Pattern("").foundIn({}));
}

TEST(Pattern, HasTheFlagsAndClassesOfGo) {
  EXPECT_TRUE(Pattern(R"((?i)^WEB-\d+$)").foundIn("web-12"));
  EXPECT_TRUE(Pattern(R"(^[[:alpha:]]\pL.$)").foundIn("a\xc3\xa9\xe2\x82\xac"));
  EXPECT_TRUE(Pattern(R"(a\x00b)").foundIn(std::string("a\0b", 3)));
}

TEST(Pattern, GivesTheFirstMatchAndItsGroups) {
  using testing::ElementsAre;
  const Pattern pattern(R"((\w+)-(x)?(?P<number>\d+))");
  EXPECT_THAT(pattern.partsIn("> web-12 db-3"), ElementsAre("web-12", "web", "", "12"));
  EXPECT_THAT(pattern.partsIn("web"), ElementsAre());
  EXPECT_THAT(Pattern("(a*)").partsIn({}), ElementsAre("", ""));
}

TEST(Pattern, AMalformedExpressionIsRefusedInOneLine) {
  for (const char* expression : {"(\n", "a**", "[b-a]", R"((a)\1)", "(?=a)", "\xff"})
    EXPECT_THAT(refusalOfPattern(expression), testing::MatchesRegex("[ -~]+")) << expression;
}

TEST(Pattern, AnExpressionIsLimitedAsTextAndCompiled) {
  EXPECT_EQ(refusalOfPattern(std::string(Pattern::kMaxBytes, 'a')), "");
  EXPECT_THAT(refusalOfPattern(std::string(Pattern::kMaxBytes + 1, 'a')), testing::HasSubstr("1024 bytes"));
  EXPECT_THAT(refusalOfPattern(R"(\pL{1000})"), testing::HasSubstr("too large"));
  EXPECT_GE(Pattern("[ab]{500}").instructions(), 500u);
}

TEST(Pattern, NestedRepetitionsEndOnALongText) {
  EXPECT_FALSE(Pattern("^(a+)+$").foundIn(std::string(100'000, 'a') + "b"));
}

}  // namespace
}  // namespace clusterkit
