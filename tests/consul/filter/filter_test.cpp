#include "consul/filter/filter.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "consul/filter/filter_error.hpp"

namespace clusterkit::consul::filter {
namespace {

constexpr std::string_view kInstance =
    R"({"Node":{"Node":"n1","Meta":null},"Service":{"ID":"a","Service":"0","Tags":["eu","not"],"Port":80,)"
    R"("Address":"10.0.0.2","Meta":{"env":"prod","a-b":"x\u0022\n","zero":"0"},"EnableTagOverride":true,)"
    R"("TaggedAddresses":{"wan":{"Address":"h","Port":9}}},)"
    R"("Checks":[{"Status":"passing","ServiceTags":[]},{"Status":"critical","ServiceTags":["eu"]}]})";

// "true", "false", or the refusal.
std::string verdictOf(const std::string& expression) {
  try {
    return Filter(expression, healthFields()).accepts(kInstance) ? "true" : "false";
  } catch (const FilterError& error) {
    return error.what();
  }
}

void expectVerdicts(const std::string& verdict, std::initializer_list<const char*> expressions) {
  for (const char* one : expressions) EXPECT_THAT(verdictOf(one), testing::StartsWith(verdict)) << one;
}

std::string repeated(const std::string& text, std::size_t times) {
  std::string all;
  while (times-- > 0) all += text;
  return all;
}

TEST(FilterExpressions, AValueIsAStringANumberOrAName) {
  expectVerdicts("true",
                 {"Service.ID==a", "Service.ID == `a`", R"(Service[ "ID" ] == "\x61")",
                  R"(Service.ID == "\141")", R"(Service.ID == "\U00000061")", "Service.Service == 0",
                  "Service.Meta[`a-b`] == \"x\\\"\\n\"", "not in Service.Tags", " ( Node.Node\n!= a.b ) "});
  expectVerdicts("false", {"Service.ID == A", "Service.Meta.zero == 0.0", R"(Service.Meta.zero == "")"});
}

TEST(FilterExpressions, AValueIsReadAsTheTypeOfItsField) {
  expectVerdicts("true",
                 {"Service.Port == 80", R"(Service.Port == "0x50")", R"(Service.Port == "0120")",
                  R"(Service.Port == "+8_0")", "Service.Port != -80", "Service.EnableTagOverride == T"});
  expectVerdicts("Failed to coerce value", {"Service.Port == 80.0", "Service.Port == abc",
                                            R"(Service.Port == "")", "Service.Port == 99999999999999999999",
                                            R"(Service.Port == "+-1")", "Service.EnableTagOverride == yes"});
}

TEST(FilterExpressions, InLooksIntoTextsListsAndTheKeysOfMaps) {
  expectVerdicts("true", {R"("0.0" in Service.Address)", "Service.Tags contains eu", "env in Service.Meta",
                          "prod not in Service.Meta", "Service.Tags not contains e"});
  expectVerdicts("false", {"EU in Service.Tags", "Port in Service.TaggedAddresses"});
}

TEST(FilterExpressions, AFieldThatIsNotWrittenHasItsZeroValue) {
  expectVerdicts("true", {R"(Service.Kind == "")", "Service.Connect.Native == false", "Node.Meta is empty",
                          "Service.Proxy.LocalServicePort == 0", "Service.Proxy.Upstreams is empty"});
}

TEST(FilterExpressions, AMissingKeyMeetsOnlyNegatedConditions) {
  expectVerdicts("false", {R"(Service.Meta.x == "")", "Service.Meta.x matches `.*`", R"("" in Node.Meta.x)",
                           "Service.TaggedAddresses.lan.Port == 0"});
  expectVerdicts("true",
                 {R"(Service.Meta.x != "")", "Service.Meta.x not matches `.*`", "a not in Node.Meta.x"});
}

TEST(FilterExpressions, ASelectorThroughAListAsksForAnyElement) {
  expectVerdicts("true",
                 {"Checks.Status == critical", "Checks.Status != critical", "Checks.ServiceTags is empty",
                  "Checks.Status matches `^crit`", "Checks is not empty"});
  expectVerdicts("false", {"not Checks.Status == critical", "Service.Proxy.Upstreams.DestinationName != x"});
}

TEST(FilterExpressions, UnknownSelectorsAreRefusedWithTheKnownOnes) {
  EXPECT_EQ(verdictOf("service.id == a"),
            R"(Selector "service" is not valid; fields there: Node, Service, Checks)");
  expectVerdicts("Selector ", {"Service.Tags.x == a", "Service.Meta.env.x == a", "Service.CreateIndex == 1",
                               "Service.ID == a or Checks.Nothing == a"});
}

TEST(FilterExpressions, OperatorsThatDoNotFitTheirFieldAreRefused) {
  EXPECT_EQ(
      verdictOf("Service.Tags != eu"),
      R"(Invalid match operator "Not Equal" for selector "Service.Tags"; allowed: in, contains, is empty)");
  expectVerdicts("Invalid match operator",
                 {"Service.ID is empty", "Service.Port matches a", "8 in Service.Port", "Service is empty",
                  "x in Checks", "Service.Meta == x"});
}

TEST(FilterExpressions, ASyntaxErrorNamesItsPlace) {
  EXPECT_EQ(verdictOf("Service.ID == a OR Service.ID == b"), "at byte 17: expected and, or, or the end");
  expectVerdicts("at byte ", {" ",
                              "()",
                              "Service.ID",
                              "Service.ID = a",
                              "Service.ID == 'a'",
                              "Service.ID == a-b",
                              "Service.ID == \"a",
                              "Service.ID == `a",
                              R"(Service.ID == "\q")",
                              R"(Service.ID == "\ud800")",
                              R"(Service.ID == "\777")",
                              R"(Service.ID == "\x6")",
                              "Service.Address == 10.0.0.2",
                              "Service.Port == 080",
                              "Service[ID] == a",
                              "Service.Tags.0 == a",
                              "(Service.ID == a",
                              "Service.ID == a)",
                              "Service.ID == a and",
                              "Service.Tags is",
                              "1 == Service.Port"});
  expectVerdicts("Failed to compile regular expression", {"Service.ID matches `(`"});
}

TEST(FilterExpressions, SizeDepthAndPatternsAreLimited) {
  const std::string leaf = "Service.ID == a", pattern = "Service.ID matches a";
  EXPECT_EQ(verdictOf(leaf + std::string(kMaxExpressionBytes - leaf.size(), ' ')), "true");
  EXPECT_EQ(verdictOf(leaf + std::string(kMaxExpressionBytes, ' ')), "a filter may have 8192 bytes");
  EXPECT_EQ(verdictOf(repeated("(not ", kMaxDepth / 2) + leaf + repeated(")", kMaxDepth / 2)), "true");
  for (const char* level : {"(", "not "})
    EXPECT_EQ(verdictOf(repeated(level, kMaxDepth + 1) + leaf), "parentheses and not may be nested 32 deep");
  EXPECT_EQ(verdictOf(repeated(pattern + " and ", kMaxPatterns - 1) + pattern), "true");
  EXPECT_EQ(verdictOf(repeated(pattern + " and ", kMaxPatterns) + pattern),
            "a filter may have 16 regular expressions");
}

TEST(FilterExpressions, ACostlyFilterIsStoppedAndAPlainOnePassesAnyList) {
  const std::string check = R"({"Output":")" + std::string(4000, 'a') + R"("})";
  Filter costly("Output matches `[ab]{300}c`", checkFields()), plain("timeout in Output", checkFields());
  const auto count = [&check](Filter& filter) {
    int accepted = 0;
    for (int i = 0; i < 2000; ++i) accepted += filter.accepts(check) ? 1 : 0;
    return accepted;
  };
  EXPECT_THROW(count(costly), FilterError);
  EXPECT_EQ(count(plain), 0);
}

}  // namespace
}  // namespace clusterkit::consul::filter
